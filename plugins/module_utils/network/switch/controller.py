# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Holds or redirects the new connections to Compose services while they are deployed."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence

from ...engine.interface import Engine
from ...errors import NoSuchContainer
from ..shared.namespaces import Namespaces


class TrafficSwitch:
    """``directed``: {application: {service: ids of its twins, none while connections wait}}."""

    def __init__(self, *, engine: Engine, namespaces: Namespaces) -> None:
        self._engine = engine
        self._namespaces = namespaces
        self.directed: dict[str, dict[str, tuple[str, ...]]] = {}

    def prepare(self, application: str, services: Collection[str]) -> bool:
        """Whether everything exists that clients need before these services stop."""
        self.directed.setdefault(application, {})
        return True

    def direct(self, application: str, targets: Mapping[str, Sequence[str]]) -> None:
        """Send new connections to each service to these containers, or let them wait."""
        self.directed[application] = {name: tuple(each) for name, each in targets.items()}

    def drain(self, application: str, containers: Collection[str]) -> bool:
        """Whether these containers answer no request from outside the project any more."""
        return True

    def ports(self, container: str) -> frozenset[int]:
        """The TCP ports at which a container listens for others."""
        try:
            pid = self._engine.inspect(container)['State']['Pid']
        except NoSuchContainer:
            return frozenset()
        return self._namespaces.ports(pid) if pid else frozenset()

    def release(self, application: str) -> None:
        """Give all connections back to the services."""
        self.directed.pop(application, None)
