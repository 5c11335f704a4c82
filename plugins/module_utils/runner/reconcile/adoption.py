# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ownership of workloads: adopts and releases the workloads of this host. Each decision is one conditional write.

A workload belongs to the owner in its row. ``status_of`` compares a workload on this host with its row, and is pure.
"""
from __future__ import annotations

from dataclasses import dataclass, replace

from ...cluster import record
from ...cluster.events import ADOPTED, RELEASED
from ...cluster.locks.lock import released
from ...cluster.scheduler.placement_labels import priority, replaces
from ...cluster.takeover import is_replacing, taken_over
from ...cluster.workload_status import ADOPT, COPY, DUPLICATE, LEFTOVER, MOVING, OURS, REPLACED, REPLACES, VERSION
from ...engine.failover_label import has_lease
from ...errors import Conflict
from ...model import RUNNING, STOPPED, WorkloadRow
from ...moves.migration.request import open_move_of
from ...names import LABEL_MOVE, UP, is_replica

# Arguments: the workload, and twice this host.
REFUSAL = ('Application %s is not adopted: host %s is being drained or has left the fleet. Start the application on another host, or '
           'use this one again: ringfleet undrain %s')


@dataclass(frozen=True)
class LocalWorkload:
    """A managed container on this host, as its engine and its labels describe it.

    ``replaces``: whether it may replace the workload of its name on another host. ``spec_hash``: hash of its stored creation request, '' if it
    cannot be stored, None while it is being inspected. ``has_failed``: it has crashed or could not start
    right after its deployment.
    """
    name: str
    instance: str
    running: bool
    move: str
    image: str
    priority: int = 0
    exclusive: bool = False
    replaces: bool = False
    spec_hash: str = ''
    has_failed: bool = False
    # It is exclusive only because its former version was.
    is_lease_ending: bool = False
    # As workloads.idle.untouched_by.
    untouched: tuple = ()
    # The names of its containers.
    names: tuple = ()


def local_workload(summary, row):
    """LocalWorkload of a Workload and its row. A container that the engine is restarting counts as running."""
    return LocalWorkload(summary.name, summary.id, summary.state in UP, summary.labels.get(LABEL_MOVE, ''), summary.image, priority(summary.labels),
                         has_lease(summary.labels, row), replaces(summary.labels), names=tuple(each.name for each in summary.containers))


def _removed_jobs(row, names):
    """The finished jobs of a WorkloadRow that have no container any more. A rollback creates them again, and must not run them."""
    return tuple(name for name in row.finished if name not in names and name not in row.failed)


def recovery_of(row):
    """The label of a move on the containers that replace the missing ones of a WorkloadRow (runner/reconcile/recreate_missing.py)."""
    return 'recovery-%d-%s' % (row.epoch, row.instance[:12])


def status_of(local, row, host, placement=None):
    """The status of a LocalWorkload on ``host``, as in cluster/workload_status.py, or RELEASED.

    A copy that a move created is not adopted by itself: the row says whether the move took effect. An instance that its user released is not
    adopted again, even if the name has another owner later. Another instance of the same name is.

    :param placement: this host's Placement of that name, or None.
    """
    known = placement is not None and placement.instance == local.instance
    if row is not None and row.owner == host and row.instance == local.instance:
        return OURS
    if placement is not None and placement.gave_up(local.instance):
        return RELEASED
    if row is None:
        return ADOPT
    if not row.owner:
        return _status_without_owner(local, row, known and placement.epoch <= row.epoch)
    deployed = local.replaces and local.running and not local.move and local.exclusive == row.exclusive
    if row.owner != host and known:
        return REPLACED if is_replacing(row) and row.previous == host else LEFTOVER
    if row.owner != host:
        return COPY if local.move else REPLACES if deployed else DUPLICATE
    if row.move:
        # Deployed once more while the copy on the old host may still run: the newest version has to wait for that copy too.
        return REPLACES if deployed and is_replacing(row) else MOVING
    return COPY if local.move else VERSION


def _status_without_owner(local, row, outdated):
    """The same for a workload that no host owns. :param outdated: this instance was the fleet's workload in an earlier epoch."""
    if row.desired_state == RELEASED and row.instance == local.instance:
        return RELEASED
    if outdated:
        return LEFTOVER
    # Copies that moves left behind must not take the name of a workload that its user released.
    return COPY if local.move and (row.desired_state == RELEASED or row.move == local.move) else ADOPT


def was_elsewhere(local, row, host, placement):
    """Whether a workload without an owner was last on another host, and no one has handed this instance over to the fleet. A replica never was."""
    handed_over = placement is not None and placement.instance == local.instance
    return row is not None and row.previous not in ('', host) and not handed_over and not is_replica(local.name)


class Adoption:
    """Writes the rows of this host's workloads. Every method returns the new row, or None if another host changed the row first."""

    def __init__(self, store, events, host, key):
        self._key = key
        self._store = store
        self._events = events
        self._host = host

    def adopt(self, local, row):
        """Make this host the owner of a workload."""
        # A row without an owner has a lock only if a migration has put it there.
        locked_by, locked_for, locked_until = (row.locked_by, row.locked_for, row.locked_until) if row else ('', '', 0)
        # A replica that the fleet has started may have crashed since.
        should_run = local.running or local.has_failed or is_replica(local.name) and bool(local.move)
        after = WorkloadRow(name=local.name, owner=self._host, epoch=(row.epoch if row else 0) + 1,
                            instance=local.instance, spec_hash=local.spec_hash, image=local.image,
                            locked_by=locked_by, locked_for=locked_for, locked_until=locked_until,
                            desired_state=RUNNING if should_run else STOPPED, priority=local.priority, exclusive=local.exclusive)
        if row:
            after = replace(after, revision=row.revision, good=row.good, watch=row.watch, finished=_removed_jobs(row, local.names))
        # Nobody knows what has happened to the data while it had no owner.
        made = self._swap(row, record.revised(after, True))
        if made is not None:
            self._events.send(ADOPTED, local.name)
        return made

    def new_version(self, local, row):
        """The user recreated a workload of this host. Without a ``spec_hash``, the row keeps its own and the change stays open."""
        stopped, finished = (tuple(name for name in names if name in local.untouched) for names in (row.stopped, row.finished))
        after = replace(row, instance=local.instance, image=local.image, moved_for='', priority=local.priority, exclusive=local.exclusive,
                        stopped=stopped, finished=finished + _removed_jobs(row, local.names),
                        failed=tuple(name for name in row.failed if name in stopped + finished),
                        desired_state=RUNNING if local.running or local.has_failed else STOPPED,
                        change=row.change if row.change == record.DEPLOYMENT else record.NEW_CONTAINERS)
        return self._swap(row, after if local.spec_hash is None else record.closed(self._store, self._key, after, local.spec_hash))

    def open_change(self, row, change):
        """A person is changing the containers of a workload with plain Docker. What is being removed must not start elsewhere."""
        if change == record.REMOVAL:
            return self._swap(row, replace(row, change=change, desired_state=STOPPED))
        # Successors of what was removed run.
        after = replace(row, desired_state=RUNNING, stopped=(), failed=()) if row.change == record.REMOVAL else row
        return self._swap(row, replace(after, change=change))

    def take_over(self, local, row):
        """The user deployed a workload here: it replaces the one on another host."""
        made = self._swap(row, taken_over(row, local, self._host))
        if made is not None:
            self._events.send(ADOPTED, local.name, detail='it replaces the one on %s' % made.previous)
        return made

    def settle(self, row):
        """The copy that was replaced has stopped, so the new one may start."""
        return self._swap(row, replace(row, move='', move_to=''))

    def set_exclusive(self, row, exclusive):
        """Record whether the workload runs only under a lease."""
        return self._swap(row, replace(row, exclusive=exclusive))

    def set_spec(self, row, spec_hash):
        """Name the stored creation request of a workload, which ends its change."""
        return self._swap(row, record.closed(self._store, self._key, row, spec_hash))

    def set_desired_state(self, row, desired_state, stopped, failed=(), finished=()):
        """The user stopped or started a workload or some of its containers. They keep that state on every host."""
        return self._swap(row, replace(row, desired_state=desired_state, stopped=stopped, failed=failed, finished=finished))

    def release(self, row, detail=''):
        """The user removed a workload. Its row and epoch stay, without an owner. Its last host may still have its volumes."""
        made = self._swap(row, released(replace(row, owner='', instance='', previous=row.owner, change='')))
        if made is not None:
            self._events.send(RELEASED, row.name, detail=detail)
        return made

    def give_up(self, row):
        """The user released a workload, which keeps running where it is."""
        made = self._swap(row, released(replace(row, owner='', previous=row.owner, desired_state=RELEASED, change='')))
        if made is not None:
            self._events.send(RELEASED, row.name, detail='it keeps running on %s, unmanaged' % row.owner)
        return made

    def forget_instance(self, row):
        """The containers of a released workload were removed."""
        return self._swap(row, replace(row, instance=''))

    def offer(self, row):
        """The user hands a released workload over again. Its host will adopt it like a new one."""
        return self._swap(row, replace(row, instance='', desired_state=RUNNING))

    def drop_wrong_placement(self, name):
        """Another host adopted the name first. With the index as it is, the workload here would be stopped as a leftover copy."""
        now = self._store.read(WorkloadRow, name)
        if now is not None and now.owner not in ('', self._host):
            self._store.drop_placement(self._host, name)

    def _swap(self, before, after):
        try:
            return self._store.swap(before, after)
        except Conflict:
            # The next pass reads the new row.
            return None


class DesiredState:
    """Writes the desired states of this host's workloads.

    :param adoption: runner.reconcile.adoption.Adoption.
    """

    def __init__(self, store, adoption, host, last_pass):
        self._store = store
        self._adoption = adoption
        self._host = host
        self._last_pass = last_pass

    def record_stop(self, workload, name, has_failed, has_finished):
        """Record that a container of a Workload stays stopped. :param has_finished: it has ended by itself."""
        rows = self._last_pass.view.rows
        # Without a lease, the fleet restarts nothing. The row only keeps other hosts from starting it.
        stopped = (name,) if rows[workload.name].exclusive or not has_finished else ()
        self.write(rows, workload, stopped, failed=(name,) * has_failed, finished=(name,) * has_finished)
        self._last_pass.dirty = True

    def write(self, rows, workload, stopped=(), waiting=frozenset(), failed=(), started=(), finished=()):
        """Write the desired state of a Workload and its containers, by their present states. Returns False if the next pass must try again.

        :param rows: {workload: WorkloadRow}, updated with the new row. :param stopped: names of containers that their user has stopped.
        :param waiting: names of containers that are down only because they wait for their start.
        :param failed: those of ``stopped`` that have failed. :param started: those that count as up, because they were started.
        :param finished: names of containers that have ended by themselves, and stay down.
        """
        row = self._store.read(WorkloadRow, workload.name)
        if row is None or (row.owner, row.instance) != (self._host, workload.id):
            return True
        known = {*row.stopped, *stopped} if len(workload.containers) > 1 else set()
        ended = [each.name for each in workload.containers if each.state not in UP and each.name not in started]
        down = tuple(name for name in ended if name in known)
        failed = tuple(name for name in ended if name in (failed if name in (*stopped, *finished) else row.failed))
        # The guard stops all containers of an exclusive project if the lease runs out. That is not the wish of its user.
        fenced = row.exclusive and known and {each.name for each in workload.containers} - known - waiting
        desired_state = RUNNING if workload.state in UP or started or fenced else STOPPED
        finished = tuple(name for name in ended if name in (*row.finished, *finished) and len(workload.containers) > 1)
        finished += _removed_jobs(row, [each.name for each in workload.containers])
        if not (stopped or started):
            desired_state = row.desired_state
        if (row.desired_state, row.stopped, row.failed, row.finished) == (desired_state, down, failed, finished):
            return True
        # Wait for the end of a move: after a restart the watcher cannot tell its own stop for the move from a user's.
        moving = row.move or stopped and open_move_of(self._store, self._host, workload.name)
        made = self._adoption.set_desired_state(row, desired_state, down, failed, finished) if not moving else None
        rows[workload.name] = made or row
        return made is not None
