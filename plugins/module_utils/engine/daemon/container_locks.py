# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps a locked container from delaying the requests about all others.

Docker holds the lock of a container for the whole of a "docker cp", and forever if its runtime
hangs. Nearly all requests about that container wait for the lock. Listings do not.
"""

from __future__ import annotations

import json
import threading
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from typing import Any

from ...errors import ContainerLocked, EngineError, EngineUnavailable
from ..connection import query
from ..interface import summary_of

_LISTING_S = 3.0
# Each one takes a thread, and systemd limits their number.
_MOST = 8


class ContainerLocks:
    """The containers of one engine that are known to be locked.

    :param client: (timeout in seconds, or None) to a new client of the engine.
    """

    def __init__(self, client: Callable[[float | None], AbstractContextManager[Any]]) -> None:
        self._client = client
        self._lock = threading.Lock()
        # {id of a container: its name}
        self._names: dict[str, str] = {}

    @contextmanager
    def asking(self, ident: str) -> Iterator[None]:
        """Wraps a request about the container with this id.

        :raises EngineUnavailable: the request timed out. The caller has no time left for others.
        :raises ContainerLocked: at once, from then on until Docker releases the lock.
        """
        name = self._names.get(ident)
        if name:
            raise ContainerLocked('Docker does not answer requests about container %s' % name,
                                  'It is busy with that container, or hangs. If this lasts, see '
                                  '"journalctl -u docker".')
        try:
            yield
        except EngineUnavailable:
            self._suspect(ident)
            raise

    def _suspect(self, ident: str) -> None:
        listed = []
        # Without a listing, the whole engine has failed.
        with suppress(EngineError), self._client(_LISTING_S) as client:
            listed = query(client, '/containers/json', all='1', filters=json.dumps({'id': [ident]}))
        with self._lock:
            if listed and ident not in self._names and len(self._names) < _MOST:
                threading.Thread(target=self._wait, args=(ident,), name='locked container',
                                 daemon=True).start()
                self._names[ident] = summary_of(listed[0]).name

    def _wait(self, ident: str) -> None:
        """One request waits for the lock. Repeated ones would pile up in Docker."""
        try:
            # The next request reports a removed container or a stopped engine.
            with suppress(EngineError), self._client(None) as client:
                query(client, '/containers/%s/json' % ident)
        finally:
            with self._lock:
                del self._names[ident]
