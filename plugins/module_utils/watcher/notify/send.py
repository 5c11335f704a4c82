# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program that sends one message with Apprise, or calls one URL.

Its standard input has a JSON object as receivers.Courier writes it, so that no command line has
the URL. Its exit status is a Fate. After a failure it prints one line without secrets.
"""

from __future__ import annotations

import contextlib
import json
import logging
import os
import re
import smtplib
import socket
import sys
from collections.abc import Callable, Iterator
from functools import partial
from typing import Any

from ...lib.redaction import credentials_in, parts_of, redacted
from .diagnosis import SendLog
from .host_network import PROXIES, authorities, connect_through, needs_no_proxy
from .result import Fate, SendResult
from .shortening import shortened

try:
    import requests
except ImportError:
    # Only ansible-test imports this file without the packages of the watcher.
    pass

# After the 4 s of Apprise, a busy service has often accepted the message, and gets it again.
_CONNECT_S, _ANSWER_S = 10.0, 30.0
# Characters that a service needs around title and body.
_MARGIN = 40
# Older servers apply this limit to the whole JSON request, and newer ones to its message.
_NTFY_BYTES = 4096
# These render as Markdown what Apprise sends them as plain text.
_ALWAYS_MARKDOWN = ('Discord', 'Guilded', 'Mattermost', 'Rocket.Chat', 'Zulip')
# Chat services notify people for these, also in plain text.
_MENTION = re.compile(r'(?<![\w.])@(?=[\w&])|<(?=[!#])')


def as_text(text: str) -> str:
    """Breaks mentions with an invisible character. Apprise escapes HTML and Markdown."""
    return _MENTION.sub('\\g<0>\u200b', text)


def without_secrets(text: str, url: str, *proxies: str) -> str:
    """The text as one short line, without any part of the URL, and without logins of proxies."""
    logins = [part for each in proxies for part in credentials_in(
        each if '://' in each else 'http://' + each)]
    return ' '.join(redacted(text, [*parts_of(url), *logins]).split())[:200]


@contextlib.contextmanager
def _replaced(owner: object, name: str, value: object) -> Iterator[None]:
    """Apprise has no hooks for its connections. This process does nothing else meanwhile."""
    before = getattr(owner, name)
    setattr(owner, name, value)
    try:
        yield
    finally:
        setattr(owner, name, before)


def _adopt(variables: dict[str, str]) -> None:
    """Make requests and smtplib use the proxy and the authorities of the host."""
    # In memory, because a full disk must be reported too.
    descriptor = os.memfd_create('authorities')
    with open(descriptor, 'wb', closefd=False) as bundle:
        bundle.write(authorities(variables, requests.utils.DEFAULT_CA_BUNDLE_PATH))
    path = '/proc/self/fd/%d' % descriptor
    os.environ.update(variables, REQUESTS_CA_BUNDLE=path, SSL_CERT_FILE=path)


def _connect_mail(_client: smtplib.SMTP, host: str, port: int, timeout_s: float) -> socket.socket:
    """Most proxies refuse the ports of mail, so the direct way comes first."""
    try:
        connection = socket.create_connection((host, port), _CONNECT_S)
    except OSError:
        url = 'https://%s:%d' % (host, port)
        proxy = requests.utils.select_proxy(url, requests.utils.get_environ_proxies(url))
        if not proxy:
            raise
        connection = connect_through(proxy, host, port, _CONNECT_S)
    connection.settimeout(timeout_s)
    return connection


def _try(call: Callable[[], bool], log: SendLog) -> SendResult:
    send = requests.adapters.HTTPAdapter.send

    def observed(adapter: Any, request: Any, **options: Any) -> Any:
        log.has_used_proxy = bool(requests.utils.select_proxy(request.url, options.get('proxies')))
        if log.has_used_proxy and needs_no_proxy(request.url, _CONNECT_S):
            log.has_used_proxy, options['proxies'] = False, {}
            # requests adds the login of the proxy after a redirect.
            request.headers.pop('Proxy-Authorization', None)
        log.status, log.error = 0, None
        answer = send(adapter, request, **options)
        log.status = answer.status_code
        return answer

    logging.basicConfig(handlers=[log], level=logging.DEBUG, force=True)
    with _replaced(requests.adapters.HTTPAdapter, 'send', observed), \
            _replaced(smtplib.SMTP, '_get_socket', _connect_mail):
        try:
            if call():
                return SendResult()
        except (OSError, ValueError) as exc:
            log.error = exc
    return log.failure()


def _deliver(call: Callable[[], bool], hide: Callable[[str], str]) -> SendResult:
    log = SendLog(hide)
    result = _try(call, log)
    if not log.has_used_proxy or result.fate in (Fate.SENT, Fate.UNCONFIRMED):
        return result
    os.environ['no_proxy'] = '*'
    direct = _try(call, SendLog(hide))
    if direct.fate in (Fate.SENT, Fate.UNCONFIRMED) or direct == result:
        return direct
    return SendResult(Fate.REFUSED if direct.fate == Fate.REFUSED else result.fate,
                      'through the proxy of this host, %s. Without the proxy, %s' % (
                          result.reason, direct.reason))


def _ping(url: str) -> bool:
    with requests.get(url, timeout=_CONNECT_S, stream=True) as answer:
        return bool(answer.ok)


def _advice(apprise: Any, url: str) -> str:
    """For a URL that Apprise cannot use. Its own reason quotes pieces of the URL."""
    scheme, plugins = url.partition(':')[0].lower(), apprise.plugins.N_MGR
    if scheme in ('http', 'https'):
        return ('Apprise cannot tell which service this is. Begin it with json{0}:// for a '
                'webhook, or with ntfy{0}:// for ntfy. The address of a monitor belongs in '
                'ringfleet_ping_url').format('s' if scheme == 'https' else '')
    if scheme not in plugins:
        return 'Apprise knows no such service. Check the part before ://'
    if plugins[scheme].enabled:
        return 'Apprise cannot use it. In a password, write @ as %40, # as %23 and / as %2F'
    if packages := apprise.plugins.requirements(plugins[scheme])['packages_required']:
        return ('this service needs the Python package %s. Add it and its dependencies to the '
                'default of member_notify_packages, and run the playbook join'
                % ', '.join(packages))
    return 'this service does not work on a Linux server. Choose another one'


def _fitted(apprise: Any, service: Any, order: dict[str, Any]) -> str:
    """The body within the limits of the service, which would refuse a longer one each time."""
    plain, title = apprise.NotifyFormat.TEXT, order['title']
    form, is_ntfy = service.resolve_format(plain), service.service_name == 'ntfy'
    convert = partial(apprise.conversion.convert_between, plain)

    def escaped(text: str) -> str:
        if form == plain and str(service.service_name) in _ALWAYS_MARKDOWN:
            return str(convert(apprise.NotifyFormat.MARKDOWN, as_text(text)))
        return as_text(text)

    def fits(text: str) -> bool:
        if 0 < service.body_max_line_count <= text.count('\n'):
            return False
        if is_ntfy:
            parts = [title, convert(form, escaped(text)), service.topics, service.attach,
                     service.filename]
            request = json.dumps(parts, ensure_ascii=False).encode('utf-8', 'replace')
            return _MARGIN + len(request) < _NTFY_BYTES
        sent = convert(form, title + escaped(text))
        size = max(len(sent), len(service.dialect_convert(sent, form)))
        return bool(_MARGIN + size <= service.body_maxlen)

    if service.overflow_mode == apprise.OverflowMode.SPLIT:
        if is_ntfy:
            # Apprise counts characters, and one has up to four bytes.
            service.body_maxlen = _NTFY_BYTES // 4
        return escaped(order['body'])
    service.overflow_mode = apprise.OverflowMode.TRUNCATE
    return escaped(shortened(order['body'], fits, order['omitted'])[0])


def _notify(order: dict[str, Any], hide: Callable[[str], str]) -> SendResult:
    try:
        import apprise
    except ImportError:
        return SendResult(Fate.UNREACHABLE, 'Apprise is not installed. Run the playbook join')
    # Only defaults: cto and rto in the URL win. Mail has one timeout for all steps.
    apprise.URLBase.socket_connect_timeout = _CONNECT_S
    apprise.URLBase.socket_read_timeout = _ANSWER_S
    apprise.plugins.N_MGR['mailto'].socket_connect_timeout = _ANSWER_S
    service = apprise.Apprise.instantiate(order['url'])
    if service is None or not service.enabled or getattr(service, 'topics', None) == []:
        return SendResult(Fate.UNREACHABLE, _advice(apprise, order['url']))
    # The watcher decides about further tries.
    service.retry = 0
    if order['do'] == 'check':
        if len(service) > 1:
            # If one of them failed, the others would get each message again and again.
            return SendResult(Fate.REFUSED, 'it names several recipients. Give each its own URL')
        return SendResult()
    body = _fitted(apprise, service, order)
    return _deliver(lambda: bool(apprise.Apprise(service).notify(
        body, order['title'], order['level'], apprise.NotifyFormat.TEXT)), hide)


def main() -> int:
    """Entry point. Returns the exit status."""
    order = json.load(sys.stdin)
    variables = order['variables']

    def hide(text: str) -> str:
        return without_secrets(text, order['url'], *(variables.get(name, '') for name in PROXIES))

    logging.getLogger().addHandler(logging.NullHandler())
    try:
        _adopt(variables)
        if order['do'] == 'ping':
            result = _deliver(partial(_ping, order['url']), hide)
        else:
            result = _notify(order, hide)
    except Exception as exc:  # pylint: disable=broad-except
        # A traceback could show the URL.
        result = SendResult(Fate.REFUSED, hide('%s: %s' % (type(exc).__name__, exc)))
    # A full disk must not change the exit status, or the message would be sent again.
    with contextlib.suppress(OSError):
        os.write(2, result.reason.encode('utf-8', 'replace') + b'\n')
    return int(result.fate)


if __name__ == '__main__':
    raise SystemExit(main())
