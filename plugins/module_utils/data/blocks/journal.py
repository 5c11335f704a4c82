# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Notes which chunks this host patches in the files that a mirror follows."""

from __future__ import annotations

import contextlib
import os
import threading
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from weakref import WeakValueDictionary

from .chunks import Chunks
from .extents import Range

_LOCKS = 16


@dataclass
class Marks:
    """They are complete while ``state`` is that of the file: no other program has touched it."""

    state: object
    chunks: Chunks


class Journal:
    """Any thread may call. A file is followed until nobody keeps its Marks."""

    def __init__(self) -> None:
        self._marks: WeakValueDictionary[int, Marks] = WeakValueDictionary()
        self._locks = [threading.Lock() for _each in range(_LOCKS)]

    @contextlib.contextmanager
    def writing(self, file: int, ranges: Iterable[Range]) -> Iterator[None]:
        """Around each change of an open file. It may also get another size."""
        inode = os.fstat(file).st_ino
        with self._locks[inode % _LOCKS]:
            marks = self._marks.get(inode)
            if marks is None or marks.state != state_of(file):
                yield
                return
            marks.state = None
            for each in ranges:
                marks.chunks.mark(*each)
            yield
            marks.chunks.update([], os.fstat(file).st_size)
            marks.state = state_of(file)

    def renew(self, file: int, former: Marks | None) -> tuple[Marks, Iterable[Range]]:
        """Returns empty Marks, and what may have changed since the former ones were empty."""
        inode = os.fstat(file).st_ino
        with self._locks[inode % _LOCKS]:
            state, size = state_of(file), os.fstat(file).st_size
            marks = self._marks[inode] = Marks(state, Chunks([], size))
            look = marks.chunks.end_look()
        if former is None or former.state != state:
            return marks, [(0, size)]
        return marks, former.chunks.since(look, size)


def state_of(file: int) -> object:
    """A value that changes with each change of an open file."""
    status = os.fstat(file)
    return status.st_dev, status.st_ino, status.st_ctime_ns, status.st_mtime_ns, status.st_size
