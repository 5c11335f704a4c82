# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The label ``ringfleet.standby.failover``: when a copy starts, and whether that needs a lease.

Labels only ask. The owner decides (``choose``), and all hosts follow the row (``has_lease``). Pure.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from ..model import WorkloadRow
from ..names import LABEL_EXCLUSIVE, LABEL_STANDBY, LABEL_STANDBY_FAILOVER
from ..notation import word
from .labels import is_exclusive, says_exclusive, standby_s

MODES = MANUAL, WAIT, FAST, IMMEDIATE = 'manual', 'wait', 'fast', 'immediate'
Labels = Mapping[str, str]


@dataclass(frozen=True)
class Choice:
    """``mode``: '' without copies. ``refusal``: why the label does not count, or ''."""

    mode: str
    has_lease: bool
    refusal: str = ''
    remedy: str = ''


def asked(labels: Labels) -> str:
    """The value of the label, which may be invalid."""
    return str(word(labels.get(LABEL_STANDBY_FAILOVER, WAIT)))


def choose(labels: Labels, hazard: str = '') -> Choice:
    """The mode that counts.

    :param hazard: why the application must not run twice, or ''.
    """
    mode, keeps_lease = asked(labels), says_exclusive(labels)
    if not standby_s(labels):
        refusal = 'it has no copies' if LABEL_STANDBY_FAILOVER in labels else ''
        return Choice('', is_exclusive(labels), refusal, 'Add the label %s=15m' % LABEL_STANDBY)
    if mode not in MODES:
        return Choice(WAIT, True, 'there is no such value', 'Use %s, %s, %s or %s' % MODES)
    if mode == IMMEDIATE and (hazard or keeps_lease):
        hazard = hazard or 'it has the label %s' % LABEL_EXCLUSIVE
        return Choice(WAIT, True, '%s, and must not run twice' % hazard, 'Use %s' % FAST)
    return Choice(mode, keeps_lease or mode in (WAIT, FAST))


def has_lease(labels: Labels, row: WorkloadRow | None) -> bool:
    """Whether containers with these labels run only under a lease.

    If they ask for none, they keep it until their owner has changed the row.
    """
    return bool(is_exclusive(labels)) and (
        choose(labels).has_lease or row is not None and row.exclusive)


def mode_in_force(row: WorkloadRow, published: str) -> str:
    """The mode of an application with copies. :param published: StandbyCopies.failover.

    The two are written one after the other. While they disagree, the cautious mode applies.
    """
    if row.exclusive:
        return published if published in (MANUAL, FAST) else WAIT
    return IMMEDIATE if published == IMMEDIATE else MANUAL
