# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API methods for data that no application of this host uses: what moves put aside, and the
standby copies of other hosts' applications.

This file deletes only what a person has chosen; standby/proven_deletion.py does the rest. Measuring
and deleting may take long, so both happen in jobs.
"""

from __future__ import annotations

import posixpath
from typing import Any

from ..cluster.host_states import NORMAL
from ..cluster.lookups import row_of
from ..cluster.standby_copies import all_copies, change_copies, copies_of
from ..errors import FilesError, MoveRefused, RingfleetError
from ..lib.notes import Notes
from ..migration.standby_data import copies_here, folder_of
from ..model import WorkloadRow
from ..rpc.registry import method, query
from ..workloads.aside import all_paths
from .proven_deletion import delete_at

LEFT, STANDBY = 'left behind', 'standby copy'
_AGAIN_S = 600.0


class DataApi:
    """The API methods ``data.*``.

    :param core: watcher.core.Core. :param jobs: as lib.workers.Workers.
    """

    def __init__(self, core: Any, jobs: Any) -> None:
        self._core = core
        self._jobs = jobs
        # {copy: (bytes, monotonic second)}, and {copy: why it could not be deleted, or '' while it
        # is being deleted}
        self._sizes, self._deleting = Notes(), Notes()

    @query('data.info')
    def info(self) -> dict[str, Any]:
        """The data on this host that no application uses here. ``size``: bytes, None while it is
        being measured. ``needed``: what it is still good for. ``delete_at``: wall-clock millisecond
        after which it is deleted if the present host has all of it; 0 if only a person deletes it.
        """
        found = self._entries()
        for known in (self._sizes, self._deleting):
            known.retain({each['copy'] for each in found})
        now = self._core.clock.monotonic()
        for each in found:
            size, at = self._sizes.get(each['copy'], (None, -_AGAIN_S))
            if now - at >= _AGAIN_S:
                self._jobs.start('measure ' + each['copy'], lambda each=each: self._measure(each))
                size = self._sizes.get(each['copy'], (size, at))[0]
            each.update(
                size=size,
                is_deleting=self._deleting.get(each['copy']) == '',
                failure=self._deleting.get(each['copy']) or '',
            )
        return {'host': self._core.host, 'data': found}

    @method('data.delete')
    def delete(self, copy: str) -> dict[str, Any]:
        """Begin to delete an entry of ``info``. It is gone from there when that has ended.

        :param copy: its id. :raises FilesError: there is none. :raises MoveRefused: it may be the
        last one.
        """
        found = next((each for each in self._entries() if each['copy'] == copy), None)
        if found is None:
            raise FilesError(
                'There is no data with the id %s on %s' % (copy, self._core.host),
                '"ringfleet data" shows the ids.',
            )
        if found['last']:
            raise MoveRefused(
                '%s may be the last good data of %s: %s' % (copy, found['name'], found['last']),
                'Try again when it runs.',
            )
        self._deleting.put(copy, '')
        self._jobs.start('delete ' + copy, lambda: self._delete(found))
        return {'host': self._core.host, 'copy': copy}

    @method('data.accept')
    def accept(self, name: str) -> dict[str, Any]:
        """Take the data that an application of this host has now as the right one, although it is
        not in the same place as before.

        Its copies on other hosts follow at once. :raises UnknownWorkload: there is none.
        :raises MoveRefused: it belongs to another host.
        """
        core, row = self._core, row_of(self._core, name)
        if row.owner != core.host:
            raise MoveRefused(
                'Application %s belongs to %s' % (name, row.owner or 'no host'), 'Run this there.'
            )
        here = [each.id for each in core.workloads.list() if each.id == row.instance]
        core.workloads.data.accept(
            name,
            row.instance,
            core.workloads.inspect(here[0]) if here else [],
            copies_of(core.store, name).lineage,
        )
        core.standby.outdate(name)
        core.inspector.forget(row.instance)
        core.look_again()
        core.log.warning('application %s: a person has accepted its present data', name)
        return {'host': core.host, 'name': name}

    def _entries(self) -> list[dict[str, Any]]:
        core = self._core
        found = [
            {
                'copy': ident[:12],
                'kind': LEFT,
                'name': known['name'],
                'instance': ident,
                'at': known['at'],
                'paths': all_paths(known),
                'delete_at': delete_at(core.settings, known),
                'needed': '',
                'last': 'it is still being put aside' if known['pending'] else '',
            }
            for ident, known in sorted(core.workloads.data.aside.listed().items())
        ]
        here, known = copies_here(core.move_context), all_copies(core.store)
        for name in here:
            copies, row = known.get(name), core.store.read(WorkloadRow, name)
            mine = copies.hosts.get(core.host) if copies is not None else None
            owner = row.owner if row is not None else ''
            folder, needed = folder_of(core.engine, name), (
                'a failover of %s, which runs on %s' % (name, owner) if mine and owner else ''
            )
            found.append(
                {
                    'copy': 'standby/' + name,
                    'kind': STANDBY,
                    'name': name,
                    'instance': mine.instance if mine else '',
                    'at': mine.taken_at if mine else 0,
                    'delete_at': 0,
                    'paths': {folder: folder},
                    'needed': needed,
                    'last': self._why_last(owner) if needed else '',
                }
            )
        return found

    def _why_last(self, owner: str) -> str:
        """Why a standby copy may be the last good data, or ''."""
        state = next(
            (each.state for each in self._core.members.hosts() if each.host == owner), 'unknown'
        )
        return (
            '' if state == NORMAL or owner == self._core.host else 'host %s is %s' % (owner, state)
        )

    def _measure(self, entry: dict[str, Any]) -> None:
        size = sum(self._core.records.disk_usage(path) for path in entry['paths'].values())
        self._sizes.put(entry['copy'], (size, self._core.clock.monotonic()))

    def _delete(self, entry: dict[str, Any]) -> None:
        core, copy, name = self._core, entry['copy'], entry['name']
        core.log.warning(
            'application %s: a person deletes %s', name, ', '.join(entry['paths'].values())
        )
        try:
            if entry['kind'] == LEFT:
                core.workloads.data.aside.delete(entry['instance'])
            else:
                change_copies(core.store, name, lambda found: found.without(core.host))
                core.records.delete(posixpath.join(folder_of(core.engine), name))
        except RingfleetError as exc:
            self._deleting.put(copy, str(exc))
