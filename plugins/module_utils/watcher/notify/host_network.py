# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The proxy and the certificate authorities of this host."""

from __future__ import annotations

import contextlib
import re
import socket
import ssl
from base64 import b64encode
from collections.abc import Mapping
from ipaddress import ip_address
from pathlib import Path
from urllib.parse import unquote, urlsplit

PROXIES = ('http_proxy', 'https_proxy', 'all_proxy')
_BUNDLES = ('ssl_cert_file', 'requests_ca_bundle', 'curl_ca_bundle')
# Written by update-ca-certificates and update-ca-trust.
_SYSTEM_BUNDLES = ('/etc/ssl/certs/ca-certificates.crt', '/etc/pki/tls/certs/ca-bundle.crt')
_ASSIGNMENT = re.compile(r'''^[ \t]*(?:export +)?(\w+)=(?:"(.*?)"|'(.*?)'|([^#\n]*))''', re.M)


def network_variables(path: str, inherited: Mapping[str, str]) -> dict[str, str]:
    """The variables about proxies and authorities, with names in lower case.

    :param path: /etc/environment, which systemd does not read. :param inherited: these win.
    """
    try:
        text = Path(path).read_text('utf-8', 'replace')
    except OSError:
        text = ''
    in_file = {name: ''.join(value).strip() for name, *value in _ASSIGNMENT.findall(text)}
    return {name: source[spelling] for source in (in_file, inherited)
            for name in (*PROXIES, 'no_proxy', *_BUNDLES)
            for spelling in (name.upper(), name) if spelling in source}


def authorities(variables: Mapping[str, str], public_bundle: str) -> bytes:
    """The public authorities and those of this host, as PEM."""
    found = [Path(public_bundle).read_bytes()]
    for path in {*_SYSTEM_BUNDLES, *(variables[name] for name in _BUNDLES if variables.get(name))}:
        # One damaged file would make OpenSSL refuse the whole bundle.
        with contextlib.suppress(OSError):
            ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT).load_verify_locations(path)
            found.append(Path(path).read_bytes())
    return b'\n'.join(found)


def needs_no_proxy(url: str, timeout_s: float) -> bool:
    """Services on the local network are often missing from no_proxy. A proxy would read their
    tokens, and may answer in their place.
    """
    parts = urlsplit(url)
    place = parts.hostname, parts.port or (443 if parts.scheme == 'https' else 80)
    try:
        address = ip_address(socket.getaddrinfo(*place)[0][4][0])
        if address.is_global:
            return False
        if not (address.is_loopback and parts.scheme == 'http'):
            socket.create_connection(place, timeout_s).close()
    except OSError:
        return False
    return True


def connect_through(proxy: str, host: str, port: int, timeout_s: float) -> socket.socket:
    """A TCP connection through an HTTP proxy. :raises OSError: the proxy does not provide it."""
    parts = urlsplit(proxy if '://' in proxy else 'http://' + proxy)
    if parts.scheme != 'http':
        raise ConnectionError('mail needs a proxy with http://')
    lines = ['CONNECT %s:%d HTTP/1.1' % (host, port), 'Host: %s:%d' % (host, port)]
    if parts.username:
        login = unquote('%s:%s' % (parts.username, parts.password or ''))
        lines.append('Proxy-Authorization: Basic ' + b64encode(login.encode()).decode())
    connection = socket.create_connection((parts.hostname, parts.port or 80), timeout_s)
    connection.sendall('\r\n'.join([*lines, '', '']).encode())
    # A buffer, as in http.client, could swallow the greeting of the mail server.
    with connection.makefile('rb', buffering=0) as answer:
        status = answer.readline().split()[1:2]
        while answer.readline().strip():
            pass
    if status != [b'200']:
        connection.close()
        raise ConnectionError('the proxy refuses the connection')
    return connection
