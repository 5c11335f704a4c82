# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Should this container run now? The only place that decides it. Pure.

Docker restarts ordinary containers by their restart policies, so the fleet starts only those that
Docker leaves down: after a shutdown, or after a start that failed. Exclusive containers have no
policy in Docker, because it would start them without a lease. The fleet restarts them as Docker
would have (engine/restart_policy.py).
"""

from __future__ import annotations

from dataclasses import dataclass
from enum import Enum

from ..model import RUNNING, WorkloadRow


class Stopper(Enum):
    """Who stopped a container."""

    # Only until its row has the stop.
    PERSON = 'person'
    FLEET = 'fleet'
    GUARD = 'guard'
    # Of Docker or of the host.
    SHUTDOWN = 'shutdown'
    ITSELF = 'itself'
    # No watcher saw the end, or the container has never run.
    UNKNOWN = 'unknown'


class Action(Enum):
    """What to do about a container."""

    START = 'start'
    # Decide again soon.
    WAIT = 'wait'
    LEAVE = 'leave'
    # Write to its row that it stays stopped, so that no other host starts it either.
    RECORD_STOP = 'record stop'


@dataclass(frozen=True)
class Down:
    """A container that does not run.

    ``is_done``: its restart policy under a lease would leave it down. ``has_failed_start``: Docker
    could not start it, and will not try again. ``is_settled``: its end is too long ago to be the
    begin of a shutdown. ``is_paced``: its pause after a crash is not over.
    """

    name: str
    state: str
    stopper: Stopper
    is_done: bool
    exit_code: int = 0
    has_failed_start: bool = False
    is_settled: bool = True
    is_paced: bool = False
    # Docker's events may still tell that it has ended by itself.
    has_just_ended: bool = False
    # Compose has created it, and has not started it; and Compose has had the time to do so.
    awaits_compose: bool = False
    is_given_up: bool = False
    # No other container of its application runs.
    is_alone: bool = True


def is_wanted(row: WorkloadRow, host: str, name: str, state: str) -> bool:
    """Whether a container of an application that ``host`` owns is down against its row."""
    if row.desired_state != RUNNING or name in row.stopped or state not in ('created', 'exited'):
        return False
    if row.exclusive and name in row.finished:
        # It has ended before the lease began.
        return False
    # A move starts its new containers itself, and gives them to Docker when they are healthy.
    return not row.move or row.exclusive and row.move_to == host and state == 'exited'


def decide(row: WorkloadRow, host: str, down: Down) -> Action:
    """The Action for a container of an application that ``host`` owns."""
    if not is_wanted(row, host, down.name, down.state) or down.stopper is Stopper.PERSON:
        return Action.LEAVE
    if down.awaits_compose:
        # Its migration may have failed. Only a person completes such a deployment.
        return Action.RECORD_STOP if down.is_given_up else Action.WAIT
    if not row.exclusive:
        is_left_down = down.has_failed_start or down.stopper is Stopper.SHUTDOWN
        if is_left_down:
            return Action.START
        has_finished = down.state == 'exited' and down.is_settled and (
            down.stopper is Stopper.ITSELF or down.stopper is Stopper.UNKNOWN and down.is_done)
        is_news = has_finished and down.name not in row.finished and not down.is_alone
        return Action.RECORD_STOP if is_news else Action.LEAVE
    if down.stopper is not Stopper.ITSELF:
        is_unclear = down.stopper is Stopper.SHUTDOWN and down.has_just_ended
        return Action.WAIT if down.is_done and is_unclear else Action.START
    if down.is_done:
        return Action.RECORD_STOP if down.is_settled and not row.move else Action.WAIT
    return Action.WAIT if down.is_paced else Action.START
