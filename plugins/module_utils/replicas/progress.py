# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes a ReplicaSet for people and programs, and finds its serving replicas. Pure."""

from __future__ import annotations

from typing import Any

from ..lib.texts import listed
from ..names import replica_name
from ..network.kernel.traffic import Traffic
from ..notation import ALL
from .placement import Hosts, missing
from .replica_set import HEALTHY, HELD, SETTLED, STARTING, UNHEALTHY, ReplicaSet


def traffic(found: ReplicaSet, hosts: Hosts) -> Traffic:
    """Healthy replicas get the connections. If none is healthy, all that may be running do."""
    there = {host: each for host, each in found.replicas.items() if host not in hosts.lost}
    healthy = {host: each.ports for host, each in there.items()
               if each.state == HEALTHY and host not in hosts.silent and host != found.held}
    if healthy:
        return Traffic(healthy, frozenset(
            host for host, each in there.items() if each.state == UNHEALTHY))
    return Traffic({host: each.ports for host, each in there.items()
                    if each.state in (HEALTHY, STARTING, UNHEALTHY, HELD)})


def failure(name: str, found: ReplicaSet) -> str:
    """Why the last change cannot continue without help, or ''."""
    for host, each in sorted(found.replicas.items()):
        if each.reason and each.state in SETTLED:
            return '%s %s' % (replica_name(name, host), each.reason.rstrip('.'))
    newest = {host: each for host, each in found.replicas.items() if each.version == found.version}
    older = listed(sorted(found.replicas.keys() - newest.keys()))
    for host, each in sorted(newest.items()):
        if each.state == UNHEALTHY and not each.leaves:
            text = '{0} is not healthy ("ringfleet logs {0}" shows why)'.format(
                replica_name(name, host))
            return text if not older else (
                'the update has stopped: %s. The former version runs on %s. Deploy a version that '
                'works' % (text, older))
    if older and not newest and found.proven != found.version:
        return 'the new version was lost before it was healthy. Deploy it again'
    return ''


def describe(name: str, found: ReplicaSet, hosts: Hosts) -> dict[str, Any]:
    """The answer of the method replicas.info. The module scale documents its keys."""
    replicas = [{'name': replica_name(name, host), 'host': host,
                 'state': each.state if host in hosts.alive else 'unknown',
                 'updated': each.version == found.version, 'leaves': each.leaves}
                for host, each in sorted(found.replicas.items())]
    healthy = sum(each['state'] == HEALTHY for each in replicas)
    updated = sum(bool(each['updated']) for each in replicas)
    is_calm = found.is_placed and not found.held and all(
        each.state in SETTLED for each in found.replicas.values())
    failed = failure(name, found) if is_calm else ''
    is_done = found.wanted != 1 and updated == len(replicas) and not any(
        each['leaves'] for each in replicas)
    wanted = len(replicas) if found.wanted == ALL else found.wanted
    texts = ['%d of %d replicas are healthy' % (min(healthy, wanted), wanted)]
    if len(replicas) > wanted:
        texts.append('to be removed: %d' % (len(replicas) - wanted))
    if updated < len(replicas):
        texts.append('updated: %d of %d' % (updated, len(replicas)))
    if found.is_stopped:
        texts.append('it was stopped, and "ringfleet compose up -d" starts it')
    if found.shortage:
        texts.append('there is no host for more (%s)' % found.shortage)
    if not found.version and not found.is_active:
        texts = ['it runs once']
    return {
        'name': name, 'wanted': 'all' if found.wanted == ALL else str(found.wanted),
        'healthy': healthy, 'replicas': replicas, 'failure': failed, 'shortage': found.shortage,
        'ended': not found.is_active or is_calm and (is_done or bool(failed)),
        'message': '; '.join(filter(None, (*texts, failed)))}


def needs_person(name: str, found: ReplicaSet, hosts: Hosts) -> bool:
    """Whether something is wrong, apart from hosts that are drained or silent."""
    away = 0 if found.wanted == ALL else len(hosts.parting | hosts.silent)
    return bool(failure(name, found) or found.shortage and missing(found, hosts) > away)
