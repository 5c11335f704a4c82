# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command's side of the conversation with the watcher that carries out a deployment."""

from __future__ import annotations

import contextlib
import json
import os
import select
from collections.abc import Callable
from typing import Any

from ...errors import RingfleetError
from ...rpc.client import Client
from ...rpc.deployment import EXIT, FAILED, INTERRUPTED
from ...rpc.operation_record import DONE, Operation
from ..engine_link import in_background
from ..progress import ProgressDisplay

_BEAT_S, _POLL_S = 3.0, 0.1
# For a watcher that restarts.
_PATIENCE_S = 60.0
_FOREVER_S = 30 * 86400
Answer = dict[str, Any]


class Session:
    """:param host: that of the project. :param ident: the id of the operation.
    :param is_json: a failure is printed for the module "compose".
    """

    def __init__(self, client: Client, host: str, ident: str, progress: ProgressDisplay,
                 is_json: bool) -> None:
        self._is_json = is_json
        self._client = client
        self._about = {'host': host, 'ident': ident}
        self._progress = progress
        self._said: set[str] = set()
        self._answer: Answer = {}

    def keep_alive(self) -> int:
        """Tell the watcher that the command lives, until no process has the returned descriptor.

        Compose inherits it. So the watcher waits for a Compose whose parent was killed.
        """
        reads, writes = os.pipe()

        def beat(ready: Callable[[], None]) -> None:
            os.close(writes)
            os.dup2(1, 2)
            ready()
            while not select.select([reads], [], [], _BEAT_S)[0]:
                if self._tell('').get('turn') == EXIT:
                    return
            # The watcher ignores this after another end.
            self._tell(INTERRUPTED)

        in_background(beat)
        os.close(reads)
        return writes

    def _tell(self, report: str) -> Answer:
        # The watcher notices a long silence by itself.
        with contextlib.suppress(RingfleetError):
            return dict(self._client.call('compose.follow', report=report, **self._about))
        return {}

    def wait_for(self, turn: str, report: str = '') -> bool:
        """Wait for a turn. Returns False if the deployment ends before it.

        :raises WatcherUnavailable, EngineError: no answer for a minute.
        """
        def has_come(answer: Answer) -> bool:
            for note in answer['notes']:
                if note not in self._said:
                    self._said.add(note)
                    self._progress.say(note)
            if answer['turn'] in (turn, EXIT):
                return True
            self._progress.show(Operation.from_dict(answer['operation']))
            return False

        with self._progress.waiting():
            self._answer = self._client.poll(
                has_come, 'compose.follow', timeout_s=_FOREVER_S, every_s=_POLL_S,
                patience_s=_PATIENCE_S, report=report, **self._about)
        return bool(self._answer['turn'] == turn)

    def end(self, report: str) -> bool:
        """Say how Compose has ended, and print the result. Returns whether it is a success."""
        self.wait_for(EXIT, report)
        operation = Operation.from_dict(self._answer['operation'])
        if operation.outcome == DONE:
            return True
        cause, *rest = operation.message.splitlines()
        log = ['  | %s' % line for line in self._answer['log'].splitlines()]
        if self._is_json:
            lines = [*log, json.dumps({'failure': ' '.join([cause, *rest]),
                                       'by_compose': report == FAILED})]
        else:
            lines = ['%s Its last lines:' % cause if log else cause, *log, *rest]
        self._progress.say('\n'.join(lines))
        return False
