# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Runs Docker and Compose for a delivery, on the host or on the controller."""

from __future__ import annotations

import json
import re
import subprocess
from collections.abc import Mapping
from typing import IO, Any

from ...errors import ConfigError, EngineError
from ...lib.compose_output import parsed, printed
from ...lib.texts import listed
from ..deploy.docker import Config

_UNSET = re.compile(r'The \W*(\w+)\W* variable is not set')


class Programs:
    """Methods raise EngineError with the output of a program, which may have secrets."""

    def __init__(self, environment: Mapping[str, str]) -> None:
        self.environment = dict(environment)

    def run(self, *command: str, folder: str = '/', text: str = '',
            stdin: IO[bytes] | None = None) -> subprocess.CompletedProcess[str]:
        """Run a program to its end, whatever its exit status."""
        try:
            # Without PWD, Compose would resolve the symbolic links in the folder's path.
            return subprocess.run(
                command, cwd=folder, env={**self.environment, 'PWD': folder}, capture_output=True,
                check=False, stdin=stdin, input=None if stdin else text, encoding='utf-8',
                errors='replace')
        except FileNotFoundError as exc:
            raise ConfigError('%s is missing' % exc.filename) from exc

    def docker(self, *words: str, folder: str = '/', text: str = '',
               stdin: IO[bytes] | None = None) -> str:
        """The standard output of the Docker command."""
        return _output(self.run('docker', *words, folder=folder, text=text, stdin=stdin))

    def config(self, folder: str, *options: str, text: str = '', is_strict: bool = False) -> Config:
        """What Compose reads in a folder. :param is_strict: refuse variables without a value."""
        def run(programs: Programs) -> subprocess.CompletedProcess[str]:
            return printed(lambda form: programs.run('docker', 'compose', *options, 'config', form,
                                                     folder=folder, text=text))

        done = run(self)
        # With "${DATA}/db", a database would start empty.
        if is_strict and (unset := sorted(set(_UNSET.findall(done.stderr)))):
            # Compose also warns about the services of profiles that are off.
            marks = {name: '/unset%dunset' % number for number, name in enumerate(unset)}
            marked = run(Programs({**self.environment, **marks}))
            if used := [each for each in unset if marked.returncode or (
                    marks[each] in marked.stdout)]:
                raise EngineError('no variable is named %s' % listed(used),
                                  'Add it to "env", or write ${NAME:-} if it may be empty.')
        return parsed(_output(done))

    def load(self, upload: IO[bytes]) -> None:
        """Load an archive."""
        # Docker reports some errors with the exit status 0.
        if 'Loaded image' not in (output := self.docker('load', '--quiet', stdin=upload)):
            raise EngineError('Docker cannot load the image: %s' % output.strip())

    def inspected(self, kind: str, *names: str) -> list[dict[str, Any]]:
        """Those of some containers or images that exist."""
        done = self.run('docker', kind, 'inspect', '--', *names) if names else None
        if done and done.returncode and 'no such' not in done.stderr.lower():
            _output(done)
        return json.loads(done.stdout) if done else []


def _output(done: subprocess.CompletedProcess[str]) -> str:
    if done.returncode:
        # Compose prints the log of a build to its standard output.
        log = done.stdout if 'build' in done.args else ''
        raise EngineError('\n'.join((log + done.stderr).strip().splitlines()[-40:]) or (
            'docker has ended with the exit status %d' % done.returncode))
    return done.stdout
