# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends the data of an application to another host: for a move, for a standby copy, and from a
host whose Docker has failed.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass

from ..engine.interface import Inspected
from ..errors import StoreError
from ..lib.clock import Clock
from ..lib.notes import Notes
from ..lib.texts import size_text
from ..model import HostRow, MovePlan
from ..store.interface import Store
from ..workloads.data import Data
from ..workloads.host_files import FILE
from ..workloads.local_data import LocalData
from .blocks.block_sender import MissedWrite
from .transfer.ssh import SshTransfer

# In bytes. A larger project folder stays behind.
LARGEST_PROJECT = 1 << 30
# They come last, so that nobody builds an image from half of its source.
BUILD_FILES = ('*[dD]ockerfile*', '*[cC]ontainerfile*')
# Until so many bytes are sent, the time has gone into comparing files.
_SMALL = 1 << 20
_NOTE_EVERY_S = 5.0
# Shorter transfers are not worth a write to the ring.
_SHOWN_AFTER_S = 2.0


@dataclass(frozen=True)
class Rounds:
    """Data is sent while it is in use until a round has fewer than ``little`` bytes."""

    little: int
    most: int


# A move may take longer than a copy, whose last round must fit into a pause.
FOR_A_MOVE, FOR_A_COPY = Rounds(32 << 20, 5), Rounds(8 << 20, 4)


class Sender:
    """``ident`` is the id of a move, or that of the application for a standby copy. The receiver
    knows each part by its number in workloads.data.moved_with. ``since_ns`` is when the last round
    began, in nanoseconds since the epoch; 0 if there was none. Methods raise EngineError if a
    transfer fails.
    """

    def __init__(self, transfer: SshTransfer, local: LocalData, store: Store, clock: Clock) -> None:
        self._transfer = transfer
        self._local = local
        self._store = store
        self._clock = clock
        # {id of a move that is sending: [bytes done, all bytes]}
        self.transfers = Notes()

    def changed(self, data: Iterable[tuple[int, Data]], containers: Sequence[Inspected],
                since_ns: int) -> dict[int, str]:
        """{number: path} of the parts of inspected containers that have changed."""
        found = [(number, each, each.on_host(containers)) for number, each in data]
        return {number: path for number, each, path in found
                if path and (not since_ns or self._local.has_changed(each, path, since_ns))}

    def converge(self, rounds: Rounds, send: Callable[[int], int],
                 begin: Callable[[], None] = lambda: None, since_ns: int = 0) -> tuple[int, float]:
        """Send data that is in use until little is left. Returns when the last round began, and
        its seconds.

        :param send: sends one round. Gets ``since_ns``, and returns the bytes sent.
        :param begin: is called before each round, and before memory is written to the disks.
        """
        began = 0.0
        for _round in range(rounds.most):
            began_ns, began = self._clock.wall() * 10**6, self._clock.monotonic()
            begin()
            self._local.flush()
            sent, since_ns = send(since_ns), began_ns
            if sent < rounds.little:
                break
        return since_ns, self._clock.monotonic() - began

    def send(self, to: HostRow, ident: str, paths: Mapping[int, str], since_ns: int, *,
             progress: Callable[[int], None] = lambda _done: None, limit_s: float = 0.0,
             is_last: bool = False, is_paused: bool = False, syncs_later: bool = False,
             originals: Mapping[int, str] | None = None) -> int:
        """Make the parts on another host equal to those here. Returns the bytes sent.

        :param progress: gets the bytes that are done so far, and may raise to end the transfer.
        :param limit_s: the longest duration of all transfers, 0 for none.
        :param is_last: with ``is_paused`` and ``syncs_later``: as for SshTransfer.copy.
        :param originals: the paths of snapshotted parts.
        """
        sent, began, done = 0, self._clock.monotonic(), {}
        try:
            for number, path in paths.items():
                def report(count: int, number: int = number) -> None:
                    done[number] = count
                    progress(sum(done.values()))

                left_s = max(1.0, limit_s - (self._clock.monotonic() - began)) if limit_s else None
                sent += self._transfer.copy(to, ident, number, path, since_ns, progress=report,
                                            limit_s=left_s, is_last=is_last, is_paused=is_paused,
                                            syncs_later=syncs_later, follows=True,
                                            original=(originals or {}).get(number, ''))
        finally:
            self.transfers.drop(ident)
        return sent

    def sync(self, to: HostRow, ident: str) -> None:
        """Return when what was sent with ``syncs_later`` is on the disk of the other host."""
        self._transfer.sync(to, ident)

    def way(self, paths: Iterable[str]) -> tuple[bool, str]:
        """(whether the writes to files in some parts are followed, why not to all large ones)."""
        ways = [self._transfer.way(each) for each in paths]
        return any(each[0] for each in ways), max((each[1] for each in ways), default='')

    def missed_write(self) -> MissedWrite | None:
        """The write whose loss has ended that on this host."""
        found: MissedWrite | None = self._transfer.missed_write()
        return found

    def send_project(self, to: HostRow, ident: str, number: int, data: Data, whole: bool) -> None:
        """Send a part of a large project folder. Send all parts without ``whole`` first."""
        if whole or data.kind != FILE:
            self._transfer.copy(to, ident, number, data.path, without=() if whole else BUILD_FILES)

    def noting(self, plan: MovePlan) -> Callable[[int], None]:
        """A ``progress`` that every member can see in the record of a move."""
        began = noted = self._clock.monotonic()

        def note(done: int) -> None:
            nonlocal noted
            now = self._clock.monotonic()
            if now - began >= _SHOWN_AFTER_S:
                self.transfers.put(plan.id, [done, max(done, plan.data_size)])
            if now - noted >= _NOTE_EVERY_S:
                noted, text = now, progress_text(done, plan.data_size, now - began)
                # The transfer goes on if the ring is out of reach for a moment.
                with contextlib.suppress(StoreError):
                    self._store.put_move(plan.id, source_note=text)

        return note


def progress_text(done: int, total: int, seconds: float) -> str:
    """What is done, at which rate, and the time that is left. Sizes are in bytes."""
    rate = done / seconds if seconds > 0 else 0.0
    text = 'copying data: %s of %s' % (size_text(done), size_text(max(done, total)))
    if done < min(_SMALL, total / 100):
        return text
    left_s = (total - done) / rate if rate else 0.0
    return text + ', %s/s%s' % (size_text(rate), ', %d s left' % left_s if left_s >= 1 else '')
