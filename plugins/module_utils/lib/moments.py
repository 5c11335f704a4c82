# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a moment in the past as people type it."""

from __future__ import annotations

import contextlib
import re
from datetime import datetime, timedelta, timezone

from ..errors import HistoryError
from ..notation import duration_s, unquoted

_MONTHS = ('january', 'february', 'march', 'april', 'may', 'june', 'july', 'august', 'september',
           'october', 'november', 'december')
_DAYS = ('monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday', 'sunday')
_TIME = re.compile(
    r'(?:^|(?<=[0-9])t|\s)(?:at )?([0-9]{1,2})(?=:|\s?[ap]m)(?::([0-9]{2}))?(?::([0-9]{2}))?'
    r'(?:[.,][0-9]+)?\s?([ap]m)?\s?(?:z|utc|gmt)?\s?(?:([+-][0-9]{2}):?([0-9]{2})?)?$')
_REMEDY = ('Write a point of "ringfleet history", or a time such as "2 hours ago", "yesterday '
           '14:00" or "2026-12-24 18:30". Times are in UTC unless you add an offset such as '
           '+01:00.')


def moment_of(text: str, now: int) -> int:
    """The last wall-clock millisecond of the moment in a text: a day without a time is its end.

    :param now: wall-clock milliseconds. :raises HistoryError: it is no moment, or could be two.
    """
    words = ' '.join(unquoted(text).lower().split())
    ago_s = duration_s(re.sub(r'^an? ', '1 ', re.sub(r'^-| ago$', '', words)))
    if ago_s is not None:
        return now - ago_s * 1000
    with contextlib.suppress(ValueError, OverflowError):
        return round(_end_of(words, now).timestamp() * 1000) - 1
    raise HistoryError('%r is neither a restore point nor a clear time' % text[:80], _REMEDY)


def _end_of(words: str, now: int) -> datetime:
    time = _TIME.search(words)
    if time is None:
        today = datetime.fromtimestamp(now // 1000, timezone.utc)
        return _day(words, today) + timedelta(days=1)
    hour, minute, second, half, hours, minutes = time.groups()
    offset = timedelta(hours=int(hours or 0), minutes=int((hours or '+')[0] + (minutes or '0')))
    if half and not 1 <= int(hour) <= 12:
        raise ValueError(words)
    today = datetime.fromtimestamp(now // 1000, timezone(offset))
    found = _day(words[:time.start()].strip(' ,') or 'today', today).replace(
        hour=int(hour) % 12 + 12 * (half == 'pm') if half else int(hour),
        minute=int(minute or 0), second=int(second or 0))
    if not time.start() and found > today:
        found -= timedelta(days=1)
    return found + timedelta(seconds=1 if second else 60)


def _day(words: str, now: datetime) -> datetime:
    """The start of a day. :raises ValueError: the words name none, or two."""
    today = now.replace(hour=0, minute=0, second=0)
    back = {'today': 0, 'yesterday': 1,
            **{day: (today.weekday() - number - 1) % 7 + 1 for number, day in enumerate(_DAYS)}}
    if re.sub('^last ', '', words) in back:
        return today - timedelta(days=back[re.sub('^last ', '', words)])
    parts = re.findall(r'[0-9]+|[^\s0-9,./-]+', re.sub(r'(?<=[0-9])(st|nd|rd|th)\b', '', words))
    named = [number for each in parts for number, month in enumerate(_MONTHS, 1)
             if len(each) > 2 and month.startswith(each)]
    numbers = [int(each) for each in parts if each.isdigit()]
    years, rest = [each for each in numbers if each > 999], [each for each in numbers if each < 999]
    if len(years) > 1 or len(named) + len(rest) != 2 or len(named) + len(numbers) != len(parts):
        raise ValueError(words)
    if named or years and numbers[0] == years[0]:
        month, day = named + rest
    elif '.' in words or max(rest) > 12 or rest[0] == rest[1]:
        day, month = rest if '.' in words else sorted(rest, reverse=True)
    else:
        # 03/04 is in March or in April, depending on the country.
        raise ValueError(words)
    found = today.replace(year=years[0] if years else today.year, month=month, day=day)
    return found if years or found <= today else found.replace(year=today.year - 1)
