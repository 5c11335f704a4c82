# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes a project through "ringfleet compose", as a person on its host would."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Collection, Iterator

from ...errors import EngineError, StateRefused
from ...names import LABEL_HELPER, LABEL_PROJECT, LABEL_WORKING_DIR
from ...rpc.client import Client
from ..compose import kept_in_place
from ..compose_project import Project
from ..signature import AUTHOR, COMMIT
from .containers import Container, containers_of, service_of
from .programs import Programs
from .request import PRESENT, PROGRAM, Request

_LINES = 60


class Commands:
    """Methods raise RingfleetError."""

    def __init__(self, request: Request, client: Client, programs: Programs) -> None:
        self._request = request
        self._client = client
        self._programs = programs

    def containers(self) -> list[Container]:
        """Those of the project. Refuses another project with its name or its folder."""
        request = self._request
        found = containers_of(self._programs, request.name)
        folders = {each['Config']['Labels'].get(LABEL_WORKING_DIR, '') for each in found}
        if found and request.folder not in folders:
            raise other_folder(request.name, min(folders))
        # Twins have a project of their own.
        others = set(self._programs.docker(
            'ps', '--all', '--filter=label=%s=%s' % (LABEL_WORKING_DIR, request.folder),
            '--format={{if not (.Label "%s")}}{{.Label "%s"}}{{end}}' % (
                LABEL_HELPER, LABEL_PROJECT)).split()) - {request.name}
        if others and request.state == PRESENT:
            raise StateRefused(
                'Nothing was changed: %s is the folder of the project %s' % (
                    request.folder, min(others)), 'Use that name, or another folder.')
        return found

    @contextlib.contextmanager
    def in_place(self, host: str) -> Iterator[None]:
        """Keep the project on this host."""
        with kept_in_place(self._client, Project(self._request.name, self._request.folder)) as now:
            if now != host:
                raise StateRefused('Nothing was changed: %s is on %s now' % (
                    self._request.name, now), 'Try again.')
            yield

    def remove(self, services: Collection[str]) -> None:
        """Remove containers that Compose leaves, because only their profile is off."""
        if idents := [each['Id'] for each in containers_of(self._programs, self._request.name)
                      if service_of(each) in services]:
            self._programs.docker('stop', *idents)
            self._programs.docker('rm', *idents)

    def compose(self, *words: str) -> None:
        """Run a command. :raises EngineError: with its last lines."""
        request = self._request
        programs = Programs({**self._programs.environment, AUTHOR: request.author,
                             COMMIT: request.commit})
        # Without its files, Compose goes by the labels of the containers.
        folder = request.folder if request.state == PRESENT else os.sep
        done = programs.run(PROGRAM, 'compose', '--ansi=never', '--project-name=%s' % request.name,
                            *words, folder=folder)
        if done.returncode:
            raise EngineError('\n'.join((done.stdout + done.stderr).splitlines()[-_LINES:]))


def other_folder(name: str, folder: str) -> StateRefused:
    """The error for a project that was deployed from elsewhere. Its data may be there."""
    return StateRefused('Nothing was changed: the fleet has a project %s in the folder %s' % (
        name, folder), 'If it is the same one, set "folder" to that. Otherwise use another name.')
