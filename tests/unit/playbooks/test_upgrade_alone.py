# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Two runs of the playbooks upgrade and reboot at the same time never take two hosts down."""

from __future__ import annotations

import json
import pathlib
import sys
from collections.abc import Iterator

import pytest
from simulator.fixtures.adoption import fleet_of_three
from simulator.live_fleet import CARE, FLEET, LiveFleet

from gates.part import ROOT

pytestmark = pytest.mark.extended

COMMAND = (f"env PYTHONPATH={ROOT / '.cache'} {sys.executable} -m "
           "ansible_collections.ringfleet.core.plugins.module_utils.cli.main")
# Announces the restart of h1 after the first check of this run.
FASTER = """socket=$1
shift
[ "$1" = away ] && {command} --socket {folder}/h1.sock away --for 1200
exec {command} --socket "$socket" "$@"
"""
INSTALL = """
- name: Note who is in maintenance
  ansible.builtin.shell: "{command} --socket {{{{ simulator_socket }}}} --json hosts > {folder}/during"
  failed_when: false
- ansible.builtin.fail: {{msg: no space left}}
  when: fails | default(false)
"""
PLAY = CARE.format(playbook="upgrade").replace(
    "when: inventory_hostname == fleet_speaker", "when: inventory_hostname == 'h3'")


@pytest.fixture
def upgrading(tmp_path: pathlib.Path) -> Iterator[LiveFleet]:
    """A healthy fleet. The upgrade of a host only notes the state of the fleet in ``during``."""
    fleet = fleet_of_three()
    fleet.run(30)
    made = LiveFleet(fleet, tmp_path)
    (tmp_path / "install.yml").write_text(
        INSTALL.format(command=COMMAND, folder=tmp_path), encoding="utf-8")
    yield made
    made.close()


def upgrade(live: LiveFleet, command: str = COMMAND + " --socket", **more: object) -> tuple[int, str]:
    """Upgrade h3."""
    asked = {"maintenance_command": f"{command} {{{{ simulator_socket }}}}", "maintenance_before": 6,
             "maintenance_install": str(live.folder / "install.yml"), "maintenance_witness": "h3", **more}
    return live.play(PLAY, "-e", json.dumps(asked), hosts=("h1", "h2", "h3"), **FLEET)


def away(live: LiveFleet) -> list[str]:
    hosts = live.fleet["h2"].call("host.info")["hosts"]
    return [each["host"] for each in hosts if each["maintenance_s"]]


def test_others_see_that_a_host_is_being_upgraded(upgrading: LiveFleet) -> None:
    code, output = upgrade(upgrading)
    assert code == 0, output
    during = json.loads((upgrading.folder / "during").read_text(encoding="utf-8"))
    assert [each["host"] for each in during["hosts"] if each["maintenance_s"]] == ["h3"]
    assert away(upgrading) == []


def test_an_upgrade_ends_if_another_run_was_faster(upgrading: LiveFleet) -> None:
    script = upgrading.folder / "command.sh"
    script.write_text(FASTER.format(command=COMMAND, folder=upgrading.folder), encoding="utf-8")
    code, output = upgrade(upgrading, f"sh {script}")
    assert (code != 0, "h1 is in maintenance, perhaps for another run" in output) == (True, True), output
    assert not (upgrading.folder / "during").exists()
    assert away(upgrading) == ["h1"]


def test_no_maintenance_is_left_after_a_failed_upgrade(upgrading: LiveFleet) -> None:
    code, output = upgrade(upgrading, fails=True)
    assert (code != 0, "no space left" in output) == (True, True), output
    assert away(upgrading) == []


def test_another_host_ends_the_maintenance_if_the_new_watcher_does_not_start(upgrading: LiveFleet) -> None:
    script = upgrading.folder / "command.sh"
    script.write_text(f'[ "$2" = back ] && [ -z "$3" ] && exit 1\nexec {COMMAND} --socket "$@"\n', encoding="utf-8")
    code, output = upgrade(upgrading, f"sh {script}", fails=True, maintenance_witness="h2")
    assert (code != 0, "no space left" in output) == (True, True), output
    assert away(upgrading) == []
