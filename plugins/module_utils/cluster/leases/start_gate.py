# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The start gate: the step that an exclusive workload takes before runner/starter.py starts it, and before this host adopts it.

Why two copies never run at once: this host starts a copy only after the following steps, in this order.

1. The lease is valid, and its term is noted. (Or the fleet has no leases, and no host takes anything over.)
2. A serial read of the container's row names this host and this copy, and no move takes the container away.
3. This host has changed the row since it last acquired the lease. A takeover that was decided before, while the lease was marked as expired, can then
   no longer be applied, because it names the nonce that it read.
4. The guard has acknowledged that it stops this copy at the fence deadline of the lease.

A takeover (moves/migration/planner.py) *first* reads the container's row, then sees in a serial read of the host's row that the lease is expired, and then
claims the container by a conditional write with the nonce of the first read. If the old host regained its lease meanwhile, it wrote the row in step 3:

- before that first read: then the second read shows a lease that is not expired;
- or between the first read and the claim: then the claim fails;
- or after the claim: then the write of step 3 fails, and step 2 finds the move.

The target commits by a conditional write after the claim, and starts its copy at its own gate, under its own lease.

A start that was allowed in time and carried out late is stopped by the guard: after the deadline it kills everything that runs under an id that it
knows. Before an expired lease is regained, all these ids are blocked, and starts under way have ended (Lease.starting).
"""
from __future__ import annotations

from ...engine.create_request import name_of
from ...engine.labels import NO, standby_s
from ...engine.restart_policy import for_docker, in_docker
from ...errors import Conflict, NoSuchContainer
from ...model import WorkloadRow
from ...names import UP
from ..takeover import in_words, is_replacing

GUARD = 'the guard has not acknowledged the container yet'


class StartGate:
    """No method waits: each returns '' if it succeeded, otherwise a text, and is to be called again.

    ``ensure_stopped`` and the blocking methods return what completes the sentence "it waits for ...", all others return a reason.

    ``ident`` is the id of a Workload. The guard knows its containers only.

    :param lease: cluster.leases.lease.Lease. :param fencing: cluster.leases.fencing.Fencing.
    """

    def __init__(self, host, store, workloads, lease, fencing, log):
        self._host = host
        self._store = store
        self._workloads = workloads
        self._lease = lease
        self._fencing = fencing
        self._log = log

    def ready(self):
        """Why this host cannot run exclusive workloads now, or ''. Also requests the lease."""
        self._lease.require()
        return self._lease.blocking_reason()

    def admit(self, name, ident):
        """Arm a container that its user started here. Returns why it cannot be adopted yet, or ''."""
        term = self._fencing.term
        reason = self.ready()
        if reason:
            return reason
        self.disable_restart(name, ident)
        if self._lease.needed():
            return self._arm(ident, term)
        return ''

    def _containers(self, ident):
        """Ids of the containers of a workload. Of a workload that is gone, only its own id is known."""
        try:
            return [each.id for each in self._workloads.find(ident).containers]
        except NoSuchContainer:
            return [ident]

    def _arm(self, ident, term):
        armed = [self._fencing.arm(each, term) for each in self._containers(ident)]
        return '' if all(armed) else GUARD

    def disable_restart(self, name, ident):
        """Set Docker's restart policy to "no": Docker would restart the container without a lease. The watcher restarts it instead."""
        policies = {each['Id']: policy for each in self._workloads.inspect(ident) if (policy := in_docker(each['HostConfig']))}
        if not policies:
            return
        self._workloads.restarts.keep(policies)
        self._workloads.disable_restart(ident)
        self._log.warning('container %s is exclusive: its restart policy in Docker was changed from %s to no; ringfleet restarts it instead',
                          name, ', '.join(sorted(set(policies.values()))))

    def restore_restart(self, workload):
        """Let Docker restart the containers of a workload that was released. One that runs and has no policy must also return after a reboot."""
        running = {each.name for each in workload.containers if each.state in UP}
        self._give(workload, self._workloads.restarts.in_force(self._workloads.inspect(workload.id), alone=running))

    def resume_restart(self, workload):
        """Let Docker restart the containers whose lease ends. With copies, those whose user gave no policy keep the one that they had under the lease."""
        containers, restarts = self._workloads.inspect(workload.id), self._workloads.restarts
        policies = restarts.in_force(containers) if standby_s(workload.labels) else restarts.given(containers)
        without = {name_of(each) for each in containers if not in_docker(each['HostConfig'])}
        self._give(workload, {name: policy for name, policy in policies.items() if name in without and policy != NO})

    def _give(self, workload, policies):
        self._workloads.set_restart(workload.id, {name: for_docker(policy) for name, policy in policies.items()})

    def disarm(self, workload):
        """Remove the guard's deadlines for a workload whose row has no lease any more. Blocked containers stay blocked."""
        armed = [each.id for each in workload.containers if self._fencing.is_armed(each.id)]
        # The caller's row may be outdated.
        row = self._store.read(WorkloadRow, workload.name) if armed else None
        for each in armed if row is not None and not row.exclusive else ():
            self._fencing.release(each)

    def prepare_start(self, name, ident):
        """Take steps 1 to 4. Returns why this copy cannot run here now, or ''."""
        term = self._fencing.term
        reason = self.ready()
        if reason:
            return reason
        row = self._store.read(WorkloadRow, name)
        if row is None or row.owner != self._host or row.instance != ident:
            return 'its row names another copy'
        if is_replacing(row):
            return in_words(row)
        if row.move and row.move_to != self._host:
            return 'move %s takes it to another host' % row.move
        if not self._lease.needed():
            released = [self._fencing.release(each) for each in self._containers(ident)]
            return '' if all(released) else GUARD
        if not self._fencing.is_row_written(ident):
            try:
                self._store.swap(row, row)
            except Conflict:
                return 'its row was changed just now'
            self._fencing.set_row_written(ident, term)
        if not self._lease.valid():
            return self._lease.blocking_reason()
        return self._arm(ident, term)

    def start(self, name, ident, start):
        """Start a copy if it can run here. Returns why not, or what ``start`` returns.

        :param start: starts its containers. Returns what some of them still wait for, or ''. Its argument is a function that returns whether this host
            still holds the lease: it must be asked before each further container, because this host may have been frozen since the last one.
        """
        with self._lease.starting():
            term = self._fencing.term
            reason = self.prepare_start(name, ident)
            if reason:
                return reason

            def allowed():
                return not self._lease.needed() or (term == self._fencing.term and self._lease.valid())

            if not allowed():
                return self._lease.blocking_reason() or GUARD
            return start(allowed)

    def block_new(self, name, ident):
        """Block a container that its user started here while the copy on another host may still run."""
        self.disable_restart(name, ident)
        return self.block(ident)

    def is_blocked(self, ident):
        """Whether a copy is blocked."""
        return self._fencing.is_blocked(ident)

    def was_fenced(self, workload):
        """Whether the guard has stopped a container of a Workload."""
        return not self._fencing.fenced().keys().isdisjoint(each.id for each in workload.containers)

    def ensure_stopped(self, ident):
        """Block a copy that its row does not allow to run any more, and make sure that no earlier start can still take effect.

        Such a start has read the row before the change, and its answer may have been lost. So all starts must have ended, and the engine must have
        answered after that. Raises as the engine does.
        """
        waits = self.block(ident)
        if self._lease.start_under_way():
            return 'a start that is under way'
        return waits or self._running(ident) or self.block(ident)

    def _running(self, ident):
        try:
            return 'the container to stop again' if self._workloads.find(ident).state in UP else ''
        except NoSuchContainer:
            return ''

    def block(self, ident):
        """Block a copy. Returns '' once the guard has found that it does not run."""
        stopped = [self._fencing.block(each) for each in self._containers(ident)]
        return '' if all(stopped) else 'the guard to confirm that the container has stopped'
