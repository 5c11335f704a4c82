# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The modules join and fleet_health on the simulator: they wait for the state that they report."""

from __future__ import annotations

import types

import pytest
from simulator.fixtures import replicas
from simulator.fixtures.adoption import MANAGED
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.host_down import die, fleet_of

from ansible_collections.ringfleet.core.plugins.module_utils.errors import StateRefused
from ansible_collections.ringfleet.core.plugins.modules import fleet_health
from ansible_collections.ringfleet.core.plugins.modules.join import join


class Client:
    """Calls the watcher of a simulated host."""

    def __init__(self, host):
        self.call = host.call

    def poll(self, until, method, /, timeout_s, every_s=0.3, **params):
        return self.call(method, **params)


@pytest.fixture
def fleet():
    """Three healthy hosts."""
    return fleet_of(3)


def module(check_mode=False, **params):
    return types.SimpleNamespace(check_mode=check_mode, params={"timeout": 0, **params})


def test_a_drained_host_becomes_a_member_again(fleet):
    fleet["h1"].call("drain.start", host="h3")
    fleet.run_until(lambda: fleet["h1"].call("host.info", name="h3")["hosts"][0]["state"] == "drained", 60)
    with pytest.raises(StateRefused, match="h3 is in state drained"):
        fleet_health.wait(Client(fleet["h1"]), 0)
    client = Client(fleet["h3"])
    assert join(module(check_mode=True, host="h3"), client)["changed"]
    assert join(module(host="h3"), client) == {"changed": True, "state": "normal"}
    assert join(module(host="h3"), client) == {"changed": False, "state": "normal"}


def test_a_host_that_cannot_answer_a_published_port_joins_with_a_warning(fleet):
    fleet["h3"].netfilter.programs.add("8080/tcp")
    fleet["h1"].engine.run("shop", "web:1", MANAGED, PortBindings={"80/tcp": [{"HostIp": "", "HostPort": "8080"}]})
    fleet.run(15)
    assert "warnings" not in join(module(host="h2"), Client(fleet["h2"]))
    warning = "Port 8080/tcp of application shop on h1 does not answer here: another program uses it on h3."
    assert join(module(host="h3"), Client(fleet["h3"]))["warnings"] == [warning]


def test_a_fleet_with_a_dead_host_is_not_healthy(fleet):
    assert fleet_health.wait(Client(fleet["h1"]), 0) == {"changed": False, "hosts": ["h1", "h2", "h3"]}
    die(fleet, "h2")
    fleet.run(30)
    with pytest.raises(StateRefused, match="h2 is not alive"):
        fleet_health.wait(Client(fleet["h1"]), 0)


def test_after_a_reboot_the_fleet_is_healthy_only_with_its_replicas():
    fleet = replicas.fleet_with_replicas(label="all")

    def is_healthy():
        try:
            return bool(fleet_health.wait(Client(fleet["h1"]), 0, replicas=[{"name": "shop", "healthy": 3}]))
        except StateRefused:
            return False

    fleet["h2"].engine.health_s = 45
    fleet["h2"].call("maintenance.start")
    power_off(fleet["h2"])
    fleet.run(60)
    power_on(fleet["h2"])
    fleet.run_until(is_healthy)
    assert len(replicas.healthy(fleet)) == 3
    fleet["h1"].call("replicas.scale", name="shop", replicas="2")
    replicas.settle(fleet)
    assert is_healthy()
