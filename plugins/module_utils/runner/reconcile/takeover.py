# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replaces a workload that its user deployed again on another host: the new host takes over the row, the old host stops its copy.

An exclusive workload must not run before the old copy has stopped. So the new host has its guard block the workload at once, and sets its restart
policy to "no", which stays in force if the watcher restarts. The old host stops its copy, has its guard block it, and removes the mark from the row
(cluster/takeover.py). Then the new host starts the workload through the start gate. A workload that is not exclusive keeps running on the new host,
and the garbage collector removes the old copy.
"""
from __future__ import annotations

from dataclasses import replace

from ...cluster.host_states import PARTING
from ...cluster.locks.lock import lock_of
from ...cluster.takeover import in_words, is_down, is_replacing
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.time_slice import TimeSlice
from ...model import WorkloadRow, HostRow, Placement
from ...names import UP
from ...cluster.workload_status import DUPLICATE, OURS, REFUSED, REPLACES
from .adoption import status_of


class Takeovers:
    """The part of one host, as the new host and as the old host.

    :param adoption: runner.reconcile.adoption.Adoption. :param inspector: runner.reconcile.inspector.Inspector.
    :param gate: cluster.leases.start_gate.StartGate. :param stops: runner.stops.Stops.
    :param jobs: as lib.workers.Workers. :param look_again: () starts another pass of the reconciler.
    """

    def __init__(self, store, workloads, clock, adoption, inspector, gate, stops, jobs, host, look_again, log):
        self._store = store
        self._workloads = workloads
        self._clock = clock
        self._adoption = adoption
        self._inspector = inspector
        self._time = TimeSlice(clock)
        self._gate = gate
        self._stops = stops
        self._jobs = jobs
        self._host = host
        self._look_again = look_again
        self._log = log

    # -- the new host -----------------------------------------------------------------------------------------------

    def as_deployed(self, local, row, placement):
        """The LocalWorkload as its user deployed it: one that the guard blocks until it may replace the old copy counts as running.

        Also repairs the Placement if this host crashed right after it took over the row. :param placement: this host's Placement, or None.
        """
        if row is not None and row.owner == self._host and row.instance == local.instance and placement is not None and not placement.instance:
            self._store.put_placement(replace(placement, instance=local.instance, epoch=row.epoch))
        replaces = local.exclusive and local.replaces and (row is None or row.instance != local.instance)
        return replace(local, running=True) if replaces and self._gate.is_blocked(local.instance) else local

    def take(self, workload, local, found, placement, rows, problems):
        """Take over the row for a Workload and update ``rows``, or write into ``problems`` what that waits for.

        :param local: its LocalWorkload. :param found: its Inspection, or None while it is under way. :param placement: this host's Placement, or None.
        :return: the new status, as reconcile.adoption.status_of.
        """
        if (found is not None or not local.exclusive) and not self._inspector.may_replace(workload, rows[local.name], found):
            return DUPLICATE
        own = self._store.read(HostRow, self._host)
        if own is not None and own.state in PARTING:
            return REFUSED
        waits = ''
        if local.exclusive and self._gate.block_new(local.name, local.instance):
            waits = 'the guard has not confirmed yet that it has stopped'
            self._look_again()
        row = self._store.read(WorkloadRow, local.name)
        if status_of(local, row, self._host, placement) != REPLACES:
            self._look_again()
            return REPLACES
        waits = waits or self._waits_for(local, row)
        if waits:
            text = 'Application %s here waits to replace the one on %s: %s' % (local.name, row.owner, waits)
            problems[local.name] = Problem(kinds.REPLACEMENT_BLOCKED, text, peers=(row.owner,), grace_s=30)
            return REPLACES
        # Write the index before the owner, but without the instance: with it, a crash in between would leave this workload as a leftover copy.
        self._store.put_placement(Placement(self._host, local.name, '', row.epoch + 1))
        made = self._adoption.take_over(local, row)
        if made is None:
            self._look_again()
            return REPLACES
        self._store.put_placement(Placement(self._host, local.name, local.instance, made.epoch))
        self._log.warning('application %s here (%s) replaces the one on %s', local.name, local.instance[:12], made.previous)
        rows[local.name] = made
        return OURS

    def _waits_for(self, local, row):
        """What has to end before this host can take over a row, or ''."""
        if local.spec_hash is None:
            return 'it is being inspected'
        lock = lock_of(row, self._clock.wall())
        if lock is not None:
            return 'it is %s' % lock
        if row.owner != self._host and is_replacing(row):
            self._look_again()
            return in_words(row)
        if row.owner != self._host and row.move:
            return 'it is in move %s' % row.move
        waits = self._gate.ready() if local.exclusive else ''
        if waits:
            self._look_again()
        return waits

    # -- the old host -----------------------------------------------------------------------------------------------

    def run(self, view):
        """Continue the replacements that concern this host. :param view: cluster.snapshot.Snapshot."""
        found = [row for row in view.rows.values() if is_replacing(row)]
        for row in found:
            if row.previous == self._host != row.owner:
                self._jobs.start('give way ' + row.name, lambda name=row.name: self._give_way(name))
        # Remove the mark if the old host cannot: its expired lease proves that its copy has stopped.
        mine = [row for row in found if row.owner == self._host]
        down = {host for host in {row.previous for row in mine} if is_down(self._store.read(HostRow, host))}
        self._time.begin()
        for row in mine:
            if row.previous in down and self._time.take():
                self._adoption.settle(row)
                self._look_again()

    def _give_way(self, name):
        """Stop the old copy on this host, then remove the mark."""
        row = self._store.read(WorkloadRow, name)
        if row is None or not is_replacing(row) or row.previous != self._host or row.owner == self._host:
            return
        old = self._old_copy(name)
        if old is not None and self._stop(old, row):
            return
        self._adoption.settle(row)
        self._look_again()

    def _old_copy(self, name):
        """Workload of the copy that this host ran before, or None."""
        instance = next((each.instance for each in self._store.placements(self._host) if each.name == name), '')
        return next((each for each in self._workloads.list() if (each.id == instance if instance else each.name == name)), None)

    def _stop(self, old, row):
        """Stop a copy and block it. Returns what to wait for until it has certainly stopped, or ''."""
        if old.state in UP:
            self._log.warning('application %s here (%s) is stopped: the one on %s replaces it', old.name, old.id[:12], row.owner)
            self._workloads.disable_restart(old.id)
            self._stops.announce([each.id for each in old.containers])
            self._workloads.stop(old.id)
        return self._gate.ensure_stopped(old.id)
