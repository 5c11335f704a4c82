# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of a drill in words, for the command, the module and the page. Pure."""

from __future__ import annotations

from ...lib.texts import listed
from ...lib.timestamps import time_of
from .result import FAILED, INTERRUPTED, PASSED, RUNNING, SKIPPED, Drill, Step

_WORDS = {PASSED: 'ok', FAILED: 'FAILED', SKIPPED: 'skipped'}


def line(step: Step) -> str:
    """One line about a step."""
    return '%-7s  %s' % (_WORDS.get(step.outcome, step.outcome), _described(step))


def summary(drill: Drill) -> str:
    """A sentence about a drill, and its first failure; '' before the first drill."""
    if not drill.id:
        return ''
    if drill.outcome == RUNNING:
        return 'A drill is running, requested by %s on %s.' % (drill.by, drill.coordinator)
    failed, skipped = ([each for each in drill.steps if each.outcome == outcome]
                       for outcome in (FAILED, SKIPPED))
    subject = 'The drill of %s%s' % (
        listed(list(drill.hosts)) + ' at ' if drill.hosts else '', time_of(drill.began_at))
    if drill.outcome == FAILED:
        return '%s failed on %s Then run "ringfleet drill".' % (subject, _described(failed[0]))
    if drill.outcome == INTERRUPTED:
        return '%s was interrupted. Run "ringfleet drill".' % subject
    if drill.outcome == SKIPPED:
        return '%s was skipped. %s' % (subject, ' '.join(map(_described, skipped[-1:])))
    return '%s passed in %d s%s.' % (
        subject, (drill.ended_at - drill.began_at) // 1000,
        '; steps skipped: %d' % len(skipped) if skipped else '')


def _described(step: Step) -> str:
    text = ': '.join(filter(None, (step.host, step.name, step.reason.rstrip('.'))))
    return text if step.outcome == PASSED else ('%s. %s' % (text, step.remedy)).rstrip()
