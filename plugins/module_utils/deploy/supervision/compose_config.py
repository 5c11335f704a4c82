# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks Compose for the update policies of a project. They are in no label."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Callable, Sequence

from ...data.version import declares
from ...engine.create_request import labels_of
from ...engine.interface import Inspected
from ...engine.restart_policy import in_compose
from ...errors import FilesError
from ...names import LABEL_PROJECT
from ...workloads.host_files import FILE, LIMIT, HostFiles
from ...workloads.mounts import compose_files, working_dir
from ..policy import UpdatePolicy, policy_of

KEY = 'update_config'
_TIMEOUT_S = 20


def run_compose(arguments: Sequence[str]) -> str:
    """The output of Compose. :raises FilesError: without its message, which may quote a secret."""
    try:
        return subprocess.run(
            ['docker', 'compose', *arguments], stdin=subprocess.DEVNULL, capture_output=True,
            cwd='/', encoding='utf-8', errors='replace', timeout=_TIMEOUT_S, check=True).stdout
    except (OSError, subprocess.SubprocessError) as exc:
        raise FilesError('"docker compose config" fails for root, or is not installed') from exc


class PolicyReader:
    """:param run: as run_compose."""

    def __init__(self, files: HostFiles, run: Callable[[Sequence[str]], str]) -> None:
        self._files = files
        self._run = run

    def of(self, name: str, containers: Sequence[Inspected]) -> dict[str, UpdatePolicy]:
        """{service: its policy}. :raises FilesError: there are some that cannot be read."""
        text = '\n'.join(map(self._text, compose_files(containers)))
        if not any(declares(text, key) for key in (KEY, 'include', 'extends')):
            return {}
        try:
            services = json.loads(self._config(name, containers)).get('services') or {}
        except ValueError as exc:
            raise FilesError('"docker compose config" prints no JSON') from exc
        except FilesError:
            if declares(text, KEY):
                raise
            return {}
        found = {service: (each.get('deploy') or {}).get(KEY) for service, each in services.items()}
        return {service: policy_of(each) for service, each in found.items() if each is not None}

    def restarts(self, containers: Sequence[Inspected]) -> dict[str, str]:
        """{service: its restart policy, or ''}. :raises FilesError: they cannot be read."""
        text = '\n'.join(map(self._text, compose_files(containers)))
        if not any(declares(text, key)
                   for key in ('restart', 'restart_policy', 'include', 'extends')):
            return {}
        try:
            config = json.loads(self._config(labels_of(containers[0])[LABEL_PROJECT], containers))
        except ValueError as exc:
            raise FilesError('"docker compose config" prints no JSON') from exc
        return {name: in_compose(each) for name, each in (config.get('services') or {}).items()}

    def _text(self, path: str) -> str:
        real = self._files.real(path)
        if self._files.kind(real) != FILE:
            return ''
        with self._files.opened(real) as stream:
            return str(stream.read(LIMIT).decode(errors='replace'))

    def _config(self, name: str, containers: Sequence[Inspected]) -> str:
        arguments = [
            '--project-name=' + name, '--project-directory=' + working_dir(containers),
            *('--file=' + each for each in compose_files(containers)),
            *('--env-file=' + each for each in compose_files(containers, 'environment_file')),
            '--profile=*', 'config', '--format=json']
        try:
            return self._run(arguments)
        except FilesError:
            # The person who has deployed it may have set variables in the shell.
            return self._run([*arguments, '--no-interpolate'])
