# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Chooses the hosts that the application of a drill visits, and its port. Pure."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass

from ...from_dict import FromDict

# Below the ports that Linux gives to clients, and below those of Kubernetes' services.
_PORTS = range(29000, 29100)


@dataclass(frozen=True)
class Facts(FromDict):
    """What a host reports before a drill.

    ``ports``: the TCP ports in use. ``passes_on``: whether it answers the published ports of other
    hosts. ``has_tunnel``: whether it connects shared networks.
    """

    architecture: str = ''
    has_busybox: bool = False
    ports: tuple[int, ...] = ()
    passes_on: bool = False
    has_tunnel: bool = False


def routes(able: Mapping[str, Facts], wanted: Collection[str]) -> list[list[str]]:
    """The hosts to visit, one list for each architecture. The first one must have BusyBox.
    It also sends the standby copies, so a wanted host is preferred.

    A list gets one more host if the wanted ones alone allow no move, or have no BusyBox.

    :param able: the hosts that can run applications. :param wanted: the hosts to try.
    """
    found = []
    for architecture in sorted({able[host].architecture for host in able if host in wanted}):
        alike = sorted((host for host in able if able[host].architecture == architecture),
                       key=lambda host: (not able[host].has_busybox, host not in wanted, host))
        chosen = [host for host in alike if host in wanted]
        if len(chosen) < 2 or not able[chosen[0]].has_busybox:
            chosen += [host for host in alike if host not in wanted][:1]
        found.append([host for host in alike if host in chosen])
    return found


def free_port(used: Collection[int], wanted: int = 0) -> int:
    """The wanted port if it is free, any free one if ``wanted`` is 0; otherwise 0."""
    return next((port for port in ((wanted,) if wanted else _PORTS) if port not in used), 0)
