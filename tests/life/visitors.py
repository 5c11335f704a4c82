# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""People who visit a web page all the time, through every host."""

from __future__ import annotations

import threading
import urllib.request
from types import TracebackType

PAUSE_S = 0.05
# Far more than a request takes on a busy machine.
TIMEOUT_S = 30


class Visitors:
    """One visitor per address while the context is open. ``failed``: a message per failed request."""

    def __init__(self, urls: list[str], pause_s: float = PAUSE_S) -> None:
        self._pause_s = pause_s
        self.visits = dict.fromkeys(urls, 0)
        self.failed: list[str] = []
        self._end = threading.Event()
        self._threads = [threading.Thread(target=self._visit, args=(url,)) for url in urls]

    def _visit(self, url: str) -> None:
        while not self._end.wait(self._pause_s):
            try:
                with urllib.request.urlopen(url, timeout=TIMEOUT_S) as answer:
                    answer.read()
            except OSError as error:
                self.failed.append(f"{url} after {self.visits[url]} visits: {error}")
            self.visits[url] += 1

    def __enter__(self) -> Visitors:
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, _kind: type[BaseException] | None, _error: BaseException | None,
                 _trace: TracebackType | None) -> None:
        self._end.set()
        for thread in self._threads:
            thread.join()
