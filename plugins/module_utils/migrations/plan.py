# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what the playbook upgrade may do, from the answers of watchers of any version. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from ..version import PROTOCOL, VERSION
from .steps import Answer, serves


@dataclass(frozen=True)
class Plan:
    """The documentation of the filter upgrade_plan explains the fields."""

    migrates: bool
    down: list[str]
    standing_by: list[str]
    refusals: list[str]
    has_applications: bool
    may_cut_clients: bool


def plan(answers: Mapping[str, Answer], speaker: str, targets: Sequence[str],
         workloads: Sequence[Mapping[str, Any]]) -> Plan:
    """:param answers: {host of this run: its answer of host.info, or its error}."""
    members = {each['host']: each for each in answers[speaker]['hosts'] if each['state'] != 'left'}
    # During an open upgrade, only the host itself knows for certain how it is.
    own = {host: next(each for each in answer['hosts'] if each['host'] == host)
           for host, answer in answers.items()
           if host in members and answer.get('observer') == host}
    protocol = max((answers[host].get('protocol', 0) for host in own), default=0)
    migrates = protocol < PROTOCOL
    down = sorted(host for host, seen in members.items() if seen['state'] == 'down' or not (
        host in own and serves(answers[host]) if host in answers
        else seen['liveness'].get('status', 'alive') == 'alive'))
    versions = {host: each.get('heartbeat', {}).get('version') or '0'
                for host, each in {**members, **own}.items()}
    newer = sorted(host for host, version in versions.items()
                   if _numbers(version) > _numbers(VERSION))
    if newer:
        return Plan(False, [], [], ['This collection has version %s, but %s already runs %s. Use '
                                    'the newer collection.' % (VERSION, ', '.join(newer),
                                                               versions[newer[0]])], False, False)
    left_out = sorted(set(members) - set(answers).intersection(targets or answers))
    refusals = [*(_of_down(host, workloads) for host in down), *_of_unready(members, down)]
    if migrates and left_out:
        refusals.append(
            'Watchers of version %s do not work together with those of this fleet, so all hosts '
            'switch together. This run leaves out %s. Run it without --limit and ringfleet_target.'
            % (VERSION, ', '.join(left_out)))
    # 5ba68c0 has only containers, and passes on no ports.
    has_applications = all('heartbeat' in each for each in own.values())
    switched = [host for host in own if answers[host].get('protocol') and versions[host] == VERSION]
    return Plan(
        migrates, down, sorted(switched) if migrates else [], refusals, has_applications,
        has_applications and any(
            each['load'] and 'unreached_ports' not in each['load'] for each in own.values()))


def _numbers(version: str) -> list[int]:
    return [int(each) for each in version.split('.')]


def _of_down(host: str, workloads: Sequence[Mapping[str, Any]]) -> str:
    owned = sorted(each['name'] for each in workloads if each['owner'] == host)
    loss = ('Unless they fail over first, that abandons the data of %s.' % ', '.join(owned)
            if owned else 'That abandons what it has written since its last copies.')
    return ('%s is down, cannot be reached, or lacks its watcher or ring node. Bring it back, or '
            'remove it with the playbook ringfleet.core.exit and "-e ringfleet_target=%s -e '
            'ringfleet_dead=true". %s' % (host, host, loss))


def _of_unready(members: Mapping[str, Answer], down: Sequence[str]) -> Iterator[str]:
    for host, each in members.items():
        if host not in down and each['state'] != 'normal':
            yield ('%s is %s. Run "ringfleet undrain %s", or remove it with the playbook '
                   'ringfleet.core.exit.' % (host, each['state'], host))
        elif host not in down and each.get('maintenance_s'):
            yield '%s is in maintenance. Wait for its end, or run "ringfleet back %s".' % (
                host, host)
