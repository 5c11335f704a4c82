# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A client outside the fleet that sends one request after the other."""

from __future__ import annotations

import http.client
import socket
import ssl
import threading
import time
from collections.abc import Callable
from contextlib import closing

# Far more than a request waits during a move on a busy machine.
TIMEOUT_S = 90
DOMAIN = "wiki.example.com"


def get(address: str, port: int, path: str = "/", tls: ssl.SSLContext | None = None) -> str:
    """The page that a server has for DOMAIN. Raises AssertionError if it answers anything else."""
    try:
        with closing(http.client.HTTPConnection(address, port, timeout=TIMEOUT_S)) as conn:
            conn.sock = connect(address, port, tls)
            conn.request("GET", path, headers={"Host": DOMAIN})
            answer = conn.getresponse()
            assert answer.status == 200, f"status {answer.status}"
            return answer.read().decode().strip()
    except (OSError, http.client.HTTPException) as exc:
        raise AssertionError(repr(exc)) from exc


def connect(address: str, port: int, tls: ssl.SSLContext | None) -> socket.socket:
    """A connection. With TLS, the server must have a certificate for DOMAIN."""
    plain = socket.create_connection((address, port), TIMEOUT_S)
    return tls.wrap_socket(plain, server_hostname=DOMAIN) if tls else plain


class Requests:
    """Repeats a request while the context is open. ``failed``: the errors. ``answers``: the different pages."""

    def __init__(self, request: Callable[[], str], pause_s: float = 0.05) -> None:
        self.failed: list[str] = []
        self.answers: set[str] = set()
        self._request, self._pause_s = request, pause_s
        self._ending = threading.Event()
        self._client = threading.Thread(target=self._run)

    def _run(self) -> None:
        while not self._ending.wait(self._pause_s):
            began = time.strftime("%X")
            try:
                self.answers.add(self._request())
            except AssertionError as exc:
                self.failed.append(f"{began} to {time.strftime('%X')}: {exc}")

    def __enter__(self) -> Requests:
        self._client.start()
        return self

    def __exit__(self, *_error: object) -> None:
        self._ending.set()
        self._client.join()
