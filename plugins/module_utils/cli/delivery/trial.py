# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tries a delivery on a copy before it changes any file or tag."""

from __future__ import annotations

import base64
import contextlib
import os
from collections.abc import Collection
from dataclasses import replace

from ...errors import EngineError
from ...lib.files import archive
from ...rpc.client import Client
from ...rpc.trial import NOT_TRIED, ONLY, PASSED, Proposal
from ..compose_words import split
from ..deploy.arguments import parse
from ..deploy.docker import Config, Docker
from ..deploy.trial import Trial
from .folder import Folder
from .override import is_in, mounted
from .plan import REMOVED, Plan
from .programs import Programs
from .request import Answer, Request


class TriedDelivery:
    """Methods raise RingfleetError. :param staged: where Compose reads the new files."""

    def __init__(self, request: Request, host: str, staged: str, *, client: Client,
                 programs: Programs, stack: contextlib.ExitStack) -> None:
        self._request = request
        self._host = host
        self._client = client
        self._docker = Docker(split([]), staged, programs.environment)
        self._stack = stack
        self._trial: Trial
        self._config: Config
        self._text = ''

    def begin(self, config: Config, followed: Collection[str]) -> set[str]:
        """Pull the images of some services by digest. Returns those that get another one."""
        self._config = config
        self._trial = self._stack.enter_context(
            Trial(self._client, self._docker, self._host, config).open())
        self._trial.images.pull(followed)
        return self._trial.with_new_images() if followed else set()

    def settle(self) -> None:
        """As Trial.settle."""
        self._trial.settle()

    def allows(self, found: Plan) -> bool:
        """Whether the delivery goes on. The tags have then moved. :raises EngineError: it fails."""
        request, trial = self._request, self._trial
        trial.images.provide(parse(['--no-build']))
        trial.images.pin_others()
        if not found.runs_compose:
            self.settle()
        else:
            result = trial.run(self._proposal(found), request.trial, True)
            self._text = ' '.join(result.text.splitlines())
            if not (result.deploys or result.verdict == PASSED):
                remedy = 'With "trial: if-possible", it is deployed untried.' if (
                    result.verdict == NOT_TRIED and request.trial != ONLY) else ''
                raise EngineError('\n'.join([*result.lines(), 'Nothing was deployed']), remedy)
        if request.trial != ONLY:
            trial.images.release()
        return request.trial != ONLY

    def with_result(self, answer: Answer) -> Answer:
        """The last Answer with the result."""
        is_only = self._request.trial == ONLY and answer.changed
        sentences = [answer.summary, self._text.rstrip('.'), 'Nothing was deployed' * is_only]
        return replace(answer, changed=answer.changed and not is_only,
                       summary='. '.join(filter(None, sentences)))

    def _proposal(self, found: Plan) -> Proposal:
        request, folder = self._request, Folder(self._request.folder)
        used = [path for name in self._config['services']
                for path in mounted(self._config, name, request.folder)]
        written, gone = ({path: os.path.join(request.folder, path) for path in paths
                          if is_in(path, request.folder, used)}
                         for paths in (found.write, found.remove))
        files = {whole: (base64.b64decode(request.contents[path]),
                         folder.new_mode(path, int(request.listing[path][1])), user, group)
                 for path, whole in written.items()
                 for user, group in [folder.owner(path) or (0, 0)]}
        removed = [name for name, change in found.services.items() if change == REMOVED]
        # After an unfinished delivery, the files do not show what the containers have.
        changed = [name for name, change in found.services.items()
                   if change != REMOVED and (change or found.is_retry)]
        return replace(self._trial.proposal(request.folder, changed), removed=removed,
                       archive=base64.b64encode(archive.of_contents(files)).decode('ascii'),
                       gone=sorted(gone.values()))
