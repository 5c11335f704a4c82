# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An HTTP server and a mail server that keep what they get."""

from __future__ import annotations

import email
import email.policy
import socket
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from aiosmtpd.controller import Controller


class Http:
    """``got``: [(path, body as text)]. ``status``: what it answers. Only requests that it accepts are kept."""

    def __init__(self, address="127.0.0.1"):
        self.got, self.status = [], 200
        outer = self

        class Handler(BaseHTTPRequestHandler):
            def answer(self):
                body, status = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode(), outer.status
                if status == 200:
                    outer.got.append((self.path, body))
                self.send_response(status)
                self.send_header("Content-Length", "2")
                self.end_headers()
                self.wfile.write(b"{}")

            do_GET = do_POST = answer

            def log_message(self, *_arguments):
                """The tests print what matters."""

        self._server = ThreadingHTTPServer((address, 0), Handler)
        self.place = f"{address}:{self._server.server_port}"

    def __enter__(self):
        threading.Thread(target=self._server.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_error):
        self._server.shutdown()
        self._server.server_close()


class Mail:
    """``got``: the mails. ``url``: for Apprise."""

    def __init__(self, address="127.0.0.1"):
        with socket.create_server((address, 0)) as free:
            port = free.getsockname()[1]
        self.got, self._server = [], Controller(self, hostname=address, port=port, server_hostname="mail.example.com")
        self.url = f"mailto://example.com:{port}?smtp={address}&from=fleet@example.com&to=ops@example.com"

    async def handle_DATA(self, _server, _session, envelope):
        self.got.append(email.message_from_bytes(envelope.content, policy=email.policy.default))
        return "250 OK"

    def __enter__(self):
        self._server.start()
        return self

    def __exit__(self, *_error):
        self._server.stop()
