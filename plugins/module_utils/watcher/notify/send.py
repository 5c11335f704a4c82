# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The program that sends one message with Apprise, or calls one URL.

Its standard input has a JSON object as receivers.Courier writes it, so that no command line has
the URL. After a failure it exits with 1, and prints one line without the secrets of the URL.
"""

from __future__ import annotations

import json
import logging
import re
import sys
from collections.abc import Callable
from logging.handlers import BufferingHandler

from ...lib.redaction import parts_of, redacted

_PING_S = 10.0
# Characters that a service needs around title and body.
_MARGIN = 40
# These render as Markdown what Apprise sends them as plain text.
_ALWAYS_MARKDOWN = ('Discord', 'Guilded', 'Mattermost', 'Rocket.Chat', 'Zulip')
# Chat services notify people for these, also in plain text.
_MENTION = re.compile(r'(?<![\w.])@(?=[\w&])|<(?=[!#])')


def as_text(text: str) -> str:
    """Breaks mentions with an invisible character. Apprise escapes HTML and Markdown."""
    return _MENTION.sub('\\g<0>\u200b', text)


def shortened(text: str, fits: Callable[[str], bool]) -> str:
    """Leaves out whole lines from the end, and says so."""
    lines = text.split('\n')
    for kept in range(len(lines) - 1, 0, -1):
        if fits(text):
            break
        text = '\n'.join([*lines[:kept], '%d more lines: see ringfleet status' % len(lines[kept:])])
    return text


def without_secrets(text: str, url: str) -> str:
    """The text as one line, without any part of the URL."""
    return ' '.join(redacted(text, parts_of(url)).split())


def _ping(url: str) -> str:
    try:
        import requests
    except ImportError as exc:
        return str(exc)
    try:
        with requests.get(url, timeout=_PING_S, stream=True) as answer:
            return '' if answer.ok else 'it answers with status %d' % answer.status_code
    except requests.RequestException as exc:
        return 'it does not answer (%s)' % type(exc).__name__


def _notify(order: dict[str, str]) -> str:
    try:
        from apprise import Apprise, NotifyFormat, OverflowMode
        from apprise.conversion import convert_between
    except ImportError:
        return 'Apprise is not installed. Run the playbook join'
    said = BufferingHandler(1000)
    said.setLevel(logging.WARNING)
    logging.getLogger().addHandler(said)
    service = Apprise.instantiate(order['url'])
    if service is None or not service.enabled or getattr(service, 'topics', None) == []:
        # Apprise's reason quotes pieces of the URL.
        return 'Apprise cannot use it. In a password, write @ as %40, # as %23 and / as %2F'
    if order['do'] == 'check':
        # If one of them failed, the others would get each message again and again.
        return 'it names several recipients. Give each its own URL' if len(service) > 1 else ''
    body, form = as_text(order['body']), service.resolve_format(NotifyFormat.TEXT)
    if form == NotifyFormat.TEXT and str(service.service_name) in _ALWAYS_MARKDOWN:
        body = convert_between(form, NotifyFormat.MARKDOWN, body)
    if service.overflow_mode == OverflowMode.UPSTREAM:
        # Otherwise the service refuses a long message, again and again.
        service.overflow_mode = OverflowMode.TRUNCATE
        body = shortened(body, lambda text: service.body_maxlen >= _MARGIN + len(
            convert_between(NotifyFormat.TEXT, form, order['title'] + text)))
    if Apprise(service).notify(body, order['title'], order['level'], NotifyFormat.TEXT):
        return ''
    return next((each.getMessage() for each in said.buffer), 'Apprise could not send it')


def main() -> int:
    """Entry point. Returns the exit status."""
    order = json.load(sys.stdin)
    try:
        failure = _ping(order['url']) if order['do'] == 'ping' else _notify(order)
    except Exception as exc:  # pylint: disable=broad-except
        # A traceback could show the URL.
        failure = '%s: %s' % (type(exc).__name__, exc)
    if failure:
        sys.stderr.write(without_secrets(failure, order['url']) + '\n')
    return 1 if failure else 0


if __name__ == '__main__':
    raise SystemExit(main())
