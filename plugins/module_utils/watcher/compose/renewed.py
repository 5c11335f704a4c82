# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notices when files change that an application mounted here before it left, and sends them to it.

A program such as certbot stays on its host, and goes on to renew them there.
"""

from __future__ import annotations

from typing import Any

from ...cluster.last_pass import LastPass
from ...cluster.lookups import Lookups
from ...cluster.spec_store import kept
from ...errors import EngineError, StateRefused
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...model import WorkloadRow
from ...rpc.registry import method
from ...store.interface import Store
from ...workloads.file_versions import is_below
from ...workloads.host_files import HostFiles
from ...workloads.workloads import Workloads
from .files import ProjectFiles


class RenewedFiles:
    """Its methods raise FilesError, and as the store does."""

    def __init__(self, files: ProjectFiles, *, host: str, key: bytes, last_pass: LastPass,
                 lookups: Lookups, records: HostFiles, store: Store, workloads: Workloads) -> None:
        self._host = host
        self._key = key
        self._last_pass = last_pass
        self._lookups = lookups
        self._records = records
        self._store = store
        self._files = files
        self._record = workloads.files.outside
        self._problems: dict[str, Problem] = {}

    def problems(self) -> list[Problem]:
        """The applications that lack changes, as of the last ``check``."""
        return list(self._problems.values())

    def check(self) -> None:
        """Compare the files with those that their applications have taken along."""
        rows, host, found = self._last_pass.view.rows, self._host, {}
        for name in self._record.entries():
            row = rows.get(name)
            changed = self._changed(row) if row and row.owner not in ('', host) else {}
            if changed:
                found[name] = Problem(
                    kinds.FILES_NOT_SENT, '%s has changed since %s left for %s' % (
                        ', '.join(changed), name, rows[name].owner),
                    'To bring it there, run on %s: ringfleet send-files %s' % (host, name), name)
        self._problems = found

    @method('compose.send_renewed')
    def send(self, name: str, check: bool = False) -> dict[str, Any]:
        """Bring these files to the host of an application. Deletes none.

        Returns ``host``, and ``write``: the paths that it got, or would get with ``check``.

        :raises StateRefused: the application is on no host, or moving.
        :raises FilesError: a file has changed on both hosts.
        """
        row = self._lookups.row_of(name)
        if not row.owner or row.move:
            raise StateRefused('%s is %s' % (name, 'moving' if row.move else 'on no host'),
                               'Run the command again when it runs.')
        return {'host': row.owner, 'write': self.send_to(row, check)}

    def send_to(self, row: WorkloadRow | None, check: bool) -> list[str]:
        """The same for a row, or for none. Returns the paths."""
        if row is None or row.owner in ('', self._host):
            return []
        known, changed = self._record.entries().get(row.name, {}), self._changed(row)
        if not changed:
            return []
        found = self._files.send_mounted(self._lookups.hosts_of(row.owner)[0], row.name,
                                         _joined(changed), _joined(known), check)
        if not check:
            self._record.put(row.name, {path: {**its, **changed.get(path, {})}
                                        for path, its in known.items()})
            self._problems = {name: each for name, each in self._problems.items()
                              if name != row.name}
        return list(found.write)

    def _changed(self, row: WorkloadRow) -> dict[str, dict[str, str]]:
        """{mounted path: {new or changed file in it: its digest}}."""
        files = self._records
        known = self._record.entries().get(row.name, {})
        # Sending a link also sends its target, which must be something that is mounted.
        mounted = [files.real(path) for path in known]
        found = {path: {each: digest
                        for each, digest in files.digests([path, files.real(path)]).items()
                        if before.get(each) != digest and is_below(files.real(each), mounted)}
                 for path, before in sorted(known.items())}
        if not any(found.values()):
            return {}
        try:
            paths = kept(self._store, self._key, row.name, row.spec_hash).request['paths']
        except EngineError:
            # Its present version is not stored, so nothing is known about what it mounts.
            return {}
        return {path: its for path, its in found.items() if its and path in paths}


def _joined(mounts: dict[str, dict[str, str]]) -> dict[str, str]:
    return {path: digest for its in mounts.values() for path, digest in its.items()}
