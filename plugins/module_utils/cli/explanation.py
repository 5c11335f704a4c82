# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The text of ``ringfleet why``: first the answer, then the details. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ..lib.texts import age, cause_of_move
from . import tables

_SHOWN = 3


class Explanation(NamedTuple):
    """What the watcher has answered about one application."""

    name: str
    # The answers of workload.info, load.info, decision.info and move.info.
    workloads: Mapping[str, Any]
    load: Mapping[str, Any]
    decisions: Mapping[str, Any]
    moves: Mapping[str, Any]
    # The files that a move would lose.
    uncopied: Sequence[str] | None = None
    # The answer of failover.plan for its host.
    plan: Mapping[str, Any] | None = None
    host_names: Mapping[str, str] | None = None

    def text(self, wide: bool = False) -> str:
        """:param wide: also show scores, ids and the epoch."""
        if self.name in self.workloads.get('replicas', {}):
            return str(tables.replicas(self.workloads['replicas'][self.name]))
        row = self._row
        lines = ['Application %s %s' % (self.name, row['text']), *self._problems()]
        if row['owner']:
            lines += [*self._origin(), *self._reports(wide), *self._mobility(), *self._notes()]
        if wide:
            lines.append('Record: owner %s, epoch %d, desired state %s.' % (
                row['owner'] or 'none', row['epoch'], row['desired_state']))
        return '\n'.join([*lines, *self._past(wide)])

    @property
    def _row(self) -> Any:
        return self.workloads['workloads'][0]

    def _problems(self) -> Iterator[str]:
        # The command starts faster without their dataclasses.
        from ..lib.problems import heartbeat, kinds
        of_all = (kinds.DOCKER_SILENT, kinds.WITHOUT_DOCKER)
        found = [(self.workloads.get('problems') or {}).get(self.name)]
        for host in self.load['hosts']:
            if host['host'] == self._row['owner'] and host['load'] and not host['not_reporting']:
                load = host['load']
                reported = heartbeat.decoded(load['problems'], load['problem_fields'])
                found += [str(each) for each in reported
                          if each.application == self.name or each.kind in of_all]
        return ('PROBLEM: %s' % text for text in dict.fromkeys(found) if text)

    def _origin(self) -> Iterator[str]:
        row = self._row
        if row['move']:
            return
        last = next((each for each in self.moves['moves'] if each['outcome'] != 'aborted'), None)
        if last and last['target'] == row['owner']:
            yield 'It is there because %s.' % cause_of_move(last)
        elif row['previous'] in ('', row['owner']):
            yield 'It is there because it was deployed there.'
        else:
            yield 'Before that, it was on %s.' % row['previous']

    def _without_docker(self) -> list[Any]:
        return [host for host in self.load['hosts']
                if host['workloads'] and '*' in (host['load'] or {}).get('states', {})]

    def _reports(self, wide: bool) -> Iterator[str]:
        for host in self.load['hosts']:
            # A host that the application has left reports it for a little longer.
            if host['host'] != self._row['owner']:
                continue
            where = 'On %s it is' % host['host']
            if host['not_reporting']:
                where = 'The last report of %s is %s old: %s was' % (
                    host['host'], age(host['age_s'] or 0), self.name)
            elif host in self._without_docker():
                where = 'Docker on %s does not answer. Before that, %s was' % (
                    host['host'], self.name)
            for report in host['workloads']:
                fault = ', its own fault' if wide and report['own_fault'] else ''
                because = ': %s' % '; '.join(report['reasons']) if report['reasons'] else ''
                yield '%s %s%s%s.' % (where, _state(report, wide), fault, because)
                for each in report['containers']:
                    yield '    %s: %s' % (each['name'], _state(each, wide))

    def _mobility(self) -> Iterator[str]:
        row, refused = self._row, self._row.get('refused') or {}
        others = {host['host'] for host in self.load['hosts']} - {row['owner']}
        is_silent = row['not_reporting'] or any(
            host['host'] == row['owner'] for host in self._without_docker())
        if row['locked_by']:
            yield 'It is %s. Until then it cannot be moved or removed.' % tables.lock(row)
        if row['pinned']:
            yield 'It cannot move: %s.' % '; '.join(row['pinned'])
        elif others and others <= set(refused):
            yield 'No other host can take it now.'
        elif not (is_silent or row['locked_by'] or row['state'] in ('moving', 'missing', 'paused')):
            yield 'It can move.'
        for device, hosts in (row.get('devices') or {}).items():
            yield 'It needs the %s, which %s.' % (
                device, 'these hosts have: %s' % ', '.join(hosts) if hosts else 'no host has')
        start = 'It cannot' if row['not_reporting'] else 'If its host failed now, it could not'
        for host, reasons in sorted(refused.items()):
            yield '%s start on %s: %s.' % (start, host, '; '.join(reasons))
        if self.plan and not row['pinned'] and not refused:
            yield from ('If %s fails, it stays down: %s.' % (host['host'], each['reason'])
                        for host in self.plan['hosts'] for each in host['waits']
                        if each['name'] == self.name and not each['stopped'])

    def _notes(self) -> Iterator[str]:
        for each in (self.plan or {}).get('dependencies', {}).get(self.name, ()):
            yield 'Note: %s.' % each['text']
        if self.host_names:
            yield ('The fleet keeps the host names of its containers, but Compose changes them '
                   'when it recreates a container. If a service names its data after its host '
                   'name, as RabbitMQ does, add its line to the Compose file:')
            yield from ('    %s  hostname: "%s"' % each for each in sorted(self.host_names.items()))
        if self.uncopied:
            yield 'A move would lose the files that changed in its containers: %s.' % ', '.join(
                self.uncopied)

    def _past(self, wide: bool) -> Iterator[str]:
        for decision in self.decisions['decisions'][:_SHOWN]:
            yield 'Decision by %s at %s UTC: %s' % (
                decision['host'], tables.clock(decision['decided_at']), decision['reason'])
            yield from ('    stayed: %s' % each for each in decision['stayed'])
            # The scores of a decision about another application do not hold for this one.
            if wide and decision['name'] == self.name:
                yield from map(_score, decision['candidates'])
        for move in self.moves['moves'][:_SHOWN]:
            yield '%s from %s to %s: %s%s.' % (
                'Move %s' % move['id'] if wide else 'Move', move['source'],
                move['target'] or 'another host', move['outcome'],
                ' (%s)' % move['source_note'] if move['source_note'] else '')


def _state(report: Mapping[str, Any], wide: bool) -> str:
    if wide:
        return '%(status)s (health %(health)s), anomaly %(anomaly)s' % report
    if report['status'] == 'running' and report['health'] in ('healthy', 'unhealthy'):
        return 'running and %(health)s' % report
    return str(report['status'])


def _score(candidate: Mapping[str, Any]) -> str:
    text = ('    %(host)-12s score %(A).3f from free CPU %(C).2f, free memory %(M).2f, '
            'distance %(T).1f ms' % candidate)
    return '; '.join([text, *candidate['excluded']])
