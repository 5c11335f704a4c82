# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a simulated host has besides Docker: its firewall, units and users, and the freezer of its control groups."""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.firewall import iptables
from ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.firewall.rules import Firewall
from ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.host import Facts


class FakeHost:
    """Like surroundings.host.Host. ``users``: {id: name}. ``listening``: as the result of ``listeners``. ``interfaces``, ``ipv6``: as in Facts."""

    def __init__(self, address):
        self.interfaces = {"eth0": (address,)}
        self._firewall = Firewall()
        self.starters, self.users, self.listening = [], {}, {}
        self.collectors, self.ipv6 = set(), {}

    def set_rules(self, *rules, version=4):
        """Replace the rules in Docker's chain for users, given as iptables-save prints them after ``-A DOCKER-USER``."""
        lines = ["*filter", ":FORWARD DROP", ":DOCKER-USER -", "-A FORWARD -j DOCKER-USER", *(f"-A DOCKER-USER {each}" for each in rules)]
        found = iptables.parse("\n".join(lines))
        self._firewall = found if version == 4 else Firewall(ipv6=found)

    def facts(self):
        return Facts(dict(self.interfaces), ("172.17.0.1",), (), tuple(self.starters), dict(self.ipv6))

    def firewall(self):
        return self._firewall

    def listeners(self):
        return self.listening

    def connection_error(self, endpoint, _timeout_s):
        return "" if f"{endpoint.transport}://{endpoint}" in self.collectors else "Connection refused"

    def user(self, number):
        return self.users.get(number, "")


class FakeFreezer:
    """Like guard.freezer.Freezer. ``frozen``: {id of a container: when it had started}. ``works``: False if Docker has to pause."""

    def __init__(self, engine, clock):
        self._engine, self._clock = engine, clock
        self._wanted, self._until = {}, 0.0
        self.frozen, self.freezes, self.works = {}, 0, True

    def control_of(self, ident, _folders):
        return ident if self.works else ""

    def freeze(self, controls, limit_s):
        self._wanted = {ident: self._engine.boxes[ident]["since"] for ident in controls}
        self.frozen, self._until = dict(self._wanted), self._clock.monotonic() + limit_s
        self.freezes += 1

    def has_held(self):
        boxes = self._engine.boxes
        return all(ident in self.frozen and ident in boxes and (boxes[ident]["since"], boxes[ident]["State"]["Status"]) == (since, "running")
                   for ident, since in self._wanted.items())

    def thaw(self):
        self.frozen = {}

    end = thaw

    def thaw_if_late(self, _now):
        if self._clock.monotonic() >= self._until:
            self.frozen = {}
