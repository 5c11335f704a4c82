# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stands for the Docker engine on a witness, a host that only takes part in votes."""

from __future__ import annotations

import platform
import threading
from collections.abc import Iterator
from typing import Any, NoReturn

from ..errors import EngineError, NoSuchContainer, NoSuchImage


class AbsentEngine:
    """Like interface.Engine. There are no containers, networks and images, and none can be made."""

    def containers(self) -> list[Any]:
        """None."""
        return []

    helpers = containers

    def matching(self, _key: str, _value: str) -> list[Any]:
        """None."""
        return []

    def networks(self) -> dict[str, Any]:
        """None."""
        return {}

    def inspect(self, ref: str) -> NoReturn:
        """:raises NoSuchContainer: always."""
        raise NoSuchContainer('No container %s on a witness' % ref)

    def image(self, ref: str) -> NoReturn:
        """:raises NoSuchImage: always."""
        raise NoSuchImage('No image %s on a witness' % ref)

    def events(self, _since_s: int) -> Iterator[Any]:
        """Waits forever: nothing happens."""
        threading.Event().wait()
        return iter(())

    def about(self) -> dict[str, Any]:
        """As interface.Engine.about. ``root`` is the default, as on most other hosts."""
        return {'architecture': platform.machine(), 'api_version': '', 'version': '',
                'root': '/var/lib/docker', 'images': '', 'devices': ()}

    def __getattr__(self, name: str) -> Any:
        """All other methods change something."""
        if name.startswith('_'):
            raise AttributeError(name)

        def refuse(*_arguments: Any, **_options: Any) -> NoReturn:
            raise EngineError('This host is a witness, which has no Docker',
                              'Choose another host.')
        return refuse
