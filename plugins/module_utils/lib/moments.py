# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a moment in the past as people type it."""

from __future__ import annotations

import contextlib
import re
from datetime import datetime, timedelta, timezone, tzinfo

from ..errors import HistoryError
from ..notation import ambiguity, duration_s, point_id_in, unquoted
from .timestamps import time_of

_MONTHS = ('january', 'february', 'march', 'april', 'may', 'june', 'july', 'august', 'september',
           'october', 'november', 'december')
_DAYS = ('monday', 'tuesday', 'wednesday', 'thursday', 'friday', 'saturday', 'sunday')
_TIME = re.compile(
    r'(?:^|(?<=[0-9])t|\s)(?:at )?([0-9]{1,2})(?=:|\s?[ap]m)(?::([0-9]{2}))?(?::([0-9]{2}))?'
    r'(?:[.,][0-9]+)?\s?([ap]m)?\s?(z|utc|gmt)?\s?(?:([+-][0-9]{2}):?([0-9]{2})?)?$')
_LOCAL = re.compile(r'^local(?: time)? | ?local(?: time)?$', re.IGNORECASE)
_UTC = re.compile(r'(?:utc|gmt)$')
_ZONES = 'Add "UTC", "local" or an offset such as +01:00 to choose the time zone.'
_EXAMPLES = 'a time such as "2 hours ago", "yesterday 14:00" or "2026-12-24 18:30". ' + _ZONES
_REMEDY = 'Write a point of "ringfleet history", or ' + _EXAMPLES
# A script may pass the present time of a machine whose clock is a little ahead.
_SKEW = timedelta(seconds=5)


def moment_of(text: str, now: int, zone: tzinfo = timezone.utc) -> int:
    """The last wall-clock millisecond of the moment in a text: a day without a time is its end.

    :param now: wall-clock milliseconds. :param zone: that of the host, which "local" chooses.
    :raises HistoryError: it is no moment, could be two, or is in the future.
    """
    return span_of(text, now, zone, '%r is neither a restore point nor a clear time', _REMEDY)[1]


def span_of(text: str, now: int, zone: tzinfo, refusal: str = '%r is no clear time',
            remedy: str = 'Write ' + _EXAMPLES) -> tuple[int, int]:
    """The first and the last millisecond of that moment. Otherwise as ``moment_of``."""
    typed = ' '.join(unquoted(text).split())
    if doubt := ambiguity(re.sub(r'(?i)^-| ago$', '', _LOCAL.sub('', typed))):
        raise HistoryError('%r is unclear' % text[:80], doubt + '.')
    words, is_local = _LOCAL.subn('', typed.lower())
    ago_s = duration_s(re.sub(r'^an? ', '1 ', re.sub(r'^-| ago$', '', words)))
    if ago_s is not None and ago_s * 1000 <= now:
        return now - ago_s * 1000, now - ago_s * 1000
    with contextlib.suppress(ValueError, OverflowError):
        present, time = datetime.fromtimestamp(now // 1000, zone), _TIME.search(words)
        has_zone = bool(_UTC.search(words) or time and (time[5] or time[6]))
        if is_local and has_zone:
            raise ValueError(words)
        start, end = _span(_UTC.sub('', words).strip(),
                           present if is_local else present.astimezone(timezone.utc))
        # The host shows local times, and the fleet shows UTC.
        if not (is_local or has_zone) and _ms(end) != _ms(_span(words, present)[1]):
            raise HistoryError('%r has no time zone, and this host is not on UTC' % typed[:80],
                               'Write "%s local" or "%s UTC".' % (typed[:80], typed[:80]))
        if start > present.astimezone(timezone.utc) + _SKEW:
            raise HistoryError('%r is in the future: it means %s, and now it is %s' % (
                text[:80], in_both_zones(_ms(start), zone), in_both_zones(now, zone)), _ZONES)
        return _ms(start), _ms(end) - 1
    raise HistoryError(refusal % text[:80], remedy)


def in_both_zones(at: int, zone: tzinfo) -> str:
    """A wall-clock millisecond in UTC, and in the zone of the host if that differs."""
    local = datetime.fromtimestamp(at // 1000, zone)
    return str(time_of(at)) + (local.strftime(' (%Y-%m-%d %H:%M:%S %Z on this host)')
                               if local.utcoffset() else '')


def meaning_of(text: str, now: int, zone: tzinfo) -> str:
    """A sentence that says how ``moment_of`` reads a text; '' if that is no time."""
    # The id of a point, such as 123d, may look like a duration.
    if not point_id_in(text):
        with contextlib.suppress(HistoryError):
            return '"%s" means up to %s.' % (text.strip(),
                                             in_both_zones(moment_of(text, now, zone), zone))
    return ''


def _ms(moment: datetime) -> int:
    return round(moment.timestamp() * 1000)


def _span(words: str, today: datetime) -> tuple[datetime, datetime]:
    """The start and the end of a day, minute or second.

    :param today: the present, in the zone that applies unless the words have an offset.
    """
    time = _TIME.search(words)
    if time is None:
        return _day(words, today), _day(words, today) + timedelta(days=1)
    hour, minute, second, half, _utc, hours, minutes = time.groups()
    if half and not 1 <= int(hour) <= 12:
        raise ValueError(words)
    if hours:
        today = today.astimezone(timezone(timedelta(hours=int(hours),
                                                    minutes=int(hours[0] + (minutes or '0')))))
    found = _day(words[:time.start()].strip(' ,') or 'today', today).replace(
        hour=int(hour) % 12 + 12 * (half == 'pm') if half else int(hour),
        minute=int(minute or 0), second=int(second or 0), fold=0)
    if not time.start() and found > today:
        found -= timedelta(days=1)
    if found.utcoffset() != found.replace(fold=1).utcoffset():
        raise HistoryError('The local time %s is unclear, because the clocks were changed then'
                           % found.strftime('%Y-%m-%d %H:%M'), 'Write %s or %s instead of "local".'
                           % (found.strftime('%z'), found.replace(fold=1).strftime('%z')))
    return found, found.astimezone(timezone.utc) + timedelta(seconds=1 if second else 60)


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
