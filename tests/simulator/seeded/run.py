# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs one seed, from its scenario to its outcome."""
from __future__ import annotations

import traceback
from dataclasses import dataclass
from unittest import mock

from ansible_collections.ringfleet.core.plugins.module_utils.failover import reschedule
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.aborts import deadlines

from simulator.data_history import DataHistory
from simulator.seeded import power_history
from simulator.seeded.faults import Faults
from simulator.invariants.data import DataRule
from simulator.invariants.safety import Violation
from simulator.invariants.progress import ProgressRule
from simulator.invariants.final_state import unsettled
from simulator.seeded.scenario import CALM_S, KINDS, Scenario
from simulator.seeded.random_scenario import scenario_of
from simulator.seeded.replica_history import ReplicaHistory
from simulator.seeded.undisturbed_move import move_undisturbed
from simulator.seeded.world import SeededFleet
from simulator.stories import story as stories
from simulator.stream_history import StreamHistory
from simulator.way_back.story import Story

# The fleet must settle within this many virtual seconds after the last fault, and stay settled for a while.
SETTLE_WITHIN_S = 240.0
SETTLED_FOR_S = 12
# Timeouts of the source of a move: shorter than in reality, so that frozen hosts exceed them.
_SOURCE_WAITS = {'_ADMISSION_S': 6.0, '_CREATION_S': 8.0, '_COMMIT_S': 6.0, '_MARGIN_S': 4.0}


@dataclass(frozen=True)
class Outcome:
    """The result of a seed. ``problem`` is '' if no rule was violated. ``counts``: ((name, number), ...) of moves, failovers and so on."""
    seed: int
    problem: str
    hash: str
    seconds: float
    counts: tuple
    lines: tuple = ()


def simulate(seed, verbose=False, about=()):
    """Run a seed. Returns its Outcome, which is the same on every machine.

    :param about: see random_scenario.scenario_of; with 'replicas' or 'power', see replica_history.py and power_history.py; with 'ledger', see
        simulator/data_history.py; with 'wal', see simulator/stream_history.py; with 'history', see simulator/way_back/; with 'stories', see simulator/stories/.
    """
    if 'history' in about or 'stories' in about:
        story = Story(seed) if 'history' in about else stories.Story(seed)
        problem = story.problem()
        return Outcome(seed, problem, '', story.seconds, (('steps', len(story.steps)),), tuple(story.told))
    if 'ledger' in about or 'wal' in about:
        history = DataHistory(seed) if 'ledger' in about else StreamHistory(seed)
        problem = history.problem()
        return Outcome(seed, problem, '', history.seconds, (('steps', len(history.told)),), tuple(history.told))
    with mock.patch.multiple(deadlines, **_SOURCE_WAITS), mock.patch.multiple(reschedule, _AGAIN_S=8.0):
        if 'replicas' in about:
            return _simulated(Scenario(seed, 3 + seed % 2, (), {}, (), 0.0), verbose, lambda fleet, faults, _scenario: ReplicaHistory(fleet, faults).run())
        if 'power' in about:
            return _simulated(power_history.scenario_of(seed), verbose, lambda *parts: power_history.PowerHistory(*parts).run())
        return _simulated(scenario_of(seed, about), verbose, _run)


def _simulated(scenario, verbose, run):
    seed = scenario.seed
    fleet = SeededFleet(seed, scenario.size, verbose)
    faults = Faults(fleet, scenario)
    fleet.trace('--', 'seed %d: %d hosts; %s' % (seed, scenario.size, ', '.join(
        '%s (%s) on %s' % (each.name, each.kind, each.host) for each in scenario.containers)))
    begun = fleet.time.now
    try:
        run(fleet, faults, scenario)
        problem = ''
    except Violation as exc:
        problem = str(exc)
    except Exception as exc:  # pylint: disable=broad-except
        # A bug of the product or of the simulator fails the seed, too.
        problem = '%s: %s (%s)' % (type(exc).__name__, exc, ''.join(map(str, traceback.extract_tb(exc.__traceback__, limit=-1))))
    if problem:
        fleet.trace('--', problem)
    seconds = fleet.time.now - begun
    fleet.tasks.end()
    counts = (('moves', fleet.safety.moves), ('failovers', fleet.safety.failovers), ('leases that ran out', fleet.safety.takeovers),
              ('crashes', sum(host.crashes for host in fleet.hosts.values())))
    return Outcome(seed, problem, fleet.hash(), seconds, counts, tuple(fleet.lines))


def _run(fleet, faults, scenario):
    for host in fleet.hosts.values():
        fleet.tasks.at(fleet.time.now + fleet.chance.random(), host.boot)
    for container in scenario.containers:
        fleet.tasks.at(fleet.time.now + 1 + fleet.chance.random() * 3, lambda container=container: faults.run(container))
    for event in scenario.events:
        fleet.tasks.at(fleet.time.now + CALM_S + event.at, lambda event=event: faults.do(event))
    kinds = {each.name: KINDS[each.kind] for each in scenario.containers}
    data = DataRule(fleet, kinds)
    _run_faults(fleet, data, CALM_S + scenario.seconds)
    faults.heal(for_good=True)
    _settle(fleet, data, kinds)
    if faults.bring_back():
        _settle(fleet, data, kinds)
    move_undisturbed(fleet, with_data=any(kind.data for kind in kinds.values()))


def _settle(fleet, data, kinds):
    quiet, why = 0, []
    for _second in range(int(SETTLE_WITHIN_S)):
        fleet.run(1.0)
        data.check()
        why = unsettled(fleet, kinds)
        quiet = 0 if why else quiet + 1
        if quiet >= SETTLED_FOR_S:
            return
    raise Violation('not settled within %d s: %s' % (SETTLE_WITHIN_S, '; '.join(why) or 'the state keeps changing'))


def _run_faults(fleet, data, seconds):
    progress, end = ProgressRule(fleet), fleet.time.now + seconds
    while fleet.time.now < end:
        fleet.run(min(1.0, end - fleet.time.now))
        progress.check()
        data.check()
