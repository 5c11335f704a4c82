# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers on a shared network are found by name on every host that uses it. No packets are sent."""

from __future__ import annotations


import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ConfigError
from ansible_collections.ringfleet.core.plugins.module_utils.settings import from_dict
from ansible_collections.ringfleet.core.plugins.module_utils.store.host_values import HostValues
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.shared_networks import MANAGED, answering, fleet_with_proxies, helpers, leads_to, move, network_of, rules_of, run


@pytest.fixture
def fleet():
    return fleet_with_proxies()


def test_without_clients_there_are_no_helpers(fleet):
    run(fleet, "h2", "wiki", labels=MANAGED)
    fleet.run(10)
    assert helpers(fleet, "h2") == ["ringfleet-gateway.proxy"]
    fleet["h2"].engine.stop("wiki", 1)
    fleet["h2"].engine.remove("wiki")
    fleet.run(60)
    assert [helpers(fleet, host) for host in fleet.hosts] == [[]] * 3


def test_a_proxy_finds_an_application_after_each_move(fleet):
    run(fleet, "h1", "wiki", ["docs"], {**MANAGED, "traefik.basicauth.users": "ada:secret"})
    fleet.run(10)
    # The tables of the ring do not show the password.
    assert "secret" not in str(fleet.tables.rows)
    assert "secret" in str(fleet["h3"].engine.inspect("ringfleet.wiki.proxy"))
    assert [helpers(fleet, host) for host in ("h1", "h2")] == [["ringfleet-gateway.proxy"], []]
    before = network_of(fleet, "h1", "wiki")["IPAddress"]
    assert leads_to(fleet, "h3", "ringfleet.wiki.proxy") == ("h1", "wiki")
    for target in ("h2", "h3", "h1", "h2"):
        move(fleet, "wiki", target)
        for host in ("h1", "h3"):
            assert leads_to(fleet, host, "ringfleet.wiki.proxy") == (target, "wiki")
            assert network_of(fleet, host, "ringfleet.wiki.proxy")["Aliases"] == ["docs", "wiki"]
        # Some programs ask for the address only once.
        assert network_of(fleet, "h1", "ringfleet-address.wiki.proxy")["IPAddress"] == before
        assert leads_to(fleet, "h1", "ringfleet-address.wiki.proxy") == (target, "wiki")


def test_a_proxy_that_connects_during_a_later_departure_is_answered_too(fleet):
    """After its return, a container has another address than at first."""
    run(fleet, "h1", "wiki", labels=MANAGED)
    fleet.run(10)
    for _round in range(5):
        address = network_of(fleet, "h1", "wiki")["IPAddress"]
        move(fleet, "wiki", "h2")
        assert [leads_to(fleet, "h1", each) for each in answering(fleet, "h1", address)] == [("h2", "wiki")]
        assert len(helpers(fleet, "h1")) <= 5
        move(fleet, "wiki", "h1")


def test_the_range_of_the_tunnel_can_be_changed(fleet):
    run(fleet, "h2", "wiki", labels=MANAGED)
    fleet.run(10)
    for host in fleet.hosts.values():
        host.settings["tunnel_range"] = "10.254.128.0/17"
        host.boot()
    fleet.run(10)
    assert leads_to(fleet, "h1", "ringfleet.wiki.proxy") == ("h2", "wiki")
    assert "198.18" not in str([host.namespaces.rules for host in fleet.hosts.values()])


@pytest.mark.parametrize("text", ["", "10.254.0.0", "10.254.0.0/24", "10.254.0.1/16", "fd00::/16", "127.0.0.0/16", "10.0.0.0/16; drop"])
def test_an_unusable_range_is_refused(text):
    with pytest.raises(ConfigError, match="tunnel_range: is"):
        from_dict({"host": "h1", "address": "10.0.0.1", "contact_points": ["10.0.0.1"], "tunnel_range": text})


def test_a_proxy_finds_each_replica_once(fleet):
    run(fleet, "h2", "wiki", ["docs"], {**MANAGED, "ringfleet.replicas": "3"})
    fleet.run(30)
    names = ("ringfleet.wiki.proxy", "ringfleet-1.wiki.proxy")
    assert [leads_to(fleet, "h1", each) for each in names] == [("h2", "wiki"), ("h3", "wiki")]
    assert network_of(fleet, "h1", names[1])["Aliases"] == ["docs", "wiki"]
    address = network_of(fleet, "h1", "wiki")["IPAddress"]
    fleet["h1"].call("replicas.scale", name="wiki", replicas="1")
    fleet.run(30)
    assert [leads_to(fleet, "h1", each) for each in (*names, *answering(fleet, "h1", address))] == [("h2", "wiki")] * 3


def test_a_helper_and_a_container_with_a_fixed_address_never_start_at_the_same_time(fleet, monkeypatch):
    """Docker may give that address to the helper first."""
    target, locked = fleet["h2"], {}
    start = target.engine.start
    monkeypatch.setattr(target.engine, "start", lambda ref: (
        locked.update({target.engine.inspect(ref)["Name"]: target.watcher.workloads.address_lock.locked()}), start(ref)))
    run(fleet, "h1", "wiki", labels=MANAGED, address="172.18.0.9")
    fleet.run(10)
    move(fleet, "wiki", "h2")
    assert (locked["/wiki"], locked["/ringfleet-gateway.proxy"]) == (True, True)


def test_connections_wait_while_an_application_fails_over(fleet):
    run(fleet, "h2", "wiki", labels=MANAGED)
    fleet.run(10)
    power_off(fleet["h2"])
    fleet.run_until(lambda: fleet.row("wiki").owner != "h2")
    fleet.run(20)
    owner = fleet.row("wiki").owner
    assert leads_to(fleet, "h1", "ringfleet.wiki.proxy") == (owner, "wiki")


@pytest.mark.parametrize("number", [3, 200])
def test_an_application_keeps_its_fixed_address(fleet, number):
    fixed = f"172.18.0.{number}"
    run(fleet, "h1", "dns", labels=MANAGED, address=fixed)
    fleet.run(10)
    for target in ("h2", "h3", "h1", "h2", "h1"):
        move(fleet, "dns", target)
        # Docker would give the lower one to a helper.
        assert network_of(fleet, target, "dns")["IPAddress"] == fixed
        for host in {"h1", "h3"} - {target}:
            assert answering(fleet, host, fixed) == ["ringfleet.dns.proxy"]
            assert leads_to(fleet, host, "ringfleet.dns.proxy") == (target, "dns")
        assert answering(fleet, target, fixed) == ["dns"]


def test_nginx_proxy_finds_all_settings_of_an_application(fleet):
    prefix = "com.github.nginx-proxy.nginx-proxy."
    ident = run(fleet, "h2", "wiki", labels={**MANAGED, f"{prefix}ssl_verify_client": "on", f"{prefix}nginx": ""})
    wanted = ["VIRTUAL_HOST=wiki.example.com", "SSL_POLICY=Mozilla-Modern", "HSTS=off"]
    fleet["h2"].engine.boxes[ident]["Config"]["Env"] = [*wanted, "PASSWORD=secret"]
    fleet.run(10)
    config = fleet["h1"].engine.inspect("ringfleet.wiki.proxy")["Config"]
    assert config["Env"] == wanted
    assert [each for each in config["Labels"] if each.startswith(prefix)] == [f"{prefix}ssl_verify_client"]


def test_connections_do_not_wait_for_an_application_that_stays_down(fleet):
    run(fleet, "h2", "wiki", labels={**MANAGED, "ringfleet.require": "host=h2"})
    fleet.run(10)
    power_off(fleet["h2"])
    fleet.run(20)
    assert leads_to(fleet, "h1", "ringfleet.wiki.proxy") is None
    fleet.run(60)
    assert "drop" not in rules_of(fleet, "h1", "ringfleet.wiki.proxy").nft


@pytest.mark.parametrize("how", ["move", "failover", "replica"])
def test_an_application_finds_its_database_from_its_start(fleet, how, monkeypatch):
    """Nothing else uses the network on h2, and the database is one of many containers."""
    for number in range(14):
        run(fleet, "h3", f"blog-{number}", labels={**MANAGED, "traefik.enable": "true"})
    run(fleet, "h3", "db", labels=MANAGED)
    run(fleet, "h1", "wiki", labels={**MANAGED, "ringfleet.require": "host!=h3"})
    fleet.run(20)
    engine, start, found = fleet["h2"].engine, fleet["h2"].engine.start, []

    def starting(ident):
        if engine.inspect(ident)["Name"] == "/wiki":
            found.append(helpers(fleet, "h2"))
        start(ident)

    monkeypatch.setattr(engine, "start", starting)
    {"move": lambda: fleet["h3"].call("move.ask", name="wiki", target="h2"), "failover": lambda: power_off(fleet["h1"]),
     "replica": lambda: fleet["h3"].call("replicas.scale", name="wiki", replicas="2")}[how]()
    fleet.run(20)
    assert "ringfleet.db.proxy" in found[0]
    assert sum("blog" in each for each in helpers(fleet, "h2")) == 14


@pytest.mark.parametrize(("aliases", "ports", "waits"), [((), "443", False), (("login.example.com",), "443", True), ((), "5432", True)])
def test_a_replica_starts_before_its_helpers_only_if_it_cannot_need_them(fleet, aliases, ports, waits, monkeypatch):
    for host in ("h1", "h3"):
        fleet[host].engine.remove_running("traefik")
    run(fleet, "h1", "other", aliases, PortBindings={f"{ports}/tcp": [{"HostIp": "", "HostPort": ports}]})
    run(fleet, "h1", "wiki", labels={**MANAGED, "traefik.enable": "true", "ringfleet.require": "host!=h3"})
    fleet.run(25)
    engine, start, started = fleet["h2"].engine, fleet["h2"].engine.start, []
    monkeypatch.setattr(engine, "start", lambda ident: (started.append(engine.inspect(ident)["Name"]), start(ident)))
    fleet["h3"].call("replicas.scale", name="wiki", replicas="2")
    made = ["/ringfleet-gateway.proxy", "/ringfleet.other.proxy"]
    fleet.run_until(lambda: "/wiki" in started)
    fleet.run(2)
    assert started == ([*made, "/wiki"] if waits else ["/wiki", made[0]])
    fleet.run(3)
    assert started == ([*made, "/wiki"] if waits else ["/wiki", *made])


def test_caddy_docker_proxy_finds_the_labels_of_an_application(fleet):
    wanted = {"caddy": "wiki.example.com", "caddy.reverse_proxy": "{{upstreams 80}}", "caddy_1.redir": "/new"}
    run(fleet, "h2", "wiki", labels={**MANAGED, **wanted})
    fleet.run(10)
    assert fleet["h1"].engine.inspect("ringfleet.wiki.proxy")["Config"]["Labels"].items() >= wanted.items()


def test_clients_of_a_third_host_do_not_wait_for_the_end_of_a_move(fleet):
    fleet["h2"].settings = {"settle_s": 20.0}
    fleet["h2"].boot()
    run(fleet, "h3", "wiki", labels=MANAGED)
    fleet.run(10)
    fleet["h3"].call("move.ask", name="wiki", target="h2")
    fleet.run_until(lambda: ("h2", "running") in [each[:2] for each in fleet.copies("wiki")])
    fleet.run(3)
    assert (leads_to(fleet, "h1", "ringfleet.wiki.proxy"), bool(fleet.row("wiki").move)) == (("h2", "wiki"), True)


def test_unused_connections_end_before_a_move_but_never_those_of_the_host(fleet):
    run(fleet, "h1", "wiki", labels=MANAGED)
    fleet["h1"].engine.run("agent", fleet["h1"].engine.inspect("wiki")["Config"]["Image"], NetworkMode="host")
    fleet.run(10)
    process = fleet["h1"].engine.inspect("wiki")["State"]["Pid"]
    fleet["h1"].watcher.shared_networks.end_unused(["agent", "gone"])
    move(fleet, "wiki", "h2")
    assert fleet["h1"].namespaces.ended == [process]


def test_flows_are_redirected_only_when_a_replica_is_withdrawn(fleet):
    def scale(count):
        fleet["h2"].call("replicas.scale", name="wiki", replicas=count)
        fleet.run(30)
        return rules_of(fleet, "h1", "ringfleet.wiki.proxy")

    run(fleet, "h2", "wiki", labels=MANAGED)
    fleet.run(10)
    assert [(len(each.serving), bool(each.redirects)) for each in map(scale, "232")] == [(2, False), (3, False), (2, True)]


def test_events_of_docker_are_sorted_without_the_ring(fleet, monkeypatch):
    """An error in between would lose the remaining events, such as a user's stop."""
    run(fleet, "h2", "wiki", labels=MANAGED)
    fleet.run(10)
    networks = fleet["h1"].watcher.shared_networks
    monkeypatch.setattr(HostValues, "all", lambda _values: pytest.fail("It may read the ring."))
    assert networks.concerns("wiki") and not networks.concerns("shop")


def test_a_restarted_watcher_keeps_the_helpers_until_it_has_read_the_heartbeats(fleet, monkeypatch):
    run(fleet, "h2", "wiki", labels=MANAGED)
    fleet.run(30)
    before = [each.id for each in fleet["h1"].engine.helpers()]
    fleet["h1"].boot()
    with monkeypatch.context() as patch:
        patch.setattr(fleet["h1"].watcher.heartbeats, "receive", lambda _hosts: None)
        fleet.run(4)
    fleet.run(10)
    assert before and [each.id for each in fleet["h1"].engine.helpers()] == before


@pytest.mark.parametrize("both", [False, True])
def test_the_helpers_stay_while_the_watcher_of_another_host_starts(fleet, monkeypatch, both):
    run(fleet, "h2", "wiki", labels=MANAGED)
    fleet.run(30)
    before = [each.id for each in fleet["h1"].engine.helpers()]
    fleet["h2"].boot()
    monkeypatch.setattr(fleet["h2"].watcher.shared_networks, "_change", lambda: False)
    fleet.run(3)
    if both:
        fleet["h1"].boot()
    fleet.run(10)
    assert before and [each.id for each in fleet["h1"].engine.helpers()] == before


def test_a_restarted_watcher_resets_no_connections_to_replicas(fleet, monkeypatch):
    run(fleet, "h2", "wiki", labels={**MANAGED, "ringfleet.replicas": "3"})
    fleet.run(40)
    applied = {}
    monkeypatch.setattr(fleet["h1"].namespaces, "apply", lambda pid, rules, **_more: applied.setdefault(pid, set()).add(rules.nft))
    fleet["h1"].boot()
    fleet.run(10)
    assert {len(each) for each in applied.values()} == {1}


def test_a_gateway_follows_the_packet_size_of_the_tunnel_at_once(fleet, monkeypatch):
    run(fleet, "h2", "wiki", labels=MANAGED)
    fleet.run(30)
    monkeypatch.setattr(fleet["h1"].watcher.tunnel, "_follow", lambda: None)
    for size in (1300, 1310):
        fleet["h1"].watcher.tunnel.mtu = size
        fleet.run(2)
        assert f"mtu {size}" in rules_of(fleet, "h1", "ringfleet-gateway.proxy").ip


def test_the_packet_size_stays_while_the_watcher_starts(fleet):
    run(fleet, "h2", "wiki", labels=MANAGED)
    fleet.run(30)
    size = fleet["h1"].watcher.tunnel.mtu
    fleet["h1"].boot()
    assert fleet["h1"].watcher.tunnel.mtu == size > 1280
