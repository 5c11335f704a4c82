# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers that have ended by themselves, in a failover and a rollback."""

import io

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from simulator.fake_guard import exit_process
from simulator.fixtures import ledger
from simulator.fixtures.command_line import connect
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.history import new_fleet
from simulator.fixtures.project import SHOP, states, up

NO = {"Name": "no", "MaximumRetryCount": 0}
EMPTY = {"ringfleet.volumes": "empty"}


def command(host, *words):
    out = io.StringIO()
    with pytest.MonkeyPatch.context() as patch:
        connect(patch, host)
        return main(list(words), out, out), out.getvalue()


def end(host, name, code):
    host.engine.set_restart(name, NO)
    exit_process(host.engine, host.engine.inspect(name)["Id"], code)


def fail_over(fleet):
    power_off(fleet["h1"])
    fleet.run_until(lambda: fleet.row("shop").owner != "h1", 900)
    fleet.run(90)
    return fleet[fleet.row("shop").owner]


def said(fleet):
    return fleet["h2"].call("fleet.status")["problems"]


@pytest.mark.parametrize(("code", "depends_on"), [(1, ""), (0, "app:service_started:false"), (0, "")], ids=["it fails", "it is needed", "it looks like a job"])
def test_rollback_starts_or_names_a_service_that_ended_in_the_bad_version(code, depends_on):
    """The bad version of the service prints its usage and exits."""
    fleet = new_fleet(prefetch_s=60, settle_s=5)
    host = fleet["h1"]
    up(host, {"proxy": ("web:1", depends_on, SHOP["web"][2]), "app": ("app:1", "", {})})
    host.engine.set_restart("shop-app-1", NO)
    fleet.run(200)
    host.engine.remove_running("shop-app-1")
    up(host, {"app": ("app:2", "", {})})
    host.engine.set_restart("shop-app-1", NO)
    fleet.run(2)
    end(host, "shop-app-1", code)
    fleet.run(130)
    result = command(host, "rollback", "shop", "--yes")
    fleet.run(60)
    assert (result[0], host.engine.inspect("shop-app-1")["Config"]["Image"]) == (0, "app:1"), result
    is_job = not (code or depends_on)
    assert (states(host)["shop-app-1"] != "running", "had ended by itself: shop-app-1" in result[1]) == (is_job, is_job), result


@pytest.mark.parametrize("wait_s", [0, 30], ids=["control: at once", "30 s before"])
def test_failover_starts_a_service_that_the_dying_host_has_killed(wait_s):
    fleet = new_fleet(prefetch_s=60, settle_s=5)
    up(fleet["h1"], {"cache": ("db:1", "", {}), "web": ("web:1", "", SHOP["web"][2])})
    fleet["h1"].engine.set_restart("shop-web-1", NO)
    fleet.run(150)
    end(fleet["h1"], "shop-web-1", 137)
    fleet.run(wait_s)
    assert states(fail_over(fleet))["shop-web-1"] == "running", said(fleet)


@pytest.mark.parametrize("kind", ["control: label", "tmpfs", "label, and NFS in web"])
def test_failover_refills_a_volume_that_starts_empty(kind):
    fleet, started = new_fleet(prefetch_s=60, settle_s=5), []
    host = fleet["h1"]
    labels, binds = {"assets": EMPTY, "web": EMPTY}, ["static:/www:ro"]
    if kind == "tmpfs":
        labels = {}
        host.engine.create_volume({"Name": "static", "Driver": "local", "DriverOpts": {"type": "tmpfs", "device": "tmpfs"},
                                   "Labels": {"com.docker.compose.project": "shop"}})
    if "NFS" in kind:
        for each in fleet.hosts.values():
            each.host_files.edit("/mnt/nas/up/.keep", "")
            each.host_files.storage["/mnt/nas/up"] = "nfs4, nas:/up"
        binds.append("/mnt/nas/up:/uploads")
        labels["web"] = {**EMPTY, "ringfleet.exclusive": "true"}
    up(host, {"assets": ("web:1", "", {"Binds": ["static:/out"]}),
              "web": ("web:1", "assets:service_completed_successfully:false", {"Binds": binds})}, labels)
    end(host, "shop-assets-1", 0)
    fleet.run(150)
    for other in (fleet["h2"], fleet["h3"]):
        def on_start(box, other=other):
            started.append(box["Name"])
            if "assets" in box["Name"]:
                exit_process(other.engine, box["Id"])
        other.engine.on_start = on_start
    fail_over(fleet)
    assert "/shop-assets-1" in started, (started, said(fleet))


def with_finished_job(labels=None):
    fleet, runs = new_fleet(prefetch_s=60, settle_s=5), []
    up(fleet["h1"], {"web": ("web:1", "", SHOP["web"][2]), "import": ("tools:1", "", {})}, labels)
    fleet["h1"].engine.set_restart("shop-import-1", NO)
    fleet.run(10)
    end(fleet["h1"], "shop-import-1", 0)
    fleet.run(150)
    for host in fleet.hosts.values():
        def on_start(box, host=host):
            if "import" in box["Name"]:
                runs.append(host.name)
                exit_process(host.engine, box["Id"])
        host.engine.on_start = on_start
    return fleet, runs


@pytest.mark.parametrize("event", ["control: nothing", "failover"])
def test_status_is_well_again_with_a_finished_job(event):
    fleet, _runs = with_finished_job()
    if event == "failover":
        fail_over(fleet)
        power_on(fleet["h1"])
    fleet.run(900)
    assert not said(fleet), "\n".join(said(fleet))


@pytest.mark.parametrize("then", ["reboot", "move", "lease", "failover", "rollback"])
def test_a_finished_job_stays_so_after_its_failover(then):
    fleet, runs = with_finished_job()
    host = fail_over(fleet)
    power_on(fleet["h1"])
    fleet.run(200)
    before = list(runs)
    if then == "reboot":
        power_off(host)
        host.engine.queue.clear()
        fleet.run(2)
        power_on(host)
    elif then == "move":
        ledger.move(fleet, "h1")
    elif then == "failover":
        power_off(host)
    elif then in ("lease", "rollback"):
        host.engine.remove_running("shop-web-1")
        up(host, {"web": ("web:2", "", SHOP["web"][2])}, {"web": {"ringfleet.exclusive": "true"}} if then == "lease" else None)
        fleet.run(130)
        if then == "rollback":
            assert command(host, "rollback", "shop", "--yes")[0] == 0
    fleet.run(200)
    assert runs == before, fleet.row("shop")
