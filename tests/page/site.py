# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serves the page of a simulated host with the watcher's own HTTP server."""

from __future__ import annotations

import contextlib
import socket
import threading
from collections.abc import Iterator
from typing import Any

from ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.server import serve

from page.browser import SITE


class Site:
    """The simulator is not safe for threads, so hold ``lock`` while the fleet runs."""

    def __init__(self, page: Any, port: int) -> None:
        self._page, self.token, self.lock = page, page.token, threading.Lock()
        self.url = f"http://{SITE}:{port}/?token={self.token}"

    def html(self) -> str:
        with self.lock:
            return self._page.html()

    def json(self) -> str:
        with self.lock:
            return self._page.json()

    def load_json(self, name: str) -> str:
        with self.lock:
            return self._page.load_json(name)


@contextlib.contextmanager
def served(host: Any) -> Iterator[Site]:
    """On a free port of 127.0.0.1."""
    with socket.create_server(("127.0.0.1", 0)) as unused:
        port = unused.getsockname()[1]
    site = Site(host.watcher.page, port)
    end = serve(site, host.watcher.metrics, "127.0.0.1", port)
    try:
        yield site
    finally:
        end()
