# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options and variables that take seconds also take durations."""

from __future__ import annotations

from pathlib import Path

from simulator.fixtures.adoption import fleet_of_three
from simulator.live_fleet import LiveFleet

PLAYBOOK = """
- hosts: h1
  gather_facts: false
  module_defaults:
    group/ringfleet.core.ringfleet:
      socket: "{{ simulator_socket }}"
  tasks:
    - ringfleet.core.workload_lock: {name: web, reason: backup, duration: 1h30m}
    - ringfleet.core.workload_info: {name: web}
      register: found
    - ringfleet.core.drain: {host: h3, deadline: 2 min, timeout: 1m}
      register: drained
    - ringfleet.core.event_info: {since: soon}
      register: refused
      ignore_errors: true
    - ansible.builtin.assert:
        that:
          - 3600 < found.workloads[0].lock_s <= 5400
          - drained.state == 'drained'
          - "'since' in refused.msg"
          - "['15min', '15 m', '900', 900] | map('ringfleet.core.seconds') | list == [900] * 4"
"""


def test_modules_take_durations(tmp_path: Path) -> None:
    fleet = fleet_of_three()
    fleet["h1"].engine.run("web", "web:1", {"ringfleet.managed": "true"})
    fleet.run(30)
    live_fleet = LiveFleet(fleet, tmp_path)
    code, output = live_fleet.play(PLAYBOOK, hosts=("h1",))
    live_fleet.close()
    assert code == 0, output
