# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An HTTP server, which is also a proxy, and a mail server. They keep what they get."""

from __future__ import annotations

import email
import email.policy
import select
import socket
import ssl
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from aiosmtpd.controller import Controller


def own_authority(folder, address="127.0.0.1"):
    """Returns the file of a new authority, and the TLS context of a server with a certificate from it."""
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2"
    for options in ("-keyout ca.key -out ca.crt -subj /CN=own -addext keyUsage=keyCertSign",
                    f"-keyout key -out crt -subj /CN=notify -CA ca.crt -CAkey ca.key -addext subjectAltName=IP:{address} -addext basicConstraints=CA:FALSE"):
        subprocess.run(f"{request} {options}".split(), cwd=folder, check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "crt", folder / "key")
    return folder / "ca.crt", context


def _relay(one, other):
    while data := (source := select.select([one, other], [], [])[0][0]).recv(65536):
        (other if source is one else one).sendall(data)


class Http:
    """``got``: [(path, body as text)]. ``status``: what it answers. Only requests that it accepts are kept.

    ``delay_s``: before each answer. ``tunnel_port``: where each CONNECT leads. Its login is kept as the body.
    """

    def __init__(self, address="127.0.0.1", tls=None):
        self.delay_s, self.tunnel_port, self._closed = 0, None, threading.Event()
        self.got, self.status = [], 200
        outer = self

        class Handler(BaseHTTPRequestHandler):
            def answer(self):
                body, status = self.rfile.read(int(self.headers.get("Content-Length", 0))).decode(), outer.status
                if status == 200:
                    outer.got.append((self.path, body))
                if outer._closed.wait(outer.delay_s):
                    return
                self.send_response(status)
                self.send_header("Content-Length", "2")
                self.end_headers()
                self.wfile.write(b"{}")

            do_GET = do_POST = answer

            def do_CONNECT(self):
                self.send_response(outer.status)
                self.end_headers()
                if outer.status == 200:
                    outer.got.append((self.path, self.headers["Proxy-Authorization"]))
                    with socket.create_connection((address, outer.tunnel_port)) as target:
                        _relay(self.connection, target)

            def log_message(self, *_arguments):
                """The tests print what matters."""

        self._server = ThreadingHTTPServer((address, 0), Handler)
        if tls:
            self._server.socket = tls.wrap_socket(self._server.socket, server_side=True)
        self.port = self._server.server_port
        self.place = f"{address}:{self.port}"

    def __enter__(self):
        threading.Thread(target=self._server.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_error):
        self._closed.set()
        self._server.shutdown()
        self._server.server_close()


class Mail:
    """``got``: the mails. ``url``: for Apprise."""

    def __init__(self, address="127.0.0.1", tls=None):
        with socket.create_server((address, 0)) as free:
            self.port = port = free.getsockname()[1]
        self.got, self._server = [], Controller(self, hostname=address, port=port, server_hostname="mail.example.com", tls_context=tls)
        self.url = f"mailto://example.com:{port}?smtp={address}&from=fleet@example.com&to=ops@example.com" + ("&mode=starttls" if tls else "")

    async def handle_RCPT(self, _server, _session, envelope, address, _options):
        if address != "ops@example.com":
            return "550 No such user"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, _server, _session, envelope):
        self.got.append(email.message_from_bytes(envelope.content, policy=email.policy.default))
        return "250 OK"

    def __enter__(self):
        self._server.start()
        return self

    def __exit__(self, *_error):
        self._server.stop()
