# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook drill, and the last plays of join and upgrade, on a simulated fleet."""

from __future__ import annotations

import pytest
import yaml

from simulator.fixtures.drill import settled
from simulator.live_fleet import FLEET, LiveFleet, playbook_text

HOSTS = ("h1", "h2", "h3")


@pytest.fixture
def live_fleet(tmp_path):
    made = LiveFleet(settled(), tmp_path)
    yield made
    made.close()


def ending_of(playbook, facts):
    """The play of a playbook that runs the drill, after the role member has set {host: (is new, has changed)}."""
    (play,) = [each for each in yaml.safe_load(playbook_text(playbook)) if each["name"].startswith("Try the")]
    remember = {"ansible.builtin.set_fact": {"member_is_new": "{{ facts[inventory_hostname][0] }}", "member_changed": "{{ facts[inventory_hostname][1] }}"}}
    return yaml.safe_dump([{"hosts": list(facts), "gather_facts": False, "vars": {"facts": facts}, "tasks": [remember]},
                           {**play, "vars": {**play.get("vars", {}), "maintenance_hosts": list(facts)}}])


def test_the_playbook_shows_each_step(live_fleet):
    code, output = live_fleet.play(playbook_text("drill"), "-e", "ringfleet_target=h3", hosts=HOSTS, **FLEET)
    assert (code, "changed=1" in output) == (0, False), output
    assert '"ok h3: move: from h1, with its data"' in output and "The drill of h3 at" in output


@pytest.mark.parametrize(("playbook", "facts", "fails"), [
    ("join", {"h1": [False, True], "h2": [False, True], "h3": [True, True]}, True), ("upgrade", {"h2": [False, False], "h3": [False, True]}, False)])
def test_a_failed_drill_fails_join_and_is_a_warning_after_upgrade(live_fleet, playbook, facts, fails):
    live_fleet.fleet["h3"].disk = 0
    code, output = live_fleet.play(ending_of(playbook, facts), hosts=HOSTS)
    assert (bool(code), "[WARNING]: The drill of h3" in output) == (fails, not fails), output
    assert "FAILED h3: prepare: its disk is full" in output
    assert live_fleet.fleet["h1"].call("drill.info")["hosts"] == ("h3",)


@pytest.mark.parametrize(("has_changed", "words"), [(False, ()), (True, ("--check",)), (True, ("-e", "ringfleet_drill=false"))])
def test_join_has_no_drill_without_a_change_in_check_mode_or_if_it_is_turned_off(live_fleet, has_changed, words):
    code, output = live_fleet.play(ending_of("join", {"h1": [False, has_changed]}), *words, hosts=HOSTS)
    assert (code, live_fleet.fleet["h1"].call("drill.info")["id"]) == (0, ""), output
