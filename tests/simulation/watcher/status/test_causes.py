# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``ringfleet status`` shows causes, and takes work that is under way for no problem."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.failover import obstacles
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems import kinds
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems.problem import Problem
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.causes import with_causes
from simulator.engine_socket import stop_docker
from simulator.fixtures import history, replicas
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import cut_off, power_off, power_on


def causes(host):
    return [each["code"] for each in host.call("fleet.status")["problem_details"] if not each["cause"]]


def during(fleet, seconds, host="h2"):
    """All first causes that a host shows meanwhile."""
    found = set()
    for _second in range(seconds):
        fleet.run(1)
        found.update(causes(fleet[host]))
    return found


@pytest.mark.parametrize("lost", ["h1", "h3"])
def test_a_dead_host_is_one_problem(lost):
    fleet = history.fleet_with_history()
    fleet.run(30)
    history.write(fleet["h1"], "not copied")
    power_off(fleet[lost])
    fleet.run(15)
    assert during(fleet, 300) == {"host-down"}
    text = ringfleet(fleet["h2"], "status", code=1)
    assert (text.count("PROBLEM"), "\n  - if another host is lost" in text) == (1, True)
    assert [each for each in ("Open port", "of 2 hosts", "--accept", "add one", "could not be copied") if each in text] == []
    power_on(fleet[lost])
    assert not during(fleet, 30) & {"tunnel-blocked", "ring-port-closed", "copy-failed"}


def test_an_application_that_was_stopped_with_its_watcher_is_shown_as_down():
    fleet = history.fleet_with_history()
    fleet["h1"].up = False
    fleet.run(70)
    assert causes(fleet["h2"]) == ["watcher-down"]
    assert ringfleet(fleet["h2"], "status", code=1).startswith("Still down: shop")
    assert "Its failover is under way" in ringfleet(fleet["h2"], "why", "shop")


def test_a_lost_ring_is_one_problem():
    fleet = history.fleet_with_history()
    cut_off(fleet["h2"], alone=False)
    fleet.run(100)
    assert causes(fleet["h2"]) == ["fleet-unknown"]
    assert "The ring is out of reach" in ringfleet(fleet["h2"], "status", code=1)


def test_a_dead_host_hides_no_other_problem():
    found = with_causes([
        Problem(kinds.TUNNEL_BLOCKED, "", host="h1", peers=("h2", "h3")), Problem(kinds.TUNNEL_BLOCKED, "", host="h2", peers=("h3",)),
        Problem(kinds.HOST_DOWN, "", host="h3"), Problem(kinds.LEASE_EXPIRED, "", host="h2"), Problem(kinds.NO_TOLERANCE, ""),
        Problem(kinds.FAILOVER_PINNED, "", application="db", host="h1")])
    assert [(each.kind.code, each.host, bool(each.cause)) for each in found] == [
        ("tunnel-blocked", "h1", False), ("host-down", "h3", False), ("no-tolerance", "", True), ("lease-expired", "h2", False),
        ("failover-pinned", "h1", False)]


def test_no_chain_of_causes_is_a_circle():
    everything = [Problem(kind, "", application="db", host="h1", peers=("h1", "h2")) for kind in kinds.BY_CODE.values()]
    assert len(with_causes(everything)) == len(everything)


@pytest.fixture
def fleet(monkeypatch):
    monkeypatch.setattr(obstacles, "_OVERDUE_S", 120)
    made = history.new_fleet(prefetch_s=30)
    made.run(40)
    history.write(made["h1"], "first")
    return made


@pytest.mark.parametrize("has_data", [True, False])
def test_deployments_are_no_problem(fleet, has_data):
    for image in ("db:1", "db:2"):
        history.deploy(fleet["h1"], image, has_data=has_data)
        assert during(fleet, 100) == set()
        assert ringfleet(fleet["h2"], "status").startswith("All is well")
        fleet.run(60)


def test_a_first_copy_is_under_way_until_it_is_overdue(fleet):
    fleet["h1"].watcher.standby._copy_to = lambda *_arguments: None
    history.deploy(fleet["h1"])
    fleet.run(60)
    text = ringfleet(fleet["h2"], "status")
    assert ("UNDER WAY: application shop" in text, "All is well" in text, "but not of h1" in text) == (True, False, True)
    ringfleet(fleet["h2"], "status", "--wait", "1", code=1)
    fleet.run(80)
    assert "stays down: no other host has a copy of its data yet [failover-impossible]" in ringfleet(fleet["h2"], "status", code=1)


def test_a_first_copy_that_fails_is_a_problem_at_once(fleet):
    def fail(*_arguments):
        raise EngineError("No route to host")

    fleet["h1"].watcher.standby._copy = fail
    history.deploy(fleet["h1"])
    fleet.run(30)
    assert (causes(fleet["h2"]), fleet["h2"].call("fleet.status")["under_way"]) == (["copy-failed"] * 2, [])


def test_the_metric_has_the_codes(fleet):
    metrics = fleet["h2"].watcher.metrics
    assert "ringfleet_problem{" not in metrics.text()
    power_off(fleet["h3"])
    fleet.run(45)
    assert [line for line in metrics.text().splitlines() if line.startswith("ringfleet_problem")] == [
        'ringfleet_problem{cause="",code="host-down",host="h3",severity="critical",workload=""} 1.0',
        'ringfleet_problem{cause="host-down",code="no-tolerance",host="",severity="risk",workload=""} 1.0']


def test_without_a_backup_host_no_copy_is_under_way(fleet):
    for host in ("h2", "h3"):
        ringfleet(fleet["h1"], "drain", host)
    history.deploy(fleet["h1"])
    fleet.run(30)
    assert causes(fleet["h2"]) == ["failover-impossible"]


def test_an_unhealthy_replica_is_one_problem():
    fleet = replicas.fleet_with_replicas()
    replicas.deploy(fleet["h1"], "broken:2", "3")
    fleet.run(100)
    assert causes(fleet["h3"]) == ["container-down"]


def test_the_remedy_for_maintenance_names_the_host(fleet):
    ringfleet(fleet["h2"], "away")
    power_off(fleet["h2"])
    fleet.run(30)
    assert '"ringfleet back h2"' in ringfleet(fleet["h3"], "status", code=1)


def test_a_dead_docker_is_one_problem():
    fleet = history.fleet_with_history()
    stop_docker(fleet["h1"])
    fleet.run(150)
    assert causes(fleet["h3"]) == ["docker-silent"]


def test_all_is_not_well_after_a_broken_deployment_nor_during_its_rollback():
    fleet = history.fleet_with_history()
    fleet.run(60)
    history.deploy(fleet["h1"], "broken:1")
    fleet.run(40)
    assert "UNDER WAY: host h1: application shop is unhealthy" in ringfleet(fleet["h3"], "status", code=1)
    fleet["h1"].engine.health_s = 1000
    history.begin(fleet, rollback=True)
    fleet.run(20)
    assert "UNDER WAY: host h1: application shop is being restored" in ringfleet(fleet["h3"], "status")
