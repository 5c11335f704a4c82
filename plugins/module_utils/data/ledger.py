# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ledger of data: collects what data/verdict.py needs, and records new generations.

A generation is on the disk of its host before the ring has it. So a crash in between leaves the
host *ahead*, and a host that returns from the past is *behind*. For the same reason, every check
reads the ring first and the Holding after it.
"""

from __future__ import annotations

import contextlib
import json
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Protocol

from ..cluster.host_states import DOWN, LEFT
from ..cluster.standby_copies import copies_of
from ..engine.interface import Inspected
from ..errors import FilesError, StoreError
from ..lib.workers import Lock
from ..model import RELEASED, FleetRow, HostRow, WorkloadRow
from ..store.interface import Store
from ..store.retry import tried
from ..store.values import change_value, value_at, value_in
from ..workloads.data import Data
from .entries import Entry, Holding, Place
from .holdings import Holdings
from .observer import Observer
from .verdict import Kind, Known, Verdict, judge

_KEY = 'data of '
# Old data that was left more moves ago stays until a person deletes it.
_LONGEST_HISTORY = 100


class Members(Protocol):
    """What the ledger needs to know about the other hosts."""

    def of(self, host: str) -> HostRow | None:
        """The row of a host, as last read."""


@dataclass(frozen=True)
class _Read:
    """``stored``: the row with the entry, for a conditional write. ``row``: the application's."""

    known: Known
    stored: FleetRow | None
    row: WorkloadRow | None


class Ledger:
    """The data of this host's applications. Any thread may call.

    ``name`` is that of an application, ``instance`` the id of its copy on this host, and
    ``containers`` are its inspected containers. Unless a method says otherwise, it raises
    StoreError without the ring, and FilesError if the Holding cannot be written.

    :param new_lock: returns a new lock.
    """

    def __init__(self, host: str, store: Store, observer: Observer, members: Members,
                 new_id: Callable[[], str], new_lock: Callable[[], Lock]) -> None:
        self._host = host
        self._store = store
        self.observer = observer
        self.holdings: Holdings = observer.holdings
        self._members = members
        self._new_id = new_id
        self._new_lock = new_lock
        self._locks: dict[str, Lock] = {}

    # -- verdicts ---------------------------------------------------------------------------------

    def check_folders(self, name: str, instance: str) -> Verdict:
        """The Verdict that needs neither the ring nor Docker. At best it is UNKNOWN."""
        return judge(self.observer.folders(name, instance), None)

    def check(self, name: str, instance: str,
              containers: Sequence[Inspected] | None = None) -> Verdict:
        """The Verdict without the check of the content; UNKNOWN without the ring.

        :param containers: None to judge the recorded folders, which is faster.
        """
        has_data = containers is not None or self.holdings.of(name) is not None
        known = self._read_if_possible(name) if has_data else None
        return judge(self.observer.folders(name, instance, containers), known)

    def check_remains(self, name: str, data: Iterable[Data]) -> Verdict:
        """The same for the Data that new containers would get in place of missing ones."""
        data = tuple(data)
        known = self._read_if_possible(name) if data else None
        # Nobody has chosen anything: these containers would be the fleet's.
        return replace(judge(self.observer.remains(name, data), known), is_chosen=False)

    def is_second(self, verdict: Verdict) -> bool:
        """Whether data is a second database beside the real one, whose host is up. Data
        that the application has used here before may itself be the real one.
        """
        is_new = verdict.kind is Kind.FOREIGN and not verdict.is_recorded
        host = self._members.of(verdict.holder) if is_new else None
        return host is not None and host.state != DOWN

    def settle(self, name: str, instance: str, containers: Sequence[Inspected]) -> Verdict:
        """The Verdict about what containers use now. Records data that is right. Slow after a
        stop, because it searches for restored files.
        """
        return self._settle(name, instance, containers, False, None)

    def check_content(self, name: str, instance: str, containers: Sequence[Inspected] | None,
                      size: int | None = None) -> Verdict:
        """Like ``settle``, for data that is about to leave this host or to serve as a proof.

        :param containers: None without Docker. :param size: of the data in bytes, if it is known.
        """
        return self._settle(name, instance, containers, True, size)

    def _settle(self, name: str, instance: str, containers: Sequence[Inspected] | None,
                with_content: bool, size: int | None) -> Verdict:
        with self._lock(name):
            found = self.observer.folders(name, instance, containers, records_storage=True)
            if found.holding is None and not found.used:
                return judge(found, Known())
            read = self._read(name)
            verdict = judge(found, read.known)
            if not verdict.is_right or not verdict.identity:
                return verdict
            loss, is_suspect = self.observer.content(
                name, containers, read.known.copies, verdict, with_content, size)
            if loss:
                return judge(replace(found, loss=loss), read.known)
            # An application must be able to leave a full disk. Its data stays ahead meanwhile.
            is_known = verdict.is_recorded and found.holding and found.holding.instance == instance
            with contextlib.suppress(*[FilesError] if is_known else []):
                if found.used is not None:
                    self._record(name, instance, found.used, verdict)
                if _owns(read.row, self._host, instance):
                    tried(partial(self._tell, name, True))
        return replace(verdict, history=(), is_suspect=True) if is_suspect else verdict

    def _record(self, name: str, instance: str, places: Mapping[str, Place],
                verdict: Verdict) -> None:
        before = self.holdings.of(name)
        if before is not None and verdict.is_recorded:
            unused = {part: replace(before.places[part], is_used=False) for part in verdict.unused}
            # The check of the content may have cleared the history since the verdict.
            self.holdings.put(name, replace(before, instance=instance, places={**unused, **places},
                                            history=verdict.history and before.history))
        else:
            self.holdings.put(name, Holding(verdict.identity, instance, places, self._new_id()))

    # -- new generations --------------------------------------------------------------------------

    def arrive(self, name: str, arrived: Holding) -> None:
        """Record data that a move or failover brings here. ``sync`` tells the ring after the
        commit. Needs no ring.
        """
        with self._lock(name):
            self.holdings.put(name, replace(arrived, history=arrived.history[-_LONGEST_HISTORY:]))
            self.observer.restores.accept(name)

    def note_update(self, generation: str) -> None:
        """The source of a failover has sent its newest data, so no writes are left behind."""
        for name in self.holdings.names():
            holding = self.holdings.of(name)
            if holding is not None and holding.forks and holding.generation == generation:
                self.holdings.put(name, replace(holding, forks={}, replays={}))

    def advance(self, name: str) -> int:
        """Begin the generation of a copy that was just taken, or of a log that has grown. Returns
        its number, or 0 if the data is not the right one any more.
        """
        with self._lock(name):
            entry, holding = tried(partial(self._tell, name, True)), self.holdings.of(name)
            if holding is None or holding.generation != entry.generation:
                return 0
            holding = replace(holding, generation=self._new_id(), number=entry.number + 1)
            self.holdings.put(name, holding)
            entry = tried(partial(self._tell, name, True))
            return entry.number if entry.generation == holding.generation else 0

    def accept(self, name: str, instance: str, containers: Sequence[Inspected]) -> None:
        """A person has chosen the present data. It becomes the newest generation.

        :param containers: () if the application has none.
        """
        with self._lock(name):
            known = self._read(name).known
            identity = known.copies.lineage or known.entry.identity or instance
            holding = Holding(identity, instance, self.observer.accept(name, containers),
                              self._new_id(), known.entry.number + 1)
            self.holdings.put(name, holding)
            self._change(name, lambda entry: Entry(
                identity, holding.generation, max(entry.number, known.entry.number) + 1,
                self._host, holding.lasting))

    def detach(self, name: str) -> None:
        """A restore gives other folders to an instance that stays. They count as those of new
        containers, until ``accept``. Needs no ring.
        """
        with self._lock(name):
            holding = self.holdings.of(name)
            self.holdings.put(name, holding and replace(holding, instance=''))

    def sync(self, name: str, is_deployed: bool) -> Entry:
        """Bring the ledger up to date with what this host has, and return the Entry. It is
        empty if this host has no Holding.

        :param is_deployed: whether this host owns the application and has its containers.
        """
        if self.holdings.of(name) is None:
            return Entry()
        with self._lock(name):
            return tried(partial(self._tell, name, is_deployed))

    def _tell(self, name: str, is_deployed: bool) -> Entry:
        read, holding = self._read(name), self.holdings.of(name)
        before = read.known.entry
        if holding is None:
            return before
        may_arrive = read.row is not None and read.row.move_to == self._host
        if holding.number is None and not read.known.is_last_host and not may_arrive:
            # Otherwise a later deployment here would make this data the newest.
            holding = replace(holding, number=0)
            self.holdings.put(name, holding)
        parts = holding.lasting if is_deployed else self.observer.present(holding)
        verdict = judge(self.observer.folders(name, holding.instance), read.known)
        if (before.host, before.generation) == (self._host, holding.generation):
            entry = replace(before, parts=parts)
        elif verdict.is_right and self._may_tell(read, holding, verdict, is_deployed, parts):
            if not holding.generation:
                holding = replace(holding, generation=self._new_id())
                self.holdings.put(name, holding)
            entry = _following(before, holding, self._host, parts)
        else:
            return before
        if entry != before:
            value = json.dumps(entry.to_dict(), sort_keys=True)
            self._store.swap(read.stored, FleetRow(_KEY + name, value))
        # A full disk must not fail a move. The id of the generation is enough to recognise it.
        with contextlib.suppress(FilesError):
            self.holdings.put(name, replace(holding, number=entry.number, forks={}, replays={}))
        return entry

    def _may_tell(self, read: _Read, holding: Holding, verdict: Verdict, is_deployed: bool,
                  parts: tuple[str, ...]) -> bool:
        """Whether data that is right becomes the entry, which names another generation or host."""
        if is_deployed:
            return _owns(read.row, self._host, holding.instance)
        entry, is_released = read.known.entry, read.row and read.row.desired_state == RELEASED
        if not parts or verdict.kind is not Kind.AHEAD or is_released:
            return False
        # Only a new ring lacks a number that a host has.
        is_lost = (holding.number or 0) > entry.number and entry.identity in ('', holding.identity)
        return is_lost or read.known.is_last_host

    # -- the entry --------------------------------------------------------------------------------

    def entry(self, name: str) -> Entry:
        """The Entry of an application, read now."""
        entry: Entry = value_at(self._store, _KEY + name, Entry)
        return entry

    def holder(self, name: str) -> str:
        """The member that has the data of an application, or ''."""
        return self._holder_of(self.entry(name))

    def dismiss(self, name: str, hosts: Iterable[str]) -> None:
        """These hosts have no writes that a person still needs to hear about."""
        hosts = set(hosts)
        self._change(name, lambda entry: replace(
            entry, forks={host: at for host, at in entry.forks.items() if host not in hosts}))

    def end(self, name: str) -> None:
        """A person has released an application. Any host may begin it afresh."""
        if self.entry(name).host:
            self._change(name, lambda entry: replace(entry, host='', parts=(), forks={}))

    def forget_history(self, name: str) -> None:
        """A person has put other files into the folders of an application. Needs no ring."""
        with self._lock(name):
            self.observer.forget_history(name)

    def forget(self, name: str) -> None:
        """Drop this host's records of an application. Deletes no data, and needs no ring."""
        with self._lock(name):
            self.observer.forget(name)

    def _change(self, name: str, change: Callable[[Entry], Entry]) -> None:
        tried(lambda: change_value(self._store, _KEY + name, Entry, change))

    def _holder_of(self, entry: Entry) -> str:
        host = self._members.of(entry.host) if entry.parts else None
        return entry.host if host is not None and host.state != LEFT else ''

    def _read(self, name: str) -> _Read:
        # The row is read last: a host that has lost the application must notice it.
        stored, copies = self._store.read(FleetRow, _KEY + name), copies_of(self._store, name)
        entry, row = value_in(stored, Entry), self._store.read(WorkloadRow, name)
        is_last_host = row is not None and (row.owner or row.previous) == self._host
        known = Known(entry, copies, self._holder_of(entry) if entry.host != self._host else '',
                      is_last_host, row.instance if is_last_host and row.moved_for else '',
                      entry.host == self._host and bool(entry.parts))
        return _Read(known, stored, row)

    def _read_if_possible(self, name: str) -> Known | None:
        try:
            return self._read(name).known
        except StoreError:
            return None

    def _lock(self, name: str) -> Lock:
        return self._locks.setdefault(name, self._new_lock())


def names_with_data(store: Store) -> set[str]:
    """The applications that have data on some host."""
    return {row.key[len(_KEY):] for row in store.scan(FleetRow)
            if row.key.startswith(_KEY) and value_in(row, Entry).parts}


def _owns(row: WorkloadRow | None, host: str, instance: str) -> bool:
    return row is not None and (row.owner, row.instance) == (host, instance)


def _following(before: Entry, holding: Holding, host: str, parts: tuple[str, ...]) -> Entry:
    """The Entry of a Holding that is right."""
    is_same = holding.generation == before.generation
    number = max(holding.number or 0, before.number + (not is_same))
    forks = dict(before.forks) if holding.identity == before.identity else {}
    if holding.forks and before.host:
        # The failed host may itself have got the data just now, and not have told the ledger.
        forks.setdefault(before.host, min(holding.forks.values()))
    replays = {host: each for host, each in before.replays.items() if host in before.forks}
    return Entry(holding.identity, holding.generation, number, host, parts,
                 {**holding.forks, **forks}, {**replays, **holding.replays})
