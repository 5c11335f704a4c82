# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""People and faults that overlap. See docs/contributing/stories.md."""

from __future__ import annotations

from simulator.fixtures.variants import variants
from simulator.seeded.run import simulate
from simulator.stories.story import ACTIONS, FAULTS, plot_of

SEEDS = range(1, 31)
# A new copy arrives on a host that lacks the image; a rollback creates a job that was removed; the containers of an interrupted
# deployment are removed; Watchtower never creates the next container, and the rest moves; a bad version moves with a finished job.
RARE = (5100, 5168, 5922, 6061, 6830)


@variants("seed", (*SEEDS, *RARE), regular=range(4))
def test_no_story_breaks_a_rule(seed):
    outcome = simulate(seed, about=("stories",))
    assert outcome.problem == "", "\n".join(outcome.lines)


def test_every_action_and_fault_occurs():
    scenes = [scene for seed in SEEDS for scene in plot_of(seed)[2]]
    assert {each for actions, *_rest in scenes for each in actions} >= set(ACTIONS)
    assert {fault for _actions, _gap_s, fault, *_when in scenes} == set(FAULTS)
