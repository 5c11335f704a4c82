# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The forecast knows what Docker accepts at the creation of a container and refuses at its start."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineUnavailable
from simulator.fake_images import image_of
from simulator.fixtures.host_down import die
from simulator.fixtures.project import states, up
from simulator.fixtures.surroundings import command
from simulator.fleet import Fleet

ADDRESS = "tcp://127.0.0.1:5514"


def fleet_with(*collectors: str, address=ADDRESS, options=None, labels=None, **services) -> Fleet:
    fleet = Fleet()
    fleet.run(10)
    for host in fleet.hosts.values():
        host.engine.add_image(image_of("web:1"))
    for name in ("h1", *collectors):
        fleet[name].engine.collectors.add(address)
    up(fleet["h1"], {**services, "web": ("web:1", "", options or {"LogConfig": {"Type": "syslog", "Config": {"syslog-address": address}}})},
       {"web": labels or {}})
    return fleet


def refusing(fleet, after_s=30) -> list[str]:
    fleet.run(after_s)
    return [name for name, host in fleet.hosts.items() if "shop" in host.watcher.rehearsal.reasons()]


def test_no_start_is_promised_until_a_host_has_the_collector():
    fleet = fleet_with()
    assert refusing(fleet) == ["h2", "h3"]
    plan = command(fleet["h1"], "plan")[1]
    assert "shop on h" not in plan and "log collector 127.0.0.1:5514 does not answer" in plan
    fleet["h3"].engine.collectors.add(ADDRESS)
    assert refusing(fleet, 70) == ["h2"]
    assert "shop on h3" in command(fleet["h1"], "plan")[1]
    assert ({each.action for each in fleet["h3"].engine.queue}, fleet["h3"].engine.boxes) == ({"create", "destroy"}, {})


@pytest.mark.parametrize("host", ["h2", "h3"])
def test_a_refusal_does_not_prevent_a_failover_that_works(host):
    fleet = fleet_with()
    assert refusing(fleet) == ["h2", "h3"]
    fleet[host].engine.collectors.add(ADDRESS)
    die(fleet, "h1")
    fleet.run_until(lambda: states(fleet[host]) == {"shop-web-1": "running"}, 60)


def test_a_collector_that_disappears_is_noticed():
    fleet = fleet_with("h2", "h3")
    assert refusing(fleet) == []
    fleet["h2"].engine.collectors.clear()
    assert refusing(fleet, 120) == ["h2"]


@pytest.mark.parametrize(("port", "hosts"), [("5514", []), ("8080", ["h2", "h3"])])
def test_a_collector_in_the_project_comes_along(port, hosts):
    published = {"PortBindings": {"514/tcp": [{"HostIp": "127.0.0.1", "HostPort": port}]}}
    assert refusing(fleet_with(logs=("web:1", "", published))) == hosts


def test_only_the_host_whose_kernel_lacks_a_sysctl_refuses():
    fleet = fleet_with(options={"Sysctls": {"net.mptcp.enabled": "1", "net.ipv4.conf.eth0.rp_filter": "0"}})
    fleet["h2"].engine.unknown_sysctls.add("net.mptcp.enabled")
    assert refusing(fleet) == ["h2"]


@pytest.mark.parametrize("sibling", [{"NetworkMode": "host"}, {"PortBindings": {"514/tcp": [{"HostPort": "5514"}]}}])
def test_no_sibling_is_a_remote_collector(sibling):
    assert refusing(fleet_with("h3", address="tcp://logs.example:5514", exporter=("web:1", "", sibling))) == ["h2"]


def test_a_hanging_probe_is_a_refusal_and_hides_no_other_container():
    sysctl = {"Sysctls": {"net.mptcp.enabled": "1"}}
    fleet = fleet_with(options=sysctl, api=("web:1", "", {"CapAdd": ["NET_ADMIN"]}))
    engine, reasons = fleet["h2"].engine, fleet["h2"].watcher.rehearsal.reasons

    def hang(ident):
        del engine.try_start
        engine.locked.add(engine.boxes[ident]["Name"].lstrip("/"))
        raise EngineUnavailable("timed out")

    engine.try_start = hang
    engine.unknown_sysctls.add("net.mptcp.enabled")
    assert refusing(fleet) == ["h2"]
    up(fleet["h1"], {"web": ("web:1", "", sysctl)}, project="blog", folder="/srv/blog")
    fleet.run(70)
    assert "in time" in reasons()["shop"][0] and "mptcp" in reasons()["blog"][0]
    engine.locked.clear()
    fleet.run(70)
    assert "mptcp" in reasons()["shop"][0] and not engine.boxes


def test_a_host_without_the_image_tries_the_collector():
    fleet = fleet_with()
    fleet["h1"].engine.add_image(dict(image_of("web:1"), RepoDigests=["web@sha256:" + "a" * 64]))
    for name in ("h2", "h3"):
        fleet[name].engine.images.clear()
    assert refusing(fleet, 10) == ["h2", "h3"]
    assert "log collector" in " ".join(fleet["h2"].watcher.rehearsal.reasons()["shop"])


def stops_in_a_drain(fleet):
    started = fleet["h1"].engine.inspect("shop-web-1")["State"]["StartedAt"]
    fleet["h1"].call("drain.start", host="h1", by="ada")
    fleet.run(40)
    return states(fleet["h1"]) != {"shop-web-1": "running"} or fleet["h1"].engine.inspect("shop-web-1")["State"]["StartedAt"] != started


def test_a_drain_stops_nothing_while_the_collector_is_down():
    fleet = fleet_with("h2", "h3")
    assert refusing(fleet) == []
    for host in fleet.hosts.values():
        host.engine.collectors.clear()
    assert not stops_in_a_drain(fleet)
    fleet["h3"].engine.collectors.add(ADDRESS)
    fleet.run_until(lambda: states(fleet["h3"]) == {"shop-web-1": "running"}, 300)


def test_a_drain_stops_nothing_for_hosts_whose_probes_have_failed():
    fleet = fleet_with(options={"Sysctls": {"net.mptcp.enabled": "1"}})
    for name in ("h2", "h3"):
        fleet[name].engine.unknown_sysctls.add("net.mptcp.enabled")
    assert refusing(fleet) == ["h2", "h3"]
    assert not stops_in_a_drain(fleet)
    fleet["h2"].engine.unknown_sysctls.clear()
    fleet.run_until(lambda: states(fleet["h2"]) == {"shop-web-1": "running"}, 300)


def test_refusals_outlast_the_failure_of_another_host():
    fleet = fleet_with()
    assert refusing(fleet) == ["h2", "h3"]
    die(fleet, "h3")
    assert all("h2" in refusing(fleet, 5) for _time in range(12))


@pytest.mark.parametrize("host", ["h2", "h3"])
def test_a_failover_goes_first_to_the_host_with_the_collector(host):
    fleet = fleet_with(host, labels={"ringfleet.exclusive": "true"})
    fleet.run(60)
    die(fleet, "h1")
    fleet.run_until(lambda: states(fleet[host]) == {"shop-web-1": "running"}, 50)


@pytest.mark.parametrize(("event", "options"), [("drain", None), ("drain", {"Sysctls": {"net.mptcp.enabled": "1"}}), ("failure", None)])
def test_a_stopped_service_holds_nothing_up(event, options):
    fleet = fleet_with(options=options, api=("web:1", "", {}))
    for name in ("h2", "h3"):
        fleet[name].engine.unknown_sysctls.add("net.mptcp.enabled")
    fleet.run(20)
    fleet["h1"].engine.stop("shop-web-1", 1)
    fleet.run(70)
    if event == "drain":
        fleet["h1"].call("drain.start", host="h1", by="ada")
    else:
        die(fleet, "h1")
    fleet.run_until(lambda: any(states(fleet[name]).get("shop-api-1") == "running" for name in ("h2", "h3")), 30)
