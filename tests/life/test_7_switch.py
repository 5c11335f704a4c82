# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The upgrade of a busy fleet of the last release fails, is killed at each step, and loses a host.

The fleet has rotated keys, an exclusive PostgreSQL that streams its log, a shop behind Traefik and a running job.
The tests run in this order; each goes on from the one before."""

from __future__ import annotations

import json
import os
from contextlib import ExitStack
from types import SimpleNamespace

import pytest
from integration.counted_postgres import STREAMING, Database
from integration.examples import examples_on
from integration.story.test_story import PREFIX, SERVICES, SHOP, SOURCE, Shop
from lab import databases, hosts

from ansible_collections.ringfleet.core.plugins.module_utils.version import PROTOCOL, VERSION

from life import newer, released
from life.killed import kill_playbook

RELEASE, RELEASED = "8b20fec0", "1.16.5"
ROTATED = ("-e", json.dumps({"ringfleet_key_generation": 2, "ringfleet_drill": False}))
SWITCH, RESTART = "Switch to the new program", "Restart the other services"
GUARDED, JOB = "up-guarded", "up-job"


@pytest.fixture(scope="module")
def site(tmp_path_factory):
    folder = tmp_path_factory.mktemp("switch")
    fleet, collections, options = released.join(RELEASE, folder)
    with ExitStack() as stack:
        stack.callback(lambda: os.environ.get("KEEP") or hosts.down())
        database = stack.enter_context(Database(fleet, fleet[1]).running({**STREAMING, "ringfleet.mesh.clients": "private"}))
        database.sql("insert into rows values (1)")
        database.wait_until_protected()
        point = json.loads(fleet[2].sh("ringfleet", "backup", database.name, "--json"))["id"]
        code, output = fleet.playbook("rotate", *options, *ROTATED, collections=collections)
        assert code == 0, output
        fleet.each(lambda host: hosts.load(host.name, databases.ensure()))
        examples = stack.enter_context(examples_on(fleet, PREFIX, folder))
        examples.start(fleet[1], "each/traefik", "traefik")
        examples.up(fleet[2], SHOP, {"compose.override.yaml": {"networks": {"proxy": {"name": PREFIX}}}}, SOURCE)
        fleet[3].run(GUARDED, "--label", "ringfleet.exclusive=true", "--restart", "always")
        fleet.wait_for_adoption(SHOP, GUARDED)
        fleet[2].sh("systemd-run", "--unit", JOB, "ringfleet", "once", JOB, "--", "sh", "-c", "until test -e /run/done; do sleep 1; done")
        warm = Shop(fleet, examples.tls)
        fleet.until(lambda: warm.ask("rows") is not None, "the shop")
        database.wait_until_protected()
        shop, load = Shop(fleet, examples.tls), stack.enter_context(ExitStack())
        made = SimpleNamespace(fleet=fleet, database=database, shop=shop, point=point, load=load, folder=folder,
                               commits=load.enter_context(database.counting()))
        load.enter_context(shop.customer)
        shop.wait_for_orders()
        made.runs = runs(made)
        yield made


def runs(site):
    containers = [site.fleet[1].inspect(site.database.name), *map(site.fleet[2].inspect, SERVICES)]
    return [(each["Id"], each["State"]["Running"], each["State"]["StartedAt"]) for each in containers]


def assert_undisturbed(site):
    count = len(site.commits)
    site.shop.wait_for_orders()
    site.fleet.until(lambda: len(site.commits) > count, "more commits of the one connection")
    assert (site.shop.customer.failed, runs(site)) == ([], site.runs)
    assert site.fleet[2].sh("systemctl", "is-active", JOB, check=False).strip() == "active"


def versions(fleet, *numbers):
    return [fleet.until(lambda number=number: fleet[number].call("watcher.status"), "the watcher")["version"] for number in numbers]


def status(host):
    return host.sh("ringfleet", "status", check=False)


def test_a_watcher_that_cannot_start_takes_all_hosts_back(site):
    fleet = site.fleet
    broken = newer.variant(site.folder / "broken", {"plugins/module_utils/watcher/main.py": (
        r"^    lock = _lock\(", f"    assert settings.host != {fleet[1].name!r}, 'a planted error'\n    lock = _lock(")})
    code, output = fleet.playbook("upgrade", *ROTATED, collections=broken)
    assert (code != 0, "a planted error" in output, "The fleet runs its former program" in output) == (True, True, True), output
    assert (versions(fleet, 1, 2, 3), fleet[1].call("fleet.info")["failover"]["armed"]) == ([RELEASED] * 3, True)
    site.database.wait_until_protected()
    assert_undisturbed(site)


def test_join_does_not_upgrade_and_no_host_goes_first(site):
    code, output = site.fleet.playbook("join", *ROTATED)
    assert (code != 0, "run the playbook ringfleet.core.upgrade first" in output) == (True, True), output
    code, output = site.fleet.playbook("upgrade", *ROTATED, "-e", f"ringfleet_target={site.fleet[1].name}")
    assert (code != 0, "all hosts switch together" in output) == (True, True), output
    assert versions(site.fleet, 1, 2, 3) == [RELEASED] * 3


@pytest.mark.parametrize(("task", "after_s", "options"), [
    ("Install the program and the ring node", 2, ()), ("Check that the new program starts", 2, ()),
    (": Switch to the new program", 3, ("--forks", "1")), ("Migrate what is stored about this host", 0, ())])
def test_it_is_killed_before_the_protocol_rises(site, task, after_s, options):
    kill_playbook("upgrade", (*ROTATED, *options), SWITCH, task, after_s)
    if options:
        site.fleet.until(lambda: versions(site.fleet, 1, 3) == [VERSION, RELEASED], "a mixed fleet")
        assert "run the playbook ringfleet.core.upgrade again" in status(site.fleet[3])
    assert_undisturbed(site)


def test_an_open_upgrade_is_shown_and_restarts_applications(site):
    fleet, host = site.fleet, site.fleet[3]

    def wait_for_restart(before):
        fleet.until(lambda: (state := (host.inspect(GUARDED) or before)["State"])["Running"] and state["StartedAt"] != before["State"]["StartedAt"],
                    "the restart", 300)

    assert (versions(fleet, 1, 2, 3), fleet[1].call("host.info")["protocol"]) == ([VERSION] * 3, 10)
    assert "run the playbook ringfleet.core.upgrade again" in status(fleet[1])
    before = host.inspect(GUARDED)
    host.sh("kill", "-9", str(before["State"]["Pid"]))
    wait_for_restart(before)
    before = host.inspect(GUARDED)
    with fleet.without(host):
        pass
    wait_for_restart(before)
    assert_undisturbed(site)


def test_a_host_that_dies_meanwhile_fails_over_after_the_next_run(site):
    fleet = site.fleet
    with fleet.without(fleet[3]):
        code, output = fleet.playbook("upgrade", *ROTATED)
        assert (code != 0, "failovers work again" in output, f"abandons the data of {GUARDED}" in output) == (True, True, True), output
        assert versions(fleet, 1, 2) == [RELEASED] * 2
        fleet.until(lambda: fleet.row(GUARDED)["owner"] != fleet[3].name and not fleet.row(GUARDED)["move"], "the failover", 300)
    assert [host for host, state, _id in fleet.copies(GUARDED) if state == "running"] == [fleet.row(GUARDED)["owner"]]
    assert_undisturbed(site)


@pytest.mark.parametrize(("play", "task", "after_s"), [(SWITCH, "Resume the fleet", 0), (RESTART, "Restart the node of a member", 2)])
def test_it_is_killed_after_the_protocol_has_risen(site, play, task, after_s):
    kill_playbook("upgrade", ROTATED, play, task, after_s)
    site.fleet.until(lambda: site.fleet[2].call("host.info")["protocol"] == PROTOCOL, "the new protocol")
    assert_undisturbed(site)


def test_the_next_run_completes_it_without_a_failed_request_or_a_lost_row(site):
    fleet = site.fleet
    code, output = fleet.playbook("upgrade", *ROTATED)
    assert code == 0, output
    assert (fleet[1].call("stream.behind"), fleet[1].call("fleet.info")["failover"]["armed"]) == ([], True)
    assert fleet.each(lambda host: "former" in host.sh("ls", "/etc/ringfleet")) == [False] * 3
    assert_undisturbed(site)
    fleet[2].sh("touch", "/run/done")
    fleet.until(lambda: fleet[1].call("job.info", name=JOB)["jobs"][0]["state"] == "succeeded", "the end of the job")
    site.load.close()
    site.shop.assert_has(site.shop.confirmed())
    assert {int(line) for line, _at in site.commits} <= site.database.rows()
    fleet[1].sh("ringfleet", "status", "--wait", "5m")


def test_a_failover_has_every_row_and_a_point_of_the_former_keys_is_restored(site):
    database, rows = site.database, site.database.rows()
    database.wait_until_protected()
    with site.fleet.without(database.host):
        database.wait_for_failover()
    assert database.rows() == rows
    site.fleet.until(lambda: not site.fleet.row(database.name)["move"], "the end of the failover")
    database.host.sh("ringfleet", "restore", database.name, "--to", site.point, "--yes")
    assert site.fleet.until(database.rows, "the database") == {1}
