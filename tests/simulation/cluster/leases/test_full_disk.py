# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host with a full disk cannot write orders for its guard, so it must not keep its lease."""
from __future__ import annotations

import pytest
from simulator.fixtures.exclusive import adopted, power_off, power_on
from simulator.fixtures.variants import variants


@pytest.fixture
def fleet():
    return adopted()


@pytest.fixture
def full(fleet, monkeypatch):
    """The disk of h1 is full until this list is cleared."""
    letters, found = fleet['h1'].guard.files, [True]
    give = letters.give

    def give_or_not(orders):
        if found:
            raise OSError(28, 'No space left on device')
        give(orders)

    monkeypatch.setattr(letters, 'give', give_or_not)
    return found


def test_a_host_that_cannot_write_the_orders_of_its_guard_lets_its_lease_expire(fleet, full):
    fleet.run_until(lambda: fleet.row('db').owner != 'h1' and fleet.settled())
    assert "The guard's orders cannot be written" in fleet['h1'].watcher.lease.problem
    # With a free disk it works normally again.
    full.clear()
    fleet.run_until(lambda: not fleet.lease('h1').lease_expired)
    fleet.run(30)
    assert fleet.settled()


# The host returns before or after its lease has expired.
@variants('off_s', [5, 60])
def test_the_lease_expires_after_a_reboot_too(fleet, full, off_s):
    for name in ('h2', 'h3'):
        fleet[name].engine.refuses_start.add('db')
    power_off(fleet['h1'])
    fleet.run(off_s)
    power_on(fleet['h1'])
    fleet.run(90)
    assert fleet.lease('h1').lease_expired
    for name in ('h2', 'h3'):
        fleet[name].engine.refuses_start.clear()
    fleet.run_until(lambda: fleet.row('db').owner != 'h1' and fleet.settled())
    full.clear()
    fleet.run_until(lambda: not fleet.lease('h1').lease_expired)
