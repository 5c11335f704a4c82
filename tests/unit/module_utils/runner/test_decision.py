# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a container that is down is started."""
from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.model import STOPPED, WorkloadRow
from ansible_collections.ringfleet.core.plugins.module_utils.runner.decision import Action, Down, Stopper, decide

ORDINARY = WorkloadRow('db', 'h1')
EXCLUSIVE = replace(ORDINARY, exclusive=True)
ARRIVING = replace(EXCLUSIVE, move='7-1', move_to='h1')
CRASHED = Down('db', 'exited', Stopper.ITSELF, False, exit_code=1)


@pytest.mark.parametrize(('row', 'down', 'action'), [
    (ORDINARY, {}, Action.LEAVE),
    (ORDINARY, {'stopper': Stopper.UNKNOWN}, Action.LEAVE),
    (ORDINARY, {'stopper': Stopper.SHUTDOWN}, Action.START),
    (ORDINARY, {'has_failed_start': True}, Action.START),
    (replace(ARRIVING, exclusive=False), {'stopper': Stopper.SHUTDOWN}, Action.LEAVE),
    (EXCLUSIVE, {}, Action.START),
    (EXCLUSIVE, {'is_paced': True}, Action.WAIT),
    (EXCLUSIVE, {'state': 'running'}, Action.LEAVE),
    (EXCLUSIVE, {'stopper': Stopper.PERSON}, Action.LEAVE),
    (EXCLUSIVE, {'stopper': Stopper.GUARD, 'is_done': True, 'is_paced': True}, Action.START),
    (EXCLUSIVE, {'is_done': True}, Action.RECORD_STOP),
    (EXCLUSIVE, {'is_done': True, 'is_settled': False}, Action.WAIT),
    (EXCLUSIVE, {'exit_code': 0}, Action.START),
    (EXCLUSIVE, {'is_done': True, 'stopper': Stopper.SHUTDOWN}, Action.START),
    (EXCLUSIVE, {'is_done': True, 'stopper': Stopper.SHUTDOWN, 'has_just_ended': True}, Action.WAIT),
    (EXCLUSIVE, {'stopper': Stopper.SHUTDOWN, 'has_just_ended': True}, Action.START),
    (replace(EXCLUSIVE, desired_state=STOPPED), {}, Action.LEAVE),
    (replace(EXCLUSIVE, stopped=('db',)), {}, Action.LEAVE),
    (replace(ARRIVING, move_to='h2'), {}, Action.LEAVE),
    (ARRIVING, {}, Action.START),
    (ARRIVING, {'state': 'created'}, Action.LEAVE),
    (ARRIVING, {'is_done': True}, Action.WAIT)])
def test_the_action_depends_on_the_row_the_policy_and_the_cause_of_the_stop(row, down, action):
    assert decide(row, 'h1', replace(CRASHED, **down)) is action
