# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Docker API on a Unix socket with prepared answers, for what no engine at hand would say."""

from __future__ import annotations

import json
import re
import socketserver
import threading
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Any
from urllib.parse import unquote


class _Server(socketserver.ThreadingMixIn, socketserver.UnixStreamServer):
    daemon_threads = True


class DockerApi:
    """Use it as a context manager. Requests without an answer get the status 404.

    ``answers``: {'METHOD /path': JSON, (status, JSON), bytes, or a function that returns one}. The path has no version and no query.
    ``seen``: the requests as (method, path with query, JSON).
    """

    def __init__(self, folder: Path, api_version: str = "1.51") -> None:
        self.path = folder / "docker.sock"
        self.api_version = api_version
        self.answers: dict[str, Any] = {"GET /version": {
            "ApiVersion": api_version, "MinAPIVersion": "1.24", "Version": "28.5.2", "Arch": "amd64"}}
        self.seen: list[tuple[str, str, Any]] = []
        self._server = _Server(str(self.path), self._handler())

    @property
    def url(self) -> str:
        """The address of the engine for its clients."""
        return f"unix://{self.path}"

    def __enter__(self) -> DockerApi:
        threading.Thread(target=self._server.serve_forever, args=(0.01,), daemon=True).start()
        return self

    def __exit__(self, *_error: object) -> None:
        self._server.shutdown()
        self._server.server_close()

    def _answer(self, method: str, target: str, body: bytes) -> tuple[int, bytes]:
        path = re.sub(r"^/v[0-9.]+(?=/)", "", unquote(target))
        self.seen.append((method, path, json.loads(body) if body else None))
        missing = 404, {"message": f"No such object: {path}"}
        found = self.answers.get(f"{method} {path.partition('?')[0]}", missing)
        found = found() if callable(found) else found
        status, content = found if isinstance(found, tuple) else (200, found)
        return status, content if isinstance(content, bytes) else json.dumps(content).encode()

    def _handler(self) -> type[BaseHTTPRequestHandler]:
        api = self

        class Handler(BaseHTTPRequestHandler):
            """Answers one request per connection, in one piece."""

            wbufsize = -1

            def _do(self) -> None:
                body = self.rfile.read(int(self.headers.get("Content-Length") or 0))
                status, content = api._answer(self.command, self.path, body)
                self.send_response(status)
                self.send_header("Content-Type", "application/json")
                self.send_header("Content-Length", str(len(content)))
                self.end_headers()
                self.wfile.write(content)

            do_GET = do_POST = do_DELETE = do_HEAD = _do

            def log_message(self, format: str, *args: Any) -> None:
                """Print nothing."""

            def address_string(self) -> str:
                """A Unix socket has no address."""
                return "unix"

        return Handler
