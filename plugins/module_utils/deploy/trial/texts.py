# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a trial says. All hosts and readers see these texts, so they have no line of a log. Pure."""

from __future__ import annotations

from collections.abc import Sequence

from ...lib.texts import age, listed
from ...lib.timestamps import time_of
from ...names import LABEL_TRY
from ...operations.steps import Ending
from ...rpc import operation_record
from ...rpc.trial import NEW, PASSED
from .examiner import Finding


def ending(verdict: str, text: str) -> Ending:
    """The first line of the text is the cause."""
    outcome = operation_record.DONE if verdict in (PASSED, NEW) else operation_record.FAILED
    return Ending(text, outcome, {'verdict': verdict})


def not_tried(name: str, why: str) -> str:
    """A trial could not begin."""
    return '%s could not be tried: %s.' % (name, why.rstrip('.'))


def failed_before(at: int, text: str) -> str:
    """A version is not tried again. :param at, text: of its last trial."""
    return 'This version has failed its trial at %s: %s\n%s' % (
        time_of(at), text.splitlines()[0], 'The mode "again" (--try=again) repeats the trial.')


def control_failed(name: str, found: Finding, lacks: Sequence[str]) -> str:
    """The present version does not run on the copy."""
    return '%s\nThe copy lacks %s.' % (
        not_tried(name, 'its present version fails on the copy too, where ' + found.flaw),
        listed(['a way out', *lacks]))


def judged(name: str, found: Finding, lacks: Sequence[str], data: str) -> str:
    """The new version has run. :param data: how old the copy is, as in " of 5 min ago"."""
    lack = ['The copy lacks %s.' % listed(lacks)] if lacks else []
    if found.flaw:
        return '\n'.join([found.flaw + '.', 'The present version passes on the same copy.', *lack])
    lines = ['The new version of %s %s on a copy%s.' % (
        name, 'starts' if found.unchecked else 'passes', data)]
    lines += ['%s took %s.' % (service, age(took_s))
              for service, took_s in sorted(found.took_s.items())]
    lines += found.notes
    if found.unchecked:
        lines.append('Only the start of %s was tried: add a health check, or a command in the '
                     'label %s.' % (listed(found.unchecked), LABEL_TRY))
    return '\n'.join([*lines, *lack])
