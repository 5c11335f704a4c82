# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Serves the page and the metrics over HTTP. On loopback by default. The page needs a token."""
from __future__ import annotations

import gzip
import hmac
import ipaddress
import socket
import threading
from urllib.parse import parse_qs
from wsgiref.simple_server import WSGIRequestHandler, WSGIServer, make_server

from ...errors import ConfigError, RingfleetError
from .connections import LimitedServer

# The page contains its script and its style, and loads nothing from elsewhere.
_POLICY = "default-src 'none'; style-src 'unsafe-inline'; script-src 'unsafe-inline'; connect-src 'self'; frame-ancestors 'none'"
_REFUSED = 'Open the address that "ringfleet page" prints on a host of the fleet. It contains the token.'


class _Server(LimitedServer, WSGIServer):
    """Listens at an IPv4 address."""


class _ServerV6(_Server):
    address_family = socket.AF_INET6


class _Quiet(WSGIRequestHandler):
    def log_message(self, format, *args):  # pylint: disable=redefined-builtin
        """The log of the watcher is for people: leave out the requests."""


def application(page, metrics):
    """The WSGI application.

    :param page: watcher.status.page.Page. :param metrics: the WSGI application that serves the metrics.
    """
    def answer(environ, start_response):
        path = environ.get('PATH_INFO', '/')
        if path == '/metrics':
            return metrics(environ, start_response)
        status, kind, text = _page(page, path, environ)
        body, encoding = text.encode('utf-8'), []
        if 'gzip' in map(str.strip, environ.get('HTTP_ACCEPT_ENCODING', '').split(',')):
            # The data of a large fleet has megabytes, and a phone fetches it every few seconds.
            body, encoding = gzip.compress(body, compresslevel=1), [('Content-Encoding', 'gzip')]
        start_response(status, [('Content-Type', '%s; charset=utf-8' % kind), ('Content-Length', str(len(body))), ('Cache-Control', 'no-store'),
                                ('Content-Security-Policy', _POLICY), ('Referrer-Policy', 'no-referrer'), *encoding])
        return [body]

    return answer


def _page(page, path, environ):
    """(status, type, text) of the answer to a request for the page or its data."""
    if path not in ('/', '/fleet.json', '/load.json'):
        return '404 Not Found', 'text/plain', 'There are / and /metrics.'
    if not _may_read(page, environ):
        return '403 Forbidden', 'text/plain', _REFUSED
    try:
        if path == '/load.json':
            return '200 OK', 'application/json', page.load_json(_parameter(environ, 'name'))
        return '200 OK', *(('text/html', page.html()) if path == '/' else ('application/json', page.json()))
    except RingfleetError as exc:
        return '503 Service Unavailable', 'text/plain', str(exc)


def _parameter(environ, name):
    return parse_qs(environ.get('QUERY_STRING', '')).get(name, [''])[0]


def _may_read(page, environ):
    """Whether the client has the token. Every account of this host, and some containers, can connect from loopback."""
    return hmac.compare_digest(_parameter(environ, 'token').encode('utf-8'), page.token.encode('utf-8'))


def is_loopback(host):
    """Whether an address, or the name localhost, leads to this host only."""
    try:
        return host == 'localhost' or ipaddress.ip_address(host.removeprefix('::ffff:')).is_loopback
    except ValueError:
        return False


def serve(page, metrics, address, port):
    """Start the server. Returns a function that stops it.

    :param metrics: lib.observability.prometheus.Metrics. :raises ConfigError: the address and port cannot be used.
    """
    try:
        server = make_server(address, port, application(page, metrics.application()), _ServerV6 if ':' in address else _Server, _Quiet)
    except OSError as exc:
        raise ConfigError('The page and the metrics cannot be served at %s:%d: %s' % (address, port, exc.strerror or exc),
                          'Set metrics_address and metrics_port; port 0 turns them off.') from exc
    thread = threading.Thread(target=server.serve_forever, name='page', daemon=True)
    thread.start()

    def end():
        server.shutdown()
        server.server_close()
        thread.join()

    return end
