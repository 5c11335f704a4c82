# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the new connections to a service go while Compose replaces its container."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.network.switch.ruleset import Flow, targets_of
from simulator.fixtures.shared_networks import MANAGED, fleet_with_proxies, helpers, leads_to, move, network_of, run

AMBASSADOR, WEB, API = "ringfleet.shop-web-1.proxy", "shop-web-1", "shop-api-1"
WAITS, PASSES = (), None


def start(fleet, service, name="", **options):
    """Returns the address of the new container."""
    labels = {**MANAGED, "com.docker.compose.project": "shop", "com.docker.compose.service": service, "traefik.enable": "true"}
    return address(fleet, run(fleet, "h1", name or f"shop-{service}-1", [service], labels, **options))


def remove(fleet, name):
    fleet["h1"].engine.stop(name, 0)
    fleet["h1"].engine.remove(name)


def address(fleet, name):
    return network_of(fleet, "h1", name)["IPAddress"]


def diverter(fleet, name):
    return fleet["h1"].namespaces.diverter(fleet["h1"].engine.inspect(name)["State"]["Pid"] if name else 0)


def fate(fleet, destination, client="traefik", source="192.0.2.1", source_port=40000, port=80):
    return targets_of(Flow(source, destination, source_port, port), diverter(fleet, client).rules or ())


def hold(fleet, *services):
    switch = fleet["h1"].watcher.traffic_switch
    fleet.run_until(lambda: switch.prepare("shop", services))
    switch.direct("shop", dict.fromkeys(services, ()))
    return switch


def has_rules(fleet):
    return any(each.rules is not None for each in fleet["h1"].namespaces.diverters.values())


@pytest.fixture
def fleet():
    made = fleet_with_proxies()
    made["h1"].engine.nets["proxy"]["IPAM"] = {"Config": [{"Subnet": "172.18.0.0/16"}]}
    address(made, "traefik")
    start(made, "web", PortBindings={"80/tcp": [{"HostIp": "127.0.0.1", "HostPort": "8080"}]})
    start(made, "api")
    made.run_until(lambda: AMBASSADOR in helpers(made, "h3"))
    made.run(5)
    return made


def test_only_connections_from_outside_the_project_to_the_service_wait(fleet):
    hold(fleet, "web")
    web, api = address(fleet, WEB), address(fleet, API)
    (from_afar,) = fleet["h1"].watcher.shared_networks.endpoints("shop", ["web"])
    assert [fate(fleet, each) for each in (web, address(fleet, AMBASSADOR), "172.18.0.99")] == [WAITS] * 3
    assert fate(fleet, from_afar, "ringfleet-gateway.proxy") == fate(fleet, "127.0.0.1", "", port=8080) == WAITS
    assert [fate(fleet, api), fate(fleet, "172.18.0.1"), fate(fleet, web, API), fate(fleet, "192.0.2.2", "", port=8080)] == [PASSES] * 4


def test_other_hosts_do_not_notice_that_compose_replaces_the_container(fleet):
    before = fleet["h3"].engine.helpers()
    hold(fleet, "web")
    start(fleet, "web", f"0123456789ab_{WEB}")
    remove(fleet, WEB)
    fleet.run(10)
    assert fleet["h3"].engine.helpers() == before
    assert AMBASSADOR in helpers(fleet, "h1")


def test_the_ambassador_stays_until_the_container_is_healthy_and_all_addresses_stay_longer(fleet):
    switch = hold(fleet, "web")
    known = {address(fleet, WEB), address(fleet, AMBASSADOR)}
    fleet["h1"].engine.health_s = 20
    new = start(fleet, "web", "next", healthcheck={"Test": ["CMD", "true"]})
    remove(fleet, WEB)
    fleet["h1"].engine.rename("next", WEB)
    switch.release("shop")
    fleet.run(10)
    assert AMBASSADOR in helpers(fleet, "h1")
    assert {fate(fleet, each) for each in known} == {(new,)}
    fleet.run_until(lambda: not has_rules(fleet), 30)
    assert AMBASSADOR not in helpers(fleet, "h1")
    keepers = {address(fleet, each): leads_to(fleet, "h1", each) for each in helpers(fleet, "h1") if WEB in each}
    assert keepers == dict.fromkeys(known, ("h1", WEB))


def test_a_waiting_connection_follows_its_service_when_another_one_takes_the_address(fleet):
    switch, old = hold(fleet, "web", "api"), address(fleet, WEB)
    diverter(fleet, "traefik").flows.add(Flow("192.0.2.1", old, 40000, 80))
    remove(fleet, WEB)
    remove(fleet, API)
    assert start(fleet, "api") == old
    new = start(fleet, "web")
    switch.direct("shop", {})
    assert fate(fleet, old) == (new,)
    assert fate(fleet, old, source_port=40001) is PASSES


def test_connections_go_to_a_twin_while_it_runs(fleet):
    twin = run(fleet, "h1", "twin", labels={"ringfleet.helper": "twin"})
    there = address(fleet, twin)
    hold(fleet, "web").direct("shop", {"web": [twin]})
    assert fate(fleet, address(fleet, WEB)) == (there,)
    assert fate(fleet, "127.0.0.1", "", port=8080) == (f"{there}:80",)
    assert fate(fleet, "127.0.0.1", "", there, port=8080) is PASSES
    remove(fleet, twin)
    fleet.run(2)
    assert fate(fleet, address(fleet, WEB)) == WAITS


def test_a_new_watcher_removes_what_the_former_one_has_left(fleet):
    before = helpers(fleet, "h1")
    hold(fleet, "web")
    fleet["h1"].boot()
    fleet.run(35)
    assert not has_rules(fleet)
    assert helpers(fleet, "h1") == before


def test_the_application_is_still_found_after_a_later_move(fleet):
    hold(fleet, "api").release("shop")
    fleet.run(10)
    move(fleet, "shop", "h2")
    assert leads_to(fleet, "h1", f"ringfleet.{API}.proxy") == ("h2", API)


def after_each_removal(fleet, monkeypatch, question):
    """The answers that another thread gets whenever h1 has just removed a container."""
    answers, original = [], fleet["h1"].engine.remove

    def remove_and_ask(ident):
        original(ident)
        answers.append(question())

    monkeypatch.setattr(fleet["h1"].engine, "remove", remove_and_ask)
    return answers


def ambassadors(fleet):
    return [each for each in helpers(fleet, "h1") if each.startswith(f"ringfleet.{WEB}")]


def test_a_deployment_does_not_rely_on_the_ambassador_that_the_last_one_is_removing(fleet, monkeypatch):
    switch = hold(fleet, "web")
    prepared = after_each_removal(fleet, monkeypatch, lambda: switch.prepare("shop", ["web"]))
    switch.release("shop")
    fleet.run_until(lambda: prepared)
    assert not any(prepared)
    hold(fleet, "web")
    assert ambassadors(fleet) == [AMBASSADOR]


def test_a_deployment_waits_for_an_ambassador_that_docker_has_failed_to_create(fleet, monkeypatch):
    switch = fleet["h1"].watcher.traffic_switch
    with monkeypatch.context() as patch:
        patch.setattr(fleet["h1"].engine, "create", Mock(side_effect=EngineError("busy")))
        switch.prepare("shop", ["web"])
        fleet.run(3)
        assert not switch.prepare("shop", ["web"])
    hold(fleet, "web")
    assert ambassadors(fleet) == [AMBASSADOR]


def test_the_proxy_has_a_route_while_the_ambassador_gets_new_labels(fleet, monkeypatch):
    switch, before = hold(fleet, "web"), address(fleet, AMBASSADOR)
    labels = {**fleet["h1"].engine.inspect(WEB)["Config"]["Labels"], "traefik.new": "1"}
    remove(fleet, WEB)
    address(fleet, run(fleet, "h1", WEB, ["web"], labels))

    def fates():
        switch.run()
        return [fate(fleet, address(fleet, each)) for each in ambassadors(fleet)]

    seen = after_each_removal(fleet, monkeypatch, fates)
    fleet.run(10)
    assert seen == [[WAITS]] * 2
    assert (ambassadors(fleet), address(fleet, AMBASSADOR)) == ([AMBASSADOR], before)
    assert "traefik.new" in fleet["h1"].engine.inspect(AMBASSADOR)["Config"]["Labels"]


def test_the_container_that_a_rollback_sets_aside_gets_no_ambassador(fleet):
    hold(fleet, "web")
    fleet["h1"].engine.stop(WEB, 0)
    fleet["h1"].engine.rename(WEB, f"{WEB}.leftover-0123456789ab")
    fleet.run(10)
    assert ambassadors(fleet) == [AMBASSADOR]
