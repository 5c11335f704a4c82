# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds images, on the controller or on the host, and tags them by their content."""

from __future__ import annotations

import contextlib
import json
import os
import uuid
from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from ...errors import EngineError
from ..deploy.docker import Config
from ..deploy.images import digest_of
from .programs import Programs

# A copy of the source is so deep in its temporary folder that builds may name folders above it.
SOURCE = 'up/' * 12 + 'source'
# The files of build secrets, by their keys. Inside a context, "COPY . ." would take them.
SECRETS = 'secrets'


def tag_of(name: str, layers: Sequence[str], options: Mapping[str, Any]) -> str:
    """The name of an image with the digest of its content in its tag."""
    return '%s%s%s' % (name, '-' if ':' in name.rpartition('/')[2] else ':',
                       digest_of(layers, options))


@contextlib.contextmanager
def built(programs: Programs, project: Config, names: Sequence[str], top: str,
          pulled: Collection[str]) -> Iterator[dict[str, tuple[str, str]]]:
    """Yields {name of an image: (its tag, a name that it has while the context is open)}.

    :param project: Answer.builds. :param names: bases first. :param top: has SOURCE and SECRETS.
    :param pulled: those that get the newest base images.
    """
    # Another run may build the same names from another checkout.
    own = {each['image']: 'ringfleet-build:%s' % uuid.uuid4().hex
           for each in project['services'].values() if each['image'] in names}
    services = {name: {**each, 'build': {**each['build'], 'tags': [own[each['image']]]}}
                if each['image'] in own else each for name, each in project['services'].items()}
    secrets = {key: {'file': os.path.join(top, SECRETS, key)} if each.get('file') else each
               for key, each in project['secrets'].items()}
    text = json.dumps({**project, 'services': services, 'secrets': secrets}, ensure_ascii=False)
    folder = os.path.join(top, SOURCE)
    service_of = {each['image']: name for name, each in services.items()}
    try:
        for name in names:
            programs.docker('compose', '--ansi=never', '--progress=plain', '--file=-',
                            '--env-file=/dev/null', '--project-directory=%s' % folder, 'build',
                            *['--pull'] * (name in pulled), service_of[name], folder=folder,
                            text=text)
        found = programs.inspected('image', *own.values())
        if len(found) != len(own):
            raise EngineError('The builder has not loaded its images into Docker',
                              'Use the default builder: docker buildx use default')
        yield {name: (tag_of(name, each['RootFS']['Layers'], each['Config']), own[name])
               for name, each in zip(own, found)}
    finally:
        programs.run('docker', 'rmi', '--no-prune', *own.values())
