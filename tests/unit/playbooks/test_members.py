# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host can join while another member is unreachable and its address is not in the inventory."""

from __future__ import annotations

import json
import os
import pathlib
import subprocess
import sys

from simulator.live_fleet import UNREACHABLE

PLAYBOOK = """
- hosts: ringfleet
  gather_facts: false
  tasks:
    - ansible.builtin.import_role: {name: ringfleet.core.fleet, tasks_from: addresses}
    - ansible.builtin.debug: {msg: "known are {{ fleet_members.keys() | sort | join(' and ') }}"}
"""


def test_an_unreachable_member_without_an_address_is_skipped(tmp_path: pathlib.Path) -> None:
    local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "ringfleet_address": "10.0.0.3"}
    hosts = {"h1": UNREACHABLE, "h2": {**UNREACHABLE, "ringfleet_address": "10.0.0.2"}, "h3": local}
    (tmp_path / "hosts.json").write_text(json.dumps({"ringfleet": {"hosts": hosts}}), encoding="utf-8")
    (tmp_path / "play.yml").write_text(PLAYBOOK, encoding="utf-8")
    done = subprocess.run(["ansible-playbook", "-i", str(tmp_path / "hosts.json"), str(tmp_path / "play.yml"), "--limit", "h3"],
                          capture_output=True, text=True, check=False, env={**os.environ, "ANSIBLE_NOCOLOR": "1"})
    assert "known are h2 and h3" in done.stdout, done.stdout + done.stderr


def test_the_names_are_checked_although_the_first_host_is_unreachable(tmp_path: pathlib.Path) -> None:
    local = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable}
    group = {"hosts": {"h1": UNREACHABLE, "h2": local, "h3": local}, "vars": {"member_hosts": {"h1": "10.0.0.1", "h2": "127.0.0.1", "h3": "127.0.0.1"}}}
    task = {"ansible.builtin.import_role": {"name": "ringfleet.core.member", "tasks_from": "identity"}}
    (tmp_path / "hosts.json").write_text(json.dumps({"ringfleet": group}), encoding="utf-8")
    (tmp_path / "play.yml").write_text(json.dumps([{"hosts": "ringfleet", "gather_facts": False, "tasks": [task]}]), encoding="utf-8")
    done = subprocess.run(["ansible-playbook", "-i", str(tmp_path / "hosts.json"), str(tmp_path / "play.yml")], capture_output=True, text=True, check=False)
    assert "h2 has the address 127.0.0.1 of h3, so both are one machine" in done.stdout, done.stdout + done.stderr
