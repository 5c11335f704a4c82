# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries out the plan of a delivery: writes its files, runs Compose, and records the outcome."""

from __future__ import annotations

import base64
import os
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ...errors import RingfleetError, StateRefused
from ...rpc.client import Client
from ...rpc.delivery import DONE, FAILED, OVERRIDE, VARIABLES, Manifest, Record
from ..deploy.docker import Config
from .commands import Commands
from .containers import Container, await_start, hashes_of, writable_mounts
from .folder import Folder
from .images import HostImages
from .plan import REMOVED, Plan
from .programs import Programs
from .request import SECRET_MODE, Request
from .trial import TriedDelivery

_ADOPTION_S, _MOST_TAGS = 120, 60


class Rollout:
    """Arguments as for Delivery. :param config: what Compose reads in the new files."""

    def __init__(self, request: Request, home: Mapping[str, Any], former: Manifest, config: Config,
                 containers: Sequence[Container], *, client: Client, commands: Commands,
                 programs: Programs, trial: TriedDelivery | None) -> None:
        self._trial = trial
        self._request = request
        self._home = home
        self._former = former
        self._config = config
        self._containers = containers
        self._client = client
        self._commands = commands
        self._programs = programs
        self._folder = Folder(request.folder)
        self._record = Record.from_dict(home['record'])

    def run(self, wanted: Manifest, text: str, found: Plan) -> None:
        """:param text: of the override. :raises RingfleetError: also if a container fails."""
        request = self._request
        tags = list(dict.fromkeys((*wanted.tags, *self._former.tags, *self._record.tags)))
        record = replace(self._record, parts=wanted.parts, outcome='', tags=tags[:_MOST_TAGS],
                         folder=request.folder)
        with self._commands.in_place(self._home['host']):
            if self._trial and self._record.parts:
                # So that a later delivery removes the images of a version that fails.
                self._remember(replace(self._record, tags=record.tags))
            if self._trial and not self._trial.allows(found):
                return
            self._remember(record if found.runs_compose else self._record)
            self._write(wanted, text, found)
            try:
                if found.runs_compose:
                    self._start(found)
            except RingfleetError:
                self._remember(replace(record, outcome=FAILED))
                raise
            containers = self._commands.containers()
            self._remember(replace(record, outcome=DONE, hashes=hashes_of(wanted, containers),
                                   mounts=writable_mounts(containers)))
        home = self._client.poll(lambda now: now['host'], 'delivery.home', timeout_s=_ADOPTION_S,
                                 name=request.name, folder=request.folder)
        if not home['host']:
            raise StateRefused('%s has started, but the fleet does not manage it' % request.name,
                               '"ringfleet status" on %s shows why.' % self._home['host'])
        if wanted.tags != self._former.tags:
            HostImages(self._programs).prune(set(tags).difference(wanted.tags, self._former.tags))

    def _write(self, wanted: Manifest, text: str, found: Plan) -> None:
        request, folder = self._request, self._folder
        access = {path: (folder.new_mode(path, int(request.listing[path][1])),
                         *(folder.owner(path) if path != VARIABLES else ()))
                  for path in found.write}
        self._files({}, {*found.edited, *found.remove})
        for path in found.write:
            folder.write(path, base64.b64decode(request.contents[path]), *access[path])
        folder.write(OVERRIDE, text.encode(), SECRET_MODE)
        self._files({*(path for path, digest in wanted.files.items()
                       if folder.digest(path) == digest), OVERRIDE}, ())

    def _files(self, delivered: Collection[str], aside: Collection[str]) -> None:
        def whole(paths: Collection[str]) -> list[str]:
            return [os.path.join(self._request.folder, each) for each in sorted(paths)]

        if delivered or aside:
            self._client.call('delivery.files', name=self._request.name, delivered=whole(delivered),
                              aside=whole(aside))

    def _start(self, found: Plan) -> None:
        self._commands.compose('up', '--detach', '--remove-orphans', '--no-build',
                               *['--pull=missing'] * bool(self._trial))
        self._commands.remove([name for name, each in found.services.items() if each == REMOVED])
        # A container of a failed deployment must prove itself, even if Compose leaves it alone.
        is_supervised = self._home['is_watched'] and not found.is_retry
        proven = () if found.is_retry else self._containers
        await_start(self._programs, self._request.name, proven, [
            name for name, each in self._config['services'].items()
            if not (is_supervised and 'update_config' in each.get('deploy', {}))])

    def _remember(self, record: Record) -> None:
        self._client.poll(bool, 'delivery.remember', timeout_s=30, name=self._request.name,
                          record=record.to_dict())
