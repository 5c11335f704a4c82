# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that builds read on the controller: their digest, and a copy of them.

What Git ignores is left out, so that a laptop builds the same image as a pipeline.
"""

from __future__ import annotations

import hashlib
import json
import os
import shutil
from collections.abc import Collection, Iterator, Mapping
from functools import cached_property
from pathlib import Path
from typing import Any

from ..module_utils.cli.delivery.building import SECRETS, SOURCE
from ..module_utils.errors import ConfigError
from ..module_utils.lib.files.archive import digest_of
from ..module_utils.rpc.deployment import reachable
from ..module_utils.watcher.compose.sources import is_ignored
from ..module_utils.workloads.file_versions import is_below
from .project_source import Source, ignored_in, is_encrypted, mode_of

Build = Mapping[str, Any]


class Contexts:
    """Raises ConfigError and OSError. :param project: Answer.builds."""

    def __init__(self, project: Mapping[str, Any], source: Source) -> None:
        self._source = source
        self._project = project
        self._services: Mapping[str, Any] = project.get('services', {})
        self._digests: dict[str, str] = {}

    def sources(self) -> dict[str, str]:
        """{name of an image: a digest that changes with all that its build reads here}."""
        own = {name: [each, [(path, self._digest(path)) for path in self._files(each['build'])]]
               for name, each in self._services.items()}
        return {each['image']: hashlib.sha256(json.dumps(
            [own[one] for one in sorted(self._with_bases([name]))], sort_keys=True,
        ).encode()).hexdigest() for name, each in self._services.items()}

    def remote(self) -> set[str]:
        """The images that are built from a repository, whose changes nobody sees here."""
        return {each['image'] for each in self._services.values()
                if not _is_path(each['build']['context'])}

    def with_bases(self, images: Collection[str]) -> list[str]:
        """Some images, after those of the project that they are built on."""
        names = self._with_bases([name for name, each in self._services.items()
                                  if each['image'] in images])
        return [self._services[name]['image']
                for name in sorted(names, key=lambda each: (len(self._with_bases([each])), each))]

    def copy(self, images: Collection[str], top: Path) -> None:
        """Write what the builds of some images read, as building.built takes it."""
        builds = [each['build'] for each in self._services.values() if each['image'] in images]
        (target := top / SOURCE).mkdir(parents=True)
        (top / SECRETS).mkdir(0o700)
        for key, each in self._project['secrets'].items():
            if each.get('file'):
                whole = self._whole(each['file'].replace('$$', '$'))
                (top / SECRETS / key).write_bytes(self._source.decrypt(str(whole)) if (
                    is_encrypted(whole)) else whole.read_bytes())
        followed = {*map(self._dockerfile, builds),
                    *(path for each in builds for path in self._contexts(each))}
        for path in sorted({path for each in builds for path in self._files(each)}):
            if os.path.isabs(path):
                raise ConfigError('A build reads %s' % path, 'Write a path relative to "src".')
            whole, copy = self._whole(path), Path(os.path.normpath(target / path))
            copy.parent.mkdir(parents=True, exist_ok=True)
            if whole.is_symlink() and path not in followed:
                copy.symlink_to(whole.readlink())
                continue
            if whole.is_dir():
                copy.mkdir(exist_ok=True)
            else:
                shutil.copyfile(whole, copy)
            copy.chmod(mode_of(whole))

    def _with_bases(self, names: Collection[str]) -> set[str]:
        return {*names, *reachable(self._bases, names)}

    @cached_property
    def _bases(self) -> dict[str, list[str]]:
        """{service: the services whose images its build may use}."""
        texts = {name: json.dumps(each['build']) + self._read(self._dockerfile(each['build']))
                 for name, each in self._services.items()}
        return {name: [other for other, each in self._services.items()
                       if each['image'].removesuffix(':latest') in text or (
                           '"service:%s"' % other in text)] for name, text in texts.items()}

    def _dockerfile(self, build: Build) -> str:
        path = os.path.join(build['context'], build.get('dockerfile', 'Dockerfile'))
        return os.path.normpath(path.replace('$$', '$'))

    def _contexts(self, build: Build) -> list[str]:
        return [os.path.normpath(each.replace('$$', '$')) for each in (
            build['context'], *build.get('additional_contexts', {}).values()) if _is_path(each)]

    def _files(self, build: Build) -> list[str]:
        dockerfile, found = self._dockerfile(build), set[str]()
        for context in self._contexts(build):
            if not self._whole(context).is_dir():
                raise ConfigError('The build context %s does not exist' % self._whole(context))
            named = [dockerfile, dockerfile + '.dockerignore',
                     os.path.normpath(os.path.join(context, '.dockerignore'))]
            is_main = context == os.path.normpath(build['context'].replace('$$', '$'))
            rules = self._read(named[1 if is_main and self._whole(named[1]).is_file() else 2])
            found.update(each for each in named if self._whole(each).is_file())
            found.update(os.path.normpath(os.path.join(context, each))
                         for each in self._walk(self._whole(context), rules))
        return sorted(found)

    def _whole(self, path: str) -> Path:
        return Path(os.path.normpath(os.path.join(self._source.folder, path)))

    def _read(self, path: str) -> str:
        whole = self._whole(path)
        return whole.read_text('utf-8-sig', 'replace') if whole.is_file() else ''

    def _digest(self, path: str) -> str:
        whole = self._whole(path)
        if path not in self._digests:
            found = os.readlink(whole) if whole.is_symlink() else ''
            if whole.is_file():
                found += '%s %d' % (digest_of(str(whole.resolve())), mode_of(whole))
            self._digests[path] = found
        return self._digests[path]

    def _walk(self, context: Path, rules: str) -> Iterator[str]:
        yield '.'
        included = [str(self._whole(each)) for each in self._source.include]
        # An exception may bring back a part of an ignored folder.
        has_exceptions = any(line.lstrip().startswith('!') for line in rules.splitlines())
        ignored: set[str] = set()
        for folder, folders, files in os.walk(context):
            if folder == str(context) or '.git' in (*folders, *files):
                ignored.update(os.path.join(folder, each) for each in ignored_in(folder))
            paths = {}
            for name in {*folders, *files} - {'.git'}:
                whole = os.path.join(folder, name)
                if folder in ignored:
                    ignored.add(whole)
                if whole not in ignored or any(
                        is_below(whole, [each]) or is_below(each, [whole]) for each in included):
                    paths[name] = os.path.relpath(whole, context)
            read = {name for name, path in paths.items() if not is_ignored(path, rules)}
            folders[:] = [name for name in folders if name in (paths if has_exceptions else read)]
            yield from (paths[name] for name in read)


def _is_path(context: str) -> bool:
    return context.startswith(('./', '/'))
