# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The images that containers use, also those that the engine has forgotten.

In containerd's image store, a new build removes the old image, while containers still run it.
"""

from __future__ import annotations

from typing import Any, Iterator

from ..errors import EngineError, NoSuchImage
from .create_request import image_name, name_of
from .images import ImageIdentity, identity_of, is_free
from .interface import Engine

_IMAGE = 'image'


class UsedImages:
    """Remembers the images of the containers of one host, because they do not change."""

    def __init__(self, engine: Engine) -> None:
        self._engine = engine
        # {id of an image: the engine's inspect}
        self._seen: dict[str, dict[str, Any]] = {}

    def known(self, container: dict[str, Any]) -> dict[str, Any]:
        """The engine's inspect of the image of an inspected container, {} if it is unknown."""
        ident = container['Image']
        try:
            self._seen[ident] = self._engine.image(ident)
        except NoSuchImage:
            pass
        return self._seen.get(ident, {})

    def id_of(self, name: str) -> str:
        """The id of an image. :raises NoSuchImage: the engine has none of this name."""
        found = self._engine.image(name)
        self._seen[found['Id']] = found
        return str(found['Id'])

    def remembered(self, container: dict[str, Any]) -> dict[str, Any]:
        """Like ``known``, but its tags may be outdated. With containerd, each request is slow."""
        return self._seen.get(container['Image']) or self.known(container)

    def forgotten(self, containers: list[dict[str, Any]]) -> str:
        """The names of the images that containers use and the engine has forgotten, or ''."""
        names = {image_name(each) for each in containers if is_free(self._engine, each['Image'])}
        return ', '.join(sorted(names))

    def identities(self, containers: list[dict[str, Any]]) -> dict[str, ImageIdentity]:
        """{name: identity} of the images that inspected containers were created from, or mount.

        Looks them up by id, because another image may have the name by now.

        :raises EngineError: two containers use different images of one name, or one is unknown.
        """
        found: dict[str, ImageIdentity] = {}
        for container in containers:
            for name, inspected in self._used(container):
                if not inspected:
                    raise NoSuchImage(
                        'The image %s of container %s was removed or built again'
                        % (name, name_of(container)),
                        'Run "docker compose up -d" to use the present one.',
                    )
                image = identity_of(inspected)
                if found.setdefault(name, image).layers != image.layers:
                    raise EngineError(
                        'Its containers use different versions of image %s' % name,
                        'Run "docker compose up -d" to update all of them.',
                    )
        return found

    def _used(self, container: dict[str, Any]) -> Iterator[tuple[str, dict[str, Any]]]:
        yield image_name(container), self.known(container)
        for mount in container['HostConfig'].get('Mounts') or ():
            if mount.get('Type') == _IMAGE:
                yield mount['Source'], self._engine.image(mount['Source'])
