# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every member keeps the ring nodes of hosts that have left away from its own, and never that of another member."""

from __future__ import annotations

import pytest
from simulator.fixtures.host_down import fleet_of
from simulator.fleet import Fleet

from ansible_collections.ringfleet.core.plugins.module_utils.errors import StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.network.mesh.node_filter import REMOVE
from ansible_collections.ringfleet.core.plugins.module_utils.model import FleetRow

GONE = "10.0.0.99"


@pytest.fixture
def fleet() -> Fleet:
    """Three hosts. The host at GONE has left for good."""
    made = fleet_of(3)
    block(made, GONE)
    made.run(15)
    return made


def block(fleet: Fleet, address: str) -> None:
    fleet.tables.rows[FleetRow][f"blocked/{address}"] = FleetRow(f"blocked/{address}", '"h9"')


def blocking(fleet: Fleet) -> list[bool]:
    return [GONE in host.netfilter.blocking for host in fleet.hosts.values()]


def test_a_ring_node_is_blocked_until_its_host_joins_again(fleet: Fleet) -> None:
    assert blocking(fleet) == [True] * 3
    del fleet.tables.rows[FleetRow][f"blocked/{GONE}"]
    fleet.run(15)
    assert [host.netfilter.blocking for host in fleet.hosts.values()] == [REMOVE] * 3


def test_a_member_is_not_blocked_if_it_has_the_address_of_a_host_that_left(fleet: Fleet) -> None:
    block(fleet, fleet["h2"].address)
    fleet.run(15)
    assert blocking(fleet) == [True] * 3
    assert not any(fleet["h2"].address in host.netfilter.blocking for host in fleet.hosts.values())


def test_the_rules_stay_while_the_ring_is_out_of_reach(fleet: Fleet, monkeypatch: pytest.MonkeyPatch) -> None:
    def fail(*_given: object) -> None:
        raise StoreUnavailable("no quorum")

    for host in fleet.hosts.values():
        monkeypatch.setattr(host.store, "scan", fail)
    fleet.run(30)
    assert blocking(fleet) == [True] * 3


def test_rules_that_another_program_has_flushed_are_loaded_again(fleet: Fleet) -> None:
    for host in fleet.hosts.values():
        host.netfilter.blocking = ""
    fleet.run(15)
    assert blocking(fleet) == [True] * 3
