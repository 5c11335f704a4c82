# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Waits for exports, loads and pulls of images for as long as Docker works on them.

Docker's own image store writes a whole export into its temporary folder before it sends the first
byte, and may go on after the client has left. So these requests have no time-out. Each runs on a
thread, which stays if the caller gives up, and keeps a retry from running beside it.
"""

from __future__ import annotations

import contextlib
import glob
import queue
import threading
import time
from collections.abc import Callable, Generator, Iterator
from typing import Any, TypeVar

from ...errors import EngineError, FilesError
from ...lib.files.changes import changed_here_since

_T = TypeVar('_T')
_END = object()
_LOOK_S = 0.5
# An export that has written nothing for so long is what a crash has left.
_LEFTOVER_S = 30.0
_REMEDY = ('See "journalctl -u docker", and restart Docker if it hangs. If the host is only slow, '
           'raise the setting transfer_s.')


class LongRequests:
    """:param idle_s: how long Docker may show no progress. :param root: returns Docker's folder."""

    def __init__(self, idle_s: float, root: Callable[[], str]) -> None:
        self._idle_s = idle_s
        self._root = root
        self._lock = threading.Lock()
        # {thread of a request that its caller has given up: its kind}
        self._abandoned: dict[threading.Thread, str] = {}
        self._former_exports: list[str] | None = None

    def run(self, kind: str, answer: Generator[_T, None, None],
            more_s: Callable[[], float] = lambda: 0.0) -> Iterator[_T]:
        """The parts of an answer. Raises as ``answer`` does.

        :param kind: such as "export of an image". :param answer: makes the request.
        :param more_s: returns by how much this request may exceed ``idle_s``.
        :raises EngineError: Docker shows no progress, or an abandoned request of this kind is open.
        """
        with self._lock:
            self._abandoned = {key: each for key, each in self._abandoned.items() if key.is_alive()}
            if kind in self._abandoned.values():
                raise EngineError('Docker has not finished an earlier %s' % kind, _REMEDY)
        parts: queue.Queue[Any] = queue.Queue(1)
        has_left = threading.Event()
        thread = threading.Thread(target=_read, args=(answer, parts, has_left), name=kind,
                                  daemon=True)
        thread.start()
        try:
            while (part := self._next(parts, more_s)) is not _END:
                if isinstance(part, Exception):
                    raise part
                yield part
        except queue.Empty:
            with self._lock:
                self._abandoned[thread] = kind
            raise EngineError('Docker has made no progress with the %s for %d s'
                              % (kind, self._idle_s + more_s()), _REMEDY) from None
        finally:
            has_left.set()

    def wait_for_former_exports(self) -> None:
        """Wait while Docker still prepares exports for a watcher that has ended."""
        if self._former_exports is None:
            self._former_exports = self._temporary('docker-export-*')
        while any(_has_changed(each, _LEFTOVER_S) for each in self._former_exports):
            time.sleep(_LOOK_S)
        self._former_exports = []

    def _next(self, parts: queue.Queue[Any], more_s: Callable[[], float]) -> Any:
        """:raises queue.Empty: Docker neither answers nor writes temporary files of images."""
        began = time.monotonic()
        while True:
            try:
                return parts.get(timeout=self._idle_s)
            except queue.Empty:
                if time.monotonic() - began >= self._idle_s + more_s() and not any(
                        _has_changed(each, self._idle_s) for each in self._temporary('docker-*')):
                    # The folder also vanishes when the request ends.
                    return parts.get_nowait()

    def _temporary(self, pattern: str) -> list[str]:
        try:
            return glob.glob('%s/tmp/%s' % (glob.escape(self._root()), pattern))
        except EngineError:
            return []


def _has_changed(folder: str, within_s: float) -> bool:
    try:
        return changed_here_since(folder, time.time_ns() - int(within_s * 1e9))
    except FilesError:
        return False


def _read(answer: Generator[Any, None, None], parts: queue.Queue[Any],
          has_left: threading.Event) -> None:
    def put(part: object) -> bool:
        while not has_left.is_set():
            with contextlib.suppress(queue.Full):
                parts.put(part, timeout=_LOOK_S)
                return True
        return False

    try:
        with contextlib.closing(answer):
            for part in answer:
                # The rest of an export is of no use. A load or pull still brings its image.
                if not put(part) and isinstance(part, bytes):
                    return
        put(_END)
    except Exception as exc:  # pylint: disable=broad-except
        # The caller raises it.
        put(exc)
