# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies the data of a workload to the target of its move, which accepts only that.

The note of the source in the record of the move shows the progress on every member.
"""
from __future__ import annotations

from collections.abc import Callable

from ...cluster.membership import Membership
from ...cluster.spec_store import kept
from ...data import texts
from ...data.blocks.block_sender import is_move
from ...data.ledger import Ledger
from ...data.sender import Sender
from ...data.standby.received import ReceivedCopies
from ...data.standby.reuse import Reuse, may_reuse
from ...errors import EngineError, MoveRefused
from ...model import WorkloadRow
from ...store.recent_rows import RecentRows
from ...workloads import layers
from ...workloads.data import LAYER, LOG, moved_with
from ...workloads.host_files import HostFiles
from ...workloads.workloads import Workloads
from . import state_machine
from .data.project_folder import ProjectFolders
from .request import plan_of


class Destinations:
    """Where the data of other hosts may arrive on this one. :param restoring: as data.history.fetch.Fetcher.path_for."""

    def __init__(self, *, host: str, key: bytes, projects: ProjectFolders, received: ReceivedCopies, store: RecentRows, workloads: Workloads,
                 restoring: Callable[[str, str], str], reuse: Reuse):
        self._reuse = reuse
        self._restoring = restoring
        self._host = host
        self._key = key
        self._projects = projects
        self._received = received
        self._store = store
        self._workloads = workloads

    def path_of_data(self, source, ident, number):
        """The path on this host into which the host ``source`` may copy the data with this number, for the move ``ident``.

        For a standby copy, ``ident`` is the id of the workload on its host instead.

        :raises MoveRefused: the move does not wait for data from that host. Nothing may be written any more after the source has recorded its last copy.
        """
        if not is_move(ident):
            return self._received.arriving_path(source, ident, number)
        if restored := self._restoring(source, ident):
            return restored
        move = self._store.move(ident)
        plan = plan_of(move) if move is not None else None
        row = self._store.read(WorkloadRow, plan.name) if plan is not None else None
        if row is not None and state_machine.committed(plan, row) and move.source_step not in state_machine.SOURCE_ENDS:
            request = kept(self._store, self._key, plan.name, plan.spec_hash).request
            if (plan.source, row.owner) == (source, self._host) and number >= len(moved_with(request)):
                return self._projects.path(plan, request, number - len(moved_with(request)))
        is_open = row is not None and state_machine.claimed(plan, row) and not state_machine.committed(plan, row)
        waits = is_open and move.target_step == state_machine.CREATED and move.source_step != state_machine.STOPPED
        if not waits or (plan.source, plan.target) != (source, self._host):
            raise MoveRefused('Move %s does not wait for data from %s' % (ident, source))
        request = kept(self._store, self._key, plan.name, plan.spec_hash).request
        data = moved_with(request)
        if number >= len(data):
            raise MoveRefused('Move %s has no data with the number %d' % (ident, number))
        path = data[number].on_host(self._workloads.inspect(move.instance))
        if not path:
            raise MoveRefused('The Docker engine of %s does not show where it keeps the %s of a container' % (self._host, data[number].kind))
        if data[number].kind not in (LAYER, LOG) and may_reuse(plan, request):
            self._reuse.before_move(plan.name, data[number], path)
        return path


class DataCopier:
    """Copies the data of the workloads that leave this host."""

    def __init__(self, *, ledger: Ledger, members: Membership, records: HostFiles, sender: Sender, workloads: Workloads):
        self._ledger = ledger
        self._members = members
        self._records = records
        self._sender = sender
        self._workloads = workloads

    def has_data(self, plan):
        """Whether a workload has data now. If it starts on the target first, nothing copies that."""
        workloads = self._workloads
        return any(each.id == plan.instance for each in workloads.list()) and bool(workloads.mounts(workloads.inspect(plan.instance)).data)

    def keep_uncopied(self, plan):
        """Put aside what the containers of a version that was replaced have in their writable layers. Returns why they must not be removed, or ''."""
        return layers.keep(self._workloads, plan.instance) if plan.replacement else ''

    def copy(self, plan, request, since_ns=0, is_last=False, same_clock=True):
        """Copy everything that moves with a workload to its target. Returns the number of bytes that were sent.

        :param request: the creation request of the workload. :param since_ns: when the last copy began, 0 if there was none. The content of files that have
            changed since is compared even if they look equal. :param is_last: compare all that containers can write, even if its times show no change.
        :param same_clock: whether nobody has set the clock since. Otherwise all data is compared.
        :raises EngineError: the copy failed, or the data is not in its place.
        """
        paths = {}
        self._check_folders(plan)
        containers = self._workloads.inspect(plan.instance)
        for number, each in enumerate(moved_with(request)):
            if plan.replacement and each.kind in (LAYER, LOG):
                # Those of another version do not belong into the new containers.
                continue
            path = each.on_host(containers)
            is_compared = is_last and not each.read_only and each.kind != LOG and (each.kind != LAYER or path and self._records.children(path))
            if path and (is_compared or self._workloads.data.has_changed(each, path, since_ns if same_clock else 0)):
                paths[number] = path
        # The target may have begun with the files of an old copy. Each has changed since the first nanosecond.
        since_ns = since_ns or int(may_reuse(plan, request))
        sent = self._sender.send(self._members.row(plan.target), plan.id, paths, since_ns, progress=self._sender.noting(plan), is_last=is_last and same_clock)
        self._check_folders(plan)
        return sent

    def _check_folders(self, plan):
        """An unmounted disk looks like data without any change, and the target would start with that."""
        verdict = self._ledger.check_folders(plan.name, plan.instance)
        if not verdict.may_start:
            raise EngineError(texts.with_remedy(verdict, plan.name))
