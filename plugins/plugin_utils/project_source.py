# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads the folder of a project on the controller, and adds its variables."""

from __future__ import annotations

import base64
import hashlib
import os
import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from ..module_utils.cli.compose_words import expanded, variables_in
from ..module_utils.cli.delivery.request import SECRET_MODE
from ..module_utils.errors import ConfigError
from ..module_utils.lib.commit import commit_of, git
from ..module_utils.lib.compose_file import parse
from ..module_utils.lib.files.archive import digest_of
from ..module_utils.lib.texts import listed, size_text
from ..module_utils.names import COMPOSE_FILES, OVERRIDE_FILES
from ..module_utils.rpc.delivery import OVERRIDE, VARIABLES

# In a pipeline's container, the checkout often belongs to another user.
_TRUSTED = ('-c', 'safe.directory=*')
# They only keep a folder in Git, and would keep a database from starting in it.
_SKIPPED = ('.gitignore', '.gitkeep', '.keep', OVERRIDE)
_VAULT = b'$ANSIBLE_VAULT;'
_ESCAPES = str.maketrans({'\\': '\\\\', '"': '\\"', '$': '\\$', '\n': '\\n', '\r': '\\r'})
_NAME = re.compile(r'[A-Za-z_][A-Za-z0-9_]*')
_LARGEST = 100 << 20


def variables_of(given: Mapping[Any, Any]) -> dict[str, str]:
    """The option "env" with texts as values. :raises ConfigError: without any value."""
    found = {}
    for name, value in given.items():
        if not _NAME.fullmatch(str(name)):
            raise ConfigError('A name in "env" is invalid', 'Use only letters, digits and "_".')
        if not isinstance(value, str | int) or '\0' in str(value):
            raise ConfigError('The variable %s is no text' % name,
                              'Put its value in quotes, and leave out NUL characters.')
        found[str(name)] = str(value).lower() if isinstance(value, bool) else str(value)
    return found


def assignments(variables: Mapping[str, str]) -> str:
    """Lines of an env file from which Compose reads exactly these values."""
    return ''.join('%s="%s"\n' % (name, value.translate(_ESCAPES))
                   for name, value in sorted(variables.items()))


class Source:
    """The files that Git does not ignore. Paths are relative. Raises ConfigError and OSError.

    :param env: lines for the file of the variables. :param decrypt: opens a file of Ansible Vault.
    """

    def __init__(self, folder: str, *, compose_files: Sequence[str], decrypt: Callable[
            [str], bytes], env: str, include: Sequence[str], profiles: Sequence[str]) -> None:
        if not os.path.isdir(folder):
            raise ConfigError('The folder %s does not exist on the controller' % folder)
        self.folder = folder
        self.commit = commit_of(folder, *_TRUSTED, untracked='normal')
        self.decrypt, self.include = decrypt, list(map(_inside, include))
        # Without any file, Git ignores the whole folder.
        self._in_git = set(_walk(folder, _tracked(folder) or ['.']))
        self._paths = set(self._in_git)
        for each in self.include:
            if not (found := set(_walk(folder, [each], False))):
                raise ConfigError('%s has no file in %s, which "include" names' % (folder, each))
            self._paths |= found
        own = self._text(VARIABLES) if VARIABLES in self._paths else ''
        env = ''.join(each.removeprefix('\ufeff') + '\n' for each in (own, env) if each)
        named = variables_in(env).get('COMPOSE_FILE', '').split(':')
        self.compose_files = [_inside(each) for each in compose_files or filter(None, named)] or (
            self._default_files())
        if missing := [each for each in self.compose_files if each not in self._paths]:
            raise ConfigError('%s lacks %s, or Git ignores it' % (folder, listed(missing)))
        if '/' in self.compose_files[0]:
            raise ConfigError('The first Compose file must be directly in %s' % folder,
                              'Set "src" to its folder.')
        # So "ringfleet compose" on the host finds the same project.
        self._env = (env + assignments({
            'COMPOSE_FILE': ':'.join([*self.compose_files, OVERRIDE]),
            **({'COMPOSE_PROFILES': ','.join(profiles)} if profiles else {})})).encode()
        self._paths.add(VARIABLES)
        self.definitions = sorted(self._definitions(variables_in(env)))
        self.listing = {path: self._entry(path) for path in sorted(self._paths)}

    def contents(self, paths: Sequence[str]) -> dict[str, str]:
        """Request.contents."""
        size = sum(os.path.getsize(Path(self.folder, each)) for each in paths if each != VARIABLES)
        if size > _LARGEST:
            raise ConfigError('The mounted files that change have %s, and the limit is %s' % (
                size_text(size), size_text(_LARGEST)), 'Put them into an image.')
        return {path: base64.b64encode(self._read(path)).decode() for path in paths}

    def _default_files(self) -> list[str]:
        main, more = ([each for each in names if each in self._paths][:1]
                      for names in (COMPOSE_FILES, OVERRIDE_FILES))
        return [*(main or COMPOSE_FILES[:1]), *more]

    def _definitions(self, variables: Mapping[str, str]) -> set[str]:
        found, unread = {VARIABLES}, list(self.compose_files)
        while unread:
            if (path := unread.pop()) in found:
                continue
            found.add(path)
            if self._is_yaml(path):
                # An included file has variables of its own.
                unread += self._paths.intersection(
                    os.path.normpath(os.path.join(base, expanded(named, variables)))
                    for named in (VARIABLES, *parse(self._read(path)).definitions)
                    for base in ('', os.path.dirname(path)))
        return found

    def _is_yaml(self, path: str) -> bool:
        return path in self.compose_files or path.endswith(('.yaml', '.yml'))

    def _read(self, path: str) -> bytes:
        if path == VARIABLES:
            return self._env
        return self._plain(path)

    def _plain(self, path: str) -> bytes:
        whole = Path(self.folder, path)
        return self.decrypt(str(whole)) if is_encrypted(whole) else whole.read_bytes()

    def _text(self, path: str) -> str:
        try:
            return self._plain(path).decode()
        except UnicodeDecodeError as exc:
            raise ConfigError('%s is not UTF-8' % path, 'Save it in that encoding.') from exc

    def _entry(self, path: str) -> tuple[str, int, bool]:
        whole = Path(self.folder, path).resolve()
        if path in self.definitions and not self._is_yaml(path) or is_encrypted(whole):
            return hashlib.sha256(self._read(path)).hexdigest(), SECRET_MODE, False
        is_private = path not in self._in_git and not whole.stat().st_mode & 0o077
        return digest_of(str(whole)), SECRET_MODE if is_private else mode_of(whole), (
            path in self._in_git)


def is_encrypted(path: Path) -> bool:
    """Whether Ansible Vault has written a file."""
    with path.open('rb') as stream:
        return stream.read(len(_VAULT)) == _VAULT


def mode_of(path: Path) -> int:
    """The permissions that Git keeps, so that the controller's umask does not count."""
    return 0o755 if path.stat().st_mode & 0o100 else 0o644


def ignored_in(folder: str) -> set[str]:
    """The files and folders that Git ignores, unless that is the whole folder."""
    found = _listed(folder, '--ignored', '--directory')
    return {each.rstrip('/') for each in found} if _listed(folder, '--cached') else set()


def _inside(path: str) -> str:
    found = os.path.normpath(path)
    if os.path.isabs(found) or found.split('/')[0] == '..':
        raise ConfigError('%s is outside the folder of the project' % path,
                          'Name it relative to "src", and move or link it there.')
    return found


def _tracked(folder: str) -> list[str]:
    """A developer's own ".env" or database must not reach the fleet."""
    return _listed(folder, '--cached') if _is_in_git(folder) else ['.']


def _is_in_git(folder: str) -> bool:
    return any((each / '.git').exists() for each in (Path(folder), *Path(folder).parents))


def _listed(folder: str, *options: str) -> list[str]:
    done = git(folder, *_TRUSTED, 'ls-files', '-z', '--others', '--exclude-standard', *options)
    if done.returncode and _is_in_git(folder):
        raise ConfigError('Git cannot tell which files of %s it ignores: %s' % (
            folder, done.stderr.decode('utf-8', 'replace').strip()))
    return os.fsdecode(done.stdout).split('\0')[:-1]


def _walk(folder: str, paths: Sequence[str], asks_git: bool = True) -> Iterator[str]:
    """The files among and below some paths. A link to a file counts as that file."""
    for path in paths:
        whole = Path(folder, path)
        if whole.is_file():
            yield from [path] * (whole.name not in _SKIPPED)
        elif whole.is_symlink() and whole.parent.resolve().is_relative_to(whole.resolve()):
            # It would lead here again.
            continue
        elif asks_git and whole.is_dir() and whole != Path(folder) and (
                whole.is_symlink() or (whole / '.git').exists()):
            # A submodule or a linked folder has its own rules.
            real = str(whole.resolve())
            yield from (os.path.join(os.path.normpath(path), each)
                        for each in _walk(real, _tracked(real)))
        elif whole.is_dir():
            yield from _walk(folder, [os.path.normpath(os.path.join(path, each))
                                      for each in os.listdir(whole) if each != '.git'], asks_git)
