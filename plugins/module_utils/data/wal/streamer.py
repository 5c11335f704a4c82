# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Streams the logs of this host's databases, and knows which standby copies they continue."""

from __future__ import annotations

import posixpath
import shlex
from collections.abc import Callable
from dataclasses import replace
from logging import Logger

from ...cluster.last_pass import LastPass
from ...cluster.standby_copies import StandbyCopies, StandbyCopy, copies_of
from ...cluster.streams import Stream
from ...cluster.workload_status import OURS
from ...engine import wal_label
from ...errors import FilesError, RingfleetError
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...model import HostRow
from ...store.interface import Store
from ..transfer.ssh import SshTransfer
from .database import REPAIRS, Database, repairs_in, run_in
from .shipper import Progress, Shipper, Source
from .sources import Found, Sources
from .tail import end_of_log

# One thread for each backup host.
LANES = 2
_REREAD_S, _UNUSED_S = 15.0, 1.0
# A log that is this far behind is a problem, after the grace for a stall or for a new copy.
_BEHIND_MS, _STALL_S, _COPY_S = 5000, 30.0, 600.0


class Streamer:
    """``name`` is that of an application. :param backups: the hosts that get the standby copies."""

    def __init__(self, sources: Sources, *, backups: Callable[[], list[HostRow]], clock: Clock,
                 last_pass: LastPass, log: Logger, store: Store, transfer: SshTransfer) -> None:
        self._sources = sources
        self._backups = backups
        self._clock = clock
        self._last_pass = last_pass
        self._log = log
        self._store = store
        self._transfer = transfer
        # By application: Found, StandbyCopies, and the monotonic second to read those again.
        self._found, self._copies, self._reread = Notes(), Notes(), Notes()
        # By application: the Problems that replays have left.
        self._repairs = Notes()
        self._lanes: list[HostRow | None] = [None] * LANES
        self._shippers: dict[int, tuple[object, Shipper]] = {}
        self._is_ending = False
        self._has_looked = False

    def run(self) -> None:
        """Follow the containers and the backup hosts. Shipping continues if this fails or hangs."""
        is_known = self._last_pass.last_run_at is not None
        view, failure = self._last_pass.view, None
        wanted = {each.name: each for each in view.managed
                  if any(wal_label.is_wanted(box.labels) for box in each.containers)}
        for notes in (self._found, self._copies, self._reread, self._repairs):
            notes.retain(wanted)
        for name, workload in wanted.items():
            row, before = view.rows.get(name), self._found.get(name, Found())
            try:
                # A stream continues during a move or a deployment, for as long as its server runs.
                if row and row.spec_hash and (before.sources or view.statuses.get(name) == OURS):
                    self._found.put(name, self._sources.find(workload, row, before))
                elif not before.sources:
                    self._found.drop(name)
                if self._of(name):
                    self._repairs.put(name, [_repair(name, one.database) for one in self._of(name)])
                if self._of(name) and self._clock.monotonic() >= self._reread.get(name, 0):
                    self._reread.put(name, self._clock.monotonic() + _REREAD_S)
                    self._copies.put(name, copies_of(self._store, name))
            except RingfleetError as exc:
                failure = exc
        rows = {row.host: row for row in self._backups()} if wanted else {}
        staying = [rows.pop(each.host, None) if each else None for each in self._lanes]
        new = iter(rows.values())
        self._lanes = [each or next(new, None) for each in staying]
        if failure:
            raise failure
        self._has_looked = is_known

    def ship(self, lane: int) -> float:
        """Serve one backup host. Returns the seconds until the next call."""
        row = self._lanes[lane]
        sources = [each for found in self._found.all().values() for each in found.sources]
        route = row and sources and (row.host, row.address, row.ssh_port, row.ssh_host_key,
                                     self._transfer.generation)
        if lane in self._shippers and self._shippers[lane][0] != route:
            self._shippers.pop(lane)[1].close()
        if row is None or not sources or self._is_ending:
            return _UNUSED_S
        if lane not in self._shippers:
            channel = self._transfer.channel(row)
            self._shippers[lane] = route, Shipper(row.host, channel, self._clock)
        return self._shippers[lane][1].run(sources)

    def end(self) -> None:
        """A frozen backup host must not delay the restart of the watcher."""
        self._is_ending = True
        for _route, shipper in list(self._shippers.values()):
            shipper.channel.interrupt()

    # -- for standby copies and the ledger --------------------------------------------------------

    def at_pause(self, name: str) -> tuple[Stream, ...]:
        """StandbyCopy.streams for an application that is paused now."""
        databases = [each.database for each in self._of(name)]
        try:
            if all(run_in(each.data) == each.run for each in databases):
                return tuple(replace(each.stream, position=end_of_log(each), at=self._clock.wall())
                             for each in databases)
        except FilesError as exc:
            self._log.warning('application %s: no log continues its next copy: %s', name, exc)
        return ()

    def note_copy(self, name: str, host: str, copy: StandbyCopy) -> None:
        """A copy was recorded."""
        if (known := self._copies.get(name)) is not None:
            self._copies.put(name, replace(known, hosts={**known.hosts, host: copy}))
        self._reread.drop(name)

    def needs_copy(self, name: str, host: str) -> bool:
        """Whether the logs arrive on a host, but do not continue its copy."""
        arrives = self._lag_ms(name, host) < _BEHIND_MS
        return arrives and self._copies.get(name) is not None and not self._continues(name, host)

    def shipped(self) -> dict[str, object]:
        """By application, a value that changes when a backup host gets more of its log."""
        return {name: [each.shipped_at for each in found.sources]
                for name, found in self._found.all().items() if found.sources}

    # -- for people -------------------------------------------------------------------------------

    def lags_ms(self) -> dict[str, dict[str, int]]:
        """HostLoad.log_lag_ms."""
        found = {name: {host: self._lag_ms(name, host) for host in copies.hosts
                        if self._continues(name, host)}
                 for name, copies in self._copies.all().items()}
        return {name: lags for name, lags in found.items() if lags}

    def ahead_of_files(self) -> tuple[str, ...]:
        """HostLoad.ahead_of_files."""
        return tuple(name for name in sorted(self._found.all())
                     if any(each.database.stream.has_other_data for each in self._of(name)))

    def problems(self) -> list[Problem]:
        """Why a failover would lose more than a moment, and what replays have left to repair."""
        known = self._found.all()
        found = [each.problem for each in known.values()]
        found += [self._problem(name, row.host) for name, each in known.items() if each.sources
                  for row in self._lanes if row]
        found += [each for repairs in self._repairs.all().values() for each in repairs]
        return [each for each in found if each]

    def behind(self) -> list[str]:
        """Texts about the logs that have not caught up yet, and will by themselves."""
        if not self._has_looked:
            return ['the watcher has not looked for logs yet']
        return [each.text for each in self.problems() if each.kind == kinds.STREAM_BEHIND or (
            each.kind == kinds.STREAM_IMPOSSIBLE and each.grace_s)]

    def _problem(self, name: str, host: str) -> Problem | None:
        if self._lag_ms(name, host) >= _BEHIND_MS:
            errors = (each.progress.get(host, Progress()).error for each in self._of(name))
            why, grace_s = next(filter(None, errors), 'it has not caught up'), _STALL_S
        elif not self._continues(name, host):
            why, grace_s = 'it needs a new standby copy after a start or a gap', _COPY_S
        else:
            return None
        return Problem(kinds.STREAM_BEHIND, 'the log of %s on %s is behind: %s' % (name, host, why),
                       application=name, subject=host, peers=(host,), grace_s=grace_s)

    def _of(self, name: str) -> tuple[Source, ...]:
        found: Found = self._found.get(name, Found())
        return found.sources

    def _lag_ms(self, name: str, host: str) -> int:
        times = [each.progress.get(host, Progress()).complete_at for each in self._of(name)]
        return max(0, int(self._clock.wall()) - min(times, default=0))

    def _continues(self, name: str, host: str) -> bool:
        copy = self._copies.get(name, StandbyCopies()).hosts.get(host, StandbyCopy())
        needed = {each.id: each.needed_from for each in copy.streams}
        states = [(each.progress.get(host, Progress()), needed.get(each.database.stream.id, 0))
                  for each in self._of(name)]
        return bool(states) and all(progress.complete_at and 0 < progress.first <= start
                                    for progress, start in states)


def _repair(name: str, database: Database) -> Problem | None:
    stream, text = database.stream, repairs_in(database.data)
    if not text:
        return None
    path = shlex.quote(posixpath.join(stream.data_directory, REPAIRS))
    return Problem(kinds.REPAIR_NEEDED,
                   'the database %s needs a repair after a replay. %s' % (stream.container, text),
                   'After that, delete this list: docker exec %s rm %s' % (stream.container, path),
                   name, subject=stream.container)
