# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Stops and removals shortly before a host dies."""
import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.deploy.supervision.failure import (
    ComposeEnd,
)
from simulator.fake_images import image_of
from simulator.fixtures import ledger
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.project import SHOP, states, up
from simulator.fixtures.supervision import WEB, Shop
from simulator.fleet import Fleet

DB = "shop-db-1"
pytestmark = pytest.mark.extended


def project(has_data):
    fleet = Fleet()
    for host in fleet.hosts.values():
        for image in ("db:1", "web:1"):
            host.engine.add_image(image_of(image))
    if has_data:
        fleet["h1"].host_files.write(ledger.ROWS, "rows")
    up(fleet["h1"], {**SHOP, **ledger.SERVICES} if has_data else SHOP, ledger.STANDBY if has_data else None)
    fleet.run(100)
    return fleet


def after_its_death(fleet, wait_s=2):
    fleet.run(wait_s)
    power_off(fleet["h1"])
    fleet.run(400)
    return sorted(name for host in ("h2", "h3") for name, state in states(fleet[host]).items() if state == "running")


@pytest.mark.parametrize("has_data", [False, True], ids=["no data", "data"])
@pytest.mark.parametrize("name", ["shop-web-1", DB])
@pytest.mark.parametrize("how", ["stop", "rm -f"])
def test_one_service(how, name, has_data):
    fleet = project(has_data)
    engine = fleet["h1"].engine
    engine.stop(name, 1) if how == "stop" else engine.remove_running(name)
    found = after_its_death(fleet)
    assert name not in found


@pytest.mark.parametrize("has_data", [False, True], ids=["no data", "data"])
@pytest.mark.parametrize("how", ["stop", "rm -f"])
@pytest.mark.parametrize("gap_s", [0, 2])
def test_all_services(how, has_data, gap_s):
    fleet = project(has_data)
    engine = fleet["h1"].engine
    for name in ("shop-web-1", "shop-api-1", DB):
        engine.stop(name, 1) if how == "stop" else engine.remove_running(name)
        if gap_s:
            fleet.run(gap_s)
    assert after_its_death(fleet) == []


@pytest.mark.parametrize("has_data", [False, True], ids=["no data", "data"])
@pytest.mark.parametrize("pause_s", [1, 3, 45])
def test_restart(has_data, pause_s):
    fleet = project(has_data)
    engine, names = fleet["h1"].engine, ("shop-web-1", "shop-api-1", DB)
    for name in names:
        engine.stop(name, 1)
    fleet.run(pause_s)
    for name in reversed(names):
        engine.start(name)
    assert after_its_death(fleet) == sorted(names)


@pytest.mark.parametrize("how", ["stop", "rm -f"])
@pytest.mark.parametrize("after_s", [150, 10], ids=["control: after the watch", "during the watch"])
def test_a_stop_counts_while_a_deployment_is_watched(how, after_s):
    """A person sees the new version do harm, and stops it in a second terminal."""
    site = Shop(update_config={"monitor": "120s"})
    for host in site.fleet.hosts.values():
        for image in ("db:1", "web:1", "web:2"):
            host.engine.add_image(image_of(image))
    site.edit("web:2")
    site.begin()
    site.up("web:2")
    site.end = ComposeEnd.SUCCEEDED
    site.fleet.run(after_s + 20)
    for name in (WEB, DB):
        site.engine.stop(name, 1) if how == "stop" else site.engine.remove_running(name)
    site.fleet.run(3)
    assert after_its_death(site.fleet, 1) == []


@pytest.mark.parametrize("is_restarting", [False, True], ids=["control", "it is restarting"])
def test_rm_f_counts_in_a_crash_loop(is_restarting):
    """Docker signals no container that waits for its restart, so there is only the event "destroy"."""
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.engine.add_image(image_of("web:1"))
    up(fleet["h1"], {"web": ("web:1", "", {})})
    fleet.run(100)
    engine = fleet["h1"].engine
    if is_restarting:
        box = engine._box(WEB)
        box["State"].update(Status="restarting", Pid=0, ExitCode=1)
        engine._emit("die", box)
        fleet.run(3)
        box["State"].update(Status="exited")
        engine.remove(WEB)
    else:
        engine.remove_running(WEB)
    assert after_its_death(fleet, 20) == []


@pytest.mark.parametrize("how", ["nothing", "stop"])
def test_the_stop_of_another_service_counts_during_a_deployment(how):
    site = Shop(update_config={"monitor": "120s"})
    for host in site.fleet.hosts.values():
        for image in ("db:1", "web:1", "web:2"):
            host.engine.add_image(image_of(image))
    site.edit("web:2")
    site.begin()
    site.up("web:2")
    site.end = ComposeEnd.SUCCEEDED
    site.fleet.run(20)
    if how == "stop":
        site.engine.stop(DB, 1)
    site.fleet.run(30)
    assert (DB in after_its_death(site.fleet, 1)) == (how == "nothing")


@pytest.mark.parametrize("is_building", [False, True], ids=["control: Compose has ended", "Compose builds or pulls"])
def test_a_stop_counts_during_a_long_deployment(is_building):
    site = Shop()
    for host in site.fleet.hosts.values():
        for image in ("db:1", "web:1"):
            host.engine.add_image(image_of(image))
    site.begin()
    site.end = None if is_building else ComposeEnd.SUCCEEDED
    site.fleet.run(20)
    site.engine.stop(DB, 1)
    site.fleet.run(120)
    power_off(site.host)
    site.fleet.run(400)
    assert DB not in [name for host in ("h2", "h3") for name, state in states(site.fleet[host]).items() if state == "running"]


def test_nothing_starts_what_was_stopped_during_the_watch_of_plain_compose():
    site = Shop()
    site.up("web:2")
    site.fleet.run(3)
    for name in (WEB, DB):
        site.engine.stop(name, 1)
    site.fleet.run(120)
    assert set(states(site.host).values()) == {"exited"}


class Independent(Shop):
    """No service restarts with another one."""

    def _create(self, name, service, image, labels, **options):
        return super()._create(name, service, image, {**labels, "com.docker.compose.depends_on": ""}, **options)


def test_a_stop_while_compose_waits_is_no_crash():
    site = Independent()
    site.edit("web:2")
    site.begin()
    site.up("web:2")
    site.fleet.run(5)
    site.engine.stop(WEB, 1)
    site.fleet.run(20)
    site.end = ComposeEnd.SUCCEEDED
    site.result()
    site.fleet.run(30)
    assert (states(site.host)[WEB], site.engine.inspect(WEB)["Config"]["Image"]) == ("exited", "web:2")


def test_the_automatic_rollback_starts_no_other_service_that_a_person_has_stopped():
    site = Independent()
    site.edit("broken:2")
    site.begin()
    site.up("broken:2")
    site.end = ComposeEnd.SUCCEEDED
    site.fleet.run(5)
    site.engine.stop(DB, 1)
    site.result()
    site.fleet.run(30)
    assert (states(site.host), site.engine.inspect(WEB)["Config"]["Image"]) == ({DB: "exited", WEB: "running"}, "web:1")
