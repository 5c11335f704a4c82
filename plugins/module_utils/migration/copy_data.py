# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies the data of a workload to the target of its move, which accepts only that.

The note of the source in the record of the move shows the progress on every member.
"""
from __future__ import annotations

import contextlib

from ..cluster.spec_store import kept
from ..errors import MoveRefused, StoreError
from ..lib.texts import size_text
from ..model import WorkloadRow
from ..workloads import layers
from ..workloads.data import LAYER, LOG, moved_with
from . import state_machine
from .data.project_folder import project_path
from .request import plan_of
from .standby_data import arriving_path

# Begin of the text that shows the progress.
PROGRESS = '%s: ' % state_machine.COPYING
_EVERY_S = 5.0


def progress_text(done, total, seconds):
    """What is done, at which rate, and the time that is left.

    :param done, total: bytes. :param seconds: since the begin.
    """
    rate = done / seconds if seconds > 0 else 0.0
    text = PROGRESS + '%s of %s' % (size_text(done), size_text(max(done, total)))
    if done < min(state_machine.SMALL, total / 100):
        # So far, the time has gone into comparing files.
        return text
    left_s = (total - done) / rate if rate else 0.0
    return text + ', %s/s%s' % (size_text(rate), ', %d s left' % left_s if left_s >= 1 else '')


def path_of_data(parts, source, ident, number):
    """The path on this host into which the host ``source`` may copy the data with this number, for the move ``ident``.

    For a standby copy, ``ident`` is the id of the workload on its host instead.

    :raises MoveRefused: the move does not wait for data from that host. Nothing may be written any more after the source has recorded its last copy.
    """
    if '-' not in ident:
        return arriving_path(parts, source, ident, number)
    move = parts.store.move(ident)
    plan = plan_of(move) if move is not None else None
    row = parts.store.read(WorkloadRow, plan.name) if plan is not None else None
    if row is not None and state_machine.committed(plan, row) and move.source_step not in state_machine.SOURCE_ENDS:
        request = kept(parts.store, parts.key, plan.name, plan.spec_hash).request
        if (plan.source, row.owner) == (source, parts.host) and number >= len(moved_with(request)):
            return project_path(parts, plan, request, number - len(moved_with(request)))
    is_open = row is not None and state_machine.claimed(plan, row) and not state_machine.committed(plan, row)
    waits = is_open and move.target_step == state_machine.CREATED and move.source_step != state_machine.STOPPED
    if not waits or (plan.source, plan.target) != (source, parts.host):
        raise MoveRefused('Move %s does not wait for data from %s' % (ident, source))
    data = moved_with(kept(parts.store, parts.key, plan.name, plan.spec_hash).request)
    if number >= len(data):
        raise MoveRefused('Move %s has no data with the number %d' % (ident, number))
    path = data[number].on_host(parts.workloads.inspect(move.instance))
    if not path:
        raise MoveRefused('The Docker engine of %s does not show where it keeps the %s of a container' % (parts.host, data[number].kind))
    return path


class DataCopier:
    """Copies the data of the workloads that leave this host.

    :param parts: migration.context.Context.
    """

    def __init__(self, parts):
        self._parts = parts

    def has_data(self, plan):
        """Whether a workload has data now. If it starts on the target first, nothing copies that."""
        workloads = self._parts.workloads
        return any(each.id == plan.instance for each in workloads.list()) and bool(workloads.mounts(workloads.inspect(plan.instance)).data)

    def keep_uncopied(self, plan):
        """Put aside what the containers of a version that was replaced have in their writable layers. Returns why they must not be removed, or ''."""
        return layers.keep(self._parts.workloads, plan.instance) if plan.replacement else ''

    def copy(self, plan, request, since_ns=0, is_last=False, same_clock=True):
        """Copy everything that moves with a workload to its target. Returns the number of bytes that were sent.

        :param request: the creation request of the workload. :param since_ns: when the last copy began, 0 if there was none. The content of files that have
            changed since is compared even if they look equal. :param is_last: compare all that containers can write, even if its times show no change.
        :param same_clock: whether nobody has set the clock since. Otherwise all data is compared.
        :raises EngineError: the copy failed, or the data is not in its place.
        """
        # An unmounted disk looks like data without any change, and the target would start with that.
        self._parts.workloads.data.check_places(plan.name, plan.instance, to_move=True)
        parts, done, began = self._parts, 0, self._parts.clock.monotonic()
        target, containers = parts.host_row(plan.target), parts.workloads.inspect(plan.instance)
        sent, noted = 0, began
        for number, each in enumerate(moved_with(request)):
            if plan.replacement and each.kind in (LAYER, LOG):
                # Those of another version do not belong into the new containers.
                continue
            path, latest = each.on_host(containers), 0
            is_compared = is_last and not each.read_only and each.kind != LOG and (each.kind != LAYER or path and parts.records.children(path))
            if not path or not (is_compared or parts.workloads.data.has_changed(each, path, since_ns if same_clock else 0)):
                continue

            def progress(count):
                nonlocal latest, noted
                latest, now = count, parts.clock.monotonic()
                if now - noted >= _EVERY_S:
                    noted = now
                    # The copy goes on if the ring is out of reach for a moment.
                    with contextlib.suppress(StoreError):
                        parts.store.put_move(plan.id, source_note=progress_text(done + latest, plan.data_size, now - began))

            sent += parts.transfer.copy(target, plan.id, number, path, since_ns, progress, is_last=is_last and same_clock)
            done += latest
        self._parts.workloads.data.check_places(plan.name, plan.instance, to_move=True)
        return sent
