# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a command line of Docker Compose as far as needed to find its project. Compose itself
reads everything else.
"""

from __future__ import annotations

import os
import re
from collections.abc import Mapping
from dataclasses import dataclass
from string import Template

from ..names import COMPOSE_FILES, OVERRIDE_FILES

# Options of Compose before its command that have a value.
_WITH_VALUE = frozenset(
    (
        '--ansi',
        '--env-file',
        '--file',
        '--parallel',
        '--profile',
        '--progress',
        '--project-directory',
        '--project-name',
        '--workdir',
    )
)
_SHORT = {'-f': '--file', '-p': '--project-name'}
# Those that decide which project it is.
_OF_PROJECT = (
    '--file',
    '--project-name',
    '--project-directory',
    '--workdir',
    '--env-file',
    '--compatibility',
)

# These need no project.
_WITHOUT_PROJECT = frozenset(('', 'config', 'convert', 'help', 'ls', 'version'))
# These only read, or change nothing but images. All others keep the project on its host meanwhile.
_READ = frozenset(
    'attach build events export images logs port ps pull push stats top volumes wait'.split()
)
# These let containers start with new configuration files.
_DEPLOY = frozenset(('create', 'restart', 'run', 'scale', 'start', 'up', 'watch'))
# These change or use the images of the next deployment.
_IMAGES = frozenset(('build', 'pull', 'push', 'run'))
# A line of an env file: its variable, and its value with or without quotes.
_VARIABLE = re.compile(
    r'^[ \t]*(?:export +)?(\w+)[ \t]*[=:][ \t]*'
    r'(?:(["\'])(.*?)\2.*|(.*?)(?: #.*)?)$',
    re.MULTILINE,
)
_DEFAULT = re.compile(r'\$\{(\w+):?-([^}]*)\}')
_DRY_RUN = re.compile('--dry-run(=(1|[tT]|true|True|TRUE))?')
_VOLUMES = re.compile('--volumes|-[a-z]*v')
# These let the project end.
_END = frozenset(('down', 'kill', 'rm', 'stop'))


@dataclass(frozen=True)
class Words:
    """A command line. ``options``: [(long name, value or None)] before ``command``, which is '' if
    there is none. ``arguments``: what follows it.
    """

    options: tuple[tuple[str, str | None], ...]
    command: str
    arguments: tuple[str, ...] = ()

    def all(self, name: str) -> list[str]:
        """The values of an option, in their order."""
        return [value for option, value in self.options if option == name and value is not None]

    def last(self, name: str) -> str:
        """The value of an option that counts only once, or ''."""
        return (self.all(name) or [''])[-1]

    @property
    def needs_project(self) -> bool:
        """Whether the command concerns a single project."""
        return self.command not in _WITHOUT_PROJECT

    @property
    def changes(self) -> bool:
        """Whether a move of the project would disturb the command."""
        return self.command not in _READ

    @property
    def deploys(self) -> bool:
        """Whether containers will need the present configuration files."""
        return self.command in _DEPLOY

    @property
    def for_update(self) -> bool:
        """Whether the command belongs to the replica on which the next update begins."""
        return self.deploys or self.command in _IMAGES

    @property
    def ends(self) -> bool:
        """Whether containers stop for good."""
        return self.command in _END

    @property
    def is_dry_run(self) -> bool:
        """Whether Compose only shows what it would do."""
        return any(map(_DRY_RUN.fullmatch, (*self.without(), *self.arguments)))

    @property
    def deletes_volumes(self) -> bool:
        """Whether data is lost."""
        has_option = any(_VOLUMES.fullmatch(each) for each in self.arguments)
        return self.command == 'down' and has_option and not self.is_dry_run

    def without(self, *names: str) -> list[str]:
        """All options but these."""
        return [name if value is None else '%s=%s' % (name, value)
                for name, value in self.options if name not in names]

    def of_project(self) -> list[str]:
        """The options with which Compose finds the same project."""
        return self.without(*(dict(self.options).keys() - _OF_PROJECT))


def split(argv: list[str]) -> Words:
    """The Words of a command line, without "docker compose"."""
    options: list[tuple[str, str | None]] = []
    left = list(argv)
    while left and left[0].startswith('-'):
        word = left.pop(0)
        name, found, value = word.partition('=')
        if word[:2] in _SHORT and len(word) > 2:
            name, found, value = word[:2], '=', word[3:] if word[2] == '=' else word[2:]
        name = _SHORT.get(name, name)
        if name in _WITH_VALUE and not found and left:
            found, value = '=', left.pop(0)
        options.append((name, value if found else None))
    return Words(tuple(options), left[0] if left else '', tuple(left[1:]))


def folder_of(words: Words, here: str, environ: Mapping[str, str]) -> str:
    """The absolute path of the project's folder, by the rules of Compose.

    :param here: the current folder.
    """
    chosen = words.last('--project-directory') or words.last('--workdir')
    if chosen:
        return os.path.normpath(os.path.join(here, chosen))
    files = compose_files(words, here, environ)
    return os.path.dirname(files[0]) if files else here


def compose_files(words: Words, here: str, environ: Mapping[str, str]) -> list[str]:
    """The absolute paths of the Compose files, without one that comes from the standard input."""
    environ = {**_from_env_files(words, here, environ), **environ}
    separator = environ.get('COMPOSE_PATH_SEPARATOR') or os.pathsep
    named = words.all('--file') or (environ.get('COMPOSE_FILE') or '').split(separator)
    if any(named):
        paths = [each for each in named if each not in ('', '-')]
        return [os.path.normpath(os.path.join(here, each)) for each in paths]
    folder = here
    while True:
        for name in COMPOSE_FILES:
            path = os.path.join(folder, name)
            if os.path.isfile(path):
                overrides = [os.path.join(folder, each) for each in OVERRIDE_FILES]
                return [path, *filter(os.path.isfile, overrides)][:2]
        if folder == os.path.dirname(folder):
            return []
        folder = os.path.dirname(folder)


def _from_env_files(words: Words, here: str, environ: Mapping[str, str]) -> dict[str, str]:
    """The variables of ``.env`` or its substitutes, which may name the Compose files."""
    default = os.path.join(words.last('--project-directory') or words.last('--workdir'), '.env')
    found: dict[str, str] = {}
    for name in words.all('--env-file') or [default]:
        path = os.path.join(here, name)
        if os.path.isfile(path):
            with open(path, encoding='utf-8-sig', errors='surrogateescape') as stream:
                for variable, value in variables_in(stream.read()).items():
                    found[variable] = expanded(value, {**found, **environ})
    return found


def variables_in(text: str) -> dict[str, str]:
    """Those of an env file. Only simple values are right."""
    return {variable: quoted or bare.strip()
            for variable, _quote, quoted, bare in _VARIABLE.findall(text)}


def expanded(text: str, variables: Mapping[str, str]) -> str:
    """A text with the values of its variables. Unknown ones stay."""
    text = _DEFAULT.sub(lambda found: variables.get(found[1]) or found[2], text)
    return Template(text).safe_substitute(variables)
