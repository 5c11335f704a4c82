# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The labels that stream the log of a PostgreSQL. An invalid one only prevents the stream."""

from __future__ import annotations

from collections.abc import Mapping

from ..errors import LabelError
from ..names import LABEL_WAL, LABEL_WAL_KEEP
from ..notation import duration_s, unquoted, word
from .labels import is_false, is_true

AHEAD_OF_FILES = 'ahead-of-files'
USUAL_KEEP_S = 86400


def is_wanted(labels: Mapping[str, str]) -> bool:
    """Whether a container asks for a stream, even with an invalid value."""
    return not is_false(labels.get(LABEL_WAL, ''))


def accepts_older_files(labels: Mapping[str, str]) -> bool:
    """Whether the database may be newer than other data. :raises LabelError: invalid value."""
    text = labels.get(LABEL_WAL, '')
    if word(text) != AHEAD_OF_FILES and not is_true(text) and not is_false(text):
        raise LabelError('Label %s=%r is invalid' % (LABEL_WAL, text),
                         'Use true or %s.' % AHEAD_OF_FILES)
    return bool(word(text) == AHEAD_OF_FILES)


def keep_s(labels: Mapping[str, str]) -> int:
    """For how many seconds the log is kept. :raises LabelError: the value is no duration."""
    text = unquoted(labels.get(LABEL_WAL_KEEP, ''))
    # The longer meaning deletes nothing that a person may want. labels.unknown reports the doubt.
    found = duration_s(text, capital_m='31d') if text else USUAL_KEEP_S
    if not found:
        raise LabelError('Label %s=%r is not a duration' % (LABEL_WAL_KEEP, text),
                         'Write a number and its unit, such as 6h or 7d.')
    return int(found)
