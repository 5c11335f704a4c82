# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phrases about hosts and moves that the command, the status and the page share. Pure."""
from __future__ import annotations

from .. import notation

age, size_text = notation.age, notation.size_text
# By the trigger of a move.
_CAUSES = {
    'asked': '%(by)s moved it from %(source)s',
    'drain': '%(source)s was drained',
    'down': '%(source)s failed',
    'contention': '%(source)s was overloaded',
    'anomaly': 'it ran badly on %(source)s',
    'rebalance': 'it was moved from %(source)s to spread the load',
}


def liveness(host):
    """The liveness of a host, with the time that is left of its maintenance. :param host: as in the answer of host.info."""
    status, left = host['liveness']['status'], host['maintenance_s']
    if not left:
        return status
    return 'in maintenance for %d s more' % left if status == 'in maintenance' else '%s, in maintenance for %d s more' % (status, left)


def clock_off(host):
    """By how much and in which direction a host's clock is off."""
    ahead = host['clock']['ahead_s']
    return "the clock of host %s is at least %.1f s %s this host's" % (host['host'], abs(ahead), 'ahead of' if ahead > 0 else 'behind')


def cause_of_move(move):
    """What follows "because". :param move: with ``trigger``, ``source`` and ``by``, as in the answer of move.info."""
    return _CAUSES.get(move['trigger'], 'it was moved from %(source)s') % move


def stuck(move):
    """For how long an open move has been waiting, and for what. :param move: as in the answer of move.info."""
    waits = move['waits_for']
    return 'stuck for %d min%s' % (move['stuck_s'] // 60, ', waits for: %s' % waits if waits else '')


def listed(names, most=5):
    """Names as an enumeration: "shop, wiki and 3 more"."""
    shown = list(names[:most]) + (['%d more' % (len(names) - most)] if len(names) > most else [])
    return ' and '.join([', '.join(shown[:-1]), shown[-1]] if len(shown) > 1 else shown)
