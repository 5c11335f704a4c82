# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows the logs of a workload on any host, wherever it runs."""
from __future__ import annotations

from ...cluster.host_states import MEMBERS
from ...cluster.last_pass import LastPass
from ...cluster.lookups import Lookups
from ...cluster.membership import Membership
from ...cluster.staging_copies import staging_copies
from ...data.transfer.ssh import SshTransfer
from ...engine.interface import Engine
from ...errors import EngineError, NoSuchContainer, UnknownWorkload
from ...lib.clock import Clock
from ...lib.timestamps import time_of
from ...model import WorkloadRow
from ...names import application_of, check_workload_name, replica_name, selects
from ...replicas.controller import Replicas
from ...rpc.registry import method
from ...store.interface import Store
from ...workloads.workloads import Workloads
from .log_sessions import MOST_LINES, LogSessions


class Logs:
    """The logs of the workloads that run on this host, and of others through their hosts. :param own_copies: as Staging.own."""

    def __init__(self, *, clock: Clock, engine: Engine, host: str, last_pass: LastPass, lookups: Lookups, members: Membership, replicas: Replicas,
                 own_copies, store: Store, transfer: SshTransfer, workloads: Workloads):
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
        self.sessions = LogSessions(engine, clock, self._check_here)

    @method('workload.logs')
    def logs(self, name: str, lines: int = 100):
        """The last lines of all containers of a workload, in the order of their times. :raises EngineError: its host does not answer."""
        rows, lines = self._rows_of(name), min(max(lines, 1), MOST_LINES)
        if rows[0].name == name:
            return {'name': name, 'host': rows[0].owner or self._host, 'text': self._text(rows[0], lines)}
        found = [(*line.split(' UTC ', 1), row.owner) for row in rows for line in self._text(row, lines).split('\n') if ' UTC ' in line]
        return {'name': name, 'host': ', '.join(row.owner for row in rows),
                'text': ''.join('%s UTC %s | %s\n' % (at, host, text) for at, text, host in sorted(found, key=lambda line: line[0])[-lines:])}

    @method('logs.hosts')
    def hosts(self, name: str):
        """{host: name of the workload} for the hosts that run an application, or to which it is moving."""
        rows = self._rows_of(name)
        return {host: row.name for row in rows for host in (row.owner, row.move_to) if host}

    @method('logs.follow')
    def follow(self, name: str, host: str, session: str, positions: dict, lines: int, began_ns: int):
        """As LogSessions.read, on any host. :raises EngineError: the host does not answer, or cannot do this."""
        if host == self._host:
            return self.sessions.read(name, session, positions, min(lines, MOST_LINES), began_ns)
        row = self._members.of(host)
        if row is None or row.state not in MEMBERS:
            raise EngineError('Host %s is down' % host)
        return self._transfer.call(row, 'logs.follow', name=name, host=host, session=session, positions=positions, lines=lines, began_ns=began_ns)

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

    def _text(self, row, lines):
        if row.owner in ('', self._host):
            return self.read(row.name, lines)
        return self._transfer.logs(self._lookups.hosts_of(row.owner)[0], row.name, lines)

    def read(self, name, lines):
        """The same for a managed workload of this host, as text. Each line begins with its time and, in a project, with the container."""
        check_workload_name(name)
        # The view lacks a replica that has just started.
        is_listed = application_of(name) in self._workloads.replicated or name in self._own_copies()
        here = self._workloads.list() if is_listed else self._last_pass.view.managed
        workload = next((each for each in here if each.name in (name, application_of(name))), None)
        if workload is None:
            raise NoSuchContainer('Application %s is not on %s' % (name, self._host))
        found = []
        for each in workload.containers:
            prefix = '%s | ' % each.name if len(workload.containers) > 1 else ''
            found.extend((at, prefix + text) for at, text in self._engine.log_lines(each.id, 0, lines))
        return ''.join('%s %s\n' % (time_of(at // 10 ** 6), text) for at, text in sorted(found, key=lambda line: line[0])[-lines:])
