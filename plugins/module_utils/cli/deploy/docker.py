# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Runs Compose and the Docker command as child processes, with the engine of the project's host."""

from __future__ import annotations

import json
import os
import subprocess
from collections.abc import Mapping, Sequence
from typing import IO, Any

from ...errors import EngineError
from ...lib.compose_output import parsed, printed
from ..child import execute, run_child
from ..compose_project import COMPOSE
from ..compose_words import Words

# The result of "docker compose config --format=json".
Config = Mapping[str, Any]
_PLAIN = ('--ansi=never', '--progress=plain')


class ComposeEnded(Exception):
    """Compose has failed, and has said why. ``status``: as a shell gives it."""

    def __init__(self, status: int, is_interrupted: bool = False) -> None:
        super().__init__(status)
        self.status = status
        self.is_interrupted = is_interrupted or status > 128


class Docker:
    """``inherited``: file descriptors that the child processes get."""

    def __init__(self, words: Words, folder: str, environment: Mapping[str, str]) -> None:
        self._words = words
        self.folder = folder
        # "build" adds attestations where "up" does not, and they give each build another id.
        self.environment = {'BUILDX_NO_DEFAULT_ATTESTATIONS': '1', **environment}
        self.inherited: tuple[int, ...] = ()

    def compose(self, *words: str) -> None:
        """Run Compose with the person's options and terminal. :raises ComposeEnded: it fails."""
        self.rewind()
        self._run([*COMPOSE, *self._words.without(), *words])

    def compose_config(self, config: Config, *words: str) -> None:
        """The same for another Config than that of the person's files."""
        # It has secrets, so it stays in memory.
        with open(os.memfd_create('compose'), 'w+', encoding='utf-8') as stream:
            json.dump(config, stream, ensure_ascii=False)
            stream.seek(0)
            self._run([*self._compose_for(config), *words], stream)

    def accepts(self, config: Config) -> bool:
        """Whether Compose can read a Config. It cannot read all that it prints."""
        return not subprocess.run(
            [*self._compose_for(config), 'config', '--quiet'], env=self.environment, check=False,
            input=json.dumps(config, ensure_ascii=False).encode(), capture_output=True).returncode

    def values_of(self, variables: Sequence[str]) -> dict[str, str]:
        """Those of some variables, as Compose reads them. :raises EngineError: it cannot."""
        probe = {'name': 'probe', 'services': {'probe': {'image': 'x', 'environment': variables}}}
        done = printed(lambda form: subprocess.run(
            [*self._compose_for(probe), 'config', form], env=self.environment, check=False,
            input=json.dumps(probe).encode(), capture_output=True))
        if done.returncode:
            raise EngineError('Compose cannot read the variables of the project')
        found = parsed(done.stdout)['services']['probe'].get('environment', {})
        return {name: each.replace('$$', '$') for name, each in found.items() if each is not None}

    def _compose_for(self, config: Config) -> list[str]:
        return [*COMPOSE, '--file=-', '--project-name=%s' % config['name'],
                '--project-directory=%s' % self.folder,
                *('--env-file=%s' % each for each in self._words.all('--env-file'))]

    def ask_compose(self, *words: str) -> subprocess.CompletedProcess[str]:
        """Run Compose for its output."""
        self.rewind()
        return self.ask(*COMPOSE[1:], *self._words.without('--ansi', '--no-ansi', '--progress'),
                        *_PLAIN, *words)

    def ask(self, *words: str) -> subprocess.CompletedProcess[str]:
        """Run the Docker command for its output."""
        return subprocess.run(
            [COMPOSE[0], *words], env=self.environment, capture_output=True, check=False,
            stdin=None if self._reads_input else subprocess.DEVNULL,
            encoding='utf-8', errors='replace')

    def rewind(self) -> None:
        """Let the next run read a Compose file from the standard input again."""
        if self._reads_input:
            os.lseek(0, 0, os.SEEK_SET)

    @property
    def _reads_input(self) -> bool:
        return '-' in self._words.all('--file')

    def _run(self, command: list[str], stdin: IO[str] | None = None) -> None:
        def become() -> None:
            if stdin is not None:
                os.dup2(stdin.fileno(), 0)
            for each in self.inherited:
                os.set_inheritable(each, True)
            execute(command, self.environment)

        status, received = run_child(become)
        if status or received:
            raise ComposeEnded(status or 128 + received, bool(received))
