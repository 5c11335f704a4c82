# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The end of a seed: a move without any fault must succeed.

An aborted move violates no other rule, so a product that aborted every move would pass them all.
"""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.errors import RingfleetError
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration import state_machine
from ansible_collections.ringfleet.core.plugins.module_utils.names import UP

from simulator.fake_images import image_of
from simulator.invariants.data import DataRule
from simulator.invariants.safety import Violation
from simulator.seeded.data_actions import DataUsers
from simulator.seeded.scenario import KINDS
from simulator.seeded.user_actions import IMAGE

_NAME = "newcomer"
_LIMIT_S = 60
# A new workload cannot move before its host has measured it.
_MEASURED_S = 4
_UNFIT = ("sick", "crashing", "pinned")


def move_undisturbed(fleet, with_data):
    """Deploy a workload on a fleet that has settled, and move it. Raises Violation if that fails.

    The workload is new because users may have left the others in a state that forbids a move.
    """
    kind = fleet.chance.choice([each for each in KINDS.values() if each.data == with_data and each.name not in _UNFIT])
    source, target = fleet.chance.sample(fleet.members(), 2)
    data, answers = DataRule(fleet, {_NAME: kind}), []

    def fail(why):
        raise Violation(f"the undisturbed move of {_NAME} ({kind.name}) from {source.name} to {target.name} failed: {why}")

    def wait(condition, what):
        for _second in range(_LIMIT_S):
            fleet.run(1.0)
            data.check()
            if condition():
                return
        fail(f"{what} within {_LIMIT_S} s")

    def running():
        return [host for name in kind.containers(_NAME) for host, box in fleet.copies(name) if box["State"]["Status"] in UP]

    def runs_on(host):
        row = fleet.row(_NAME)
        return row is not None and row.owner == host.name and running() == [host] * len(kind.containers(_NAME))

    def ask():
        try:
            answers.append(source.call("move.ask", name=_NAME, target=target.name, by="a user"))
        except RingfleetError as exc:
            answers.append(exc)

    fleet.trace("--", f"undisturbed move of {_NAME} ({kind.name}) from {source.name} to {target.name}")
    # As "docker run" pulls it. A host that was reinstalled after the faults has no image.
    source.engine.add_image(image_of(IMAGE))
    DataUsers(fleet, {_NAME: kind}, None).run(source, _NAME)
    wait(lambda: runs_on(source), "the application was not adopted")
    fleet.tasks.spawn(source.name, ask, after=_MEASURED_S)
    wait(lambda: answers, "the request got no answer")
    if isinstance(answers[0], RingfleetError):
        fail(f"it was refused: {answers[0].message}")

    def move():
        return fleet.tables.moves[answers[0]["id"]]

    wait(lambda: move().source_step in state_machine.SOURCE_ENDS and not fleet.row(_NAME).move, "it did not end")
    if move().source_step != state_machine.CLEANED or state_machine.HEALTHY not in move().target_times:
        fail(f"{move().source_step}: {move().source_note or move().target_note}")
    if not runs_on(target):
        fail("the application does not run on the target alone")
