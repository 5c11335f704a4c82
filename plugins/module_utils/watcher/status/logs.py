# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows the logs of a workload on any host, wherever it runs."""
from __future__ import annotations

from ...cluster.events import ADOPTED, DEPLOYED, RELEASED
from ...cluster.host_states import LEFT, MEMBERS
from ...cluster.last_pass import LastPass
from ...cluster.lookups import Lookups
from ...cluster.membership import Membership
from ...cluster.staging_copies import staging_copies
from ...data.transfer.ssh import SshTransfer
from ...engine.interface import Engine
from ...engine.log_stream import PRESENT, last_lines, last_within
from ...errors import ConfigError, EngineError, NoSuchContainer, RingfleetError, UnknownWorkload
from ...lib.clock import Clock
from ...lib.log_line import LogLine
from ...lib.moments import span_of
from ...lib.workers import ForEach
from ...model import WorkloadRow
from ...moves.migration.request import readable_plan
from ...names import LABEL_TWIN_FOR, application_of, check_workload_name, is_replica, replica_name, selects
from ...replicas.controller import Replicas
from ...rpc.registry import method
from ...store.interface import Store
from ...workloads.workloads import Workloads
from .kept_logs import KEPT_MS, KeptLogs, application_in, empty_log, is_managed
from .log_sessions import MOST_LINES, LogSessions

_LINES, _MOST_EVENTS = 100, 200
_LIMITED = 'These are only the last lines. For earlier ones, add --until with the time of the first line.'
# As JSON, a control character takes six bytes.
_ANSWER_BYTES, _READ_S, _ANSWER_S = 2 << 20, 20, 30


class Logs:
    """The logs of the workloads that run on this host, and of others through their hosts. :param own_copies: as Staging.own."""

    def __init__(self, *, clock: Clock, engine: Engine, host: str, last_pass: LastPass, lookups: Lookups, members: Membership, replicas: Replicas,
                 own_copies, store: Store, transfer: SshTransfer, workloads: Workloads, for_each: ForEach, kept: KeptLogs):
        self.kept = kept
        self._clock = clock
        self._for_each = for_each
        self._own_copies = own_copies
        self._store = store
        self._engine = engine
        self._host = host
        self._last_pass = last_pass
        self._lookups = lookups
        self._members = members
        self._replicas = replicas
        self._transfer = transfer
        self._workloads = workloads
        self.sessions = LogSessions(engine, clock, self._check_here, self._containers)

    @method('workload.logs')
    def logs(self, name: str, lines: int = 0, since: str = '', until: str = '', services: list = ()):
        """The last lines of a workload from its present and earlier hosts and containers, by time.

        ``unread``: {host or container: why its log is missing}. ``has_more``: older lines were left out. :param lines: 0 for the default.
        """
        rows, now, zone = self._rows_of(name), self._clock.wall(), self._clock.zone()
        is_unbounded = bool(since) and not lines or lines > MOST_LINES
        lines = min(max(lines or (MOST_LINES if since else _LINES), 1), MOST_LINES)
        since_ns, until_ns = span_of(since, now, zone)[0] * 10 ** 6 - 1 if since else 0, (span_of(until, now, zone)[1] + 1) * 10 ** 6 - 1 if until else 0
        if until and since_ns >= until_ns:
            raise ConfigError('The time "since" is after the time "until"', 'Swap them.')
        present = {row.owner or self._host: row.name for row in rows}
        is_released = rows[0].desired_state == RELEASED and rows[0].instance
        former = [] if is_replica(name) or is_released else self._former_hosts(name, rows)
        workloads = {**{host: name for host in former if host not in present}, **present}
        # One more line shows whether there are more.
        params = {'name': name, 'lines': lines + 1, 'since_ns': since_ns, 'until_ns': until_ns, 'services': list(services)}
        answers, unread = {}, {}

        def ask(host):
            try:
                answers[host] = self.read(**params) if host == self._host else self._on(host, 'logs.read', **params)
                unread.update(answers[host]['unread'])
            except RingfleetError as exc:
                unread[host] = exc.message

        self._for_each(ask, list(workloads))
        known = sorted({each for answer in answers.values() for each in answer['services']})
        if known and not unread and (unknown := [each for each in services if each not in known]):
            raise ConfigError('Application %s has no service %r' % (name, unknown[0][:80]), 'Name one of %s.' % ', '.join(known))
        whole_since_ns = max((each['whole_since_ns'] for each in answers.values()), default=0)
        found = [each for each in _merged({host: answers[host] for host in workloads if host in answers}, workloads) if each.time_ns >= whole_since_ns]
        shown = found[-lines:]
        shown = shown[len(shown) - len(last_within([(0, each.text) for each in shown], lines, _ANSWER_BYTES)):]
        with_host = any(each.host not in present for each in shown)
        cut = ['Of the former container %s on %s, only the last lines were kept.' % (log['name'], host) for host in sorted(answers)
               for log in answers[host]['logs'] if log['is_cut'] and len(shown) < lines]
        is_limited = len(found) > len(shown) or bool(whole_since_ns)
        return {'name': name, 'host': ', '.join(present), 'notes': cut + [_LIMITED] * (is_limited and is_unbounded),
                'text': ''.join(each.shown(name, with_host) + '\n' for each in shown),
                'unread': dict(sorted(unread.items())), 'has_more': is_limited or bool(cut)}

    @method('logs.hosts')
    def hosts(self, name: str):
        """{host: name of the workload} for the hosts that run an application, or to which it is moving."""
        rows = self._rows_of(name)
        return {host: row.name for row in rows for host in (row.owner, row.move_to) if host}

    @method('logs.follow')
    def follow(self, name: str, host: str, session: str, positions: dict, lines: int, began_ns: int, services: list = ()):
        """As LogSessions.read, on any host. :raises EngineError: the host does not answer, or cannot do this."""
        if host == self._host:
            return self.sessions.read(name, session, positions, min(lines, MOST_LINES), began_ns, services)
        return self._on(host, 'logs.follow', name=name, host=host, session=session, positions=positions, lines=lines, began_ns=began_ns,
                        services=list(services))

    def _check_here(self, name):
        """Other hosts may read only the logs of managed workloads."""
        if not any(each.name == name for each in self._last_pass.view.managed) and self._host not in self.hosts(name):
            raise NoSuchContainer('Application %s is not on %s' % (name, self._host))

    def _rows_of(self, name):
        try:
            return self._rows_of_replicas(name) or self._lookups.rows_of(name)
        except UnknownWorkload:
            if copy := staging_copies(self._store, self._members.hosts()).get(name):
                return [WorkloadRow(name, copy.host)]
            raise

    def _rows_of_replicas(self, name):
        """Rows for the replicas that a name stands for. The ring gets those of new replicas only some seconds after their start."""
        sets, application = self._replicas.sets, application_of(check_workload_name(name))
        found = sets.read(application).replicas if application in sets.known else {}
        rows = [WorkloadRow(replica_name(application, host), host) for host, each in sorted(found.items()) if each.containers]
        return [row for row in rows if selects(name, row.name)]

    def _former_hosts(self, name, rows):
        """The hosts that may still have logs of an application."""
        story = self._store.story(application_of(name), self._clock.wall() - KEPT_MS)
        plans = [readable_plan(self._store.move(each)) for each in {each.move for each in story[-_MOST_EVENTS:]} - {''}]
        found = {*(each.host for each in story if each.kind in (ADOPTED, DEPLOYED, RELEASED)),
                 *(each.partition('@')[2] for each in self._last_pass.view.rows if application_of(each) == name),
                 *(host for row in rows for host in (row.previous, row.move_to)),
                 *(host for plan in plans if plan for host in (plan.source, plan.target))}
        return sorted(row.host for row in self._members.hosts() if row.host in found and row.state != LEFT)

    def _on(self, other, method_name, /, **params):
        row = self._members.of(other)
        if row is None or row.state not in MEMBERS:
            raise EngineError('Host %s is down' % other)
        return self._transfer.call(row, method_name, limit_s=_ANSWER_S, **params)

    @method('logs.read')
    def read(self, name: str, lines: int, since_ns: int, until_ns: int, services: list):
        """What this host has: ``logs``, each a kept_logs.ContainerLog; ``services``, also those that were not asked for; ``unread``.

        ``whole_since_ns``: it has left out lines before this time, or 0.
        """
        application, unread, deadline = application_of(check_workload_name(name)), {}, self._clock.monotonic() + _READ_S
        kept = {each['id']: each for each in self.kept.of(application)}
        present = {each.id: empty_log(each.id, each.name, each.labels) for each in self._containers(name)}
        logs, merged, whole_since_ns = [], [], 0
        for ident, log in {**kept, **present}.items():
            if services and log['service'] not in services:
                continue
            log, has_more = kept.get(ident, log), False
            try:
                if ident in present:
                    found, has_more, error = self._lines(ident, lines, since_ns, until_ns, deadline)
                    log = dict(present[ident], lines=found)
                    unread.update({'%s on %s' % (log['name'], self._host): error} if error else {})
            except NoSuchContainer:
                # It was replaced just now.
                pass
            except EngineError as exc:
                unread['%s on %s' % (log['name'], self._host)] = exc.message
            own = [tuple(line) for line in log['lines'] if since_ns < line[0] <= (until_ns or line[0])]
            both = sorted(merged + own, key=lambda line: line[0])
            merged = last_within(both, lines, _ANSWER_BYTES)
            whole_since_ns = max(whole_since_ns, own[0][0] if has_more else 0, merged[0][0] if len(merged) < len(both) else 0)
            logs.append(dict(log, lines=own, is_cut=log['is_cut'] and since_ns < log['lines'][0][0]))
            logs = [dict(each, lines=[line for line in each['lines'] if line[0] >= whole_since_ns]) for each in logs]
        return {'logs': logs, 'services': sorted({each['service'] for each in (*kept.values(), *present.values())}), 'unread': unread,
                'whole_since_ns': whole_since_ns}

    def _lines(self, ident, count, since_ns, until_ns, deadline):
        """(the last lines that Docker has, whether there are earlier ones, why later ones are missing or '')."""
        def read(tail):
            stream = self._engine.follow_log(ident, since_ns, tail, until_ns or PRESENT)
            return stream, *last_lines(stream, count, _ANSWER_BYTES, deadline - self._clock.monotonic())

        # A power failure can leave zeros in the file. Docker 27.5 and later end a read there without an error.
        newest = [] if until_ns else read(1)[1]
        # Docker counts the last lines before it looks at their times.
        stream, found, has_more = read(0 if until_ns else count)
        if stream.error or stream.was_cut:
            return found, has_more, stream.error or 'Docker has ended its answer early'
        is_damaged = newest and newest[-1][0] > max((at for at, _text in found), default=0)
        return found, has_more, 'Docker stops at a damaged place in this log. To see what follows it, ask for fewer lines' if is_damaged else ''

    def _containers(self, name):
        """Those of a managed workload, with their twins. Without those that have never run: their names and logs may be incomplete."""
        application = application_of(name)
        twins = [each for each in self._engine.helpers() if LABEL_TWIN_FOR in each.labels]
        named = [each for each in self._engine.containers() + twins if each.state != 'created'
                 if application_in(each.id, each.name, each.labels) == application]
        view = self._last_pass.view
        # The view lacks a replica that has just started, and what is arriving or being replaced.
        if not any(application_of(each.name) == application for each in view.managed) and (
                application in self._workloads.replicated or name in self._own_copies() or any(
                    row.name == name and self._host in (row.owner, row.move_to) for row in view.rows.values())):
            return named
        return [each for each in named if is_managed(view, application, each.labels)]


def _merged(answers, workloads):
    """The LogLines of {host: its answer}, by time. A move copies the log of a container, so a line counts where it is seen first."""
    found, origins = [], {}
    for host, answer in answers.items():
        for log in answer['logs']:
            found.extend(LogLine(at, host, workloads[host], log['name'], text) for at, text in log['lines']
                         if origins.setdefault((log['name'], at, text), log['id']) == log['id'])
    return sorted(found, key=lambda line: line.time_ns)
