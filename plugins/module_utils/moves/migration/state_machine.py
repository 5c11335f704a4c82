# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of a move. Two pure functions, one for each side, return the next action for the present state.

Neither side keeps state in memory. Each reads the container's row (the authority), the other side's columns and its own engine, and takes the next
action. Every action can be repeated, so after a crash at any point the side reads the state again and continues.

    source                          row                         target
    plan, spec, index
    claim  ------------------------> move=M, move_to=target
                                                                 admit / decline
    send image (if requested)                                    pull or request the image
                                                                 create and compare
    copy data while it runs
    stop (stop-first)                                            start, healthy (start-first)
    copy the last changes of the data
                                     owner=target, epoch+1 <--- commit
                                                                 start, healthy (stop-first)
    clean up, event "moved"
                                     move='' <------------------ done, event "effective"

Commit and abort are conditional writes to the same row, so only one of them succeeds.
"""
from __future__ import annotations

from dataclasses import dataclass

from ...model import FAILOVER, START_FIRST, STOP_FIRST

# Steps that the source writes.
PLANNED = 'planned'
CLAIMED = 'claimed'
IMAGE_SENT = 'image sent'
COPYING = 'copying data'
COPIED = 'data copied'
STOPPED = 'stopped'
CLEANED = 'cleaned'
ABORTED = 'aborted'

# Steps that the target writes.
ADMITTED = 'admitted'
DECLINED = 'declined'
IMAGE_WANTED = 'image wanted'
IMAGE_READY = 'image ready'
CREATED = 'created'
STARTED = 'started'
FAILED = 'failed'
COMMITTED = 'committed'
HEALTHY = 'healthy'
UNHEALTHY = 'unhealthy'
STUCK = 'stuck'
DONE = 'done'
WITHDRAWN = 'withdrawn'

# Up to this size in bytes, data is copied only after the workload has stopped. Copying it twice would take longer.
SMALL = 1 << 20

NO_IMAGE = 'the image is not on %s, and no registry has it'

# Steps that the other side does not wait for.
MINOR = frozenset((PLANNED, COPYING, COPIED, ADMITTED, IMAGE_READY, STARTED))
SAME_ROW = ((CLAIMED, CREATED), (STOPPED, CREATED))  # Steps of source and target between the claim and the commit.
SOURCE_ENDS = (CLEANED, ABORTED)
TARGET_ENDS = (DONE, WITHDRAWN)


@dataclass(frozen=True)
class Copy:
    """This side's copy of the container, as its engine shows it.

    ``state``: absent, created, running (also restarting or paused), exited. ``health``: the health check's status: none, starting, healthy, unhealthy.
    ``healthy``: None until it is known. True if the health check passed or, without a health check, the copy has been running long enough.
    ``ran``: whether any of its processes has ever been started. ``complete``: whether all containers that should run do. ``containers``: their ids.
    ``is_partial``: somebody has removed some containers of a new copy.
    """
    id: str = ''
    state: str = 'absent'
    health: str = 'none'
    healthy: bool = None
    ran: bool = False
    complete: bool = False
    containers: tuple = ()
    is_partial: bool = False


@dataclass(frozen=True)
class Action:
    """What to do next, and why. For WAITS, ``reason`` completes the sentence "it waits for ..."."""
    name: str
    reason: str = ''
    # Of an ABORT: something has changed since the plan, so the target is not at fault.
    is_outdated: bool = False


# Actions of the source.
SEND_IMAGE, COPY, STOP, RECORD_STOPPED, GIVE_AWAY, ABORT, CLEAN, WITHDRAW, CLOSE = (
    'send image', 'copy data', 'stop', 'record stopped', 'give away', 'abort', 'clean', 'withdraw', 'close')
# Actions of the target.
ADMIT, GET_IMAGE, CREATE, START, COMMIT, RECORD_HEALTHY, RECORD_UNHEALTHY, FAIL, FINISH, REMOVE_COPY, GIVE_UP, LEAVE_UNCLAIMED = (
    'admit', 'get image', 'create', 'start', 'commit', 'record healthy', 'record unhealthy', 'fail', 'finish',
    'remove copy', 'give up', 'leave unclaimed')
# WAIT_FOR_OTHER ends with a step of the other host, which changes the move's row.
WAITS = WAIT, WAIT_FOR_OTHER = 'wait', 'wait for the other host'

# What the source waits for the target to do. Each has a deadline.
TO_ADMIT, TO_GET_IMAGE, TO_CREATE, TO_START, TO_COMMIT = (
    'admit the application', 'get the image', 'create the copy', 'start a healthy copy', 'take the application over')


def committed(plan, row):
    """Whether this move or a later one took effect: only a commit raises the epoch above the plan's.

    The source starts no second move of the workload while this one is open, but a failover may if the source goes down.
    """
    return row is not None and row.epoch > plan.epoch


def returned(plan, row):
    """Whether the target returned the workload to the source, because it could not run it after the commit."""
    return row is not None and (row.epoch, row.owner, row.instance) == (plan.epoch + 2, plan.source, plan.instance)


def took_effect(move):
    """Whether the MoveRow records that the copy became the workload. False if the target crashed between the commit and its record."""
    return not {COMMITTED, HEALTHY, UNHEALTHY, DONE}.isdisjoint(move.target_times)


def claimed(plan, row):
    """Whether the workload's row names this move as the open one."""
    return row is not None and row.move == plan.id


def source_action(plan, row, move, copy, overdue):
    """The source's next action.

    :param plan: MovePlan. :param row: WorkloadRow or None. :param move: MoveRow. :param copy: the source's Copy (``plan.instance``).
    :param overdue: why the source no longer waits for the target, or ''.
    """
    if move.source_step in SOURCE_ENDS:
        return Action(CLOSE)
    if returned(plan, row):
        return Action(WITHDRAW, 'returned by %s: %s' % (plan.target, move.target_note))
    if committed(plan, row):
        # Without the record of a cleanup that has removed the copy, a target that is stuck by now would return the workload.
        is_removed = copy.state == 'absent' and plan.mode != FAILOVER and not {HEALTHY, UNHEALTHY}.isdisjoint(move.target_times)
        if move.target_step in (HEALTHY, UNHEALTHY, DONE) or is_removed:
            return Action(CLEAN)
        if claimed(plan, row):
            return Action(WAIT_FOR_OTHER, '%s to report the health of the application' % plan.target)
        # The new copy was never reported healthy, so do not remove this one. The garbage collector removes it later, like any leftover copy.
        return Action(WITHDRAW, 'another move took the application over')
    if not claimed(plan, row):
        return Action(WITHDRAW, 'the move was never claimed' if move.source_step == PLANNED else 'aborted')
    if move.target_step in (DECLINED, FAILED):
        return Action(ABORT, '%s by %s: %s' % (move.target_step, plan.target, move.target_note))
    if overdue:
        return Action(ABORT, overdue)
    if plan.mode == FAILOVER:
        return _failover_action(plan, move, copy)
    if copy.state == 'absent':
        return Action(ABORT, 'the application vanished from its host')
    if move.target_step == IMAGE_WANTED and move.source_step != IMAGE_SENT:
        return Action(SEND_IMAGE)
    if plan.mode != START_FIRST and move.target_step == CREATED:
        # The data may have grown while the image was sent.
        small = plan.data_size <= SMALL and IMAGE_WANTED not in move.target_times
        if plan.data_size and not small and move.source_step not in (COPIED, STOPPED):
            return Action(COPY)
        if copy.state == 'running':
            return Action(STOP)
        if move.source_step != STOPPED:
            return Action(RECORD_STOPPED)
    return Action(WAIT_FOR_OTHER, '%s to %s' % (plan.target, waiting_for(plan, move)))


def _failover_action(plan, move, copy):
    """The action before the commit of a failover. If the source is down, the coordinator has no copy to stop and cannot send the image."""
    if plan.source_lives and copy.state == 'running':
        return Action(ABORT, 'the application was started again')
    if plan.data and not plan.exclusive and copy.state == 'running':
        return Action(ABORT, 'its host is back, and runs it with newer data')
    if move.target_step == IMAGE_WANTED and not plan.source_lives:
        return Action(ABORT, NO_IMAGE % plan.target)
    if move.target_step == IMAGE_WANTED and move.source_step != IMAGE_SENT:
        return Action(SEND_IMAGE)
    if plan.source_lives and move.target_step == CREATED and move.source_step != STOPPED:
        return Action(GIVE_AWAY)
    return Action(WAIT_FOR_OTHER, '%s to %s' % (plan.target, waiting_for(plan, move)))


def target_action(plan, row, move, copy, image_there, image_arrived, again=False, hopeless=False, overdue=False):
    """The target's next action.

    :param copy: the Copy that this move created on the target.
    :param image_there: the engine has the image under its name. :param image_arrived: the image from the source is complete on disk.
    :param again: a stuck move may be retried now. :param hopeless: it has been retried for long enough.
    :param overdue: the target has waited for the claim for long enough.
    """
    if move.target_step in TARGET_ENDS:
        return Action(CLOSE)
    if returned(plan, row):
        return Action(REMOVE_COPY)
    if committed(plan, row):
        return _after_commit(plan, row, move, copy, again, hopeless)
    if not claimed(plan, row):
        # The target admits a workload only after the claim. If the claim is gone, the source has aborted the move.
        if move.target_step or move.source_step == ABORTED:
            return Action(REMOVE_COPY)
        # A move is claimed right after it was planned. A coordinator that could not claim it, because the lost host returned, may never end it.
        return Action(LEAVE_UNCLAIMED, 'the move was never claimed') if overdue else Action(WAIT_FOR_OTHER, 'the source to claim the application')
    if move.target_step in (DECLINED, FAILED):
        return Action(WAIT_FOR_OTHER, 'the source to abort the move')
    if not move.target_step:
        return Action(ADMIT)
    if copy.state == 'absent':
        if (plan.mode == STOP_FIRST or plan.source_lives and plan.data) and CREATED in move.target_times:
            # A new one would not have what the source has copied so far.
            return Action(FAIL, 'the new copy was removed while its data arrived')
        if not image_there:
            if move.target_step == IMAGE_WANTED and not image_arrived:
                return Action(WAIT_FOR_OTHER, 'the source to send the image')
            return Action(GET_IMAGE)
        return Action(CREATE) if move.target_step == IMAGE_READY else Action(GET_IMAGE)
    if move.target_step in (ADMITTED, IMAGE_WANTED, IMAGE_READY) or not move.instance:
        # The target crashed after it created the copy and before it recorded that. CREATE checks the copy again and records it.
        return Action(CREATE)
    if copy.is_partial:
        return Action(FAIL, 'a container of the new copy was removed')
    if plan.mode == START_FIRST:
        if copy.state == 'created':
            return Action(START)
        if copy.healthy is False:
            return Action(FAIL, 'the copy is not healthy (%s, health check: %s)' % (copy.state, copy.health))
        return Action(COMMIT) if copy.healthy else Action(WAIT, 'the copy to become healthy')
    if plan.data and (copy.ran or copy.state != 'created'):
        return Action(FAIL, 'somebody has started a container that uses its data during the copy')
    if plan.mode == FAILOVER and (plan.exclusive or plan.source_lives or plan.data):
        return Action(COMMIT) if move.source_step == STOPPED or not plan.source_lives else Action(WAIT_FOR_OTHER, 'the source to give it away')
    if plan.mode == FAILOVER:
        # Do not wait until the copy is healthy: the workload runs nowhere else.
        return Action(START) if copy.state == 'created' else Action(COMMIT)
    return Action(COMMIT) if move.source_step == STOPPED else Action(WAIT_FOR_OTHER, 'the source to stop its copy')


def _after_commit(plan, row, move, copy, again, hopeless):
    reported = move.target_step in (HEALTHY, UNHEALTHY)
    if not claimed(plan, row):
        # The row of a released workload names no instance, like a copy that was never created.
        current = copy.id and copy.id == row.instance
        if not current and not reported and move.target_step != COMMITTED:
            # Another move took the workload over before this one was committed.
            return Action(REMOVE_COPY)
        if not current or reported:
            return Action(FINISH)
        # A failover began after the commit and was aborted. This copy is still the workload and must run.
        return _start_and_report(plan, copy)
    if copy.state == 'absent' and move.target_step == STUCK and hopeless and move.source_step != CLEANED:
        # The source may still have its copy, and would wait forever for the health of the new one.
        return Action(GIVE_UP, move.target_note)
    is_partial = copy.is_partial and {HEALTHY, UNHEALTHY}.isdisjoint(move.target_times)
    if (copy.state == 'absent' or is_partial) and (move.target_step != STUCK or again):
        # The copy was removed during the move, or a prune has removed a service that waited for its start. The source's copy may be gone too.
        return Action(CREATE)
    if is_partial:
        return Action(RECORD_UNHEALTHY, move.target_note) if hopeless else Action(WAIT, 'the next attempt to recreate a container, which vanished')
    if copy.state != 'absent' and copy.id != row.instance:
        return Action(COMMIT)
    if copy.state == 'created' and plan.running and move.target_step == STUCK and not again and move.source_step != CLEANED:
        return Action(WAIT, 'the next attempt to start its containers')
    if copy.state == 'created' and plan.running and (move.target_step != STUCK or move.source_step != CLEANED) and not (
            (plan.replacement or plan.mode == FAILOVER) and reported):
        # Also after the source has cleaned up: a recreated copy has never run.
        return Action(START)
    if move.source_step == CLEANED and (reported or move.target_step == STUCK):
        return Action(FINISH)
    if copy.state == 'absent':
        return Action(WAIT, 'the next attempt to recreate the copy, which vanished')
    if move.target_step == HEALTHY or (move.target_step == UNHEALTHY and not copy.healthy):
        return Action(WAIT_FOR_OTHER, 'the source to clean up')
    return _start_and_report(plan, copy)


def _start_and_report(plan, copy):
    """The actions between the commit and the report of the workload's health."""
    if not plan.running:
        return Action(RECORD_HEALTHY)
    if copy.state == 'created':
        return Action(START)
    if copy.healthy:
        return Action(RECORD_HEALTHY)
    if copy.healthy is False:
        return Action(RECORD_UNHEALTHY, '%s, health check: %s' % (copy.state, copy.health))
    return Action(WAIT, 'the application to become healthy')


def waiting_for(plan, move):
    """What the source waits for the target to do: one of the TO_ constants."""
    if not move.target_step:
        return TO_ADMIT
    if move.target_step in (ADMITTED, IMAGE_WANTED):
        return TO_GET_IMAGE
    if move.target_step == IMAGE_READY:
        return TO_CREATE
    if plan.mode == START_FIRST:
        return TO_START
    return TO_COMMIT


def outcome(plan, row, move):
    """The move's outcome: open, committed, done, unhealthy (the workload moved but is not healthy) or aborted.

    :param row: WorkloadRow; may be None if both sides have ended.
    """
    if move.source_step == ABORTED:
        return 'aborted'
    # A target that went down after the commit never reports its end. Its workloads were rescheduled meanwhile.
    overtaken = row is not None and row.epoch > plan.epoch + 1
    if move.source_step == CLEANED and (move.target_step in TARGET_ENDS or overtaken):
        if UNHEALTHY in move.target_times and HEALTHY not in move.target_times:
            return UNHEALTHY
        return 'done' if HEALTHY in move.target_times or move.target_step == DONE else 'aborted'
    if committed(plan, row) and row.move in ('', plan.id):
        return 'committed'
    return 'open'
