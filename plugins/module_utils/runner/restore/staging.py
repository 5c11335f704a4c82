# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Looks after the copies on this host that people have asked for: their ports and their ends."""

from __future__ import annotations

from collections.abc import Callable, Collection
from dataclasses import replace
from functools import partial
from typing import Any

from ...cluster.staging_copies import StagingCopy, publish
from ...engine.create_request import shared_with
from ...engine.interface import Engine
from ...errors import NetworkError, NoSuchContainer
from ...lib.clock import Clock
from ...lib.files.record import Record
from ...lib.workers import Lock
from ...names import LABEL_SERVICE
from ...network.relay import Relay
from ...operations.runner import OperationRunner
from ...store.interface import Store
from ...workloads.host_files import HostFiles
from .sandbox import Sandbox


class Staging:
    """Any thread may call. Methods raise as the engine and the store do.

    :param remove_copy: as Restorer.remove_copy.
    """

    def __init__(self, *, clock: Clock, engine: Engine, host: str, lock: Lock,
                 operations: OperationRunner, records: HostFiles,
                 remove_copy: Callable[[str], None], sandbox: Sandbox, store: Store) -> None:
        self._clock = clock
        self._engine = engine
        self._host = host
        self._lock = lock
        self._operations = operations
        self._remove_copy = remove_copy
        self._sandbox = sandbox
        self._store = store
        self._record = Record(records, 'staging-copies')
        self._relays: dict[str, Relay] = {}
        # What the ring is known to have.
        self._published: dict[str, Any] = {}

    def own(self) -> dict[str, StagingCopy]:
        """Those of this host, by name."""
        return {name: StagingCopy.from_dict(each) for name, each in self._record.entries().items()}

    def add(self, copy: StagingCopy) -> StagingCopy:
        """Returns it with its port."""
        with self._lock:
            if copy.name in self._relays and not copy.port:
                # That of a former copy with this name.
                self._relays.pop(copy.name).close()
            copy = self._opened(copy)
            self._record.put(copy.name, copy.to_dict())
            self._publish(self._record.entries())
            return copy

    def add_images(self, name: str, images: Collection[str]) -> None:
        """A copy is about to use images under temporary names."""
        with self._lock:
            copy = self.own()[name]
            self._record.put(name, replace(copy, images=(*copy.images, *images)).to_dict())

    def remove(self, name: str) -> None:
        """Remove a copy with its data."""
        with self._lock:
            if name in self._relays:
                self._relays.pop(name).close()
            self._remove_copy(name)
            for image in self._record.entries().get(name, {}).get('images', ()):
                self._engine.remove_image(image)
            # First, because only this record says that the ring has something.
            self._publish({key: each for key, each in self._record.entries().items()
                           if key != name})
            self._record.drop(name)

    def run(self) -> None:
        """Remove the copies whose time is over or whose containers are gone, and open ports."""
        for name, copy in self.own().items():
            if self._operations.holder(name):
                continue
            if 0 < copy.until <= self._clock.wall() or not self._sandbox.exists(name):
                self.remove(name)
        with self._lock:
            for name, copy in self.own().items():
                self._record.put(name, self._opened(copy).to_dict())
            self._publish(self._record.entries())

    def _publish(self, entries: dict[str, Any]) -> None:
        if entries != self._published or entries != self._record.entries():
            publish(self._store, self._host, entries)
            self._published = entries

    def _opened(self, copy: StagingCopy) -> StagingCopy:
        why = self._sandbox.stopped.get(copy.name)
        copy = replace(copy, trouble='it was stopped, because %s' % why if why else '')
        if not copy.service or copy.name in self._relays:
            return copy
        try:
            relay = self._relays[copy.name] = Relay(copy.port, partial(self._target, copy))
        except NetworkError as exc:
            return replace(copy, trouble=exc.message)
        return replace(copy, port=relay.port)

    def _target(self, copy: StagingCopy) -> tuple[int, str, int]:
        """Not the container's loopback address, from which PostgreSQL's image needs no password."""
        for each in self._sandbox.containers(copy.name):
            if each.labels.get(LABEL_SERVICE) == copy.service and each.state == 'running':
                found = self._engine.inspect(each.id)
                for one in (each, *(other for other in self._sandbox.containers(copy.name)
                                    if other.id in shared_with(found))):
                    if address := one.addresses.get(copy.name + '_default'):
                        return found['State']['Pid'], address, copy.inner_port
        raise NoSuchContainer('%s does not run' % copy.service)
