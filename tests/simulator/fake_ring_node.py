# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ring node of a simulated host, like ring.node.SystemdNode. The store in memory does not depend on it."""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.cluster.ring.view import View

START_S = 25.0


class FakeRingNode:
    """``stuck``: names of the hosts whose nodes this one takes for dead until either restarts. ``stays_stuck``: no restart ends that.

    ``blocked``: names of the hosts whose port for ring nodes it cannot reach. ``restarts``: their virtual seconds. ``reads``: of the view.
    """

    def __init__(self, host):
        self._host = host
        self.stuck, self.blocked = set(), set()
        self.stays_stuck = False
        self.restarts = []
        self.generation = 1
        self.reads = 0
        self.repaired_at = 0

    @property
    def runs(self):
        host = self._host
        return host.alive and host.gossips and not (self.restarts and host.fleet.time.now < self.restarts[-1] + START_S)

    def view(self):
        self.reads += 1
        hosts = self._host.fleet.hosts.values()
        down = {each.address for each in hosts if each.name in self.stuck | self.blocked or not self._reaches(each)}
        return View(frozenset(each.address for each in hosts), frozenset(down), self._host.fleet.tables.ring["copies"])

    def accepts(self, address, port):
        return any(each.address == address and self._reaches(each) and not (port == 7000 and each.name in self.blocked)
                   for each in self._host.fleet.hosts.values())

    def restart(self):
        self.generation += 1
        self.restarts.append(self._host.fleet.time.now)
        for each in self._host.fleet.hosts.values():
            if not each.ring_node.stays_stuck:
                each.ring_node.stuck -= each.ring_node.stuck if each is self._host else {self._host.name}

    def complete_at(self):
        return self.repaired_at

    def _reaches(self, there):
        return there.ring_node.runs and (there is self._host or not (there.alone or self._host.alone))
