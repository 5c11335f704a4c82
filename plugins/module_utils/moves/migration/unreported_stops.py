# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Workloads that this host has stopped for a move without reporting it yet. Until then the target does not start its copy.

They are noted on the disk, so that this host can start them again while the ring is out of reach, also after a crash or a reboot.
"""
from __future__ import annotations

from ...errors import EngineError, NoSuchContainer
from ...lib.files.record import Record
from ...lib.outcome import Step

_RECORD = 'unreported-stops'


class UnreportedStops:
    """The notes of one host.

    :param workloads: workloads.workloads.Workloads. :param starter: runner.starter.Starter.
    :param records: ``read_record`` and ``write_record`` of workloads.host_files.HostFiles.
    """

    def __init__(self, workloads, starter, records):
        self._starter = starter
        self._workloads = workloads
        self._record = Record(records, _RECORD)

    @property
    def moves(self):
        """Ids of the moves that have stopped a workload without reporting it."""
        return tuple(self._record.entries())

    def add(self, plan, request):
        """Note a workload before it is stopped. :param request: its creation request. :raises FilesError: the note cannot be written."""
        note = {'name': plan.name, 'instance': plan.instance, 'idle': list(plan.idle), 'policies': self._workloads.restart_policies(request)}
        self._record.put(plan.id, note)

    def retain(self, moves):
        """Forget all but these moves."""
        for ident in set(self.moves).difference(moves):
            self.drop(ident)

    def restart(self, name, instance, policies, idle):
        """Start a workload that a move has stopped, with its own restart policies. :raises EngineError: that fails, or its data is gone."""
        self._workloads.set_restart(instance, policies)
        outcome = self._starter.start_at_once(name, instance, idle)
        if outcome.step is Step.REFUSE:
            raise EngineError(outcome.reason)

    def start_again(self, ident):
        """Start the workload of a move again, if it is noted. Raises as the engine does."""
        known = self._record.entries().get(ident)
        if known is not None:
            try:
                # Notes of older versions have no name.
                self.restart(known.get('name', ''), known['instance'], known['policies'], known['idle'])
            except NoSuchContainer:
                # Its user removed it.
                pass
            self.drop(ident)

    def drop(self, ident):
        """Forget a move: its stop will be reported now, or the workload runs again."""
        self._record.drop(ident)
