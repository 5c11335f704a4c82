# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""keepalived and the provider of a floating address. Tests elect the master."""


class FakeKeepalived:
    """``claims``: the hosts that have run the command, shared by the fleet."""

    def __init__(self):
        self.has_address, self.peers, self.failure, self.claims = False, None, "", []
        self.is_eligible = True

    def is_master(self, _address):
        return self.has_address

    def set_eligible(self, is_eligible):
        self.is_eligible = is_eligible
        self.has_address &= is_eligible

    def set_peers(self, _own, peers):
        self.peers = list(peers)

    def claim(self, _command, variables):
        self.claims.append(variables["RINGFLEET_HOST"])
        return self.failure
