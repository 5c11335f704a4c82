# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command's side of a trial. See docs/contributing/trials.md."""

from __future__ import annotations

import contextlib
import json
import os
import re
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, replace

from ...errors import EngineError, StoreError, WatcherUnavailable
from ...names import LABEL_ONEOFF, LABEL_PROJECT, LABEL_SERVICE
from ...rpc.client import Client
from ...rpc.operation_record import TRIAL, Operation
from ...rpc.operations import wait
from ...rpc.trial import NEW, Proposal, may_deploy
from ..engine_link import in_background
from . import twins
from .docker import Config, Docker
from .pinned import Pinned


@dataclass(frozen=True)
class Result:
    """``verdict``: '' if there is none. ``log``: of the failed container, which may have secrets.
    """

    verdict: str
    text: str
    log: str = ''
    deploys: bool = False

    def lines(self) -> list[str]:
        """For people."""
        cause, *rest = self.text.splitlines()
        log = ['  | %s' % line for line in self.log.splitlines()]
        return ['%s Its last lines:' % cause if log else cause, *log, *rest]


class Trial:
    """Methods raise RingfleetError. :param host: has the images. :param config: of the services."""

    def __init__(self, client: Client, docker: Docker, host: str, config: Config) -> None:
        self._client = client
        self._docker = docker
        self._host = host
        self._config = config
        self.images = Pinned(docker, config)

    @contextlib.contextmanager
    def open(self) -> Iterator[Trial]:
        """Afterwards nothing of it is left, even if this process is killed."""
        reads, writes = os.pipe()

        def outlive(ready: Callable[[], None]) -> None:
            os.close(writes)
            os.dup2(1, 2)
            ready()
            if not os.read(reads, 1):
                self._end()

        in_background(outlive)
        os.close(reads)
        with open(writes, 'wb') as pipe:
            yield self
            # The other process tries again.
            with contextlib.suppress(EngineError, StoreError, WatcherUnavailable):
                self._end()
                pipe.write(b'.')

    def _end(self) -> None:
        self._client.call('compose.end_trial', host=self._host, token=self.images.token,
                          images=sorted(set(self.images.names.values())))

    def settle(self) -> None:
        """There is nothing new, so no earlier failure matters any more."""
        self._client.call('compose.end_trial', host=self._host, token='', images=[],
                          settled=self._config['name'])

    def with_new_images(self) -> set[str]:
        """The services whose containers have other images than the pinned ones."""
        idents = self._docker.ask(
            'ps', '--all', '--quiet', '--filter=label=%s=False' % LABEL_ONEOFF,
            '--filter=label=%s=%s' % (LABEL_PROJECT, self._config['name'])).stdout.split()
        listed = self._docker.ask('inspect', '--format={{index .Config.Labels "%s"}} {{.Image}}'
                                  % LABEL_SERVICE, *idents).stdout if idents else ''
        return self.images.differing(dict(re.findall(r'(\S+) (\S+)', listed)))

    def proposal(self, folder: str, changed: Collection[str]) -> Proposal:
        """Call it when all images are pinned. :param changed: as in Proposal."""
        config = {**self._config, 'services': {
            name: self._config['services'][name] for name in self.images.names}}
        variables = sorted({each for name in config['services']
                            for each in twins.variables_of(config, name)})
        # Compose writes a dollar sign twice.
        model = json.loads(json.dumps(config).replace('$$', '$'))
        return Proposal(model, folder, self.images.names, self.images.digests(), sorted(changed),
                        news=self.images.shown(self.with_new_images()),
                        values=self._docker.values_of(variables) if variables else {})

    def run(self, proposal: Proposal, mode: str, is_unwatched: bool, written: Sequence[str] = (),
            show: Callable[[Operation], object] = bool) -> Result:
        """Arguments as for compose.try. If it ``deploys``, call ``images.release`` next."""
        name = self._config['name']
        ident = self._client.call(
            'compose.try', host=self._host, name=name, proposal=proposal.to_dict(), mode=mode,
            token=self.images.token, is_unwatched=is_unwatched, written=list(written))['id']
        # Without its id, Ctrl-C does not promise that it goes on.
        ended = wait(self._client, Operation(ident, TRIAL, name, self._host),
                     lambda each: show(each._replace(id='')))
        found = Result(ended.result.get('verdict', ''), ended.message)
        if not found.verdict:
            return found
        result = self._client.call('compose.tried', host=self._host, ident=ident)
        deploys = may_deploy(found.verdict, mode)
        if deploys and not result['is_current'] and found.verdict != NEW:
            return Result('', '%s or its files have changed during the trial. Run it again.' % name)
        return replace(found, log=result['log'], deploys=deploys)
