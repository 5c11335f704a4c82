# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Jobs as AWX runs them, with the answers of a survey. The wrappers run until their first message, a drain runs on the simulator."""

from __future__ import annotations

import json
import pathlib
import re

import pytest
from awx import job, survey
from simulator.fixtures.host_down import fleet_of
from simulator.live_fleet import SOCKET, LiveFleet

pytestmark = pytest.mark.extended

PROJECT = pathlib.Path(__file__).resolve().parents[3] / "examples" / "awx"
NOWHERE = {"ansible_connection": "ansible.builtin.ssh", "ansible_host": "nowhere.invalid", "ansible_ssh_executable": "/bin/false"}
VARS = {"ringfleet_secret": "unit-test-secret-0123456789-abcdefghij", "ringfleet_cassandra_archive": "/none", "ringfleet_cassandra_checksum": "sha256:0"}
PLAYBOOK = f"""
- hosts: ringfleet
{SOCKET}
  vars: {{fleet_playbook: drain}}
  tasks:
    - ansible.builtin.import_role: {{name: ringfleet.core.fleet}}
    - ansible.builtin.import_role: {{name: ringfleet.core.fleet, tasks_from: speaker}}
    - ansible.builtin.include_role: {{name: ringfleet.core.leave}}
      when: inventory_hostname == fleet_speaker
"""


def answered(name: str, **answers: object) -> dict:
    """The extra variables of a job with these answers to the survey."""
    return survey.launch(json.loads((PROJECT / "surveys" / f"{name}.json").read_text(encoding="utf-8")), answers)


@pytest.mark.parametrize(("name", "answers", "message"), [
    ("drain", {"ringfleet_target": "h1, h2", "ringfleet_drain_deadline": 600}, "Nothing was changed: no watcher of the fleet answers"),
    ("exit", {"ringfleet_target": "h1", "ringfleet_dead": "true"}, "Nothing was changed: no watcher of the fleet answers"),
    ("uninstall", {"ringfleet_uninstall_confirm": "another", "ringfleet_purge": "true"}, ", and all data of the fleet are deleted. To confirm"),
    ("report", {}, "no watcher of the fleet answers"),
    ("failover_plan", {}, "Nothing was changed: no watcher of the fleet answers"),
    ("drill", {"ringfleet_target": "h1"}, "Nothing was changed: no watcher of the fleet answers"),
    ("rebalance", {}, "Nothing was changed: no watcher of the fleet answers"),
    ("reboot", {"ringfleet_target": "h1"}, "Nothing was changed: no watcher of the fleet answers"),
    ("upgrade", {"ringfleet_target": "h1,h2"}, "Nothing was changed: no watcher of the fleet answers"),
])
def test_each_wrapper_accepts_the_answers_of_its_survey(tmp_path: pathlib.Path, name: str, answers: dict, message: str) -> None:
    hosts = tmp_path / "hosts.yml"
    hosts.write_text(json.dumps({"ringfleet": {"hosts": {"h1": NOWHERE, "h2": NOWHERE}, "vars": VARS}}), encoding="utf-8")
    (tmp_path / "job").mkdir()
    done = job.run(tmp_path / "job", PROJECT / f"{name}.yml", hosts, answered(name, **answers))
    assert (done.rc != 0, message in " ".join(done.output.split())) == (True, True), done.output


@pytest.fixture
def live_fleet(tmp_path: pathlib.Path) -> LiveFleet:
    """Three hosts; h1 runs web."""
    made = LiveFleet(fleet_of(3), tmp_path)
    yield made
    made.close()


def drain(live_fleet: LiveFleet, folder: str, extra: dict, *options: str) -> job.Job:
    """Run the part of the drain wrapper that works on the simulator."""
    play = live_fleet.folder / "play.yml"
    play.write_text(PLAYBOOK, encoding="utf-8")
    (live_fleet.folder / folder).mkdir()
    return job.run(live_fleet.folder / folder, play, live_fleet.inventory(*live_fleet.fleet.hosts, **VARS), extra, *options)


def test_a_job_drains_a_host_and_prints_each_line_of_progress_once(live_fleet: LiveFleet) -> None:
    planned = drain(live_fleet, "planned", answered("drain", ringfleet_target="h1"), "--check")
    assert (planned.rc, live_fleet.fleet.row("web").owner) == (0, "h1"), planned.output
    done = drain(live_fleet, "done", answered("drain", ringfleet_target="h1", ringfleet_partial="true", ringfleet_drain_deadline=1200))
    assert (done.rc, live_fleet.fleet.row("web").owner != "h1") == (0, True), done.output
    lines = [line for line in done.output.splitlines() if re.fullmatch(r"h1: .*; \d of 1 left", line)]
    assert re.fullmatch(r"h1: web -> h[23]: done; the host is drained; 0 of 1 left|h1: the host is drained; 0 of 1 left", lines[-1])
    assert [len(done.events_with_line(line)) for line in lines] == [1] * len(lines)


def test_an_invalid_variable_is_refused_and_nothing_moves(live_fleet: LiveFleet) -> None:
    done = drain(live_fleet, "refused", {"ringfleet_target": "h1", "ringfleet_partial": "perhaps"})
    assert (done.rc != 0, "ringfleet_partial must have the type bool, not str" in done.output) == (True, True)
    assert live_fleet.fleet.row("web").owner == "h1"
