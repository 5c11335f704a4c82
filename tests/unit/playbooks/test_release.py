# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Before ringfleet is uninstalled, it releases either all containers or none. Runs on simulated hosts with real watchers and sockets."""

from __future__ import annotations

import pathlib

import pytest
from simulator.fixtures.adoption import MANAGED, fleet_of_three
from simulator.live_fleet import LiveFleet

pytestmark = pytest.mark.extended

PLAYBOOK = """
- hosts: ringfleet
  gather_facts: false
  module_defaults:
    group/ringfleet.core.ringfleet:
      socket: "{{ simulator_socket }}"
  tasks:
    - name: Release
      ansible.builtin.include_role:
        name: ringfleet.core.uninstall
        tasks_from: release
      when: inventory_hostname == 'h2'
"""


class Uninstalled(LiveFleet):
    """A fleet in which h1 runs web and h3 runs db."""

    def __init__(self, folder: pathlib.Path) -> None:
        fleet = fleet_of_three()
        for host, name in (("h1", "web"), ("h3", "db")):
            fleet[host].engine.run(name, "web:1", MANAGED)
        fleet.run(20)
        super().__init__(fleet, folder)

    def release(self, *names: str, check: bool = False) -> tuple[int, str]:
        """Run this part of the playbook on these hosts."""
        return self.play(PLAYBOOK, *(["--check"] if check else []), hosts=names)

    def owners(self) -> list[str]:
        return [self.fleet.row(name).owner for name in ("web", "db")]

    def paused(self) -> str:
        return self.fleet["h1"].call("fleet.info")["pause"]["reason"]


@pytest.fixture
def live_fleet(tmp_path: pathlib.Path) -> Uninstalled:
    """A fleet to uninstall."""
    made = Uninstalled(tmp_path)
    yield made
    made.close()


def test_all_containers_are_released_and_the_fleet_is_paused(live_fleet: Uninstalled) -> None:
    assert live_fleet.release("h1", "h2", "h3", check=True)[0] == 0
    assert (live_fleet.owners(), live_fleet.paused()) == (["h1", "h3"], "")
    code, output = live_fleet.release("h1", "h2", "h3")
    assert code == 0, output
    assert (live_fleet.owners(), live_fleet.paused()) == (["", ""], "ringfleet is being uninstalled")
    assert sorted(host for host, state, _ident in live_fleet.fleet.copies("web") + live_fleet.fleet.copies("db") if state == "running") == ["h1", "h3"]


def test_nothing_is_released_if_a_member_is_missing_from_the_run(live_fleet: Uninstalled) -> None:
    code, output = live_fleet.release("h1", "h2")
    assert (code != 0, "h3 is a member of the fleet, but not in the group ringfleet" in output) == (True, True)
    assert (live_fleet.owners(), live_fleet.paused()) == (["h1", "h3"], "")


def test_a_host_that_is_leaving_still_counts_as_a_member(live_fleet: Uninstalled) -> None:
    live_fleet.fleet["h1"].call("lock.take", name="db", by="ada", reason="nightly backup", for_s=600000)
    live_fleet.fleet["h1"].call("drain.start", host="h3")
    code, output = live_fleet.release("h1", "h2")
    assert (code != 0, "h3 is a member of the fleet, but not in the group ringfleet" in output) == (True, True)
    assert (live_fleet.owners(), live_fleet.paused()) == (["h1", "h3"], "")


@pytest.mark.parametrize(("watcher", "warned"), [("", True), ("h2", False)])
def test_a_warning_about_restart_policies_is_printed_if_no_watcher_runs(live_fleet: Uninstalled, watcher: str, warned: bool) -> None:
    code, output = live_fleet.play(PLAYBOOK.replace("tasks_from: release", "tasks_from: unreleased"), hosts=("h2",), uninstall_watcher=watcher,
                                   uninstall_installed=True)
    assert (code, "WARNING: No watcher of the fleet runs" in output) == (0, warned), output


@pytest.mark.parametrize("before", ["", "switches are replaced"])
def test_if_a_container_cannot_be_released_the_fleet_continues_as_before(live_fleet: Uninstalled, before: str) -> None:
    live_fleet.fleet["h1"].call("fleet.pause", reason=before, by="ada")
    live_fleet.fleet["h1"].call("lock.take", name="db", by="ada", reason="nightly backup", for_s=600000)
    code, output = live_fleet.release("h1", "h2", "h3")
    assert code != 0
    assert "Nothing was uninstalled, and the fleet continues. Release all containers: Not released: db on h3: it is locked by ada" in output
    assert (live_fleet.fleet.row("db").owner, live_fleet.paused()) == ("h3", before)
