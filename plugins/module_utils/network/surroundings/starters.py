# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognises the units and cron jobs that start an application. Pure."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Collection, Iterator
from dataclasses import dataclass, replace
from string import Template

# Its options, each with or without a value, and a command that starts containers.
_COMPOSE = re.compile(r'\bdocker[\s-]+compose\s+((?:-\S+\s+(?:[^-\s]\S*\s+)?)*)'
                      r'(?:up|start)(?!\S)')
_RUN = re.compile(r'\bdocker\s+(?:container\s+)?(run|start)\s(.*)')
_CD = re.compile(r'\bcd\s+(\S+)')
# $(dirname "$0") and its variants.
_OWN_FOLDER = re.compile(r'\$\{0%/\*\}|\$\( *(cd [^\n]*)?dirname [^\n]*(\$0|BASH_SOURCE)[^\n]*\)')
_OPTION = r'(?:^|\s)(?:%s)[=\s]+(\S+)'
_EXEC = re.compile(r'argv\[\]=(.*?) ; ignore_errors')


@dataclass(frozen=True)
class Starter:
    """``name``: for people. ``commands``: lines of a shell. ``folder``: where they begin."""

    name: str
    commands: str
    folder: str = '/'


def units(shown: str) -> Iterator[Starter]:
    """The services in the output of ``systemctl show`` that run, or will start by themselves."""
    for block in shown.split('\n\n'):
        values = dict(line.partition('=')[::2] for line in block.splitlines())
        if values.get('ActiveState') not in ('inactive', 'failed', None) \
                or values.get('UnitFileState') == 'enabled' or values.get('TriggeredBy'):
            yield Starter('the unit %s' % values['Id'], '\n'.join(_EXEC.findall(block)),
                          values.get('WorkingDirectory', '').lstrip('!') or '/')


def scripts_of(starter: Starter) -> list[str]:
    """The paths in its commands that may be shell scripts."""
    return list(dict.fromkeys(
        posixpath.normpath(posixpath.join(here, word)) for here, command in _commands(starter)
        for word in command.split() if word.startswith(('/', './')) or word.endswith('.sh')))


def with_script(starter: Starter, path: str, text: str) -> Starter:
    """The same with the commands of a script after its own."""
    text = _OWN_FOLDER.sub(lambda _found: posixpath.dirname(path), text)
    return replace(starter, commands='%s\n%s' % (starter.commands, text))


def starts(starter: Starter, project: str, folder: str, containers: Collection[str]) -> bool:
    """Whether it starts an application. A job that stops it for a backup does not.

    :param project, folder: those of Compose, or ''. :param containers: their names.
    """
    has_stopped = False
    for here, command in _commands(starter):
        compose, run = _COMPOSE.search(command), _RUN.search(command)
        has_stopped = has_stopped or bool(re.search(r'\bdocker\b.*\sstop\b', command))
        if has_stopped and re.search(r'\sstart\b', command):
            continue
        if compose and project and _is_project(compose.group(1), here, project, folder):
            return True
        if run and not set(containers).isdisjoint(
                run.group(2).split() if run.group(1) == 'start' else _option('--name', command)):
            return True
    return False


def _commands(starter: Starter) -> Iterator[tuple[str, str]]:
    """(folder, command with the values of its variables) of each command."""
    here = starter.folder
    variables: dict[str, str] = {}
    lines = re.sub(r'["\']', '', re.sub(r'(?m)^[ \t]*#.*', '', starter.commands))
    for each in re.split(r'[\n;&|]+', lines.replace('\\\n', ' ')):
        command = Template(each).safe_substitute(variables)
        changed = _CD.search(command)
        variables.update(re.findall(r'^\s*(?:export +)?(\w+)=(.{0,200}?)\s*$', command))
        if changed:
            here = posixpath.normpath(posixpath.join(here, changed.group(1)))
        yield here, command


def _is_project(options: str, here: str, project: str, folder: str) -> bool:
    names = _option('-p|--project-name', options)
    if names:
        return project in names
    chosen = [*_option('--project-directory', options),
              *map(posixpath.dirname, _option('-f|--file', options)), '']
    return posixpath.normpath(posixpath.join(here, chosen[0])) == folder


def _option(names: str, command: str) -> list[str]:
    return re.findall(_OPTION % names, command)
