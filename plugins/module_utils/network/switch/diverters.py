# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the rules of all clients up to date, and removes those that a former watcher has left."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress

from ...engine.interface import Engine
from ...errors import ContainerLocked, FilesError, NetworkError, NoSuchContainer
from ...lib.clock import Clock
from ...workloads.host_files import HostFiles
from ..kernel.netns import HOST
from ..mesh.ruleset import HOLD_S
from ..shared.namespaces import Namespaces
from .diverter import Diverter
from .ruleset import Diversion, Flow

# In place of the id of a container.
THIS_HOST = ''
_RECORD = 'diverted-clients'
_RENEW_S = HOLD_S / 3


class Diverters:
    """One Diverter for each client. Only one thread at a time may use it."""

    def __init__(self, *, clock: Clock, engine: Engine, namespaces: Namespaces,
                 records: HostFiles) -> None:
        self._clock = clock
        self._engine = engine
        self._namespaces = namespaces
        self._records = records
        self._open: dict[str, Diverter] = {}
        # {client: (its rules, when they have to be renewed)}
        self._loaded: dict[str, tuple[Sequence[Diversion], float]] = {}
        self._recorded: set[str] = set(records.read_record(_RECORD).get('clients', ()))
        # These keep their rules until they have expired, because the deployment may go on.
        self._inherited, self._expiry = set(self._recorded), clock.monotonic() + HOLD_S

    def waiting(self) -> set[Flow]:
        """The connections that wait."""
        return {flow for each in self._open.values() for flow in each.waiting()}

    def change(self, wanted: Mapping[str, Sequence[Diversion]]) -> None:
        """Apply {id of a client: its rules}. Raises NetworkError after all have been tried."""
        if self._clock.monotonic() >= self._expiry:
            wanted = {**dict.fromkeys(self._inherited, ()), **wanted}
        self._record({*wanted, *self._open, *self._inherited})
        failures = []
        urgent = {client for client, each in self._open.items() if each.waiting()}
        for client in sorted({*wanted, *self._open}, key=lambda each: (each not in urgent, each)):
            try:
                # A client that is starting or stopping gets its rules with the next change.
                with suppress(NoSuchContainer, ContainerLocked):
                    self._change(client, wanted.get(client))
            except NetworkError as exc:
                failures.append(exc)
            self._inherited.discard(client)
        if failures:
            raise failures[0]

    def _change(self, client: str, rules: Sequence[Diversion] | None) -> None:
        if client in self._open and (rules is None or not self._open[client].exists()):
            self._loaded.pop(client, None)
            self._open.pop(client).close()
        if rules is None:
            return
        if client not in self._open:
            pid = HOST if client == THIS_HOST else self._engine.inspect(client)['State']['Pid']
            if client != THIS_HOST and not pid:
                return
            self._open[client] = self._namespaces.diverter(pid)
        now = self._clock.monotonic()
        loaded, due = self._loaded.get(client, ((), now))
        if loaded != rules or now >= due:
            self._open[client].load(rules)
            self._loaded[client] = rules, now + _RENEW_S

    def _record(self, clients: set[str]) -> None:
        if clients != self._recorded:
            # A full disk must not stop a deployment. Rules that are left have no effect.
            with suppress(FilesError):
                self._records.write_record(_RECORD, {'clients': sorted(clients)})
                self._recorded = clients
