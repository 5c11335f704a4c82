# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The packet filter of a simulated host. It remembers the last ruleset; nothing in the simulation sends packets."""
from __future__ import annotations


class FakeNetfilter:
    """``loaded``: the last ruleset. ``blocking``: the last rules about ring nodes. ``programs``: ports on which programs of the host listen.

    ``lacks``: addresses that the host does not have. ``sessions``: those from which SSH sessions are open.
    """

    def __init__(self):
        self.loaded = self.blocking = ''
        self.programs = {'22/tcp'}
        self.lacks, self.sessions = set(), set()

    def load(self, ruleset):
        self.loaded = ruleset

    def block_nodes(self, rules):
        self.blocking = rules

    def accept_forwarded(self, fleet_range):
        """Docker drops no packets here."""

    def release(self, held):
        """No packets are held."""

    @staticmethod
    def addresses():
        """Only those that are configured."""
        return []

    def listening(self):
        return dict.fromkeys(self.programs, False)

    @staticmethod
    def accepts(_address, _port):
        return True

    def has_address(self, address):
        return address not in self.lacks

    def end_connections(self, address):
        """There are no connections."""

    def end_sessions(self, kept):
        self.sessions &= set(kept)

    def forget_datagrams(self, port):
        """There are no datagrams."""

    @staticmethod
    def connections():
        return {}

    def wait_until_closed(self, addresses, limit_s):
        """There are no connections."""
