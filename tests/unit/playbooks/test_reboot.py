# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook reboot on simulated hosts: one host at a time, none while the fleet is incomplete, none after a failure."""

from __future__ import annotations

import json
import os
import pathlib
import sys

import pytest
from simulator.fixtures.adoption import MANAGED, fleet_of_three
from simulator.fixtures.host_down import die, recover
from simulator.fixtures.replicas import fleet_with_replicas
from simulator.live_fleet import FLEET, LiveFleet, playbook_text
from simulator.fleet import Fleet

from gates.part import ROOT

pytestmark = pytest.mark.extended

COMMAND = f"env PYTHONPATH={ROOT / '.cache'} {sys.executable} -m ansible_collections.ringfleet.core.plugins.module_utils.cli.main"

# The file requests a restart from the thread that runs the simulator.
RESTART = """
- name: Request the restart
  ansible.builtin.file:
    path: "{folder}/restart-{{{{ inventory_hostname }}}}"
    state: touch
    mode: "0644"
- name: Wait for the restart
  ansible.builtin.wait_for:
    path: "{folder}/restart-{{{{ inventory_hostname }}}}"
    state: absent
    sleep: 1
    timeout: 300
"""


class Rebooting(LiveFleet):
    """Restarts a host when a file requests it. ``seen`` has one entry per restart: (host, other hosts that were down, whether it ran web)."""

    def __init__(self, folder: pathlib.Path, fleet: Fleet | None = None) -> None:
        fleet = fleet or fleet_of_three()
        fleet["h1"].engine.run("web", "web:1", MANAGED)
        fleet.run(30)
        self.seen = []
        self.stays_down = ""
        (folder / "restart.yml").write_text(RESTART.format(folder=folder), encoding="utf-8")
        super().__init__(fleet, folder)

    def ticked(self) -> None:
        for path in self.folder.glob("restart-*"):
            name = path.name.partition("-")[2]
            self.seen.append((name, [each.name for each in self.fleet.hosts.values() if not each.alive], self.runs_web(name)))
            die(self.fleet, name)
            self.fleet.run(20)
            if name != self.stays_down:
                recover(self.fleet, name)
            path.unlink()

    def runs_web(self, host: str) -> bool:
        return self.fleet.row("web").owner == host

    def reboot(self, *options: str, **more: object) -> tuple[int, str]:
        """Run the playbook."""
        asked = {"maintenance_command": f"{COMMAND} --socket {{{{ simulator_socket }}}}", "maintenance_restart": str(self.folder / "restart.yml"),
                 "maintenance_before": 6}
        return self.play(playbook_text("reboot"), "-e", json.dumps(asked), *options, **{"hosts": ("h1", "h2", "h3"), **FLEET, **more})


def leave(fleet: Fleet, host: str) -> None:
    """Drain a host and remove it from the fleet."""
    fleet["h1"].call("drain.start", host=host)
    fleet.run_until(lambda: fleet["h1"].call("host.info", name=host)["hosts"][0]["state"] == "drained", 60)
    fleet["h1"].call("exit.leave", host=host, disarm=True)


@pytest.fixture
def rebooting(tmp_path: pathlib.Path) -> Rebooting:
    """A fleet in which h1 runs web."""
    assert os.environ.get("ANSIBLE_COLLECTIONS_PATH")
    made = Rebooting(tmp_path)
    yield made
    made.close()


def test_hosts_are_rebooted_one_at_a_time_and_containers_stay(rebooting: Rebooting) -> None:
    code, output = rebooting.reboot("--check")
    assert (code, rebooting.seen) == (0, []), output
    assert "h1 would be rebooted" in output
    code, output = rebooting.reboot()
    assert code == 0, output
    assert [(name, down) for name, down, _runs_web in rebooting.seen] == [("h1", []), ("h2", []), ("h3", [])]
    assert (rebooting.fleet.row("web").owner, rebooting.fleet.row("web").epoch) == ("h1", 1)


def test_a_host_can_be_drained_before_its_reboot_and_is_used_again_afterwards(rebooting: Rebooting) -> None:
    code, output = rebooting.reboot("-e", "ringfleet_target=h1", "-e", "ringfleet_drain=true")
    assert code == 0, output
    assert rebooting.seen == [("h1", [], False)]
    assert rebooting.fleet["h2"].call("host.info", name="h1")["hosts"][0]["state"] == "normal"


def test_the_run_ends_if_a_host_does_not_return(rebooting: Rebooting) -> None:
    rebooting.stays_down = "h2"
    code, output = rebooting.reboot("-e", "ringfleet_reboot_timeout=10")
    assert code != 0
    assert [name for name, _down, _runs_web in rebooting.seen] == ["h1", "h2"]


def test_no_host_is_rebooted_while_another_one_is_down(rebooting: Rebooting) -> None:
    die(rebooting.fleet, "h1")
    code, output = rebooting.reboot("-e", "ringfleet_target=h3")
    assert (code != 0, rebooting.seen) == (True, [])
    assert "The fleet is not healthy after 6 s: h1 is " in output


def test_no_host_is_rebooted_while_another_one_is_about_to(rebooting: Rebooting) -> None:
    """Docker may need a minute to stop its containers. Until then the first host is alive."""
    rebooting.fleet["h1"].call("maintenance.start", for_s=1200)
    code, output = rebooting.reboot("-e", "ringfleet_target=h3")
    assert (code != 0, rebooting.seen) == (True, [])
    assert "h1 is in maintenance" in output


def test_a_run_ends_if_another_one_was_faster(rebooting: Rebooting) -> None:
    """The other run announces the restart of h1 after the first check of this run, and before this one announces that of h3."""
    script = rebooting.folder / "command.sh"
    script.write_text(f"""socket=$1
shift
[ "$1" = away ] && {COMMAND} --socket {rebooting.folder}/h1.sock away --for 1200
exec {COMMAND} --socket "$socket" "$@"
""", encoding="utf-8")
    asked = {"maintenance_command": f"sh {script} {{{{ simulator_socket }}}}", "ringfleet_target": "h3"}
    code, output = rebooting.reboot("-e", json.dumps(asked))
    assert (code != 0, rebooting.seen) == (True, [])
    assert "h3 was not rebooted, and its maintenance has ended: h1 is in maintenance" in output


def test_only_the_named_host_is_rebooted_and_others_may_be_unreachable(rebooting: Rebooting) -> None:
    code, output = rebooting.reboot("-e", "ringfleet_target=h3", unreachable=("h1",))
    assert code == 0, output
    assert rebooting.seen == [("h3", [], False)]


@pytest.mark.parametrize(("options", "unreachable", "message"), [
    (["-e", "ringfleet_target=h2", "--limit", "h1,h3"], (), "h2 is not part of this run. Run this without --limit"),
    ([], ("h1",), "h1 cannot be reached. Repair it, or name the other hosts in ringfleet_target"),
    (["-e", "ringfleet_target=h3"], (), "h3 has left the fleet. Run the playbook ringfleet.core.join to make it a member again"),
])
def test_if_a_host_cannot_be_rebooted_the_reason_is_given_and_nothing_changes(rebooting: Rebooting, options: list, unreachable: tuple, message: str) -> None:
    if "has left" in message:
        leave(rebooting.fleet, "h3")
    code, output = rebooting.reboot(*options, unreachable=unreachable)
    assert (code != 0, f"Nothing was changed. {message}" in output, rebooting.seen) == (True, True, []), output


def test_a_host_that_is_not_a_member_is_skipped(rebooting: Rebooting) -> None:
    leave(rebooting.fleet, "h3")
    code, output = rebooting.reboot("--check", "-e", "maintenance_before=1")
    assert "h3 is not a member of the fleet and is skipped" in output
    # In a fleet of two hosts none may be down.
    assert (code != 0, "no other host may fail" in output) == (True, True), output


def test_maintenance_ends_if_the_restart_fails(rebooting: Rebooting) -> None:
    (rebooting.folder / "restart.yml").write_text("- ansible.builtin.fail: {msg: no such command}\n", encoding="utf-8")
    code, output = rebooting.reboot()
    assert code != 0
    assert "h1 was not rebooted, and its maintenance has ended: no such command. The remaining hosts are not rebooted" in output
    assert [each["maintenance_until"] for each in rebooting.fleet["h2"].call("host.info")["hosts"]] == [0, 0, 0]


def test_the_run_ends_if_a_replica_does_not_become_healthy_again(tmp_path: pathlib.Path) -> None:
    class WithBrokenReplica(Rebooting):
        def ticked(self) -> None:
            if (self.folder / "restart-h1").exists():
                engine = self.fleet["h1"].engine
                engine.health_s = 10 ** 6
                engine.halt()
                engine.come_up()
            super().ticked()

    rebooting = WithBrokenReplica(tmp_path, fleet_with_replicas())
    try:
        code, output = rebooting.reboot("-e", "ringfleet_reboot_timeout=10")
    finally:
        rebooting.close()
    assert (code != 0, [each[0] for each in rebooting.seen]) == (True, ["h1"]), output
    assert "shop: 2 of 3 replicas are healthy" in output
