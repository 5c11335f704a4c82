# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides to whom a port of this host belongs, also while nothing listens on it. Pure.

Otherwise the clients of a container that is stopped or deployed again would be passed on to
another application with the same port.
"""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, replace

# How long a port waits for containers that were removed: "down", a pull, and "up".
REDEPLOY_S = 600.0
# Begins the key of a port that is published only there.
LOOPBACK = '127.0.0.1:'


@dataclass(frozen=True)
class Use:
    """``user``: the last one, as in routes.USER. ``rival``: the application that the other hosts
    led the port to meanwhile. ``gone_at``: the monotonic second at which it was removed."""

    user: str
    rival: str = ''
    gone_at: float | None = None


def key_of(binding: str) -> str:
    """The key of a Use for ``address:port/protocol``: its port, perhaps after LOOPBACK."""
    address, _colon, port = binding.rpartition(':')
    return LOOPBACK + port if address.startswith(('127.', '::1')) else port


def next_uses(before: Mapping[str, Use], running: Mapping[str, str],
              stopped: Mapping[str, Collection[str]], present: Collection[str],
              claimed: Mapping[str, str], now: float,
              forgotten: Collection[str] = ()) -> dict[str, Use]:
    """{port: its Use} after another look.

    :param running: {port: its user}. :param stopped: {port: users whose stopped containers publish
        it}. :param present: all users with containers here. :param claimed: {port: the application
        that has it in the fleet}. :param forgotten: users that ended long ago. They take no port.
    """
    found = {}
    for port in {*before, *running, *stopped}:
        last, others, owner = before.get(port), stopped.get(port, ()), claimed.get(port, '')
        user = running.get(port, '')
        # A forgotten container must not take the port of an application that has moved away.
        if not user and last and (last.user in others or last.user == owner):
            user = last.user
        elif not user and last and last.rival and owner in ('', last.rival) \
                and last.user not in present:
            gone_at = now if last.gone_at is None else last.gone_at
            if now - gone_at < REDEPLOY_S:
                found[port] = replace(last, gone_at=gone_at)
                continue
        user = user or (owner if owner in others
                        else min(set(others) - set(forgotten), default=''))
        if user:
            rival = last.rival if last and last.user == user else ''
            found[port] = Use(user, '' if owner == user else owner or rival)
    return found
