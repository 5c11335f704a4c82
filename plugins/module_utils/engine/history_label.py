# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the label ``ringfleet.history``. Pure."""

from __future__ import annotations

import difflib
import re
from collections.abc import Iterable, Mapping
from functools import lru_cache

from ..errors import LabelError
from ..names import LABEL_HISTORY
from ..notation import unquoted

PERIODS = ('hourly', 'daily', 'weekly', 'monthly', 'yearly')
USUAL = {'hourly': 24, 'daily': 7, 'weekly': 4}
MOST_POINTS = 1000
# This rule cannot be parsed, so all points are kept for it.
UNCLEAR = 'unclear'
# About two wrong letters in the name of the label.
_SIMILAR = 0.85
_ON = ('', 'true', 'yes', 'on', 'y', 'default')
_OFF = ('false', 'no', 'off', 'n', 'none', '0')
_WORDS = {word: period for period, unit in zip(PERIODS, ('hour', 'day', 'week', 'month', 'year'))
          for word in (period, unit, unit + 's')}
# "m" could be minutes.
_WORDS.update(h='hourly', d='daily', w='weekly', y='yearly')


def policy_of(labels: Mapping[str, str]) -> dict[str, int]:
    """{period: number of restore points to keep}; empty for no history.

    :raises LabelError: the value is not like ``24 hourly, 7 daily`` or ``hourly=24 daily=7``.
    """
    text = unquoted(str(labels.get(LABEL_HISTORY, ''))).lower()
    if text in _ON + _OFF:
        return dict(USUAL) if text in _ON else {}
    words = re.findall(r'[0-9]{1,9}|[^\s0-9,;=:]+', re.sub(r'\band\b|(--)?keep-', ' ', text))
    pairs = [sorted(pair) for pair in zip(words[::2], words[1::2])]
    found = {_WORDS[word]: int(count) for count, word in pairs
             if count.isascii() and count.isdigit() and word in _WORDS}
    if not found or 2 * len(found) != len(words) or sum(found.values()) > MOST_POINTS:
        raise LabelError(
            'Label %s=%r is invalid' % (LABEL_HISTORY, labels[LABEL_HISTORY]),
            'Write "off", or up to %d points such as "24 hourly, 7 daily, 4 weekly, 12 monthly".'
            % MOST_POINTS)
    return {period: found[period] for period in PERIODS if found.get(period)}


def policy_in_force(labels: Mapping[str, str]) -> dict[str, int]:
    """The same, but USUAL for an invalid label: points are still made after a typing error."""
    return dict(USUAL) if problems(labels) else policy_of(labels)


def rule_of(containers: Iterable[Mapping[str, str]]) -> str:
    """The rule in the labels of an application's containers, as ``text_of`` writes it.

    '' if nobody has written one. UNCLEAR after a typing error, or if the containers disagree.
    """
    found = set()
    for labels in containers:
        if problems(labels) or any(map(is_misspelt, labels)):
            return UNCLEAR
        # Compose leaves the value empty if a variable is not set.
        if unquoted(str(labels.get(LABEL_HISTORY, ''))):
            found.add(text_of(policy_of(labels)))
    return UNCLEAR if len(found) > 1 else ''.join(found)


@lru_cache(maxsize=1024)
def is_misspelt(name: str) -> bool:
    """Whether the name of a label was probably meant to be ``ringfleet.history``."""
    return name != LABEL_HISTORY and (name.startswith(LABEL_HISTORY) or bool(
        difflib.get_close_matches(LABEL_HISTORY, [name.lower()], cutoff=_SIMILAR)))


def problems(labels: Mapping[str, str]) -> list[str]:
    """Why the label is invalid, if it is."""
    try:
        policy_of(labels)
    except LabelError as exc:
        return ['%s Until then, no restore point expires.' % exc]
    return []


def text_of(policy: Mapping[str, int]) -> str:
    """A value of the label for a result of ``policy_of``."""
    return ' '.join('%d %s' % (count, period) for period, count in policy.items()) or 'off'
