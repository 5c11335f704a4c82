# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deletes the data that a move left on this host, if it is certainly not needed any more.

The move has sealed the data, it has been here for ``data_grace_s``, and the present host of the
workload has just confirmed that its own data descends from this state and that the workload runs
with it. All other old data stays until a person deletes it.
"""

from __future__ import annotations

from typing import Any

from ..cluster.spec_store import kept
from ..cluster.versions import all_have
from ..engine.health import health_of
from ..errors import MoveRefused, NoSuchContainer, RingfleetError, StoreError
from ..lib.notes import Notes
from ..model import WorkloadRow
from ..old_data.ages import Ages
from ..rpc import peers
from ..rpc.registry import method
from ..workloads.data import data_in

METHOD = 'data.confirm'
# The first version that seals data.
_SINCE = '1.2.0'
_ANSWER_S = 300.0
# Measuring the data of a large database takes the other host minutes.
_AGAIN_S = 6 * 3600.0


class ProvenDeletion:
    """The deletions on one host, and its answers to other hosts.

    :param core: watcher.core.Core.
    """

    def __init__(self, core: Any) -> None:
        self._core = core
        # {copy: (present host, id of the request to it, monotonic second of its deadline)}, and
        # {copy: monotonic second of the next try}
        self._asked, self._due = Notes(), Notes()
        self._ages = Ages(core.records, core.settings.data_grace_s / 100)

    def run(self) -> None:
        """Delete what is proven, and ask other hosts for proofs. Raises as the store does."""
        core = self._core
        listed = core.workloads.data.aside.listed()
        for notes in (self._asked, self._due):
            notes.retain(listed)
        ages = self._ages.count(listed, core.clock.monotonic())
        if all_have(core, _SINCE):
            self._delete_proven({ident: known for ident, known in listed.items()
                                 if ages[ident] >= core.settings.data_grace_s})
        # Last, because a full disk must not prevent a deletion.
        self._ages.save()

    def _delete_proven(self, listed: dict[str, Any]) -> None:
        core = self._core
        for ident, known in listed.items():
            at = delete_at(core.settings, known)
            if not at or known['pending'] or core.clock.wall() < at:
                continue
            if core.clock.monotonic() < self._due.get(ident, 0.0):
                continue
            try:
                proof = self._proof(ident, known)
                if proof is None:
                    continue
                self._delete(ident, known, proof)
            except StoreError:
                raise
            except RingfleetError as exc:
                core.log.info('application %s: its old data stays here: %s', known['name'], exc)
            self._asked.drop(ident)
            self._due.put(ident, core.clock.monotonic() + _AGAIN_S)

    def _proof(self, ident: str, known: dict[str, Any]) -> int | None:
        """Bytes that the present data of a workload has. None while its host has not answered.

        :raises RingfleetError: the old data may still be needed.
        """
        core, name, move = self._core, known['name'], known['sealed']['move']
        row = core.store.read(WorkloadRow, name)
        reason = 'no host owns it' if row is None else core.replica_check.unverified_reason(row)
        if reason:
            raise MoveRefused(reason)
        if row.owner == core.host:
            return int(self.confirm(name, move))
        request = self._asked.get(ident)
        if request is None or request[0] != row.owner:
            until = core.clock.wall() + round(_ANSWER_S * 1000)
            sent = peers.send(
                core.store, core.new_id(), row.owner, METHOD, {'name': name, 'move': move}, until
            )
            self._asked.put(ident, (row.owner, sent, core.clock.monotonic() + _ANSWER_S))
            return None
        answer = peers.answer(core.store, request[1])
        if core.clock.monotonic() > request[2]:
            raise MoveRefused('%s did not confirm in time that it has all of it' % row.owner)
        return None if answer is None else int(answer)

    def _delete(self, ident: str, known: dict[str, Any], size: int) -> None:
        """:param size: bytes of the present data. :raises RingfleetError: the old data stays."""
        core, data = self._core, self._core.workloads.data
        paths = sorted(known['paths'].values())
        if any(core.records.was_changed(path, known['sealed']['at_ns']) for path in paths):
            raise MoveRefused('it has changed since its application left')
        if any(data.is_used(path) for path in paths):
            raise MoveRefused('a container uses it')
        if 2 * size < sum(core.records.disk_usage(path) for path in paths):
            # Somebody may have emptied the present data by mistake.
            raise MoveRefused('the present data has less than half of its size')
        core.log.warning(
            'application %s: delete the data that it left here: %s', known['name'], ', '.join(paths)
        )
        data.aside.delete(ident)

    @method(METHOD)
    def confirm(self, name: str, move: str) -> int:
        """Confirm that a workload runs on this host with data that descends from the state that a
        move has sealed. Returns the bytes of the data.

        :raises MoveRefused: that is not so.
        """
        core, workloads = self._core, self._core.workloads
        row = core.store.read(WorkloadRow, name)
        if row is None or row.owner != core.host or row.move or not row.spec_hash:
            raise MoveRefused('Application %s is not on %s, or it is moving' % (name, core.host))
        try:
            containers = workloads.inspect(row.instance)
        except NoSuchContainer as exc:
            raise MoveRefused('Application %s is missing on %s' % (name, core.host)) from exc
        found = [health_of(each) for each in containers]
        if not any(each.status == 'running' for each in found) or any(
            each.status == 'restarting' or each.check in ('starting', 'unhealthy') for each in found
        ):
            raise MoveRefused('Application %s does not run well on %s' % (name, core.host))
        data = data_in(kept(core.store, core.key, name, row.spec_hash).request)
        lineage = workloads.data.lineage(name, data, containers)
        if move not in workloads.data.seals(name, lineage):
            raise MoveRefused('Application %s has other data on %s' % (name, core.host))
        return int(workloads.data.size(data, containers))


def delete_at(settings: Any, known: dict[str, Any]) -> int:
    """When data that was put aside may be deleted without a person, in wall-clock milliseconds. 0
    if only a person may do that.

    :param known: an entry of workloads.aside.Aside.listed.
    """
    # A witness cannot see whether a container uses the data.
    if not known.get('sealed') or known.get('layers') or not settings.docker_url:
        return 0
    return int(known['at']) + round(settings.data_grace_s * 1000)
