# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface of fence agents, with fence_dummy of the package fence-agents and with the agent of the simulator."""

from __future__ import annotations

import json
import subprocess
import sys

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ConfigError, FenceError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.commands import execute
from ansible_collections.ringfleet.core.plugins.module_utils.failover.power.agent import Agent
from simulator.fake_power import PowerSwitch
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fleet import Fleet


def dummy(path, status):
    path.write_text(status)
    return {"agent": "fence_dummy", "status_file": str(path), "power_wait": 0}


@pytest.mark.parametrize("is_real", [True, False])
def test_an_agent_switches_off_and_on(is_real, tmp_path):
    fleet = Fleet(2)
    PowerSwitch(fleet, power_off, power_on)
    agent = Agent(dummy(tmp_path / "power = $HOME", "on"), execute) if is_real else Agent(fleet["h1"].fence, fleet["h2"].run_agent)
    agent.test()
    for switch, is_on in ((agent.switch_off, False), (agent.switch_on, True)):
        switch()
        switch()
        assert agent.is_on() == is_on


@pytest.mark.parametrize(("config", "text"), [
    ({"agent": "fence_nothing"}, "fence_nothing .* cannot be started: No such file"),
    ({"agent": "fence_dummy", "power_wait": "soon"}, "not a valid time"),
])
def test_a_failure_names_its_cause(config, text):
    with pytest.raises(FenceError, match=text):
        Agent(config, execute).test()


def test_a_slow_agent_gets_its_own_time_out():
    calls = []
    Agent({"agent": "fence_azure_arm", "agent_timeout": 155}, lambda _argv, text, _environment, timeout_s: calls.append((text, timeout_s)) or (0, "")).test()
    assert calls == [("action=status\n", 155.0)]


@pytest.mark.parametrize("more", [
    {"agent_timeout": 161}, {"agent_timeout": "long"},
    {"agent": ""}, {"agent": "fence_dummy -o off"}, {"action": "off"}, {"plug": "1\naction=off"}, {"plug": [1]}, {"plug": None}, {"--ip": "x"}])
def test_unclear_options_are_refused(more):
    with pytest.raises(ConfigError, match="ringfleet_fence"):
        Agent({"agent": "fence_dummy", **more}, execute)


def play(tmp_path, agents, *arguments):
    hosts = {host: {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "ringfleet_witness": True, "ringfleet_fence": agent}
             for host, agent in agents.items()}
    (tmp_path / "hosts.json").write_text(json.dumps({"ringfleet": {"hosts": hosts}}))
    return subprocess.run([*arguments, "-i", str(tmp_path / "hosts.json")], capture_output=True, text=True, check=False).stdout


def test_the_playbook_check_tests_each_agent_on_another_host(tmp_path):
    output = play(tmp_path, {"h1": dummy(tmp_path / "1", "on"), "h2": dummy(tmp_path / "2", "off")}, "ansible-playbook", "ringfleet.core.check")
    assert "ok: [h1 -> h2]" in output and "fatal: [h2 -> h1]" in output and "reports that the running host is off" in output, output
    assert [(tmp_path / each).read_text() for each in "12"] == ["on", "off"]


def test_hosts_cannot_share_a_plug(tmp_path):
    agents = dict.fromkeys(("h1", "h2"), dummy(tmp_path / "1", "on"))
    assert "h1, h2 have the same ringfleet_fence" in play(tmp_path, agents, "ansible", "all", "-m", "import_role", "-a", "name=ringfleet.core.fleet")
