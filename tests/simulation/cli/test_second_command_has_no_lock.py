# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host is being drained, and waits for a "ringfleet compose" that works on an application. A second one, such as a dump or the next deployment, has begun.

The manual says that the project cannot move while the command runs. That must also hold for the second command when the first one ends.
"""
import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import compose
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.client import Client
from simulator.fixtures.command_line import connect
from simulator.fixtures.supervision import Shop


def lock_of(process):
    """That of a command. It is taken at the start, and again at each renewal."""
    lock = compose._Lock(Client("socket"), "shop", "up")
    lock.by = "ada on h2, process %d" % process
    return lock


@pytest.mark.parametrize("overlaps", [False, True], ids=["control: it is alone", "it begins during the first"])
def test_the_project_stays_until_the_last_command_ends(monkeypatch, overlaps):
    fleet = Shop(None).fleet
    connect(monkeypatch, fleet["h2"])
    first, second = lock_of(1), lock_of(2)
    if overlaps:
        first.take()
    second.take()
    fleet["h2"].call("drain.start", host="h1", by="ada")
    for renewal in range(4):
        fleet.run(2)
        if renewal == 1:
            first.release()
        fleet.run(compose._RENEW_S - 2)
        second.take()
    assert fleet.row("shop").owner == "h1"
