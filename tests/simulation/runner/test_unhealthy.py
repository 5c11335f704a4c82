# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A container whose health check fails is restarted, and then tried on one other host."""

from __future__ import annotations

from typing import Any

from simulator.fake_images import image_of
from simulator.fixtures.host_down import ALWAYS
from simulator.fixtures.variants import variants
from simulator.fleet import Fleet

CHECK = {"Test": ["CMD", "true"]}
MANAGED = {"ringfleet.managed": "true"}


def _fleet(labels: dict[str, str] | None = None, check: Any = None, **options: Any) -> Fleet:
    fleet = Fleet(3)
    for host in fleet.hosts.values():
        host.engine.add_image(image_of("web:1"))
    fleet["h1"].host_files.write("/var/lib/docker/volumes/data/_data/rows", "1")
    fleet["h1"].engine.run("web", "web:1", {**MANAGED, **(labels or {})}, check or CHECK, ALWAYS, **options)
    fleet.run(30)
    return fleet


def _started(fleet: Fleet, name: str = "web") -> str:
    return fleet["h1"].engine.inspect(name)["State"]["StartedAt"]


def _health(fleet: Fleet, host: str = "h1") -> str:
    return fleet[host].engine.inspect("web")["State"]["Health"]["Status"]


def test_a_container_that_hangs_is_restarted() -> None:
    fleet = _fleet()
    fleet["h1"].engine.hang("web")
    fleet.run_until(lambda: _health(fleet) == "healthy", 20)
    row = fleet.row("web")
    assert (row.owner, row.desired_state, row.epoch) == ("h1", "running", 1)


def test_the_pauses_between_two_restarts_grow_and_a_person_is_told() -> None:
    # Data keeps it here.
    fleet, times = _fleet({"ringfleet.restart_unhealthy": "yes"}, Binds=["data:/data"]), []
    restart = fleet["h1"].engine.restart
    fleet["h1"].engine.restart = lambda *words: times.append(fleet.time.now) or restart(*words)
    for _each in range(4):
        fleet["h1"].engine.hang("web")
        fleet.run_until(lambda: _health(fleet) == "healthy", 600)
        fleet.run(20)
    pauses = [after - before for before, after in zip(times, times[1:], strict=False)]
    assert [round(each, -1) for each in pauses] == [60, 120, 240]
    problems = fleet["h1"].call("watcher.status")["own_problems"]
    assert any("restarted 4 times because its health check failed" in each for each in problems), problems


def test_a_container_whose_check_has_never_passed_is_left_alone() -> None:
    """It may be busy with a migration or its recovery."""
    fleet = _fleet(check={"Test": ["CMD", "false"]})
    before = _started(fleet)
    fleet.run(300)
    assert _started(fleet) == before


def test_a_restart_that_does_not_help_is_not_repeated_and_another_host_is_tried_once() -> None:
    fleet = _fleet()
    fleet["h1"].engine.hang("web", 1000)
    fleet.run_until(lambda: fleet.row("web").owner != "h1", 300)
    fleet.run(30)
    owner = fleet.row("web").owner
    assert _health(fleet, owner) == "healthy"


def test_a_database_is_restarted_only_if_its_label_says_so() -> None:
    fleet = _fleet(Binds=["data:/data"])
    before = _started(fleet)
    fleet["h1"].engine.hang("web")
    fleet.run(200)
    assert _started(fleet) == before
    fleet = _fleet({"ringfleet.restart_unhealthy": "yes"}, Binds=["data:/data"])
    fleet["h1"].engine.hang("web")
    fleet.run_until(lambda: _health(fleet) == "healthy", 20)


def test_nobody_disturbs_a_person_who_works_on_it() -> None:
    fleet = _fleet()
    fleet["h1"].call("lock.take", name="web", by="ada", reason="a look at it", for_s=600)
    before = _started(fleet)
    fleet["h1"].engine.hang("web")
    fleet.run(120)
    assert _started(fleet) == before
    fleet["h1"].call("lock.release", name="web", by="ada")
    fleet.run_until(lambda: _health(fleet) == "healthy", 20)


def test_containers_in_its_network_are_restarted_too() -> None:
    fleet = _fleet()
    engine = fleet["h1"].engine
    ident = engine.inspect("web")["Id"]
    engine.run("proxy", "web:1", MANAGED, None, ALWAYS, NetworkMode="container:" + ident)
    fleet.run(20)
    before = _started(fleet, "proxy")
    engine.hang("web")
    fleet.run_until(lambda: _health(fleet) == "healthy", 20)
    fleet.run(5)
    assert _started(fleet, "proxy") != before


def test_a_restarted_watcher_knows_which_checks_have_passed() -> None:
    fleet = _fleet()
    fleet["h1"].up = False
    fleet["h1"].engine.hang("web")
    fleet.run(3)
    fleet["h1"].up = True
    fleet["h1"].boot()
    fleet.run_until(lambda: _health(fleet) == "healthy", 60)


def test_services_of_a_project_may_differ() -> None:
    """The label applies to the service that has it."""
    labels = {"com.docker.compose.project": "shop", "ringfleet.restart_unhealthy": "true"}
    fleet = _fleet({**labels, "com.docker.compose.service": "web"})
    other = {**labels, **MANAGED, "com.docker.compose.service": "cache", "ringfleet.restart_unhealthy": "false"}
    fleet["h1"].engine.run("cache", "web:1", other, CHECK, ALWAYS)
    fleet.run(20)
    assert fleet["h1"].call("workload.info")["problems"] == {}
    before = _started(fleet, "cache")
    for name in ("web", "cache"):
        fleet["h1"].engine.hang(name)
    fleet.run_until(lambda: _health(fleet) == "healthy", 20)
    fleet.run(60)
    assert _started(fleet, "cache") == before


def test_a_check_that_has_passed_for_a_moment_counts() -> None:
    fleet = Fleet(3)
    fleet["h1"].engine.add_image(image_of("web:1"))
    fleet.run(10)
    fleet["h1"].engine.run("web", "web:1", MANAGED, CHECK, ALWAYS)
    fleet.run(2)
    fleet["h1"].engine.hang("web")
    fleet.run_until(lambda: fleet.row("web") is not None)
    fleet.run_until(lambda: _health(fleet) == "healthy", 30)


def test_a_check_that_passed_before_the_last_start_does_not_count() -> None:
    fleet = _fleet({"ringfleet.restart_unhealthy": "yes"}, Binds=["data:/data"])
    fleet["h1"].engine.hang("web", 1000)
    fleet["h1"].engine.restart("web", 1)
    before = _started(fleet)
    fleet.run(30)
    assert _started(fleet) == before


def test_a_check_that_passed_only_between_two_samples_counts() -> None:
    fleet = _fleet()
    h1 = fleet["h1"]
    h1.up = False
    h1.engine.restart("web", 1)
    fleet.run(2)
    h1.engine.hang("web")
    fleet.run(6)
    h1.up = True
    fleet.run_until(lambda: _health(fleet) == "healthy", 30)


@variants("offset_s", range(5))
def test_a_container_that_its_user_stops_stays_stopped(offset_s: int) -> None:
    """Docker calls it unhealthy, and its row says for some seconds that it should run."""
    fleet = _fleet()
    fleet.run(offset_s)
    fleet["h1"].engine.stop("web", 10)
    fleet.run(60)
    assert [state for _host, state, _id in fleet.copies("web")] == ["exited"]


def test_a_pause_is_no_failed_check() -> None:
    fleet = _fleet()
    engine, before = fleet["h1"].engine, _started(fleet)
    for change in (engine.pause, engine.unpause):
        change("web")
        fleet.run(20)
        assert (_health(fleet), _started(fleet)) == ("unhealthy", before)
    assert fleet["h1"].call("watcher.status")["own_problems"] == []


def test_a_container_that_hangs_is_not_restarted_while_somebody_stops_it() -> None:
    """Such a stop takes until its time-out, and the restart would start the container again after it."""
    fleet = _fleet()
    engine, before = fleet["h1"].engine, _started(fleet)
    engine.hang("web")
    engine.signal("web")
    fleet.run(15)
    assert _started(fleet) == before
    # The signal may also be one that does not end it.
    fleet.run_until(lambda: _health(fleet) == "healthy", 60)
