# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The copies that people have started with "restore --as". Each host publishes its own."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..from_dict import FromDict
from ..model import FleetRow, HostRow
from ..store.interface import Store
from ..store.values import put_value, value_in
from .host_states import LEFT

_KEY = 'staging copies on %s'


@dataclass(frozen=True)
class StagingCopy(FromDict):
    """``original``: its application. ``until``: wall-clock millisecond of its end, or 0."""

    name: str
    original: str
    host: str
    until: int = 0
    # Its way in: ``port`` of the host's loopback address leads to ``inner_port`` of ``service``.
    port: int = 0
    service: str = ''
    inner_port: int = 0
    # The temporary names of images that only it uses.
    images: Sequence[str] = ()
    # Why its host has stopped it, or why its port is closed.
    trouble: str = ''


@dataclass(frozen=True)
class _Published(FromDict):
    copies: Mapping[str, dict[str, Any]] = field(default_factory=dict)


def publish(store: Store, host: str, copies: Mapping[str, dict[str, Any]]) -> None:
    """:param copies: {name: StagingCopy as a dictionary}."""
    put_value(store, _KEY % host, _Published(copies))


def staging_copies(store: Store, hosts: Iterable[HostRow]) -> dict[str, StagingCopy]:
    """Those of the whole fleet, by name."""
    rows = {row.key: row for row in store.scan(FleetRow)}
    return {name: StagingCopy.from_dict(each) for host in hosts if host.state != LEFT
            for name, each in value_in(rows.get(_KEY % host.host), _Published).copies.items()}
