# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds rows by name for the socket methods. Errors name what is missing and what exists."""
from __future__ import annotations

from collections.abc import Callable

from ..errors import EngineUnavailable, NoSuchContainer, UnknownHost, UnknownWorkload
from ..model import WorkloadRow
from ..names import application_of, check_host_name, check_workload_name
from ..settings import Settings
from ..store.interface import Store
from ..workloads.workloads import Workloads
from .detector.heartbeats import Heartbeats
from .last_pass import LastPass
from .load.engine_watch import EngineWatch
from .membership import Membership


class Lookups:
    """:param has_replicas: whether the application of a name has replicas."""

    def __init__(self, *, engine_watch: EngineWatch, has_replicas: Callable[[str], bool], heartbeats: Heartbeats, host: str, last_pass: LastPass,
                 members: Membership, settings: Settings, store: Store, workloads: Workloads):
        self._engine_watch = engine_watch
        self._has_replicas = has_replicas
        self._heartbeats = heartbeats
        self._host = host
        self._last_pass = last_pass
        self._members = members
        self._settings = settings
        self._store = store
        self._workloads = workloads

    def hosts_of(self, name=''):
        """The current HostRows of the fleet, or only that of the host ``name``.

        :raises UnknownHost: lists the hosts that exist.
        """
        rows = self._members.refresh()
        if not name:
            return rows
        check_host_name(name)
        found = [row for row in rows if row.host == name]
        if not found:
            raise UnknownHost('No host %s in the fleet' % name,
                              'Hosts: %s.' % (', '.join(sorted(row.host for row in rows)) or 'none yet'))
        return found

    def row_of(self, name):
        """The row of a workload, by a serial read. :raises UnknownWorkload: no workload of this name was ever managed, or it has replicas."""
        rows = self.rows_of(name)
        if rows[0].name != name:
            raise UnknownWorkload('Application %s has replicas' % name, 'Name one of them: %s.' % ', '.join(row.name for row in rows))
        return rows[0]

    def rows_of(self, name):
        """The rows of the replicas of an application, or a list with the row of a workload. :raises UnknownWorkload: there is none."""
        check_workload_name(name)
        row = self._store.read(WorkloadRow, name)
        if row is None:
            for workload in self._last_pass.view.managed:
                if any(each.name == name for each in workload.containers):
                    raise UnknownWorkload('Container %s is part of the Compose project %s' % (name, workload.name), 'Use the name %s.' % workload.name)
            raise UnknownWorkload('No application %s is managed in this fleet' % name,
                                  'Add the label ringfleet.managed=true to manage it. See "ringfleet ps" for all managed applications.')
        others = self._store.scan(WorkloadRow) if not row.owner and self._has_replicas(name) else ()
        return sorted((each for each in others if each.owner and application_of(each.name) == name), key=lambda each: each.name) or [row]

    def reasons_of(self, row):
        """Why a workload cannot move, as reported by its owner."""
        return self.all_reasons(row.owner, self._store.loads(row.owner) if row.owner not in ('', self._settings.host) else ()).get(row.name, ())

    def all_reasons(self, owner, reports):
        """{workload: why it cannot move} for the workloads of a host. :param reports: the LoadReports of that host."""
        if owner == self._settings.host:
            return self._last_pass.view.pinned
        return {report.name: report.pinned for report in reports}

    def changed_files(self, row):
        """Paths of the files that a move of a workload does not copy. None if the workload is on another host, or Docker does not answer."""
        if row.owner != self._settings.host:
            return None
        try:
            return self._workloads.uncopied_files(self._workloads.find(row.instance), self._workloads.inspect(row.instance))
        except (NoSuchContainer, EngineUnavailable):
            return None

    def is_docker_silent(self, host):
        """Whether Docker does not answer on a host, as it reports."""
        return bool(self._engine_watch.silent_s()) if host == self._host else reports_silent_docker(self._heartbeats.heartbeat_of(host))


def reports_silent_docker(heartbeat):
    """Whether a host reports that Docker does not answer there. :param heartbeat: its last Heartbeat, or None."""
    return heartbeat is not None and '*' in heartbeat.load.states
