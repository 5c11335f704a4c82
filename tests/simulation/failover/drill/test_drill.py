# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drill tries what the fleet promises, names what fails, and leaves nothing behind."""

from __future__ import annotations

import random

import pytest

from ansible_collections.ringfleet.core.plugins.module_utils.errors import DrillRefused, EngineError, NetworkError, StoreUnavailable, UnknownHost
from simulator.fake_drill import PAGE
from simulator.fake_images import image_of
from simulator.fixtures import standby
from simulator.fixtures.drill import drill, settled, steps, traces
from simulator.fixtures.host_down import die, recover


def reconfigure(host, **settings):
    host.settings.update(settings)
    host.boot()
    host.fleet.run(20)


def test_it_visits_every_host_and_disturbs_nothing():
    fleet = standby.fleet_with()
    for host in fleet.hosts.values():
        reconfigure(host, hook_command=["/bin/hook"])
    before, seen = fleet.row("db"), set()
    fleet["h2"].call("drill.start", by="ada")

    def has_ended():
        seen.update(fleet["h3"].call("fleet.status")["problems"])
        return fleet["h3"].call("drill.info")["outcome"] != "running"

    fleet.run_until(has_ended)
    answer = fleet["h3"].call("drill.info")
    assert answer["outcome"] == "passed", answer["lines"]
    assert [(each["name"], each["host"]) for each in answer["steps"]][:10] == [
        ("start", "h1"), ("move", "h2"), ("published port", "h2"), ("move", "h3"), ("published port", "h3"), ("move", "h1"), ("published port", "h1"),
        ("shared network", "h1"), ("standby copy", "h1"), ("start from the copy", "h2")]
    assert len(steps(answer, "passed")) == len(answer["lines"]) == 11
    assert (traces(fleet), seen, fleet.row("db")) == ([], set(), before)
    assert [host.hook.runs for host in fleet.hosts.values()] == [[], [], []]
    assert not any("ringfleet_moves_total{" in host.watcher.metrics.text() for host in fleet.hosts.values())
    for query in ("workload.info", "move.info", "event.info", "decision.info", "load.info", "failover.plan"):
        assert "ringfleet.drill" not in str(fleet["h1"].call(query)), query
    assert "passed in" in fleet["h1"].call("fleet.status")["drill"]["summary"]


def test_a_second_drill_begins_elsewhere_with_new_data():
    fleet = settled()
    assert drill(fleet)["outcome"] == "passed"
    answer = drill(fleet, "h3", hosts=["h2", "h3"])
    assert (answer["outcome"], steps(answer, "passed")[0], traces(fleet)) == ("passed", ("start", "h2"), []), answer["lines"]


def test_one_host_is_tried_with_one_partner_and_asked_through_all():
    answer = drill(settled(5), hosts=["h4"])
    assert [host for name, host in steps(answer, "passed") if name == "move"] == ["h1", "h4"]
    assert ("standby copy", "h4") in steps(answer, "passed")
    assert "ok       h4: published port: it answers through h1, h2, h3 and h5" in answer["lines"]


def refuse(*_arguments):
    raise EngineError("Docker refused: authorization denied by plugin")


def refuse_to_create(host):
    host.engine.create = refuse


def refuse_and_keep_the_name(host):
    errors = ["read-only file system"]

    def create(*_arguments):
        raise EngineError(errors.pop() if errors else "the name is already in use")

    host.engine.create = create


def lose_what_arrives(host):
    start = host.engine.on_start
    host.engine.on_start = lambda box: (host.host_files.content.pop(PAGE, None), start(box))


@pytest.mark.parametrize(("fault", "step", "cause", "remedy"), [
    (refuse_to_create, "move", "authorization denied", "Check Docker on h2"),
    (refuse_and_keep_the_name, "move", "read-only file system", "Check Docker on h2"),
    (lambda host: host.engine.refuses_start.add("ringfleet.drill"), "move", "external connectivity", "Check Docker on h2"),
    (lambda host: setattr(host, "disk", 1 << 20), "prepare", "its disk is full", "Free space in /var/lib/docker"),
    (lambda host: setattr(host.drill, "forwards", False), "published port", "does not pass port 29000 on to h3", "iptables -S FORWARD"),
    (lambda host: setattr(host, "blocks_udp", True), "shared network", "bad address", "UDP ports"),
    (lambda host: setattr(host.docker, "is_silent", True), "prepare", "Docker does not answer", "systemctl status docker"),
    (lose_what_arrives, "move", "without its data", "Move no application with data to h2"),
])
def test_a_failure_names_host_cause_and_remedy(fault, step, cause, remedy):
    fleet = settled()
    fault(fleet["h2"])
    fleet.run(40)
    answer = drill(fleet)
    assert (answer["outcome"], steps(answer, "failed")) == ("failed", [(step, "h2")]), answer["lines"]
    status = fleet["h3"].call("fleet.status")
    assert cause in status["drill"]["summary"] and remedy in status["drill"]["summary"] and "All is well" not in status["headline"]
    fleet["h2"].docker.is_silent = False
    fleet.run(30)
    assert traces(fleet) == []


def test_a_host_that_cannot_send_is_named_with_ssh():
    fleet = settled()
    fleet["h1"].transfer.refuses = True
    answer = drill(fleet)
    assert steps(answer, "failed") == [("move", "h2"), ("move", "h3")]
    assert "Check that h1 reaches the SSH server of h2" in answer["summary"]


def test_the_others_are_tried_if_the_first_host_cannot_start_it():
    fleet = settled()
    refuse_to_create(fleet["h1"])
    answer = drill(fleet)
    assert steps(answer, "failed") == [("start", "h1")]
    assert (("start from the copy", "h3") in steps(answer, "passed"), traces(fleet)) == (True, []), answer["lines"]


def test_a_standby_copy_that_fails_twice_is_no_failure():
    fleet = settled()
    copy, failed = fleet["h1"].transfer.copy, []

    def fail_twice(row, ident, *more, **options):
        if "-" not in ident and failed.count((ident, row.host)) < 2:
            failed.append((ident, row.host))
            refuse()
        return copy(row, ident, *more, **options)

    fleet["h1"].transfer.copy = fail_twice
    answer = drill(fleet)
    assert (answer["outcome"], steps(answer, "skipped"), len(failed) > 1) == ("passed", [], True), answer["lines"]


@pytest.mark.parametrize("seed", [0, 5, 8, 11])
def test_requests_to_the_ring_that_time_out_now_and_then_are_no_failure(seed):
    fleet, chance = settled(), random.Random(seed)
    fleet["h1"].call("drill.start", by="ada")
    for host in fleet.hosts.values():
        def guard(name, call, guard=host.fuse.guard):
            if name.startswith(("put_", "_cas", "index", "unindex", "drop_")) and chance.random() < 0.02:
                raise StoreUnavailable("timed out")
            return guard(name, call)
        host.fuse.guard = guard
    fleet.run_until(lambda: fleet["h1"].call("drill.info")["outcome"] != "running", 900)
    answer = fleet["h1"].call("drill.info")
    assert answer["outcome"] == "passed", answer["lines"]


def drain(host):
    host.call("drain.start", host=host.name, by="ada")


@pytest.mark.parametrize(("change", "lines"), [
    (lambda host: reconfigure(host, docker_url=""), ["h3: move: it is a witness."]),
    (drain, ["h3: move: it is drained."]),
    (lambda host: host.call("maintenance.start"), ["h3: prepare: it is in maintenance."]),
    (lambda host: die(host.fleet, "h3"), ["h3: prepare: it is down or silent."]),
    (lambda host: host.call("fleet.pause", reason="new switch", by="ada"), ["h1: start from the copy: the fleet is paused (new switch)."]),
    (lambda host: reconfigure(host, mesh_sources=[]), ["h3: published port: its setting mesh_sources is empty."]),
    (lambda host: reconfigure(host, tunnel_port=0), ["h1: shared network: ringfleet_tunnel_port is 0 on h3."]),
])
def test_what_is_ruled_out_is_skipped_with_its_reason(change, lines):
    fleet = settled()
    change(fleet["h3"])
    fleet.run(40)
    answer = drill(fleet)
    assert answer["outcome"] == "passed", answer["lines"]
    assert [line.removeprefix("skipped  ") for line in answer["lines"] if line.startswith("skipped")] == lines
    fleet.run(10)
    assert traces(fleet) == []


def test_a_single_host_starts_the_application_and_skips_the_rest():
    fleet = settled(1)
    answer = drill(fleet)
    assert (answer["outcome"], traces(fleet)) == ("passed", [])
    assert [name for name, _host in steps(answer, "skipped")] == ["move", "published port", "shared network", "standby copy", "start from the copy"]


def test_two_hosts_pass_every_step():
    answer = drill(settled(2))
    assert (answer["outcome"], steps(answer, "skipped")) == ("passed", []), answer["lines"]


def test_a_firewall_that_opens_only_the_ports_of_applications_is_no_failure():
    fleet = settled()
    for host in fleet.hosts.values():
        host.drill.is_open = False
    answer = drill(fleet)
    assert (answer["outcome"], steps(answer, "skipped")) == ("passed", [("published port", host) for host in ("h2", "h3", "h1")])


def test_a_firewall_before_one_host_is_no_failure_but_dropped_forwarding_is():
    fleet = settled()
    fleet["h3"].drill.is_open = False
    answer = drill(fleet)
    assert (answer["outcome"], set(steps(answer, "skipped"))) == ("passed", {("published port", "h3")}), answer["lines"]
    for host in fleet.hosts.values():
        def get(address, port, _hops=3, get=host.drill.get):
            if address == fleet["h3"].address and fleet.row("ringfleet.drill").owner != "h3":
                raise NetworkError("timed out")
            return get(address, port, _hops)
        host.drill.get = get
        host.boot()
    fleet["h3"].drill.is_open = True
    fleet.run(20)
    assert steps(drill(fleet), "failed") == [("published port", "h3")]


def test_an_answer_of_another_program_is_a_failure():
    fleet = settled()
    for host in fleet.hosts.values():
        host.drill.get = lambda _address, _port: "Welcome to nginx!"
        host.boot()
    fleet.run(20)
    assert steps(drill(fleet), "failed") == [("published port", host) for host in ("h2", "h3", "h1")]


def test_a_host_that_is_lost_meanwhile_gets_no_other_one_blamed():
    fleet = settled()
    fleet["h1"].call("drill.start", by="ada", hosts=["h1", "h2"])
    fleet.run_until(lambda: fleet["h1"].call("drill.info")["steps"])
    die(fleet, "h3")
    fleet.run_until(lambda: fleet["h1"].call("drill.info")["outcome"] != "running", 900)
    assert {host for _name, host in steps(fleet["h1"].call("drill.info"), "failed")} == {"h3"}


def test_an_aborted_move_is_the_only_failure():
    fleet = settled(2)
    copy = fleet["h2"].transfer.copy
    fleet["h2"].transfer.copy = lambda row, move, *more, **options: refuse() if "-" in move else copy(row, move, *more, **options)
    assert steps(drill(fleet), "failed") == [("move", "h1")]


@pytest.mark.parametrize("drained", ["h2", "h3"])
def test_a_drain_that_begins_meanwhile_is_no_failure(drained):
    fleet = settled()
    fleet["h1"].call("drill.start", by="ada")
    fleet.run_until(lambda: len(fleet["h1"].call("drill.info")["steps"]) >= 2)
    drain(fleet[drained])
    fleet.run_until(lambda: fleet["h1"].call("drill.info")["outcome"] != "running", 900)
    answer = fleet["h1"].call("drill.info")
    assert (steps(answer, "failed"), traces(fleet)) == ([], []), answer["lines"]
    assert any(line.endswith("its drain ends the drill.") for line in answer["lines"])


def test_one_busybox_is_enough_for_each_architecture():
    fleet = settled(4)
    for name in ("h3", "h4"):
        about = dict(fleet[name].engine.about(), architecture="arm64")
        fleet[name].engine.about = lambda about=about: about
    fleet["h1"].drill.files = {}
    answer = drill(fleet)
    assert [host for name, host in steps(answer, "passed") if name == "start"] == ["h2", "h3"], answer["lines"]
    assert (answer["outcome"], traces(fleet)) == ("passed", []), answer["lines"]
    fleet["h2"].drill.files = {}
    assert "Install busybox-static" in drill(fleet, hosts=["h1"])["summary"]


def test_it_takes_no_port_that_a_program_or_a_stopped_application_has():
    fleet = settled()
    fleet["h3"].netfilter.programs.add("29000/tcp")
    fleet["h2"].engine.add_image(image_of("web:1"))
    ident = fleet["h2"].engine.run("web", "web:1", {"ringfleet.managed": "true"}, PortBindings={"80/tcp": [{"HostIp": "", "HostPort": "29001"}]})
    fleet.run(10)
    fleet["h2"].engine.stop(ident, 1)
    assert drill(fleet)["lines"][0].endswith("port 29002")
    assert "is in use" in drill(fleet, port=29000)["summary"]


def test_bad_requests_are_refused_at_once():
    fleet = settled()
    with pytest.raises(UnknownHost):
        fleet["h1"].call("drill.start", by="ada", hosts=["h9"])
    with pytest.raises(DrillRefused, match="no port"):
        fleet["h1"].call("drill.start", by="ada", port=70000)
    fleet["h1"].call("drill.start", by="ada")
    for host in ("h1", "h2"):
        with pytest.raises(DrillRefused, match="requested by ada on h1"):
            fleet[host].call("drill.start", by="bob")


def at_step(fleet, count):
    fleet["h2"].call("drill.start", by="ada")
    fleet.run_until(lambda: len(fleet["h1"].call("drill.info")["steps"]) >= count)
    fleet.run(1.5)


@pytest.mark.parametrize("count", [0, 1, 3, 7, 9])
def test_nothing_stays_after_the_watcher_of_the_drill_was_killed(count):
    fleet = settled()
    at_step(fleet, count)
    fleet["h2"].boot()
    fleet.run(120)
    assert (fleet["h3"].call("drill.info")["outcome"], traces(fleet), fleet["h1"].call("fleet.status")["problems"]) == ("interrupted", [], [])
    assert drill(fleet, "h3")["outcome"] == "passed"


@pytest.mark.parametrize("count", [2, 3, 8])
def test_nothing_stays_after_the_host_of_the_drill_was_lost(count):
    fleet = settled()
    at_step(fleet, count)
    die(fleet, "h2")
    fleet.run(150)
    assert [each for each in traces(fleet) if not each.startswith("h2")] == []
    recover(fleet, "h2")
    fleet.run(90)
    assert (fleet["h3"].call("drill.info")["outcome"], traces(fleet), fleet["h1"].call("fleet.status")["problems"]) == ("interrupted", [], [])


@pytest.mark.extended
@pytest.mark.parametrize("write", range(0, 150, 7))
@pytest.mark.parametrize("crashing", ["h1", "h2"])
def test_nothing_stays_after_a_crash_at_any_write(crashing, write):
    fleet = settled()
    fleet[crashing].fuse.at = (len(fleet[crashing].fuse.calls) + 2 + write, "after")
    fleet["h1"].call("drill.start", by="ada")
    fleet.run_until(lambda: fleet["h3"].call("drill.info")["outcome"] != "running", 900)
    fleet.run(120)
    assert (traces(fleet), fleet["h3"].call("fleet.status")["problems"]) == ([], [])


def test_it_does_not_pass_over_connections_that_were_open_before():
    fleet = settled()
    for host in fleet.hosts.values():
        host.transfer.reconnect = lambda transfer=host.transfer: setattr(transfer, "refuses", True)
    assert ("move", "h2") in steps(drill(fleet), "failed")
