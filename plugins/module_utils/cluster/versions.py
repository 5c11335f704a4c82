# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether all hosts run a version that knows a feature. Until then, a new feature must not delete,
block or rename anything.
"""

from __future__ import annotations

import re

from .detector.heartbeats import Heartbeats
from .host_states import DOWN, LEFT
from .membership import Membership


class HostVersions:
    """The versions of the other hosts, by their last heartbeats."""

    def __init__(self, *, heartbeats: Heartbeats, host: str, members: Membership) -> None:
        self._heartbeats = heartbeats
        self._host = host
        self._members = members

    def all_have(self, version: str) -> bool:
        """Whether all hosts that are up run this version or a newer one, by their last heartbeats.
        """
        for row in self._members.hosts():
            if row.host == self._host or row.state in (DOWN, LEFT):
                continue
            heartbeat = self._heartbeats.heartbeat_of(row.host)
            if heartbeat is None or _numbers(heartbeat.version) < _numbers(version):
                return False
        # A watcher that has just started may not have read the hosts yet.
        return bool(self._members.hosts())

    def lacking(self, version: str) -> dict[str, bool]:
        """{host that may run an older version: whether that is certain}. Hosts that are down count,
        because they may return.
        """
        heartbeats = {row.host: self._heartbeats.heartbeat_of(row.host)
                      for row in self._members.hosts()
                      if row.host != self._host and row.state != LEFT}
        if not self._members.hosts():
            return {'the other hosts': False}
        return {host: bool(each and each.version) for host, each in sorted(heartbeats.items())
                if each is None or _numbers(each.version) < _numbers(version)}

    def has_older(self, version: str) -> bool:
        """Whether a host that is up is known to run an older version.

        For protections: unlike ``all_have``, it does not lift them while a heartbeat is still
        unknown.
        """
        heartbeats = (self._heartbeats.heartbeat_of(row.host) for row in self._members.hosts()
                      if row.host != self._host and row.state not in (DOWN, LEFT))
        return any(each is not None and _numbers(each.version) < _numbers(version)
                   for each in heartbeats)


def _numbers(version: str) -> tuple[int, ...]:
    """A version in a form that can be compared. One that is no number counts as the oldest."""
    found = re.match(r'\d+(\.\d+)*', version)
    return tuple(int(each) for each in found.group(0).split('.')) if found else ()
