# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The orders that a watcher gives its guard."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.guard.orders import NEVER, Receipt
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.fencing import Fencing
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_guard import GuardFiles

DEADLINE = 500.0


@pytest.fixture
def files() -> GuardFiles:
    """Those of a guard that follows every order."""
    made = GuardFiles()
    made.acknowledge(Receipt("boot", 1000))
    return made


def started(files: GuardFiles, boot_id: str = "boot") -> Fencing:
    return Fencing(files, boot_id, VirtualClock(VirtualTime()))


@pytest.fixture
def fencing(files: GuardFiles) -> Fencing:
    """The container db is armed."""
    made = started(files)
    made.extend(DEADLINE)
    assert made.arm("db", made.term)
    return made


@pytest.mark.usefixtures("fencing")
@pytest.mark.parametrize(("boot_id", "kept"), [("boot", {"db": DEADLINE}), ("next boot", {})])
def test_a_restarted_watcher_keeps_the_deadlines_of_this_boot(files: GuardFiles, boot_id: str, kept: dict[str, float]) -> None:
    started(files, boot_id).block("old copy")
    assert files.orders().deadlines == {**kept, "old copy": NEVER}


def test_what_was_allowed_before_the_lease_expired_is_not_armed(files: GuardFiles, fencing: Fencing) -> None:
    term = fencing.term
    fencing.expire()
    assert not fencing.arm("db", term)
    fencing.set_row_written("db", term)
    assert (files.orders().deadlines, fencing.is_row_written("db")) == ({"db": NEVER}, False)


@pytest.mark.parametrize(("gone", "left"), [("db", "old copy"), ("old copy", "db")])
def test_a_removed_container_leaves_the_orders(files: GuardFiles, fencing: Fencing, gone: str, left: str) -> None:
    fencing.block("old copy")
    fencing.forget(gone)
    assert set(files.orders().deadlines) == fencing.known() == {left}
