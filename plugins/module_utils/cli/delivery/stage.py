# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets Compose read a delivery without any change to the project's folder."""

from __future__ import annotations

import base64
import contextlib
import json
import os
from collections.abc import Collection, Iterator
from pathlib import Path
from typing import Any

from ...errors import ConfigError, EngineError
from ...names import full_name
from ...rpc.delivery import OVERRIDE, VARIABLES
from ..compose_words import variables_in
from ..deploy.docker import Config
from ..deploy.images import image_of
from .programs import Programs
from .request import Request

# So that a context such as "../../.." stays inside the temporary folder.
_PADDING = '/up' * 12


class Stage:
    """A private folder that stands for "/". It has the files that Compose reads, and links to all
    else of the host, because a project may use files that only its host has.

    :param gone: the paths of the last delivery that this one lacks.
    """

    def __init__(self, programs: Programs, request: Request, scratch: str,
                 gone: Collection[str]) -> None:
        self._programs = programs
        self._request = request
        self._scratch = scratch
        self._root = scratch + _PADDING
        self.folder = self._root + request.folder
        for path in (*request.definitions, OVERRIDE):
            Path(self.folder, path).parent.mkdir(parents=True, exist_ok=True)
            Path(self.folder, path).write_bytes(base64.b64decode(request.contents.get(path, '')))
        hidden = {os.path.join(request.folder, each) for each in gone}
        for staged, _folders, _files in list(os.walk(self._root)):
            real = staged[len(self._root):] or '/'
            for name in os.listdir(real) if os.path.isdir(real) else ():
                if os.path.join(real, name) not in hidden:
                    with contextlib.suppress(FileExistsError):
                        os.symlink(os.path.join(real, name), os.path.join(staged, name))
        with self._errors():
            self._raw = programs.config(self.folder, *(
                '--file=%s' % each for each in request.compose_files), is_strict=True)
        if self._raw.get('jobs') or any(
                {'build', 'image', 'volumes'} & hook.keys()
                for each in self._raw['services'].values() for hook in each.get('pre_start', ())):
            raise ConfigError('Jobs, and hooks with their own image or mounts, cannot be delivered',
                              'Use a service for whose end the others wait, or "ringfleet once".')
        # To Docker, "shop" and "shop:latest" are one image.
        built = {full_name(image := image_of(self._raw, name)): image
                 for name, each in sorted(self._raw['services'].items()) if 'build' in each}
        for each in self._raw['services'].values():
            if 'image' in each:
                each['image'] = built.get(full_name(each['image']), each['image'])
        # That of the user's files alone.
        self.config = self._unstaged(self._raw)

    def with_override(self, text: str) -> Config:
        """The Config that the host will have."""
        Path(self.folder, OVERRIDE).write_text(text, encoding='utf-8')
        with self._errors():
            return self._unstaged(self._programs.config(self.folder))

    def builds(self, platform: str) -> Config:
        """Answer.builds."""
        services: dict[str, Any] = {}
        for name, each in sorted(self._raw['services'].items()):
            image = image_of(self._raw, name)
            if 'build' in each and all(other['image'] != image for other in services.values()):
                build = {key: value for key, value in each['build'].items()
                         if key not in ('platforms', 'tags')}
                if self._scratch in str(build.get('ssh')):
                    raise ConfigError('The build of %s names an SSH key file' % name,
                                      'Load the key into an agent, and write "ssh: [default]".')
                services[name] = {'image': image, 'platform': each.get('platform', platform),
                                  'build': build}
        secrets = {each['source']: self._raw['secrets'][each['source']]
                   for one in services.values() for each in one['build'].get('secrets', ())}
        project = {'name': self._raw['name'], 'services': services, 'secrets': secrets}
        return dict(self._relative(project)) if services else {}

    def _relative(self, value: Any) -> Any:
        if isinstance(value, dict):
            return {key: self._relative(each) for key, each in value.items()}
        if isinstance(value, str) and (value + '/').startswith(self._scratch + '/'):
            return './' + os.path.relpath(value, self.folder)
        return value

    def _unstaged(self, config: Config) -> Config:
        return dict(json.loads(json.dumps(config).replace(self._root, '')))

    @contextlib.contextmanager
    def _errors(self) -> Iterator[None]:
        try:
            yield
        except EngineError as exc:
            raise EngineError('Compose refuses the project: %s'
                              % exc.message.replace(self._root, ''), exc.remedy) from exc


def variables_of(programs: Programs, folder: str) -> dict[str, str]:
    """The variables in the ".env" of a folder, as Compose reads them."""
    path = Path(folder, VARIABLES)
    names = list(variables_in(path.read_text('utf-8-sig', 'replace'))) if path.is_file() else []
    probe = {'name': 'probe', 'services': {'probe': {'image': 'probe', 'environment': names}}}
    config = programs.config(folder, '--file=-', text=json.dumps(probe)) if names else {}
    found = config['services']['probe'].get('environment', {}) if names else {}
    return {name: value.replace('$$', '$') for name, value in found.items() if value is not None}
