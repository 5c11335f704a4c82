# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which databases of an application are streamed, and gives each stream its id."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Callable
from dataclasses import dataclass, replace
from functools import partial
from logging import Logger

from ...cluster.spec_store import kept
from ...engine import wal_label
from ...engine.create_request import labels_of, name_of
from ...engine.interface import Engine, Inspected
from ...engine.labels import standby_s
from ...errors import FilesError, LabelError, StateRefused
from ...lib.clock import Clock
from ...lib.files.record import Record
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...model import WorkloadRow
from ...names import LABEL_STANDBY, LABEL_WAL
from ...store.interface import Store
from ...workloads.data import VOLUME, data_in
from ...workloads.host_files import HostFiles
from ...workloads.mounts import real_path
from ...workloads.workload import Workload
from .database import (
    Database,
    Folder,
    NotYet,
    database_in,
    folders_of,
    mount_with,
    mounts_of,
    run_in,
)
from .disk import Disk
from .shipper import Source

# How long a start may take before it is a problem, and the pause before a problem is checked again.
_START_S, _AGAIN_S = 120.0, 10.0
# With userns-remap, Docker names its folder after the user and group that root is mapped to.
_REMAPPED = re.compile(r'.*/[0-9]{4,}\.[0-9]{4,}')


@dataclass(frozen=True)
class Found:
    """All databases of an application or none, so that a failover finds them equally new."""

    # What it was derived from, and since which monotonic second.
    basis: object = None
    since: float = 0.0
    due: float = 0.0
    sources: tuple[Source, ...] = ()
    problem: Problem | None = None


class Sources:
    """For one thread."""

    def __init__(self, *, clock: Clock, disk: Disk, engine: Engine,
                 key: bytes, log: Logger, new_id: Callable[[], str], records: HostFiles,
                 store: Store) -> None:
        self._clock = clock
        self._disk = disk
        self._engine = engine
        self._key = key
        self._log = log
        self._new_id = new_id
        self._real = partial(real_path, host_files=records, engine=engine)
        self._store = store
        # {container: [its run, the id of the stream]}, with which the next watcher continues.
        self._ids = Record(records, 'streams')

    def find(self, workload: Workload, row: WorkloadRow, before: Found) -> Found:
        """Cheap if nothing has changed. Raises as store and engine do."""
        up = {each.id: each.state in ('running', 'paused')
              for each in workload.containers if wal_label.is_wanted(each.labels)}
        basis, now = (row.spec_hash, up), self._clock.monotonic()
        if not any(up.values()):
            return Found()
        # An inspect of a paused container can hang.
        if workload.state == 'paused':
            return before
        since = before.since if before.basis == basis and not before.sources else now
        try:
            if before.basis == basis and (now < before.due or _continue(before.sources)):
                return before
            return Found(basis, sources=self._sources(workload, row, before.sources))
        except (FilesError, LabelError, StateRefused) as exc:
            grace_s = _START_S if isinstance(exc, NotYet) else 0.0
            names = ', '.join(each.name for each in workload.containers if each.id in up)
            text = 'the log of %s is not streamed: %s' % (names, exc.message)
            problem = Problem(kinds.STREAM_IMPOSSIBLE, text, exc.remedy, row.name, grace_s=grace_s)
            return Found(basis, since, now + _AGAIN_S * (now - since >= grace_s), (), problem)

    def _sources(self, workload: Workload, row: WorkloadRow,
                 former: tuple[Source, ...]) -> tuple[Source, ...]:
        for source in former:
            if source.flaw:
                self._log.warning('application %s: its stream ends: %s', row.name, source.flaw)
                self._ids.drop(source.database.stream.container)
        if not standby_s(workload.labels):
            raise StateRefused('a log needs a standby copy that it continues',
                               'Add the label %s=15m.' % LABEL_STANDBY)
        for box in workload.containers:
            if wal_label.is_wanted(box.labels) and box.state != 'running':
                raise NotYet('container %s does not run' % box.name,
                             'Start it, or remove its label %s.' % LABEL_WAL)
        containers = workload.inspected(self._engine)
        request = kept(self._store, self._key, row.name, row.spec_hash).request
        copied = [each.on_host(containers) for each in data_in(request)]
        mounts = {name_of(each): mounts_of(each, copied, self._real) for each in containers}
        wanted = [(each, folders_of(self._disk, each, mounts[name_of(each)]))
                  for each in containers if wal_label.is_wanted(labels_of(each))]
        if _REMAPPED.fullmatch(self._engine.about()['root']) and any(
                each['HostConfig'].get('UsernsMode') != 'host' for each, _folders in wanted):
            raise StateRefused("with Docker's userns-remap, a replay could not read it",
                               'Give the service "userns_mode: host".')
        logged = {(name_of(each), mount_with(mounts[name_of(each)], path))
                  for each, folders in wanted for path in folders}
        # Images of PostgreSQL declare volumes that stay empty, such as the parent of its data.
        anonymous = {(each.container, posixpath.normpath(each.path)) for each in data_in(request)
                     if each.kind == VOLUME and not each.volume}
        empty = {(name, mount): folder for name in {name_of(each) for each, _folders in wanted}
                 for mount in mounts[name]
                 if (name, mount.point) in anonymous and (name, mount) not in logged
                 if not (folder := Folder(self._disk, mount.root, '')).has_content()}
        other = sorted('%s in %s' % (mount.point, name) for name, own in mounts.items()
                       for mount in own if mount.is_copied and (name, mount) not in logged
                       if (name, mount) not in empty)
        accepts = [wal_label.accepts_older_files(labels_of(each)) for each, _folders in wanted]
        if other and not all(accepts):
            raise StateRefused('after a failover, its rows would be newer than the files at %s'
                               % ', '.join(other),
                               'To accept that, set %s=%s.' % (LABEL_WAL, wal_label.AHEAD_OF_FILES))
        found = [self._source(workload, each, database_in(each, folders), bool(other), former)
                 for each, folders in wanted]
        return tuple(replace(each, empty=tuple(empty.values())) for each in found)

    def _source(self, workload: Workload, container: Inspected, database: Database,
                has_other_data: bool, former: tuple[Source, ...]) -> Source:
        # Versions before 1.16.3 recorded only this. Their streams go on after an upgrade.
        short = '%s %s %s' % (container['Id'], container['State'].get('StartedAt'),
                              database.run.lock_file)
        run = '%s %d' % (short, database.run.started_ns)
        known, ident = self._ids.entries().get(name_of(container), ('', ''))
        if known != run:
            ident = ident if known == short else self._new_id()
            self._ids.put(name_of(container), [run, ident])
        stream = replace(database.stream, id=ident, has_other_data=has_other_data)
        progress = next((each.progress for each in former if each.database.stream.id == ident), {})
        # The point before the oldest second is older by up to one more period of the copies.
        keep_s = wal_label.keep_s(labels_of(container)) + standby_s(workload.labels)
        return Source(workload.name, replace(database, stream=stream), keep_s, self._clock.wall(),
                      progress=progress)


def _continue(sources: tuple[Source, ...]) -> bool:
    return bool(sources) and not any(each.has_content() for each in sources[0].empty) and all(
        not each.flaw and run_in(each.database.data) == each.database.run for each in sources)
