# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Asks Docker Compose which project a command line means, and what that uses of its host."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass, field
from typing import Any

from ..errors import ConfigError
from ..lib.compose_output import parsed, printed
from .compose_words import Words, compose_files, folder_of

COMPOSE = ('docker', 'compose')


@dataclass(frozen=True)
class Project:
    """A project as Compose reads it. ``folder``: '' without a Compose file. ``files``: the Compose
    files. ``mounted``: files and folders of the host that its containers use. ``config``: all of
    it, as "docker compose config" prints it.
    """

    name: str
    folder: str = ''
    files: tuple[str, ...] = ()
    mounted: tuple[str, ...] = ()
    config: dict[str, Any] = field(default_factory=dict, compare=False, repr=False)


def missing() -> ConfigError:
    return ConfigError(
        'This host has no Docker Compose',
        'Install it, for example the package docker-compose-plugin of Docker, or docker-compose of '
        'Debian 13.',
    )


def project_of(words: Words) -> Project:
    """The Project of a command line.

    :raises ConfigError: this host has no Compose. :raises subprocess.CalledProcessError: Compose
        refuses the project, with its exit status and its message as ``stderr``.
    """
    if '-' in words.all('--file'):
        _keep_input()
    try:
        done = _config(words, ['*'])
        if done.returncode:
            # A service of an unused profile may lack its env_file on this host.
            done = _config(words, words.all('--profile'))
        version = [*COMPOSE, 'version']
        if done.returncode and subprocess.run(version, capture_output=True, check=False).returncode:
            raise missing()
    except FileNotFoundError as exc:
        raise missing() from exc
    if done.returncode:
        name = words.last('--project-name') or os.environ.get('COMPOSE_PROJECT_NAME', '')
        if name:
            # Compose finds the containers of a project by its name, without any file.
            return Project(name.lower())
        raise subprocess.CalledProcessError(done.returncode, done.args, stderr=done.stderr)
    found = parsed(done.stdout)
    here = os.environ.get('PWD') or os.getcwd()
    here = here if os.path.realpath(here) == os.getcwd() else os.getcwd()
    return Project(
        found['name'],
        folder_of(words, here, os.environ),
        tuple(compose_files(words, here, os.environ)),
        tuple(_mounted(found)),
        found,
    )


def _config(words: Words, profiles: list[str]) -> subprocess.CompletedProcess[bytes]:
    chosen = ['--profile=%s' % each for each in profiles]

    def run(form: str) -> subprocess.CompletedProcess[bytes]:
        command = [*COMPOSE, *words.of_project(), *chosen, 'config', form]
        done = subprocess.run(command, capture_output=True, check=False)
        if '-' in words.all('--file'):
            os.lseek(0, 0, os.SEEK_SET)
        return done

    return printed(run)


def _keep_input() -> None:
    """Put the standard input into a file, so that it can be read twice."""
    with tempfile.TemporaryFile() as stream:
        shutil.copyfileobj(sys.stdin.buffer, stream)
        stream.seek(0)
        os.dup2(stream.fileno(), 0)


def _mounted(found: dict[str, Any]) -> list[str]:
    """The files and folders of the host that a project uses. :param found: its configuration."""
    mounts = [
        mount['source']
        for service in found.get('services', {}).values()
        for mount in service.get('volumes') or ()
        if mount.get('type') == 'bind' and mount.get('source')
    ]
    files = [
        each['file']
        for kind in ('configs', 'secrets')
        for each in (found.get(kind) or {}).values()
        if each.get('file')
    ]
    # Compose writes a dollar sign twice.
    return sorted({os.path.normpath(path.replace('$$', '$')) for path in mounts + files})
