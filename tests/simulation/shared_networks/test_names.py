# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers on a shared network are found by name on every host that uses it. No packets are sent."""

from __future__ import annotations

import re
from argparse import Namespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import show
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ConfigError
from ansible_collections.ringfleet.core.plugins.module_utils.settings import from_dict
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import power_off
from simulator.fleet import Fleet

PROXY = {"Name": "proxy", "Driver": "bridge", "Labels": {}}
MANAGED = {"ringfleet.managed": "true"}


@pytest.fixture
def fleet():
    """Three hosts, of which two have an unmanaged reverse proxy."""
    made = Fleet()
    for host in made.hosts.values():
        host.engine.add_image(image_of("web:1"))
        host.engine.create_network(PROXY)
    run(made, "h1", "traefik")
    run(made, "h3", "traefik")
    made.run(2)
    return made


def run(fleet, host, name, aliases=(), labels=None, address=""):
    """``docker run --network proxy``. :param address: its fixed one."""
    engine = fleet[host].engine
    ident = engine.run(name, "web:1", labels or {}, NetworkMode="proxy")
    endpoint = {"Aliases": list(aliases), "IPAMConfig": {"IPv4Address": address}}
    engine.boxes[ident]["NetworkSettings"]["Networks"] = {"proxy": endpoint}
    return ident


def network_of(fleet, host, name):
    """The endpoint of a container or helper on the shared network."""
    return fleet[host].engine.inspect(name)["NetworkSettings"]["Networks"]["proxy"]


def rules_of(fleet, host, name):
    """The last Rules that the namespace of a container or helper has got, or None."""
    pid = fleet[host].engine.inspect(name)["State"]["Pid"]
    return fleet[host].namespaces.rules.get(pid)


def answering(fleet, host, address):
    """The containers and helpers that answer for an address on the shared network."""
    engine, found = fleet[host].engine, []
    for name in (each.name for each in [*engine.containers(), *engine.helpers()]):
        rules = rules_of(fleet, host, name)
        added = rules and f"address replace {address}/32 " in rules.ip
        if added or network_of(fleet, host, name)["IPAddress"] == address:
            found.append(name)
    return found


def leads_to(fleet, host, helper):
    """(host, container) to which a helper sends new connections, or None if they wait."""
    rules = rules_of(fleet, host, helper).nft
    (target,) = re.findall(r"ip daddr {[^}]*} (?:dnat to )?(\S+);", rules)
    if target == "drop":
        return None
    for other in fleet.hosts.values():
        for box in other.engine.containers():
            ends = rules_of(fleet, other.name, box.name)
            local = other.name == host and network_of(fleet, host, box.name)["IPAddress"] == target
            if local or ends is not None and target in ends.nft:
                return other.name, box.name
    return "nobody", target


def move(fleet, name, target):
    fleet["h3"].call("move.ask", name=name, target=target)
    fleet.run_until(lambda: fleet.row(name).owner == target and not fleet.row(name).move)
    fleet.run(20)


def helpers(fleet, host):
    return sorted(each.name for each in fleet[host].engine.helpers())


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


def test_an_application_does_not_move_where_its_name_is_taken(fleet):
    run(fleet, "h1", "wiki", ["db"], MANAGED)
    run(fleet, "h2", "shop", ["db"], MANAGED)
    fleet.run(10)
    fleet["h3"].call("move.ask", name="wiki", target="h2")
    fleet.run(30)
    assert fleet.row("wiki").owner == "h1"
    assert fleet["h1"].engine.inspect("wiki")["State"]["Status"] == "running"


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


def run_with_data(fleet, host, name, aliases=(), port=""):
    """A container with a volume, which the fleet does not manage."""
    box = fleet[host].engine.boxes[run(fleet, host, name, aliases)]
    box["Mounts"] = [{"Type": "volume", "Name": name, "Source": f"/volumes/{name}", "Destination": "/data", "RW": True}]
    box["HostConfig"]["PortBindings"] = {f"{port}/tcp": [{"HostIp": "", "HostPort": port}]} if port else {}


def owner_after_request(fleet, name, target):
    fleet["h3"].call("move.ask", name=name, target=target)
    fleet.run(30)
    return fleet.row(name).owner


def test_an_application_never_meets_the_database_of_another_host_by_the_same_name(fleet):
    for host, application in (("h1", "wiki"), ("h2", "blog")):
        run_with_data(fleet, host, "postgres")
        run(fleet, host, application, labels=MANAGED)
    fleet.run(10)
    assert owner_after_request(fleet, "wiki", "h2") == "h1"
    move(fleet, "wiki", "h3")
    assert leads_to(fleet, "h3", "ringfleet.postgres.proxy") == ("h1", "postgres")
    assert (owner_after_request(fleet, "wiki", "h2"), owner_after_request(fleet, "blog", "h3")) == ("h3", "h2")
    move(fleet, "wiki", "h1")


def test_an_application_finds_its_database_although_another_host_has_one_with_the_same_alias(fleet):
    run_with_data(fleet, "h1", "postgres", ["db"])
    run_with_data(fleet, "h2", "mariadb", ["db"])
    run(fleet, "h1", "wiki", labels=MANAGED)
    fleet.run(10)
    move(fleet, "wiki", "h3")
    assert "db" in network_of(fleet, "h3", "ringfleet.postgres.proxy")["Aliases"]


def test_each_host_may_have_a_proxy_with_certificates_of_its_own(fleet):
    for host in ("h1", "h2"):
        run_with_data(fleet, host, "caddy", port="443")
    run(fleet, "h1", "wiki", labels=MANAGED)
    fleet.run(10)
    move(fleet, "wiki", "h2")


def test_why_and_status_name_a_name_that_is_taken(fleet):
    run(fleet, "h1", "wiki", ["db"], MANAGED)
    for host in ("h2", "h3"):
        run(fleet, host, f"db-of-{host}", ["db"])
    fleet.run(90)
    reason = "name db on network proxy belongs to container db-of-h2 there"
    text = show.why(fleet["h1"], Namespace(name="wiki"))[1]
    assert ("No other host can take it now." in text, reason in text) == (True, True), text
    assert reason in " ".join(fleet["h3"].call("fleet.status")["problems"])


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
