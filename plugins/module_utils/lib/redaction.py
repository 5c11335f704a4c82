# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Removes secrets from the errors of other programs. The only place that does it. Pure.

Programs escape a secret, cut it, or split it where it confuses their parser. So text and secret
are compared without their escapes, and parts of a secret count too.
"""

from __future__ import annotations

import html
import json
import re
import shlex
from collections.abc import Iterable, Iterator
from itertools import groupby
from urllib.parse import quote, quote_plus, unquote

MASK = '***'
# So many bytes of a secret in a row are masked anywhere.
_RUN = 6
# Shorter secrets are masked only as whole words.
_SHORT = 4
# One character, as URLs, Go, Python and JSON write it.
_CHARACTER = re.compile(r'(?:%|\\+x)([0-9a-fA-F]{2})|\\+u([0-9a-fA-F]{4})|\\*(.)', re.DOTALL)


def redacted(text: str, secrets: Iterable[str]) -> str:
    """The text with MASK for each secret. Call this before you shorten the text."""
    spans = list(_unescaped(text))
    plain = bytes(byte for byte, _span in spans).lower()
    hidden: set[int] = set()
    for part in {part for secret in secrets if secret for part in _parts(secret) if part in plain}:
        pattern = re.escape(part)
        if len(part) < _SHORT and part.isalnum():
            pattern = rb'\b%s\b' % pattern
        for found in re.finditer(b'(?=%s)' % pattern, plain):
            for _byte, span in spans[found.start():found.start() + len(part)]:
                hidden.update(span)
    return ''.join(MASK if is_hidden else ''.join(text[each] for each in places)
                   for is_hidden, places in groupby(range(len(text)), hidden.__contains__))


def without_options(text: str) -> str:
    """An error of Docker without the mount options of a volume, and the logins in its URLs.

    Docker masks only the option "password", up to its first comma, and older engines not even that
    (moby/moby#43596). Log drivers quote their address.
    """
    text = re.sub(r'(?s)(\bmount .*?, data: ).*(?=: )', r'\1' + MASK, text)
    return re.sub(r'(?<=://)[^\s/:]*(?::\S*)?(?=@)', MASK, text)


def credentials_in(location: str) -> list[str]:
    """The secrets in a URL or a location of restic, also in one that no parser would accept."""
    found = re.findall(r"""[?&,][\w-]+=("[^"]*"|'[^']*'|[^&,]{4,})""", location)
    _scheme, slashes, rest = location.partition('://')
    user, colon, password = (rest or location.partition(':')[2]).rpartition('@')[0].partition(':')
    if colon:
        # Go quotes what it takes for a port, for a host, or for an invalid escape.
        found += [password, *re.split('[/?#@]', password),
                  *re.findall('%(?![0-9a-fA-F]{2})..?', password)]
    elif slashes and not location.startswith('sftp:'):
        found.append(user)
    return found


def parts_of(url: str) -> list[str]:
    """The secrets in a URL of which any part may be a token, also its host."""
    rest = url.partition('://')[2]
    return [*credentials_in(url), *(part for each in (rest, unquote(rest))
                                    for part in re.split('[/:@?&=#,]', each)
                                    if len(part) >= _SHORT)]


def _unescaped(text: str) -> Iterator[tuple[int, range]]:
    """The bytes that a text stands for, each with its place in the text."""
    for found in _CHARACTER.finditer(text):
        byte, code, character = found.groups()
        data = bytes.fromhex(byte) if byte else (
            character or chr(int(code, 16))).encode('utf-8', 'surrogatepass')
        yield from ((each, range(*found.span())) for each in data)


def _parts(secret: str) -> Iterator[bytes]:
    # In a text, a backslash at the end looks like the escape of the next character.
    for each in dict.fromkeys((secret, unquote(secret), secret.rstrip('\\') or secret)):
        data = each.encode('utf-8', 'replace')
        for form in {each, quote(data), quote_plus(data), json.dumps(each)[1:-1], ascii(each)[1:-1],
                     repr(data)[2:-1], shlex.quote(each), html.escape(each),
                     *(word for word in each.split() if len(word) >= _SHORT)}:
            plain = bytes(byte for byte, _span in _unescaped(form)).lower()
            yield from (plain[at:at + _RUN] for at in range(max(1, len(plain) - _RUN + 1)))
