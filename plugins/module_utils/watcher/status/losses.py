# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of ``ringfleet status`` about the loss of another host. It uses only the answer of failover.plan, so that the two always agree. Pure."""
from __future__ import annotations

from ...failover import obstacles
from ...lib.problems import kinds
from ...lib.problems.problem import Problem

_KINDS = {obstacles.PINNED: kinds.FAILOVER_PINNED, obstacles.NO_PLACE: kinds.FAILOVER_IMPOSSIBLE, obstacles.UNDER_WAY: kinds.FAILOVER_IN_PREPARATION}


def summary(tolerance, plan):
    """One sentence about which hosts the fleet can lose now.

    :param tolerance: the tolerance in the answer of fleet.info, for the number of hosts.
    """
    able = [each['host'] for each in plan['hosts'] if each['can_be_lost']]
    unable = [each['host'] for each in plan['hosts'] if not each['can_be_lost']]
    if not able:
        return 'Cannot tolerate the loss of another host.'
    hosts = max(1, tolerance['hosts'])
    return 'Can tolerate the loss of %d more host%s%s.' % (
        hosts, '' if hosts == 1 else 's', ', but not of %s' % ' or '.join(unable) if unable else '')


def problems(tolerance, plan, unprotected):
    """Why hosts cannot be lost. Empty if failover is disabled: ``ringfleet status`` shows that separately.

    :param unprotected: names of the workloads for which no work is under way, because their copies fail.
    """
    if not plan['armed']:
        return []
    found, ring = [], [each['host'] for each in plan['hosts'] if len(each['reasons']) > len(_left_down(each))]
    if ring:
        which = 'another host' if len(ring) == len(plan['hosts']) else ' or '.join(ring)
        found.append(Problem(kinds.NO_TOLERANCE, 'if %s is lost, no failover is possible: %s' % (which, '; '.join(tolerance['reasons']))))
    for each in plan['hosts']:
        for wait in _left_down(each):
            name, kind = wait['name'], _KINDS[wait['obstacle']]
            if kind == kinds.FAILOVER_IN_PREPARATION and name in unprotected:
                kind = kinds.FAILOVER_IMPOSSIBLE
            if kind == kinds.FAILOVER_IN_PREPARATION:
                text = 'application %s is being copied to other hosts, and cannot fail over until then' % name
            else:
                text = 'if host %s is lost, application %s stays down: %s' % (each['host'], name, wait['reason'])
            found.append(Problem(kind, text, application=name, host=each['host']))
    return found


def remedy(found):
    """What to do about workloads that would stay down and have no other problem to explain it, or ''. :param found: Problems with their causes."""
    names = [each.application for each in found if each.is_risk and each.application and not each.cause]
    if not names:
        return ''
    return ('Remove the reasons above. To accept that these applications stay down until their host returns, run: '
            "ringfleet status --accept '%s'" % (names[0] if len(names) == 1 else 'GLOB'))


def _left_down(host):
    """The workloads that would stay down if this host is lost, except those that were stopped or accepted."""
    return [each for each in host['waits'] if not each['stopped'] and not each['accepted']]
