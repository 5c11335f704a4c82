# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs seeds of the simulator: no rule may be violated, and a seed always gives the same run. See docs/contributing/simulator.md."""
from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
from simulator.fixtures.variants import variants
from simulator.seeded.scenario import KINDS, Scenario
from simulator.seeded.run import simulate
from simulator.seeded.random_scenario import scenario_of

# "make simulate" runs more. A seed takes about two seconds, so only the first few are not extended.
SEEDS, DATA_SEEDS, USUAL = 81, 20, 5
# A seed with a failover, moves and crashes.
REPLAYED = 47
# Kinds of events in the seeds with data.
DATA = (('moves', 'move_and_crash'), ('move_and_freeze_at_call', 'move_and_lose_answers'), ('loss', 'move', 'drain'), ('disk_lost', 'prune', 'restore', 'move'),
        ('job', 'neighbour', 'down', 'up', 'late_disk', 'clock'), ('job_on_target', 'namesake'))
# All kinds of events. A new kind whose weight is too small to occur would otherwise go unnoticed.
FAULTS = (
    'crash migrate freeze_at_call freeze_at_claim refuse_start loss loss_for_good reboot freeze_host freeze_watcher cut cut_off reads_fail '
    'writes_lost answers_lost node_down outage engine_down engine_mute slow clock guard_down user_stops user_starts user_pauses '
    'user_removes user_recreates user_runs_again user_duplicates user_runs_unmanaged pause lock drain drain_for_good').split()


@variants('seed', range(1, SEEDS), regular=range(USUAL))
def test_the_invariants_hold_in_every_seed(seed):
    assert simulate(seed).problem == ''


def test_a_user_can_deploy_on_a_host_that_was_reinstalled_after_the_faults():
    assert simulate(68603132).problem == ''


# Each kind of events has another unmarked seed, so that their fleets differ.
@pytest.mark.parametrize('about, seed', [pytest.param(about, seed, id='%s-%d' % (about[0], seed), marks=[pytest.mark.extended] * (seed != usual))
                                         for usual, about in enumerate(DATA, 1) for seed in range(1, DATA_SEEDS)])
def test_data_is_never_lost_and_never_old(about, seed):
    assert simulate(seed, about=('data', *about)).problem == ''


@pytest.mark.extended
def test_workloads_with_data_also_move_during_the_faults():
    # One move of each seed is the undisturbed one at the end.
    assert sum(dict(simulate(seed, about=('data', *about)).counts)['moves'] - 1 for about in DATA for seed in range(1, 7)) > 7


def test_a_seed_gives_the_same_run_again_with_a_trace():
    outcome = simulate(REPLAYED)
    assert simulate(REPLAYED, verbose=True).hash == outcome.hash
    # One move is the undisturbed one at the end.
    assert dict(outcome.counts)['moves'] > 1


@pytest.mark.extended
def test_a_seed_gives_the_same_run_in_every_process():
    outcome = simulate(REPLAYED)
    assert simulate(REPLAYED + 1).hash != outcome.hash
    tests = Path(__file__).resolve().parent.parent
    code = 'from simulator.seeded.run import simulate; print(simulate(%d).hash)' % REPLAYED
    for hashseed in ('1', '2'):
        environment = dict(os.environ, PYTHONHASHSEED=hashseed, PYTHONPATH=os.pathsep.join(
            [str(tests), *(str(tests.parent / folder) for folder in ('.cache', '.cache/vendor'))]))
        again = subprocess.run([sys.executable, '-c', code], env=environment, check=True, capture_output=True, text=True)
        assert again.stdout.strip() == outcome.hash


def test_every_kind_of_container_and_of_fault_occurs():
    scenarios = [scenario_of(seed) for seed in range(1, 2 * SEEDS)]
    assert {each.kind for scenario in scenarios for each in scenario.containers} == {name for name, kind in KINDS.items() if not kind.data}
    assert {scenario.size for scenario in scenarios} == {3, 4, 5, 6, 7}
    assert {event.what.replace(' ', '_') for scenario in scenarios for event in scenario.events} == set(FAULTS)


def test_the_command_prints_failing_seeds_and_a_summary(capsys, monkeypatch):
    from simulator import __main__ as command
    from simulator.seeded import run as run_module

    monkeypatch.setattr(run_module, 'scenario_of', lambda seed, about: Scenario(seed, 3, (), {}, (), 0.0))
    assert command.main(['--first', '7', '--seeds', '2', '--jobs', '1']) == 0
    assert capsys.readouterr().out.splitlines()[-1] == '2 seeds, 0 failed'
    monkeypatch.setattr(run_module, 'SETTLE_WITHIN_S', 20.0)
    monkeypatch.setattr(run_module, 'unsettled', lambda fleet, kinds: ['nothing is ever at rest'])
    assert command.main(['--first', '7', '--seeds', '1', '--jobs', '1']) == 1
    output = capsys.readouterr().out.splitlines()
    assert output[-1] == '1 seeds, 1 failed'
    assert 'seed 7 failed: not settled within 20 s: nothing is ever at rest' in output
    assert any(line.endswith(' -- not settled within 20 s: nothing is ever at rest') for line in output), 'the end of the trace is not printed'
