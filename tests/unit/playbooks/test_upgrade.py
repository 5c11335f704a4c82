# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Before an upgrade changes anything, it compares the versions of all members. Runs on simulated hosts."""

from __future__ import annotations

import pathlib
import typing

import pytest
from simulator.fixtures.adoption import fleet_of_three
from simulator.fixtures.host_down import fleet_of
from simulator.live_fleet import CARE, FLEET, LiveFleet, playbook_text

from ansible_collections.ringfleet.core.plugins.module_utils.version import VERSION
from ansible_collections.ringfleet.core.plugins.module_utils.watcher import wiring

PLAYBOOK = CARE.format(playbook="upgrade").replace("tasks_from: upgrade", "tasks_from: versions")


@pytest.mark.parametrize(("version", "message"), [
    pytest.param("0.9.9", "", marks=pytest.mark.extended),
    ("9.0.0", f"Nothing was changed. This collection has version {VERSION}, but h2 already runs 9.0.0")])
def test_a_downgrade_is_refused(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch, version: str, message: str) -> None:
    fleet = fleet_of_three()
    with monkeypatch.context() as other:
        other.setattr(wiring, "VERSION", version)
        fleet["h2"].boot()
    fleet.run(10)
    live_fleet = LiveFleet(fleet, tmp_path)
    code, output = live_fleet.play(PLAYBOOK, hosts=("h1", "h2", "h3"), unreachable=("h1",), **FLEET)
    live_fleet.close()
    assert ((code != 0), message in output) == (bool(message), True), output


SHOW = """
- name: Show the decision
  hosts: ringfleet
  gather_facts: false
  tasks:
    - name: Show whether the hosts are upgraded together
      ansible.builtin.debug:
        msg: "upgraded together: {{ hostvars[fleet_speaker].maintenance_together }}"
"""
# h4 has left the fleet.
HOSTS = ("h1", "h2", "h3", "h4")
MESSAGE = "Nothing was changed. h1 cannot be reached. Repair it, or name the other hosts in ringfleet_target"


@pytest.mark.parametrize(("options", "fails", "message"), [
    ([], True, MESSAGE),
    pytest.param(["-e", "ringfleet_target=h2"], False, "ok: [h3]", marks=pytest.mark.extended),
    pytest.param(["-e", "ringfleet_target=h2", "--limit", "h1,h3"], True, "Nothing was changed. h2 is not part of this run", marks=pytest.mark.extended),
    pytest.param(["-e", "ringfleet_target=h2,h4"], True, "Nothing was changed. h4 has left the fleet", marks=pytest.mark.extended),
])
def test_the_upgrade_starts_only_if_every_named_host_is_a_reachable_member(tmp_path: pathlib.Path, options: list, fails: bool, message: str) -> None:
    fleet = fleet_of(4)
    fleet["h1"].call("drain.start", host="h4")
    fleet.run_until(lambda: fleet["h1"].call("host.info", name="h4")["hosts"][0]["state"] == "drained", 60)
    fleet["h1"].call("exit.leave", host="h4")
    live_fleet = LiveFleet(fleet, tmp_path)
    code, output = live_fleet.play(playbook_text("upgrade", "Upgrade one host after the other"), *options, hosts=HOSTS, unreachable=("h1",), **FLEET)
    live_fleet.close()
    assert (code != 0, message in output) == (fails, True), output
    assert ("Refuse to install an older version" in output) != fails


@pytest.mark.parametrize(("options", "message"), [
    ([], ""),
    pytest.param(["-e", "ringfleet_target=h2"], "can only be upgraded together, but h1, h3 are not part of this run", marks=pytest.mark.extended)])
def test_hosts_that_do_not_work_with_newer_ones_are_upgraded_together(tmp_path: pathlib.Path, options: list, message: str) -> None:
    """They have another name for the heartbeat. After an interrupted upgrade, only some hosts have it."""
    fleet = fleet_of_three()
    fleet.run(10)
    for name in ("h2", "h3"):
        host = fleet.hosts[name]
        info = host.watcher.api._methods["host.info"].call

        def former(name: str = "", info: typing.Callable = info) -> dict:
            answer = info(name)
            return dict(answer, hosts=[{"beat" if key == "heartbeat" else key: value for key, value in each.items()} for each in answer["hosts"]])

        host.watcher.api.add("host.info", former, {"name": str}, ("name",))
    live_fleet = LiveFleet(fleet, tmp_path)
    text = playbook_text("upgrade", "Upgrade one host after the other") + SHOW
    code, output = live_fleet.play(text, *options, hosts=("h1", "h2", "h3"), **FLEET)
    live_fleet.close()
    assert (code != 0, (message or "upgraded together: True") in output) == (bool(message), True), output
