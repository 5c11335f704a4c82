# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How many replicas run, and where."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import tables
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError, MoveRefused, ScaleRefused, UnknownWorkload
from simulator.fake_images import image_of
from simulator.fixtures import project
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.metrics import number
from simulator.fixtures.replicas import PORTS, boxes, deploy, fleet_with_replicas, healthy, rows, set_of, settle
from simulator.fixtures.variants import variants
from simulator.fleet import Fleet, SimulatedHost


def scale(fleet, replicas):
    fleet["h2"].call("replicas.scale", name="shop", replicas=str(replicas))
    return settle(fleet)


def problems(fleet):
    fleet.run(20)
    return "\n".join(fleet["h2"].call("fleet.status")["problems"])


@variants("label", ["3", '"3"', " All "])
def test_the_label_starts_a_replica_on_each_of_three_hosts(label):
    fleet = fleet_with_replicas(label=label)
    assert rows(fleet) == {f"shop@{host}": host for host in fleet.hosts}
    assert fleet["h2"].call("fleet.status")["headline"] == "All is well: 1 application on 3 hosts."
    assert [each["name"] for each in fleet["h3"].call("workload.info")["workloads"]] == sorted(rows(fleet))
    assert [each["host"] for each in fleet["h3"].call("port.info")["ports"]] == ["h1", "h2", "h3"]
    assert [number(fleet, "h3", "replicas", workload="shop", kind=each) for each in ("wanted", "healthy", "updated")] == [3, 3, 3]


def test_the_first_container_and_its_port_go_on_through_scaling_up_and_down():
    fleet = fleet_with_replicas(label="")
    first, before, tables = fleet.copies("shop"), fleet["h2"].call("workload.info"), []
    fleet["h3"].netfilter.load = tables.append
    assert scale(fleet, 3)["healthy"] == 3
    scale(fleet, 1)
    assert (fleet.copies("shop"), rows(fleet)) == (first, {"shop": "h1"})
    assert tables and all("8080" in each for each in tables)
    # The other hosts have the image now.
    before["workloads"][0].update(epoch=2, refused={}, revision=2, data_since=2)
    assert fleet["h2"].call("workload.info") == before
    power_off(fleet["h1"])
    fleet.run_until(lambda: healthy(fleet), 30)


def test_the_first_container_stays_whatever_its_host_is_called():
    fleet = Fleet()
    first = deploy(fleet["h3"], label="3")
    settle(fleet)
    scale(fleet, 1)
    assert [each["Id"] for host in fleet.hosts.values() for each in boxes(host)] == [first]


def test_scaling_up_can_follow_scaling_down_at_once():
    fleet = fleet_with_replicas()
    fleet["h2"].call("replicas.scale", name="shop", replicas="1")
    fleet.run_until(lambda: fleet["h2"].call("replicas.info", name="shop")["ended"])
    assert scale(fleet, 3)["healthy"] == 3


def test_a_locked_application_gets_its_replicas_afterwards():
    """Deployments and backup jobs release their locks by the name of the application."""
    fleet = fleet_with_replicas(label="")
    fleet["h2"].call("lock.take", name="shop", by="pipeline", reason="deployment", for_s=90)
    with pytest.raises(ScaleRefused, match="locked by pipeline"):
        scale(fleet, 3)
    deploy(fleet["h1"], label="3")
    fleet.run(15)
    assert fleet["h2"].call("lock.release", name="shop", by="pipeline")["changed"]
    assert settle(fleet)["healthy"] == 3


def test_a_project_starts_in_order_and_leaves_nothing_behind():
    fleet = project.fleet_with_project(labels={"web": {"ringfleet.replicas": "3"}})
    assert settle(fleet)["healthy"] == 3
    assert [project.states(host) for host in fleet.hosts.values()] == [project.states(fleet["h1"])] * 3
    assert fleet["h3"].engine.inspect("shop-web-1")["HostConfig"]["RestartPolicy"] == project.ALWAYS
    scale(fleet, 1)
    project.assert_project_runs_once(fleet)


def test_zero_removes_all_and_the_application_can_come_back():
    fleet = fleet_with_replicas()
    scale(fleet, 0)
    assert (fleet.copies("shop"), rows(fleet)) == ([], {})
    assert scale(fleet, 2)["healthy"] == 2
    scale(fleet, 0)
    deploy(fleet["h2"], "web:2", "3")
    settle(fleet)
    assert healthy(fleet) == dict.fromkeys(fleet.hosts, "web:2")


def test_all_includes_new_hosts_and_follows_placement_labels():
    fleet = fleet_with_replicas(label="all", labels={"ringfleet.require": "host!=h3"})
    fleet.hosts["h4"] = SimulatedHost(fleet, "h4", 4)
    fleet.run(30)
    assert (sorted(healthy(fleet)), problems(fleet)) == (["h1", "h2", "h4"], "")


def test_with_all_a_host_without_room_is_reported():
    fleet = Fleet()
    fleet["h3"].cgroups.host_mib = 1 << 20
    deploy(fleet["h1"], labels={"simulator.memory": str(1 << 26)})
    fleet.run(30)
    assert "h3: it needs 64 MiB of memory" in scale(fleet, "all")["shortage"]


def test_the_memory_of_the_last_replica_counts_after_its_loss():
    fleet = Fleet()
    fleet["h3"].cgroups.host_mib = 1 << 20
    deploy(fleet["h1"], labels={"simulator.memory": str(1 << 26), "ringfleet.require": "host!=h2"})
    fleet.run(30)
    scale(fleet, 2)
    power_off(fleet["h1"])
    fleet.run(30)
    assert "h3: it needs 64 MiB of memory" in problems(fleet)


@pytest.mark.parametrize(("label", "mode", "count"), [("all", "ro", 3), ("all", "rw", 1), ("3", "ro", 1)])
def test_an_agent_on_every_host_reads_the_files_of_its_own_host(label, mode, count):
    fleet = Fleet()
    for name, host in fleet.hosts.items():
        host.host_files.write("/var/log/syslog", name)
        host.host_files.write("/etc/machine-id", name)
    deploy(fleet["h1"], label=label, Binds=[f"/var/log:/var/log:{mode}", "/etc/machine-id:/etc/machine-id:ro"])
    fleet.run(30)
    assert len(healthy(fleet)) == count
    assert [host.host_files.content["/etc/machine-id"] for host in fleet.hosts.values()] == list(fleet.hosts)


def test_too_few_hosts_are_reported_and_a_refusal_ends_with_its_cause():
    fleet = Fleet()
    fleet["h3"].netfilter.programs.add("8080/tcp")
    deploy(fleet["h1"], label="3")
    assert "port 8080/tcp is taken on h3" in settle(fleet)["shortage"]
    fleet.run_until(lambda: "2 of 3 replicas are healthy; there is no host for more (h3: port 8080" in problems(fleet), 60)
    fleet["h3"].netfilter.programs.remove("8080/tcp")
    fleet.run_until(lambda: len(healthy(fleet)) == 3, 90)
    assert "every available host has one" in scale(fleet, 5)["shortage"]


@pytest.mark.parametrize(("options", "reason"), [
    ({"Binds": ["orders:/data"]}, "a Compose project of its own"), ({"labels": {"ringfleet.exclusive": "true"}}, "it is exclusive"),
    ({"Privileged": True}, "it is privileged")])
def test_what_must_run_once_gets_no_replicas(options, reason):
    fleet = fleet_with_replicas(**options)
    assert reason in problems(fleet)
    with pytest.raises(ScaleRefused, match=reason):
        scale(fleet, 2)
    assert (list(healthy(fleet)), rows(fleet)) == (["h1"], {"shop": "h1"})


def test_wrong_numbers_and_names_change_nothing():
    fleet = fleet_with_replicas(label="three")
    assert "Use a number from 1 to 1000, or all" in problems(fleet)
    for text in ("", "-1", "2.5", "1001", "many", "0"):
        with pytest.raises(ScaleRefused):
            scale(fleet, text)
    with pytest.raises(UnknownWorkload):
        fleet["h1"].call("replicas.scale", name="shpo", replicas="2")
    assert rows(fleet) == {"shop": "h1"}


@pytest.mark.parametrize("size", [3, 4])
def test_a_lost_replica_is_replaced_if_there_is_a_host(size):
    fleet = fleet_with_replicas(size)
    power_off(fleet["h1"])
    fleet.run(20)
    assert sorted(healthy(fleet)) == sorted(rows(fleet).values()) == sorted(fleet.hosts)[1:]
    assert fleet["h2"].call("fleet.status")["headline"] == "h1 is down. All applications run on the other hosts."
    power_on(fleet["h1"])
    fleet.run(30)
    assert len(fleet.copies("shop")) == len(healthy(fleet)) == len(rows(fleet)) == 3


def test_a_host_that_restarts_quickly_gets_connections_only_when_its_watcher_runs():
    """Its guard and its ring node answer before Docker has started the replica."""
    fleet = fleet_with_replicas()
    restarted, rules = fleet["h3"], fleet["h1"].netfilter
    before = rules.loaded
    power_off(restarted)
    fleet.run(3)
    without = rules.loaded
    assert without != before
    restarted.alive, restarted.up = True, False
    fleet.run(8)
    assert rules.loaded == without
    power_on(restarted)
    fleet.run_until(lambda: rules.loaded == before, 30)


def test_a_replica_keeps_its_connections_while_only_its_watcher_is_down():
    fleet = fleet_with_replicas()
    before, fleet["h3"].up = fleet["h1"].netfilter.loaded, False
    fleet.run(20)
    assert fleet["h1"].netfilter.loaded == before


@pytest.mark.parametrize("size", [3, 4])
def test_a_drain_starts_the_new_replica_first(size):
    fleet, counts = fleet_with_replicas(size), set()
    fleet["h2"].call("drain.start", host="h1")
    fleet.run_until(lambda: counts.add(len(healthy(fleet))) or fleet["h2"].call("drain.status", host="h1")["ended"], 30)
    assert (boxes(fleet["h1"]), min(counts), problems(fleet)) == ([], size - 1, "")
    assert fleet["h2"].call("exit.leave", host="h1", disarm=True)["changed"]


def test_a_locked_replica_delays_a_drain():
    fleet = fleet_with_replicas()
    with pytest.raises(UnknownWorkload, match="Name one of them: shop@h1, shop@h2, shop@h3"):
        fleet["h2"].call("lock.take", name="shop", by="ada", reason="debugging", for_s=60)
    fleet["h2"].call("lock.take", name="shop@h1", by="ada", reason="debugging", for_s=60)
    fleet["h2"].call("drain.start", host="h1")
    fleet.run(30)
    assert "locked by ada" in fleet["h2"].call("drain.status", host="h1")["blockers"][0]["reason"]
    fleet.run_until(lambda: not boxes(fleet["h1"]), 60)


@pytest.mark.parametrize("starts", [True, False])
def test_a_replica_moves_to_a_host_without_one(starts):
    fleet = fleet_with_replicas(label="2")
    (free,), (other,) = fleet.hosts.keys() - healthy(fleet), healthy(fleet).keys() - {"h1"}
    with pytest.raises(MoveRefused, match="has a replica of shop already"):
        fleet["h1"].call("move.ask", name="shop@h1", target=other)
    fleet[free].engine.refuses_start = set() if starts else {"shop"}
    fleet["h1"].call("move.ask", name="shop@h1")
    settle(fleet)
    assert [each["outcome"] for each in fleet["h2"].call("move.info", name="shop")["moves"]] == ["done" if starts else "aborted"]
    assert ({host for host, *_rest in fleet.copies("shop")}, fleet.open_moves()) == ({other, free if starts else "h1"}, [])
    assert not starts or fleet.row(f"shop@{free}").moved_at


def test_a_rebalance_moves_a_replica_off_a_crowded_host():
    fleet = fleet_with_replicas(label="2", labels={"simulator.cores": "0.12"})
    (free,) = fleet.hosts.keys() - healthy(fleet)
    fleet["h1"].engine.run("db", "web:1", {"ringfleet.managed": "true", "simulator.cores": "0.11"})
    fleet.run(15)
    (move,) = fleet["h2"].call("rebalance.plan")["moves"]
    assert (move["name"], move["target"]) == ("shop@h1", free)
    fleet["h2"].call("rebalance.ask", name="shop@h1", target=free, resource=move["resource"])
    settle(fleet)
    assert sorted(healthy(fleet)) == ["h2", "h3"]


def test_a_removed_replica_comes_back_and_a_stopped_one_stays_stopped():
    fleet = fleet_with_replicas()
    fleet["h2"].engine.remove_running("shop")
    fleet["h3"].engine.stop("shop", 1)
    fleet.run(60)
    assert [each["state"] for each in settle(fleet)["replicas"]] == ["healthy", "healthy", "stopped"]
    assert sorted(healthy(fleet)) == ["h1", "h2"]


def test_released_replicas_keep_running():
    fleet = fleet_with_replicas()
    before = fleet.copies("shop")
    fleet["h1"].call("workload.set", state="released", name="shop")
    fleet.run(90)
    assert (fleet.copies("shop"), rows(fleet)) == (before, {})


def test_the_original_container_stays_until_its_files_are_put_aside(monkeypatch):
    def full_disk(*_arguments):
        raise FilesError("No space left on device")

    fleet = fleet_with_replicas()
    (original,) = boxes(fleet["h1"])
    with monkeypatch.context() as patch:
        patch.setattr(fleet["h1"].watcher.workloads.data.aside, "keep_layers", full_disk)
        fleet["h2"].call("drain.start", host="h1")
        fleet.run(50)
        assert [each["Id"] for each in boxes(fleet["h1"])] == [original["Id"]]
        assert "No space left on device" in fleet["h1"].watcher.drain.message
    fleet.run_until(lambda: not boxes(fleet["h1"]), 60)


def test_a_host_that_has_refused_a_replica_is_asked_again_after_a_loss():
    fleet = Fleet()
    fleet["h2"].engine.add_image(image_of("web:1"))
    other = fleet["h2"].engine.run("other", "web:1", {}, PortBindings=PORTS)
    fleet.run(3)
    deploy(fleet["h1"], label="3")
    fleet.run(25)
    assert list(set_of(fleet).refused) == ["h2"]
    fleet["h2"].engine.remove_running(other)
    power_off(fleet["h1"])
    fleet.run_until(lambda: "h2" in healthy(fleet), 20)


def test_a_drain_counts_a_replica_that_has_left():
    fleet = fleet_with_replicas()
    fleet["h2"].call("drain.start", host="h1")
    fleet.run_until(lambda: fleet["h2"].call("drain.status", host="h1")["ended"], 30)
    status = fleet["h2"].call("drain.status", host="h1")
    assert (status["total"], [each["name"] for each in status["moved"]]) == (1, ["shop@h1"])


def test_the_plans_tell_a_replica_that_ends_from_one_that_stays():
    fleet = fleet_with_replicas()
    assert [each["waits"] for each in fleet["h2"].call("failover.plan")["hosts"]] == [[]] * 3
    fleet["h2"].call("lock.take", name="shop@h1", by="ada", reason="debugging", for_s=60)
    assert [tables.drain_plan(fleet["h2"].call("drain.plan", hosts=[host])).rows[0][2] for host in ("h1", "h3")] == ["stays", ""]


def test_with_all_the_metric_counts_hosts_that_refuse_a_replica():
    fleet = Fleet()
    fleet["h3"].netfilter.programs.add("8080/tcp")
    deploy(fleet["h1"], label="all")
    settle(fleet)
    assert [number(fleet, "h1", "replicas", workload="shop", kind=kind) for kind in ("wanted", "healthy")] == [3, 2]


def test_the_logs_include_a_replica_that_is_not_adopted_yet(monkeypatch):
    fleet = fleet_with_replicas(label="2")
    (free,) = fleet.hosts.keys() - healthy(fleet)
    monkeypatch.setattr(fleet[free].watcher.inspector, "of", lambda *_arguments: None)
    fleet["h1"].call("replicas.scale", name="shop", replicas="3")
    fleet.run_until(lambda: free in healthy(fleet) and set_of(fleet).replicas[free].containers)
    assert f"shop@{free}" not in rows(fleet)
    boxes(fleet[free])[0]["log"] = [(10 ** 18, "listening")]
    assert fleet["h1"].call("workload.logs", name="shop")["text"].endswith(f" UTC {free} | listening\n")
    assert fleet["h1"].call("workload.logs", name=f"shop@{free}")["text"].endswith(" UTC listening\n")


@variants("label", ["3", "all"])
def test_a_dead_host_leaves_the_fleet_without_abandoning_its_replica(label):
    fleet = fleet_with_replicas(4, label)
    power_off(fleet["h1"])
    fleet.run(40)
    assert not fleet["h2"].call("exit.leave", host="h1", dead=True)["abandoned"]
    assert settle(fleet, "h2")["message"] == "3 of 3 replicas are healthy"
    assert sorted(healthy(fleet)) == sorted(rows(fleet).values()) == ["h2", "h3", "h4"]
