# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The systemd units of the weekly repair: every host has its own time, in valid calendar syntax."""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys

import pytest

from gates.part import ROOT

PLAYBOOK = """
- hosts: all
  gather_facts: false
  connection: local
  vars_files: ["{role}/vars/main.yml"]
  tasks:
    - name: Render
      ansible.builtin.set_fact:
        units:
          service: "{{{{ lookup('template', '{role}/templates/ringfleet-repair.service.j2') }}}}"
          timer: "{{{{ lookup('template', '{role}/templates/ringfleet-repair.timer.j2') }}}}"
    - name: Write
      ansible.builtin.copy:
        content: "{{{{ dict(groups.all | zip(groups.all | map('extract', hostvars, 'units'))) | to_json }}}}"
        dest: "{folder}/units.json"
        mode: "0644"
      run_once: true
"""


@pytest.fixture(scope="module")
def units(tmp_path_factory: pytest.TempPathFactory) -> dict:
    """{host: {"service": text, "timer": text}} of eight hosts."""
    folder = tmp_path_factory.mktemp("units")
    hosts = {f"h{number}": {} for number in range(1, 8)} | {"set": {"member_repair_calendar": "Sun 04:00"}}
    shared = {"ansible_python_interpreter": sys.executable, "member_repair_calendar": ""}
    (folder / "hosts.json").write_text(json.dumps({"all": {"hosts": hosts, "vars": shared}}), encoding="utf-8")
    (folder / "play.yml").write_text(PLAYBOOK.format(role=ROOT / "roles" / "member", folder=folder), encoding="utf-8")
    done = subprocess.run(["ansible-playbook", "-i", str(folder / "hosts.json"), str(folder / "play.yml")], capture_output=True, text=True,
                          check=False, env={**os.environ, "ANSIBLE_NOCOLOR": "1"})
    assert done.returncode == 0, done.stdout + done.stderr
    return json.loads((folder / "units.json").read_text(encoding="utf-8"))


def times(units: dict) -> dict[str, str]:
    return {host: re.search(r"^OnCalendar=(.*)$", each["timer"], re.MULTILINE).group(1) for host, each in units.items()}


def test_each_host_has_a_different_valid_time(units: dict) -> None:
    found = times(units)
    assert all(re.fullmatch(r"(Mon|Tue|Wed|Thu|Fri|Sat|Sun) ([01]\d|2[0-3]):[0-5]\d", text) for text in found.values())
    assert len(set(found.values())) == len(found) == 8


def test_the_service_updates_the_watchers_file_after_all_repairs(units: dict) -> None:
    commands = re.findall(r"^ExecStart=(.*)$", units["h1"]["service"], re.MULTILINE)
    assert [command.partition(" repair ")[2] for command in commands] == ["-full -pr system_auth", "-full -pr ringfleet", "-paxos-only ringfleet", ""]
    assert commands[-1].endswith("mv /var/lib/ringfleet/repaired.new /var/lib/ringfleet/repaired'")
