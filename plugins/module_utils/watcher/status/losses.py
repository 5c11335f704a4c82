# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of ``ringfleet status`` about the loss of another host. It uses only the answer of failover.plan, so that the two always agree. Pure."""
from __future__ import annotations

# Per host, at most this many workloads are shown with their reason. The others are only named.
_SHOWN = 3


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


def problems(tolerance, plan):
    """Texts about why hosts cannot be lost. Empty if failover is disabled: ``ringfleet status`` shows that separately."""
    if not plan['armed']:
        return []
    found, ring = [], [each['host'] for each in plan['hosts'] if len(each['reasons']) > len(_left_down(each))]
    if ring:
        which = 'another host' if len(ring) == len(plan['hosts']) else ' or '.join(ring)
        found.append('if %s is lost, no failover is possible: %s' % (which, '; '.join(tolerance['reasons'])))
    for each in plan['hosts']:
        waits = _left_down(each)
        found.extend('if host %s is lost, application %s stays down: %s' % (each['host'], wait['name'], wait['reason']) for wait in waits[:_SHOWN])
        names = [wait['name'] for wait in waits[_SHOWN:]]
        if names:
            found.append('if host %s is lost, %d more application%s down: %s' % (
                each['host'], len(names), ' stays' if len(names) == 1 else 's stay', ', '.join(names)))
    return found


def remedy(plan):
    """What to do about workloads that would stay down, or ''."""
    names = sorted(wait['name'] for each in plan['hosts'] for wait in _left_down(each)) if plan['armed'] else []
    if not names:
        return ''
    return ('Remove the reasons above. To accept that these applications stay down until their host returns, run: '
            "ringfleet status --accept '%s'" % (names[0] if len(names) == 1 else 'GLOB'))


def _left_down(host):
    """The workloads that would stay down if this host is lost, except those that were stopped or accepted."""
    return [each for each in host['waits'] if not each['stopped'] and not each['accepted']]
