# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook exit on simulated hosts, up to the stop of the services: refusals before and after the drain, and a second run.

Task files that only create a marker file stand for the removal of the ring node and for that of its access.
"""

from __future__ import annotations

import pathlib

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history import placement
from simulator.fixtures.adoption import MANAGED
from simulator.fixtures.host_down import die, fleet_of
from simulator.live_fleet import FLEET, LiveFleet, playbook_text

HOSTS = ("h1", "h2", "h3", "h4")


class Frozen(dict):
    """Endpoints of ring nodes. The one of h2 is never updated again."""

    def __setitem__(self, address: str, endpoint: object) -> None:
        if not endpoint.host_id.endswith("-2"):
            super().__setitem__(address, endpoint)


class Leaving(LiveFleet):
    """A fleet in which h4 runs db. The hosts in ``dying`` fail when db has left h4, that is during its drain."""

    def __init__(self, folder: pathlib.Path, silent: bool) -> None:
        fleet = fleet_of(4)
        # It goes to h1, which never fails here.
        fleet["h4"].engine.run("db", "web:1", {**MANAGED, "ringfleet.prefer": "host=h1"})
        fleet.run(20)
        if silent:
            object.__setattr__(fleet.tables, "endpoints", Frozen(fleet.tables.endpoints))
            fleet.run(10)
        self.dying = ()
        (folder / "node.yml").write_text(
            f"- ansible.builtin.file: {{path: '{folder}/taken-by-{{{{ inventory_hostname }}}}', state: touch, mode: '0644'}}\n", encoding="utf-8")
        (folder / "access.yml").write_text(
            f"- ansible.builtin.file: {{path: '{folder}/expelled-{{{{ leave_check.address }}}}', state: touch, mode: '0644',"
            " modification_time: preserve, access_time: preserve}\n", encoding="utf-8")
        super().__init__(fleet, folder)

    def ticked(self) -> None:
        if self.dying and self.fleet.row("db").owner != "h4":
            dying, self.dying = self.dying, ()
            for name in dying:
                self.fleet.tables.endpoints.pop(self.fleet[name].address)
                die(self.fleet, name)
            self.fleet.run(30)

    def leave(self, *options: str, **more: object) -> tuple[int, str]:
        asked = ("-e", "ringfleet_target=h4", "-e", f"leave_remove_node={self.folder}/node.yml",
                 "-e", f"leave_expel={self.folder}/access.yml")
        return self.play(playbook_text("exit", "Stop its services"), *asked, *options, **{"hosts": HOSTS, **FLEET, **more})

    def taken(self) -> list[str]:
        return [path.name for path in self.folder.glob("taken-by-*")]

    def expelled(self) -> list[str]:
        return [path.name for path in self.folder.glob("expelled-*")]

    def state(self) -> str:
        return self.fleet["h1"].call("host.info", name="h4")["hosts"][0]["state"]


@pytest.fixture
def leaving(tmp_path: pathlib.Path, request: pytest.FixtureRequest) -> Leaving:
    """A fleet from which h4 can leave. With a parameter, the ring node of h2 is down."""
    made = Leaving(tmp_path, hasattr(request, "param"))
    yield made
    made.close()


@pytest.mark.parametrize("leaving", ["h2's ring node is down"], indirect=True)
def test_a_host_leaves_while_the_first_one_is_unreachable_and_a_second_run_changes_nothing(leaving: Leaving) -> None:
    # The playbook must not use h2: its watcher answers, but its ring node is down.
    code, output = leaving.leave(unreachable=("h1",))
    assert code == 0, output
    assert (leaving.state(), leaving.taken(), leaving.expelled()) == ("left", ["taken-by-h3"], [f"expelled-{leaving.fleet['h4'].address}"])
    code, output = leaving.leave("--limit", "h3,h4")
    assert (code, "changed=0" in output) == (0, True), output


def test_the_ring_node_is_kept_if_hosts_fail_during_the_drain_and_quorum_would_be_lost(leaving: Leaving) -> None:
    leaving.dying = ("h2", "h3")
    code, output = leaving.leave()
    assert (code != 0, "no quorum: the ring nodes of h2, h3 are down" in output) == (True, True), output
    assert (leaving.taken(), leaving.expelled(), leaving.state()) == ([], [], "drained")


@pytest.mark.parametrize(("options", "unreachable", "message"), [
    pytest.param(["--limit", "h1,h2"], (), "h4 is not part of this run, so its services could not be stopped", marks=pytest.mark.extended),
    ([], ("h4",), "h4 cannot be reached, so its services could not be stopped"),
])
def test_a_host_cannot_leave_if_its_services_cannot_be_stopped(leaving: Leaving, options: list, unreachable: tuple, message: str) -> None:
    code, output = leaving.leave(*options, unreachable=unreachable)
    assert (code != 0, message in output, leaving.state()) == (True, True, "normal"), output


def test_a_name_that_leads_to_another_member_does_not_leave(leaving: Leaving) -> None:
    code, output = leaving.leave("-e", f"simulator_socket={leaving.folder}/h3.sock")
    assert (code != 0, "h4 is a member as h3" in output) == (True, True), output
    assert (leaving.taken(), leaving.state()) == ([], "normal")


def test_it_waits_for_a_point_that_was_stored_while_the_node_was_removed(leaving: Leaving, monkeypatch: pytest.MonkeyPatch) -> None:
    late = [["db"]] * 4
    monkeypatch.setattr(placement, "only_on", lambda *_: late.pop() if late and leaving.taken() else [])
    code, output = leaving.leave()
    assert (code, late, leaving.state()) == (0, [], "left"), output
