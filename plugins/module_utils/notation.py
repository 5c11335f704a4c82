# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads words and durations as people write them in labels, settings and arguments. Pure."""
from __future__ import annotations

import re

# The number of replicas that stands for one on every host, and the largest other one.
ALL, MOST_REPLICAS = -1, 1000
_UNITS = {
    's': 1, 'sec': 1, 'secs': 1, 'second': 1, 'seconds': 1,
    'm': 60, 'min': 60, 'mins': 60, 'minute': 60, 'minutes': 60,
    'h': 3600, 'hr': 3600, 'hrs': 3600, 'hour': 3600, 'hours': 3600,
    'd': 86400, 'day': 86400, 'days': 86400,
    'w': 604800, 'week': 604800, 'weeks': 604800,
}
_PART = re.compile(r'(\d{1,5})\s*([a-z]+)\s*')
_CAPITAL_M = re.compile(r'(\d{1,5})\s*M')


def signed(author: str | None, commit: str | None) -> str:
    """Such as "by ada from laptop, commit 3fa9c1d2e4f5"; '' if neither is known."""
    return ', '.join(filter(None, (author and 'by ' + author, commit and 'commit ' + commit)))


def point_id_in(text: str) -> str:
    """The id of a point or its beginning, if a person has typed that and no time; otherwise ''."""
    found = text.strip().lower()
    return found if re.fullmatch('[0-9a-f]{4,8}', found) else ''


def unquoted(text: str) -> str:
    """The text without the blanks and the pair of quotes around it.

    In a list of labels, YAML keeps the quotes of ``- ringfleet.managed="true"``.
    """
    text = text.strip()
    if len(text) > 1 and text[0] == text[-1] and text[0] in '"\'' and text[0] not in text[1:-1]:
        return text[1:-1].strip()
    return text


def word(text: str) -> str:
    """A word of a fixed list, such as ``start-first`` for ``Start_First``."""
    return re.sub(r'[\s_]+', '-', unquoted(text).lower())


def number(text: str) -> int | float | None:
    """The number in a text such as ``9042`` or ``2.5``. None for any other text."""
    text = unquoted(text)
    if re.fullmatch(r'-?[0-9]{1,18}', text):
        return int(text)
    return float(text) if re.fullmatch(r'-?[0-9]{1,18}\.[0-9]{1,9}', text) else None


def unit_s(name: str) -> int | None:
    """The seconds of a unit, such as 60 for ``m`` and ``min``. None if there is no such unit."""
    return _UNITS.get(name.lower())


def ambiguity(text: str) -> str:
    """The spellings to use instead of a duration such as ``1M``; '' for any other text."""
    found = _CAPITAL_M.fullmatch(unquoted(text))
    return '"M" could mean minutes or months: write %dmin or %dd' % (
        int(found[1]), 30 * int(found[1])) if found else ''


def duration_s(text: str, capital_m: str = '') -> int | None:
    """The seconds of a duration such as ``15m``, ``15 min``, ``1h30m`` or ``2w``.

    None for any other text, also for a number without a unit, and for units that do not become
    smaller, because one of them may be a mistake.

    :param capital_m: the duration that the ambiguous ``1M`` stands for. By default none.
    """
    if found := _CAPITAL_M.fullmatch(unquoted(text)):
        return int(found[1]) * (duration_s(capital_m) or 0) or None
    text = unquoted(text).lower()
    parts = _PART.findall(text)
    units = [_UNITS.get(unit, 0) for _number, unit in parts]
    if ''.join(_PART.split(text)[::3]) or not parts or not all(units):
        return None
    if any(unit <= after for unit, after in zip(units, units[1:])):
        return None
    return sum(int(number) * unit for (number, _unit), unit in zip(parts, units))


def in_seconds(value: object) -> object:
    """The seconds of a text with a duration, such as ``15min``. Other values stay as they are."""
    found_s = duration_s(value) if isinstance(value, str) else None
    return value if found_s is None else found_s


def no_duration(text: str) -> str:
    """Why an option that takes seconds or a duration refuses a text."""
    return '%r is not a duration: %s' % (text[:80], ambiguity(text) or 'write 90, 90s, 10m or 2h')


def replica_count(text: str) -> int | None:
    """The number of replicas in a text such as ``3`` or ``all``, or None if it has none."""
    bare = unquoted(text).lower()
    if re.fullmatch('[0-9]{1,4}', bare) and int(bare) <= MOST_REPLICAS:
        return int(bare)
    return ALL if bare in ('all', 'global') else None


def age(seconds: float) -> str:
    """A duration in the largest unit that gives at least 2: 90 s, 2 min, 5 h, 3 days."""
    for unit, size in (('days', 86400), ('h', 3600), ('min', 60)):
        if seconds >= 2 * size:
            return '%d %s' % (seconds // size, unit)
    return '%d s' % seconds


def size_text(count: float) -> str:
    """A number of bytes with its unit, such as ``1.5 GB``."""
    units, unit = ('bytes', 'KB', 'MB', 'GB', 'TB'), 0
    while count >= 1000 and unit < len(units) - 1:
        count, unit = count / 1000.0, unit + 1
    return '%.*f %s' % (1 if unit and count < 100 else 0, count, units[unit])
