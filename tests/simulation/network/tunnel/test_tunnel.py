# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which connections use the tunnel, and what the fleet says about it. No packets are sent."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.check import Check
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.images import fleet_with_image
from simulator.fixtures.surroundings import routes, run
from simulator.fleet import Fleet

ONLY_TUNNEL = 'oifname != "ringfleet" ct status dnat ip daddr @members meta l4proto . th dport { tcp . 8080 } drop'


@pytest.fixture
def fleet() -> Fleet:
    made = fleet_with_image("web:1", 2)
    made["h1"].engine.run("web", "web:1", {"ringfleet.managed": "true"}, PortBindings={"80/tcp": [{"HostIp": "", "HostPort": "8080"}]})
    # The tunnel counts rounds of pings.
    made.pace.may_rest = False
    made.run(15)
    return made


def led(fleet: Fleet, host: str) -> set[str]:
    """The hosts to which a host passes new connections on through the tunnel."""
    return {other.name for other in fleet.hosts.values() if other.address in fleet[host].tunnel.loaded.open} - fleet[host].watcher.tunnel.closed()


def problems(fleet: Fleet) -> dict[str, list[str]]:
    return {host: [text for text in each.call("watcher.status")["own_problems"] if "tunnel" in text] for host, each in fleet.hosts.items()}


def test_all_pairs_of_hosts_use_the_tunnel(fleet: Fleet) -> None:
    assert [led(fleet, host) for host in ("h1", "h2", "h3")] == [{"h2", "h3"}, {"h1", "h3"}, {"h1", "h2"}]
    assert fleet["h2"].tunnel.loaded.published == {"8080/tcp"}
    assert problems(fleet) == {"h1": [], "h2": [], "h3": []}


def test_a_pair_with_a_blocked_tunnel_has_no_other_way_and_one_of_them_says_so(fleet: Fleet) -> None:
    fleet["h2"].tunnel.blocked.add("h1")
    fleet.run(5)
    assert [led(fleet, host) for host in ("h1", "h2", "h3")] == [{"h3"}, {"h3"}, {"h1", "h2"}]
    assert ONLY_TUNNEL in fleet["h2"].netfilter.loaded
    fleet.run(60)
    found = problems(fleet)
    assert (found["h2"], found["h3"]) == ([], [])
    assert "the tunnel to h2 does not let packets of 1390 bytes pass" in found["h1"][0]
    assert "Open ports 9045/udp and 9046/udp between them" in found["h1"][0]
    fleet["h2"].tunnel.blocked.clear()
    fleet.run(5)
    assert led(fleet, "h1") == {"h2", "h3"}
    assert problems(fleet)["h1"] == []


def test_a_lost_packet_changes_nothing(fleet: Fleet) -> None:
    fleet["h2"].tunnel.blocked.add("h1")
    fleet.run(1)
    fleet["h2"].tunnel.blocked.clear()
    fleet.run(1)
    assert led(fleet, "h1") == {"h2", "h3"}


def test_a_restart_of_the_watcher_changes_nothing(fleet: Fleet) -> None:
    before, loaded = [each.tunnel.loaded for each in fleet.hosts.values()], []
    numbers = fleet["h2"].tunnel.numbers()
    fleet["h2"].tunnel.load = loaded.append
    fleet["h2"].boot()
    fleet.run(10)
    assert loaded and all(each == before[1] for each in loaded)
    assert fleet["h2"].tunnel.numbers() == numbers


def test_a_firewall_that_names_interfaces_closes_the_tunnel_for_the_ports_that_it_protects(fleet: Fleet) -> None:
    """Its rules would not apply to what comes out of the tunnel."""
    rule = "-i eth+ ! -s 192.0.2.0/24 -p tcp -m conntrack --ctorigdstport 8081 -j DROP"
    fleet["h1"].local_host.set_rules(rule)
    run(fleet["h1"], "admin", "8081")
    fleet.run(100)
    found = problems(fleet)
    assert (led(fleet, "h2"), fleet["h1"].tunnel.loaded.guarded) == ({"h1", "h3"}, {"8081/tcp"})
    assert (found["h2"], found["h3"]) == ([], [])
    assert "closed for 8081/tcp: the firewall has rules for packets that come in through eth0. Add the same rules for the interface ringfleet" in found["h1"][0]
    check = Check(fleet["h1"].local_host, [fleet["h1"].address], fleet["h1"].host_files)
    assert [one["closes_tunnel"] for each in check.workloads(fleet["h1"].engine) for one in each["dependencies"]] == [True]
    fleet["h1"].local_host.set_rules(rule, rule.replace("eth+", "ringfleet"))
    fleet.run(30)
    assert (fleet["h1"].tunnel.loaded.guarded, problems(fleet)["h1"]) == (set(), [])


@pytest.mark.parametrize("target", ["-d 172.18.0.2", "-d 172.18.0.0/16", "-o br-0123456789ab"])
def test_so_does_a_rule_that_names_the_container_or_its_network(fleet: Fleet, target: str) -> None:
    host = fleet["h1"]
    host.local_host.set_rules(f"-i eth0 {target} ! -s 192.0.2.0/24 -j DROP")
    run(host, "admin", "8081")
    host.engine._box("admin")["NetworkSettings"] = {"Networks": {"admin_default": {"IPAddress": "172.18.0.2", "NetworkID": "0123456789ab" * 4}}}
    fleet.run(100)
    found = Check(host.local_host, [host.address], host.host_files).workloads(host.engine)
    assert (host.tunnel.loaded.guarded, [one["closes_tunnel"] for each in found for one in each["dependencies"]]) == ({"8081/tcp"}, [True])


@pytest.mark.parametrize("bridge", ["admin0", "br-admin"])
@pytest.mark.parametrize("rule", ["-o {} ! -s 192.0.2.0/24 -j DROP", "-i eth0 -o {} ! -s 192.0.2.0/24 -j DROP"])
def test_a_rule_for_a_bridge_that_the_user_has_named_protects_its_ports(fleet: Fleet, rule: str, bridge: str) -> None:
    host = fleet["h1"]
    host.local_host.set_rules(rule.format(bridge))
    host.engine.create_network({"Name": "admin_default", "Driver": "bridge", "Options": {"com.docker.network.bridge.name": bridge}})
    run(host, "admin", "8081")
    host.engine._box("admin")["NetworkSettings"] = {"Networks": {"admin_default": {"IPAddress": "172.18.0.2", "NetworkID": "0123456789ab" * 4}}}
    fleet.run(100)
    assert "8081/tcp" not in fleet["h2"].watcher.mesh.table.passed_on()
    assert host.tunnel.loaded.guarded == ({"8081/tcp"} if "eth0" in rule else set())


def test_the_check_before_an_upgrade_sees_the_rules_for_a_further_address(fleet: Fleet) -> None:
    host = fleet["h1"]
    host.local_host.interfaces["public"] = ("198.51.100.1",)
    host.local_host.set_rules("-i public -p tcp -j DROP")
    check = Check(host.local_host, [host.address], host.host_files)
    assert [one["closes_tunnel"] for more in ([], ["198.51.100.1"])
            for each in check.workloads(host.engine, more_addresses=more) for one in each["dependencies"]] == [False, True]


def test_a_host_that_is_down_is_no_problem_of_the_tunnel(fleet: Fleet) -> None:
    power_off(fleet["h3"])
    fleet.run(100)
    assert problems(fleet)["h1"] == []


def encrypted(fleet: Fleet, host: str) -> set[str]:
    """The hosts to which a host encrypts what it sends."""
    return {other.name for other in fleet.hosts.values() if other.address in fleet[host].tunnel.loaded.keys}


def test_all_hosts_encrypt_the_tunnel(fleet: Fleet) -> None:
    assert [encrypted(fleet, host) for host in ("h1", "h2", "h3")] == [{"h2", "h3"}, {"h1", "h3"}, {"h1", "h2"}]
    assert fleet["h1"].tunnel.loaded.keys[fleet["h2"].address] == "key of h2 for 9046"


def test_a_host_that_cannot_encrypt_closes_its_part_of_the_tunnel_and_says_so(fleet: Fleet) -> None:
    fleet["h2"].tunnel.lacks = "the kernel has no WireGuard"
    fleet["h2"].boot()
    fleet.run(100)
    used = [{other.name for other in fleet.hosts.values() if other.address in host.tunnel.loaded.open} for host in fleet.hosts.values()]
    assert used == [encrypted(fleet, host) for host in ("h1", "h2", "h3")] == [{"h3"}, set(), {"h1"}]
    assert all(host.tunnel.loaded.encrypts for host in fleet.hosts.values())
    found = problems(fleet)
    assert (found["h1"], found["h3"], len(found["h2"])) == ([], [], 1)
    assert "in plain text: the kernel has no WireGuard" in found["h2"][0]
    fleet["h2"].tunnel.lacks = ""
    fleet.run(30)
    assert led(fleet, "h2") == encrypted(fleet, "h2") == {"h1", "h3"}


def test_without_encryption_all_hosts_use_the_tunnel(fleet: Fleet) -> None:
    for host in fleet.hosts.values():
        host.settings["tunnel_encryption_port"] = 0
        host.boot()
    fleet.run(30)
    assert (led(fleet, "h2"), encrypted(fleet, "h2"), problems(fleet)["h2"]) == ({"h1", "h3"}, set(), [])


def test_a_replica_behind_a_closed_tunnel_gets_no_connections(fleet: Fleet) -> None:
    fleet["h2"].engine.add_image(image_of("web:1"))
    run(fleet["h1"], "shop", "8081", {"ringfleet.replicas": "2", "ringfleet.require": "host!=h3"})
    fleet.run(60)
    assert "dport 8081 dnat to numgen" in fleet["h3"].netfilter.loaded
    fleet["h3"].tunnel.blocked.add("h1")
    fleet.run(10)
    assert routes(fleet, "8081")[2] == "h2"


def test_a_host_that_has_encrypted_never_sends_plain_packets_after_an_error(fleet: Fleet) -> None:
    fleet["h2"].tunnel.lacks = "wg cannot be run"
    fleet.run(60)
    assert encrypted(fleet, "h2") == {"h1", "h3"}
    assert any("in plain text: wg cannot be run" in each for each in fleet["h2"].call("watcher.status")["own_problems"])


def test_keys_stay_while_the_watcher_restarts_without_a_ring(fleet: Fleet) -> None:
    fleet["h2"].boot()
    fleet["h2"].alone = True
    fleet.run(30)
    assert encrypted(fleet, "h2") == {"h1", "h3"}


def test_the_others_keep_encrypting_while_a_watcher_starts_slowly(fleet: Fleet, monkeypatch: pytest.MonkeyPatch) -> None:
    fleet["h2"].boot()
    monkeypatch.setattr(fleet["h2"].watcher.tunnel, "_follow", lambda: None)
    fleet.run(10)
    assert encrypted(fleet, "h1") == led(fleet, "h1") == {"h2", "h3"}


def test_the_tunnel_can_be_switched_off(fleet: Fleet) -> None:
    for host in fleet.hosts.values():
        host.settings["tunnel_port"] = 0
        host.boot()
    fleet.run(100)
    assert {each.tunnel.peers for each in fleet.hosts.values()} == {None}
    assert (routes(fleet), ONLY_TUNNEL in fleet["h2"].netfilter.loaded) == (["", "h1", "h1"], False)
    assert problems(fleet) == {"h1": [], "h2": [], "h3": []}
