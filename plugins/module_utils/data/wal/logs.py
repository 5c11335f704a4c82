# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and fetches the logs that the hosts of the fleet have stored."""

from __future__ import annotations

import contextlib
import posixpath
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import chain
from logging import Logger
from typing import Any, Callable

from ...cluster.host_states import DOWN, LEFT
from ...cluster.membership import Membership
from ...cluster.streams import Span, Stream, continuation
from ...errors import FilesError, RingfleetError
from ...lib.workers import ForEach
from ...names import WITNESS
from ...workloads.host_files import HostFiles
from ..transfer.channel import Message
from ..transfer.ssh import SshTransfer
from .disk import Disk
from .layout import whole_until
from .patience import Patience
from .stored import Note, StoredLogs

_Ask = Callable[[dict[str, Any]], Message]
# Each host takes a thread and a process, and systemd limits those.
_AT_ONCE = 12
# A commit gets its time before it is written.
MARGIN_MS = 60_000
_LEAST_FREE = 128 << 20


@dataclass(frozen=True)
class Fetched:
    """A log in a folder. ``end`` and ``complete_at``: as in a Span. ``must_reach``: all records
    before this position are whole, so a replay that ends earlier has met damage."""

    end: int
    complete_at: int
    must_reach: int


class FleetLogs:
    """Works on any host. Its methods wait for other hosts, so the loop must not call them.

    ``name`` is that of an application, and ``without`` has hosts that are not to be asked.
    """

    def __init__(self, stored: StoredLogs, *, disk: Disk, for_each: ForEach, host: str,
                 free_disk: Callable[[], int], log: Logger, members: Membership,
                 records: HostFiles, transfer: SshTransfer) -> None:
        self._stored = stored
        self._disk = disk
        self._for_each = for_each
        self._host = host
        self._free_disk = free_disk
        self._log = log
        self._members = members
        self._files = records
        self._transfer = transfer

    def spans(self, name: str, without: tuple[str, ...] = (),
              patience: Patience | None = None) -> list[Span]:
        """What the hosts that answer have of all streams of an application, this host first."""
        found: list[Span] = []

        def add(host: str) -> None:
            try:
                with self._asking(host, patience) as ask:
                    answer = ask({'verb': 'spans', 'name': name})[0]
                found.extend([Span.from_dict(each) for each in answer['spans']])
            except RingfleetError as exc:
                self._log.warning('application %s: its log on %s is unknown: %s', name, host, exc)

        hosts = [row.host for row in self._members.hosts() if row.host not in without
                 if row.state not in (DOWN, LEFT) and WITNESS not in row.facts]
        for at in range(0, len(hosts), _AT_ONCE):
            self._for_each(add, hosts[at:at + _AT_ONCE])
        return sorted(found, key=lambda each: (each.host != self._host, each.host))

    def fetch(self, name: str, stream: Stream, folder: str, without: tuple[str, ...] = (),
              until: int = 0, patience: Patience | None = None) -> Fetched | None:
        """Write the longest log that continues a copy into a folder, as whole segments from the
        last one of the copy on. Returns None if there is no such log.

        :param until: what was written long after this time is not needed.
        :raises RingfleetError: no host could deliver it.
        """
        spans = self.spans(name, without, patience)
        while joined := continuation(stream, spans):
            longest, start, must_reach = joined[-1], stream.needed_from, 0
            try:
                with contextlib.ExitStack() as opened:
                    asks = {host: opened.enter_context(self._asking(host, patience))
                            for host in {each.host for each in spans}}
                    while True:
                        span = _best_for(stream, start, spans, longest)
                        part = self._segment(asks[span.host], name, stream, start, folder)
                        must_reach = max(must_reach, part.must_reach)
                        start += stream.segment_size
                        is_enough = until and part.complete_at > max(until, stream.at) + MARGIN_MS
                        if start >= longest.end or is_enough:
                            return Fetched(part.end, max(part.complete_at, stream.at), must_reach)
            except RingfleetError as exc:
                for each in range(stream.needed_from, start + 1, stream.segment_size):
                    self._files.delete(posixpath.join(folder, stream.segment_name(each)))
                spans.remove(_best_for(stream, start, spans, longest))
                if not continuation(stream, spans):
                    raise
                self._log.warning('application %s: trying the log of another host: %s', name, exc)
        return None

    def _segment(self, ask: _Ask, name: str, stream: Stream, start: int, folder: str) -> Fetched:
        if self._free_disk() < _LEAST_FREE + stream.segment_size:
            raise FilesError('The disk of %s has no room for the log of %s' % (self._host, name))
        path, position, must_reach = posixpath.join(folder, stream.segment_name(start)), start, 0
        self._files.delete(path)
        self._disk.write(path, stream.segment_size - 1, b'\0')
        complete_at = 0
        for note, data in _chunks(ask, name, stream.id, start):
            self._disk.write(path, position - start, data)
            must_reach = max(must_reach, whole_until(data, position))
            position, complete_at = position + len(data), note.complete_at
        return Fetched(position, complete_at, must_reach)

    def inherit(self, name: str, span: Span, top: int, room: int) -> None:
        """Copy a span of another host to this one, backwards from the position ``top``.

        :param room: bytes that it may take. :raises RingfleetError: only a part has arrived.
        """
        with self._asking(span.host, None) as ask:
            found = ask({'verb': 'starts', 'name': name, 'stream': span.stream})[0]['starts']
            starts = [each for each in found if span.first <= each <= min(top, span.end - 1)]
            for start in reversed(starts):
                if room <= 0:
                    raise FilesError('this host has no room for it')
                chunks = _chunks(ask, name, span.stream, start)
                note, data = next(chunks)
                room -= self._stored.inherit(name, starts[-1], note,
                                             chain([data], (each for _note, each in chunks)))

    @contextlib.contextmanager
    def _asking(self, host: str, patience: Patience | None) -> Iterator[_Ask]:
        if host == self._host:
            yield lambda request: self._stored.answer(host, request, b'')
        else:
            row = {each.host: each for each in self._members.hosts()}[host]
            with contextlib.closing(self._transfer.channel(row)) as channel:
                yield channel.ask if patience is None else (
                    lambda request: patience.ask(host, lambda: channel.ask(request)))


def _chunks(ask: _Ask, name: str, stream: str, start: int) -> Iterator[tuple[Note, bytes]]:
    """The pages of a segment, each time with its note."""
    position, end = start, start + 1
    while position < end:
        note, data = ask({'verb': 'read', 'name': name, 'stream': stream, 'start': start,
                          'position': position})
        yield Note.from_dict(note), data
        position, end = position + len(data), note['end']


def _best_for(stream: Stream, start: int, spans: list[Span], longest: Span) -> Span:
    """The first span that has all of a segment. The last segment comes from the longest log."""
    return next((each for each in spans if each.stream == stream.id
                 if each.first <= start < each.end - stream.segment_size), longest)
