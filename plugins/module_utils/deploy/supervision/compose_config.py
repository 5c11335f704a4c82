# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Asks Compose for what is in no label: update and restart policies, and volumes of profiles."""

from __future__ import annotations

import subprocess
from collections.abc import Callable, Sequence
from typing import Any

from ...engine.create_request import labels_of
from ...engine.interface import Inspected
from ...engine.restart_policy import in_compose
from ...errors import ConfigError, FilesError
from ...lib.compose_file import parse
from ...lib.compose_output import parsed, printed
from ...names import LABEL_PROJECT, LABEL_VOLUMES
from ...notation import word
from ...workloads.host_files import FILE, LIMIT, HostFiles
from ...workloads.mounts import EMPTY, compose_files, may_exist, working_dir
from ..policy import UpdatePolicy, policy_of

KEY = 'update_config'
_TIMEOUT_S = 20


def run_compose(arguments: Sequence[str]) -> str:
    """The output of a command line of Compose that ends with "config" and its options.

    :raises FilesError: without its message, which may quote a secret.
    """
    try:
        done = printed(lambda form: subprocess.run(
            ['docker', 'compose', *arguments, form], stdin=subprocess.DEVNULL, capture_output=True,
            cwd='/', encoding='utf-8', errors='replace', timeout=_TIMEOUT_S, check=False))
        done.check_returncode()
    except (OSError, subprocess.SubprocessError) as exc:
        raise FilesError('"docker compose config" fails for root, or is not installed') from exc
    return done.stdout


class PolicyReader:
    """:param run: as run_compose."""

    def __init__(self, files: HostFiles, run: Callable[[Sequence[str]], str]) -> None:
        self._files = files
        self._run = run

    def of(self, name: str, containers: Sequence[Inspected]) -> dict[str, UpdatePolicy]:
        """{service: its policy}. :raises FilesError: there are some that cannot be read."""
        try:
            services = self._services(name, containers, KEY)
        except FilesError:
            if self._may_have(containers, KEY):
                raise
            return {}
        found = {service: (each.get('deploy') or {}).get(KEY) for service, each in services.items()}
        return {service: policy_of(each) for service, each in found.items() if each is not None}

    def restarts(self, containers: Sequence[Inspected]) -> dict[str, str]:
        """{service: its restart policy, or ''}. :raises FilesError: they cannot be read."""
        services = self._services(labels_of(containers[0])[LABEL_PROJECT], containers,
                                  'restart', 'restart_policy')
        return {name: in_compose(each) for name, each in services.items()}

    def profile_volumes(self, containers: Sequence[Inspected]) -> dict[str, bool]:
        """{volume that only services in profiles mount: whether it must not start empty}, and
        {path of the host to which such a service may write: False}.

        :raises FilesError: they cannot be read.
        """
        if not all(may_exist(path, self._files) for path in compose_files(containers)):
            raise FilesError('A Compose file is missing')
        model = self._model(labels_of(containers[0])[LABEL_PROJECT], containers, 'profiles')
        tools = [each for each in (model.get('services') or {}).values() if each.get('profiles')]
        found = {mount['source']: False for each in tools for mount in each.get('volumes') or ()
                 if _source_of(mount).startswith('/') and isinstance(mount, dict)
                 if not mount.get('read_only')}
        for key, volume in (model.get('volumes') or {}).items():
            users = [each for each in model['services'].values()
                     if key in map(_source_of, each.get('volumes') or ())]
            if users and all(each.get('profiles') for each in users) and not volume.get('external'):
                found[volume['name']] = not all(map(_starts_empty, users))
        return found

    def _services(self, name: str, containers: Sequence[Inspected], *keys: str) -> dict[str, Any]:
        return self._model(name, containers, *keys).get('services') or {}

    def _model(self, name: str, containers: Sequence[Inspected], *keys: str) -> dict[str, Any]:
        """Empty if no service can have one of the keys: Compose is slow."""
        if not self._may_have(containers, *keys, 'include', 'extends'):
            return {}
        try:
            return parsed(self._config(name, containers))
        except ConfigError as exc:
            raise FilesError(exc.message) from exc

    def _may_have(self, containers: Sequence[Inspected], *keys: str) -> bool:
        for path in map(self._files.real, compose_files(containers)):
            if self._files.kind(path) != FILE:
                continue
            with self._files.opened(path) as stream:
                start = stream.read(LIMIT + 1)
            # Only Compose can tell what the rest of a large file has.
            if len(start) > LIMIT or parse(start).may_have(*keys):
                return True
        return False

    def _config(self, name: str, containers: Sequence[Inspected]) -> str:
        arguments = [
            '--project-name=' + name, '--project-directory=' + working_dir(containers),
            *('--file=' + each for each in compose_files(containers)),
            *('--env-file=' + each for each in compose_files(containers, 'environment_file')),
            '--profile=*', 'config']
        try:
            return self._run(arguments)
        except FilesError:
            # The person who has deployed it may have set variables in the shell.
            return self._run([*arguments, '--no-interpolate'])


def _source_of(mount: dict[str, str] | str) -> str:
    """With --no-interpolate, Compose leaves some short forms as they are."""
    return mount.partition(':')[0] if isinstance(mount, str) else mount.get('source', '')


def _starts_empty(service: dict[str, Any]) -> bool:
    labels = service.get('labels') or {}
    given = labels if isinstance(labels, dict) else dict(
        each.partition('=')[::2] for each in labels)
    return bool(word(str(given.get(LABEL_VOLUMES, ''))) == EMPTY)
