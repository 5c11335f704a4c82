# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The Compose file that a delivery adds, and what the services of a project mount. Pure.

The file is part of the version, so it moves with the project and goes back in a rollback.
"""

from __future__ import annotations

import json
import posixpath
from collections.abc import Iterator, Sequence

from ...names import LABEL_FILES, LABEL_MANAGED
from ...rpc.delivery import HEADER, Manifest
from ..deploy.docker import Config
from ..deploy.images import image_of

_SECCOMP_WORDS = ('builtin', 'unconfined')


def override(manifest: Manifest, config: Config, folder: str) -> str:
    """The text of the file. :param config: that of the user's files."""
    services, lines = config['services'], [HEADER + json.dumps(manifest.to_dict(), sort_keys=True)]
    is_labelled = any(LABEL_MANAGED in each.get('labels', {}) for each in services.values())
    for name in sorted(services):
        labels = {} if is_labelled else {LABEL_MANAGED: 'true'}
        # Compose recreates a container for another label, but not for another content of a file.
        if inputs := list(_inputs(manifest, config, name, folder)):
            labels[LABEL_FILES] = manifest.mark(inputs)
        keys = ['"labels": %s' % json.dumps(labels)] if labels else []
        if image := manifest.images.get(image_of(config, name)):
            keys += ['"image": %s' % json.dumps(image[1] or image_of(config, name)),
                     '"pull_policy": "never"', '"build": !reset null']
        if keys:
            lines.append('  %s: {%s}' % (json.dumps(name), ', '.join(keys)))
    lines.insert(1, 'services:' if lines[1:] else 'services: {}')
    return '\n'.join([*lines, ''])


def mounted(config: Config, service: str, folder: str) -> dict[str, bool]:
    """{path of the host that a service uses: whether it can write there}."""
    found = {each['file']: False for each in _configs(config, service) if each.get('file')}
    for option in config['services'][service].get('security_opt', ()):
        if option.startswith(('seccomp=', 'seccomp:')) and option[8:] not in _SECCOMP_WORDS:
            found[posixpath.normpath(posixpath.join(folder, option[8:]))] = False
    for each in config['services'][service].get('volumes', ()):
        if each['type'] == 'bind':
            found[each['source']] = found.get(each['source'], False) or not each.get('read_only')
    # Compose writes a dollar sign twice.
    return {path.replace('$$', '$').rstrip('/'): writes for path, writes in found.items()}


def is_in(path: str, folder: str, used: Sequence[str]) -> bool:
    """Whether a path of the project's folder is one of some paths of the host, or below one."""
    return any(('%s/%s/' % (folder, path)).startswith(each + '/') for each in used)


def _configs(config: Config, service: str) -> list[Config]:
    return [config[kind][each['source']] for kind in ('configs', 'secrets')
            for each in config['services'][service].get(kind, ())]


def _inputs(manifest: Manifest, config: Config, service: str, folder: str) -> Iterator[object]:
    # A mount of "/" or "/srv" is there to see the host.
    used = [each for each in mounted(config, service, folder)
            if (each + '/').startswith(folder + '/')]
    yield from sorted((path, digest, manifest.rewrites.get(path, 0))
                      for path, digest in manifest.files.items() if is_in(path, folder, used))
    for each in _configs(config, service):
        if not each.get('file'):
            yield each.get('content'), manifest.variables.get(each.get('environment', ''))
