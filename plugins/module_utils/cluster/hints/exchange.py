# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends heartbeats and hints directly to other hosts, and receives theirs.

A hint only makes a host read the ring sooner than it would anyway. No message is answered. Instead,
the last hint about moves is sent twice, and a gap in the sequence numbers reveals an earlier loss.
"""

from __future__ import annotations

import threading
from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from functools import lru_cache
from ipaddress import ip_address
from typing import Any, NamedTuple

from . import message

HEARTBEAT_S = 0.25
_GREETING_S = 5.0


class Peer(NamedTuple):
    """Another member. ``started_at``: from its heartbeat in the ring."""

    address: str
    started_at: int


class Hints:
    """The messages of one watcher. Any thread may send. ``started_at``: for its heartbeats.

    :param datagrams: udp.Datagrams. :param clock: lib.clock.SystemClock.
    """

    def __init__(self, host: str, key: bytes, datagrams: Any, clock: Any) -> None:
        self.host = host
        self._key = key
        self._datagrams = datagrams
        self._clock = clock
        self.started_at: int = clock.wall()
        self._sending = threading.Lock()
        # {(host, kind): the last sequence number}
        self._sent: Counter[tuple[str, int]] = Counter()
        # {address: a datagram to send again with the next heartbeat}
        self._repeats: dict[str, bytes] = {}
        self._peers: Mapping[str, Peer] = {}
        self._routes: dict[str, message.Route] = {}
        self._handlers: dict[int, list[Callable[[int], object]]] = {}
        # {(host, kind): (route, sequence number, monotonic second) of the last message}
        self._last: dict[tuple[str, int], tuple[message.Route, int, float]] = {}
        self._greeting_due = 0.0

    def on(self, kind: int, handler: Callable[[], object]) -> None:
        """Call a function for each message of a kind. It must return at once."""
        self.on_subject(kind, lambda _subject: handler())

    def on_subject(self, kind: int, handler: Callable[[int], object]) -> None:
        """The same with the subject of the message, or message.ALL after a lost one."""
        self._handlers.setdefault(kind, []).append(handler)

    def set_peers(self, peers: Mapping[str, Peer]) -> None:
        """Exchange messages with these hosts only."""
        if peers != self._peers:
            self._routes = {_canonical(peer.address): (host, peer.started_at, self.host)
                            for host, peer in peers.items()}
            self._peers, self._greeting_due = peers, 0.0

    def beat(self, backups: Iterable[str]) -> float:
        """Send the signs of life. Returns the seconds until the next call. Raises NetworkError."""
        self._datagrams.listen(self._receive)
        with self._sending:
            repeats, self._repeats = self._repeats, {}
        for address, data in repeats.items():
            self._datagrams.send(data, address)
        for host in backups:
            self.send(host, message.HEARTBEAT)
        if self._clock.monotonic() >= self._greeting_due:
            self._greeting_due = self._clock.monotonic() + _GREETING_S
            self.broadcast(message.GREETING)
        return HEARTBEAT_S

    def send(self, host: str, kind: int, subject: int = message.ALL) -> None:
        """Send a message to one host, which may be this one."""
        peer = self._peers.get(host)
        if host == self.host:
            self._handle(kind, subject)
        elif peer is not None:
            with self._sending:
                self._sent[host, kind] += 1
                data = message.encode(self._key, (self.host, self.started_at, host), kind,
                                      self._sent[host, kind], subject)
                if kind == message.MOVES:
                    self._repeats[peer.address] = data
                self._datagrams.send(data, peer.address)

    def broadcast(self, kind: int) -> None:
        """Send a message to all other hosts."""
        for host in self._peers:
            self.send(host, kind)

    def heard_at(self, host: str, kind: int = message.HEARTBEAT) -> float | None:
        """The monotonic second of the last message of a kind from a host, or None."""
        last = self._last.get((host, kind))
        return last[2] if last else None

    def hears(self, host: str) -> bool:
        """Whether messages of a host arrive here."""
        at = self.heard_at(host, message.GREETING)
        return at is not None and self._clock.monotonic() - at < 2.5 * _GREETING_S

    def hears_all(self) -> bool:
        """Whether this host can rely on hints, and read the ring less often."""
        return all(map(self.hears, self._peers))

    def _receive(self, data: bytes, address: str) -> None:
        route = self._routes.get(address)
        if route is None or (found := message.decode(self._key, route, data)) is None:
            return
        kind, sequence, subject = found
        last = self._last.get((route[0], kind))
        if last is None or last[0] != route or last[1] < sequence:
            self._last[route[0], kind] = (route, sequence, self._clock.monotonic())
            follows = last is not None and last[:2] == (route, sequence - 1)
            self._handle(kind, subject if follows else message.ALL)

    def _handle(self, kind: int, subject: int) -> None:
        for handler in self._handlers.get(kind, ()):
            handler(subject)


@lru_cache(maxsize=4096)
def _canonical(address: str) -> str:
    """An address as the kernel writes it. IPv6 has several spellings."""
    return str(ip_address(address)) if ':' in address else address
