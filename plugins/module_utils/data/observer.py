# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Looks at the data of applications on this host's disks. data/verdict.py judges what it finds."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Sequence
from dataclasses import replace

from ..cluster.standby_copies import StandbyCopies
from ..engine.interface import Event, Inspected
from ..errors import EngineError
from ..lib.clock import Clock
from ..names import workload_of
from ..workloads.data import VOLUME, Data
from ..workloads.host_files import FILE, MISSING, HostFiles
from ..workloads.local_data import LocalData
from .contents import Contents
from .entries import Holding, Place
from .holdings import Holdings
from .restores import Restores
from .verdict import Found, Verdict


class Observer:
    """Arguments as in data.ledger.Ledger. Methods raise as the engine and the records do."""

    def __init__(self, files: HostFiles, local: LocalData, clock: Clock) -> None:
        self._files = files
        self._local = local
        self.holdings = Holdings(files)
        self.contents = Contents(files)
        self.restores = Restores(files, clock)

    def event(self, event: Event) -> None:
        """Take note of an event of the engine."""
        name = workload_of(event.name, event.labels)
        if event.action == 'die' and self.holdings.of(name) is not None:
            self.restores.note_end(name, event.at)

    # -- folders ----------------------------------------------------------------------------------

    def folders(self, name: str, instance: str, containers: Sequence[Inspected] | None = None,
                records_storage: bool = False) -> Found:
        """The recorded folders of an application, and those that its containers use.

        :param records_storage: also note which network storage the containers use.
        """
        holding = self.holdings.of(name)
        found = self._found(instance, holding)
        if containers is None:
            return found
        mounts = self._local.sort(containers)
        if records_storage:
            self._local.storage.record(name, [each['Id'] for each in containers],
                                       mounts.of_the_host)
        return replace(found, used=self.places(mounts.data, containers),
                       bypassed=tuple(mounts.bypassed))

    def remains(self, name: str, data: Sequence[Data]) -> Found:
        """What is left of the Data of an application whose containers are gone."""
        holding, parts = self.holdings.of(name) or Holding('', '', {}), set(map(str, data))
        places = {part: place for part, place in holding.places.items() if part in parts}
        gone = {str(each): '' for each in data
                if not (each.is_unmounted or self._local.exists(each))}
        found = self._found(holding.instance, replace(
            holding, places={part: place for part, place in places.items() if part not in gone}))
        return replace(found, folders={**found.folders, **gone})

    def _found(self, instance: str, holding: Holding | None) -> Found:
        places = holding.places if holding is not None else {}
        folders = {part: self._files.identity(place.path) for part, place in places.items()}
        return Found(instance, holding, folders, frozenset(
            part for part, place in places.items()
            if folders[part] != place.folder and self._files.children(place.path)))

    def places(self, data: Iterable[Data], containers: Sequence[Inspected]) -> dict[str, Place]:
        """{part: Place} of the Data of containers. A volume that is mounted only while a container
        uses it has none, because it has another folder in between.
        """
        paths = {}
        for each in data:
            if not each.volume or self._local.is_plain(each.volume):
                # Docker names no path for the volume of a plugin while it is not mounted.
                with contextlib.suppress(EngineError):
                    paths[each] = each.on_host(containers)
        return {str(each): Place(path, self._files.identity(path), _is_lasting(each),
                                 not each.is_unmounted)
                for each, path in paths.items() if path}

    def present(self, holding: Holding) -> tuple[str, ...]:
        """The lasting parts that are still in their folders, and are not empty."""
        places = {part: holding.places[part] for part in self.existing(holding)}
        return tuple(part for part, place in places.items()
                     if self._files.identity(place.path) == place.folder
                     if self._files.children(place.path) or self._files.kind(place.path) == FILE)

    def existing(self, holding: Holding) -> tuple[str, ...]:
        """The lasting parts whose paths exist. Much faster than ``present``."""
        return tuple(part for part in holding.lasting
                     if self._files.kind(holding.places[part].path) != MISSING)

    def is_replaced(self, path: str) -> bool:
        """Whether a recorded path has another folder now than any Holding names."""
        known = self.holdings.folders().get(path)
        return known is not None and known.isdisjoint(('', self._files.identity(path)))

    def has_changed(self, holding: Holding, since_ms: int) -> bool:
        """Whether any part was written to since a wall-clock millisecond. Slow with many files."""
        return any(self._files.changed_since(place.path, since_ms * 10**6 - 1)
                   for place in holding.places.values())

    # -- content ----------------------------------------------------------------------------------

    def content(self, name: str, containers: Sequence[Inspected] | None, copies: StandbyCopies,
                verdict: Verdict, with_losses: bool, size: int | None) -> tuple[str, bool]:
        """(why data with a right Verdict must not replace its copies, or ''; whether it looks too
        empty to prove that old data is not needed). Slow after a stop.

        :param with_losses: also compare it with its last copy. :param size: in bytes, or None.
        """
        paths = self.holdings.paths(name).values() if verdict.is_recorded else ()
        restored = self._restored(name, containers) if copies.hosts or verdict.history else ''
        if restored:
            self.forget_history(name)
        if not copies.hosts and self.restores.found(name):
            self.restores.accept(name)
        loss, newest = restored if copies.hosts else '', copies.newest
        if with_losses and not loss and newest is not None:
            try:
                loss = self.contents.loss(name, paths, size, newest.good_size)
            except OSError as exc:
                loss = 'its data cannot be read: %s' % exc
        return loss, bool(restored or with_losses and self.looks_emptied(name))

    def looks_emptied(self, name: str) -> bool:
        """A more suspicious check of the content, for when a false alarm only keeps old data."""
        return bool(self.contents.emptied(name, self.holdings.paths(name).values()))

    def _restored(self, name: str, containers: Sequence[Inspected] | None) -> str:
        paths = self.holdings.paths(name).values()
        if not containers or not paths:
            return self.restores.found(name)

        def starts(path: str) -> list[str]:
            data = [each for each in self._local.sort(containers).data
                    if each.on_host(containers) == path]
            runs = self._local.runs(data, containers, with_readers=False)
            return [started for is_up, started in runs.values() if is_up]

        return self.restores.check(name, paths, list(containers), starts)

    def note_content(self, name: str) -> None:
        """Note what the data has after a move or copy, to compare it later."""
        self.contents.record(name, self.holdings.paths(name).values())

    def accept(self, name: str, containers: Sequence[Inspected]) -> dict[str, Place]:
        """Take whatever the containers use as right. Returns its places."""
        self._local.storage.forget(name)
        self.contents.accept(name)
        self.restores.accept(name)
        return self.places(self._local.sort(containers).data, containers)

    def forget_history(self, name: str) -> None:
        """The data does not descend from what former hosts keep."""
        holding = self.holdings.of(name)
        self.holdings.put(name, holding and replace(holding, history=()))

    def forget(self, name: str) -> None:
        """Drop all records about an application."""
        self.holdings.put(name, None)
        for each in (self._local.placeholders, self._local.storage, self.contents, self.restores):
            each.forget(name)


def _is_lasting(data: Data) -> bool:
    return not (data.read_only or data.is_unmounted) and (data.kind != VOLUME or bool(data.volume))
