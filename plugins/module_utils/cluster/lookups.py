# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds rows by name for the socket methods. Errors name what is missing and what exists."""
from __future__ import annotations

from ..errors import EngineUnavailable, NoSuchContainer, UnknownWorkload, UnknownHost
from ..model import WorkloadRow
from ..names import application_of, check_workload_name, check_host_name


def hosts_of(core, name=''):
    """The current HostRows of the fleet, or only that of the host ``name``.

    :raises UnknownHost: lists the hosts that exist.
    """
    rows = core.members.refresh()
    if not name:
        return rows
    check_host_name(name)
    found = [row for row in rows if row.host == name]
    if not found:
        raise UnknownHost('No host %s in the fleet' % name,
                          'Hosts: %s.' % (', '.join(sorted(row.host for row in rows)) or 'none yet'))
    return found


def row_of(core, name):
    """The row of a workload, by a serial read. :raises UnknownWorkload: no workload of this name was ever managed, or it has replicas."""
    rows = rows_of(core, name)
    if rows[0].name != name:
        raise UnknownWorkload('Application %s has replicas' % name, 'Name one of them: %s.' % ', '.join(row.name for row in rows))
    return rows[0]


def rows_of(core, name):
    """The rows of the replicas of an application, or a list with the row of a workload. :raises UnknownWorkload: there is none."""
    check_workload_name(name)
    row = core.store.read(WorkloadRow, name)
    if row is None:
        for workload in core.reconciler.view.managed:
            if any(each.name == name for each in workload.containers):
                raise UnknownWorkload('Container %s is part of the Compose project %s' % (name, workload.name), 'Use the name %s.' % workload.name)
        raise UnknownWorkload('No application %s is managed in this fleet' % name,
                              'Add the label ringfleet.managed=true to manage it. See workload_info for all managed applications.')
    others = core.store.scan(WorkloadRow) if not row.owner and name in core.replicas.sets.known else ()
    return sorted((each for each in others if each.owner and application_of(each.name) == name), key=lambda each: each.name) or [row]


def reasons_of(core, row):
    """Why a workload cannot move, as reported by its owner."""
    return all_reasons(core, row.owner, core.store.loads(row.owner) if row.owner not in ('', core.settings.host) else ()).get(row.name, ())


def all_reasons(core, owner, reports):
    """{workload: why it cannot move} for the workloads of a host. :param reports: the LoadReports of that host."""
    if owner == core.settings.host:
        return core.reconciler.view.pinned
    return {report.name: report.pinned for report in reports}


def changed_files(core, row):
    """Paths of the files that a move of a workload does not copy. None if the workload is on another host, or Docker does not answer."""
    if row.owner != core.settings.host:
        return None
    try:
        return core.workloads.uncopied_files(core.workloads.find(row.instance), core.workloads.inspect(row.instance))
    except (NoSuchContainer, EngineUnavailable):
        return None


def reports_silent_docker(heartbeat):
    """Whether a host reports that Docker does not answer there. :param heartbeat: its last Heartbeat, or None."""
    return heartbeat is not None and '*' in heartbeat.load.states


def is_docker_silent(core, host):
    """Whether Docker does not answer on a host, as it reports."""
    return bool(core.engine_watch.silent_s()) if host == core.host else reports_silent_docker(core.heartbeats.heartbeat_of(host))
