# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A secret leaks, a host is stolen, and then all hosts are lost. Each test continues the one before."""

from __future__ import annotations

from contextlib import contextmanager

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.points import VERSION
from integration.fleet import Fleet
from lab import hosts, inventory
from lab.shell import run
from life.visitors import Visitors

from rotation.held_files import HeldFiles
from rotation.person import FIRST_SECRET, SECOND_SECRET

pytestmark = pytest.mark.timeout(3000)
# (play, task, seconds after its beginning)
KILLS = (("Check the variables", "command begin", 3),
         ("Let each host accept", ": Start the watcher", 2),
         ("Let each host use", "read its certificates again", 0),
         ("Seal the rows", "command seal", 2),
         ("Let each host refuse", "Restart the node of a member", 3),
         ("Copy the restore points", "command copy", 2))


@contextmanager
def undisturbed(fleet, shop):
    """No request fails, no container restarts, and nothing looks deployed again."""
    def state():
        containers = fleet[1].inspect(shop.container), fleet[2].inspect("site")
        return ([(each["Id"], each["State"]["StartedAt"], each["State"]["Running"]) for each in containers],
                {each["id"] for each in shop.points() if each["why"] == VERSION}, fleet[1].sh("ringfleet", "password", "--fleet"))

    before = state()
    with Visitors([f"http://{hosts.address(number + 1)}:8080/" for number in range(len(fleet.hosts))], pause_s=0.3) as visitors:
        yield
    assert (visitors.failed, min(visitors.visits.values()) > 0) == ([], True)
    assert state() == before


def test_a_new_secret_although_the_playbook_is_killed_at_each_step(operator, fleet, shop, tmp_path):
    held = HeldFiles(operator, tmp_path / "held")
    tags = {"fleet": fleet[1].sh("ringfleet", "password", "--fleet").strip(), "image": "only-outside"}
    operator.restic.backup_image(operator.place(1, fleet[1].sh("ringfleet", "password", "--offsite").strip()), [b"no host has it"], tags)
    operator.prepare(2, ringfleet_secret=SECOND_SECRET, ringfleet_former_secret=FIRST_SECRET)
    assert "lacks the secret" in operator.run("rotate", fails=True, ringfleet_former_secret=FIRST_SECRET + "!")
    assert "retire: " in operator.run("rotate", "--check")
    assert [name for name, opens in held.opens().items() if not opens] == []
    with undisturbed(fleet, shop):
        for each in KILLS:
            operator.kill_rotation(*each)
        assert "has not ended" in str(fleet[1].call("fleet.status")["problems"])
        output = operator.run("rotate")
    assert "site: API_TOKEN" in output and "hunter2" not in output
    assert [name for name, opens in held.opens().items() if opens] == []
    assert operator.restic.snapshots(operator.place(2, fleet[1].sh("ringfleet", "password", "--offsite").strip()), tags)
    del operator.variables["ringfleet_former_secret"]
    for playbook in ("rotate", "join"):
        assert set(fleet.changes(operator.run(playbook)).values()) == {0}


def test_the_files_of_a_removed_host_open_nothing(operator, fleet, shop, tmp_path):
    held = HeldFiles(operator, tmp_path / "held")
    stolen = fleet.hosts.pop()
    stolen.relay.close()
    hosts.kill(stolen.name)
    operator.prepare(3)
    fleet.until(lambda: "down" in {each["state"] for each in fleet[1].call("host.info")["hosts"]}, "the vote")
    assert "ringfleet.core.exit" in operator.run("rotate", fails=True)
    assert "ringfleet.core.rotate" in operator.run("exit", ringfleet_target=stolen.name, ringfleet_dead=True, ringfleet_disarm=True)
    fleet.until(lambda: held.connection.poll() is not None, "the end of its SSH session")
    inventory.write([each.name for each in fleet.hosts])
    with undisturbed(fleet, shop):
        operator.run("rotate")
    assert [name for name, opens in held.opens().items() if opens] == []


def test_new_hosts_restore_a_point_from_before_the_rotations(operator, fleet, shop):
    for name in hosts.existing():
        run("docker", "rm", "-fv", name)
    fleet.hosts = Fleet(names := hosts.up(3, web_on="none")).hosts
    inventory.write(names)
    assert FIRST_SECRET not in str(operator.variables)
    operator.run("join")
    operator.run("recover")
    shop.assert_complete()
    shop.destroy()
    shop.run(fleet[1], "restore", "--to", shop.first, "--yes")
    shop.assert_complete()
    assert fleet[2].run_in("site", "echo $API_TOKEN") == "hunter2\n"
