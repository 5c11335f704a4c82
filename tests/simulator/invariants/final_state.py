# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state that a fleet must reach after all faults have ended: no move is open, and each container runs once, on its owner.

A host that never returns is marked down, and only containers that no other host can take wait for it. A host that a user drains is drained, unless a
container cannot leave it.
"""
from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.cluster.host_states import DRAINED, LEAVING, LEFT, DOWN, NORMAL
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.loss_vote import LEAST_HOSTS
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases.lease_rules import has_lease
from ansible_collections.ringfleet.core.plugins.module_utils.model import RUNNING, WorkloadRow, HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.names import UP

from simulator.invariants.safety import may_be_stopped
from simulator.seeded.scenario import FAILING


def unsettled(fleet, kinds):
    """Reasons why the fleet has not settled yet; an empty list if it has.

    :param kinds: {container: scenario.Kind}.
    """
    rows = fleet.tables.rows[WorkloadRow]
    waiting = {name for name in kinds if name in rows and _may_wait(fleet, rows[name], kinds[name])}
    found = [*_hosts(fleet, rows, waiting), *_moves(fleet)]
    for name in sorted(kinds):
        row = rows.get(name)
        if row is None:
            found.append('application %s was never adopted' % name)
        elif not row.owner:
            found.extend(_released(fleet, row, kinds[name]))
        elif name not in waiting:
            found.extend(_owned(fleet, row, kinds[name]))
    return found


def _may_wait(fleet, row, kind):
    """Whether a container has to wait until its dead host returns."""
    if not row.owner or fleet[row.owner].alive:
        return False
    # Exclusive containers of a host that never had a lease are not taken over.
    without_lease = row.exclusive and not has_lease(fleet.tables.rows[HostRow][row.owner])
    return kind.pinned or kind.data or row.desired_state != RUNNING or without_lease or not _room(fleet, row, kind)


def _room(fleet, row, kind):
    """Whether another host can take a container. A container that the fleet does not manage blocks its name."""
    foreign = {host.name for name in kind.containers(row.name) for host, box in fleet.copies(name) if box['Id'] not in fleet.safety.instances}
    return any(host.alive and not host.draining and host.name not in (row.owner, *foreign) for host in fleet.hosts.values())


def _state(host, rows, armed):
    """The state that a host must have."""
    if host.given_up and armed:
        return LEFT
    if not host.alive:
        return DOWN
    if not host.draining:
        return NORMAL
    return LEAVING if any(row.owner == host.name for row in rows.values()) else DRAINED


def _hosts(fleet, rows, waiting):
    # A dead host does not leave a fleet that would then be too small for failovers.
    armed = len(fleet.hosts) > LEAST_HOSTS
    for host in fleet.hosts.values():
        row, wanted = fleet.tables.rows[HostRow].get(host.name), _state(host, rows, armed)
        if row is None or row.state != wanted:
            yield 'host %s is %s instead of %s' % (host.name, row.state if row else 'unknown', wanted)
        if not host.alive:
            continue
        if not host.up:
            yield 'the watcher of %s is down' % host.name
        elif set(host.watcher.failover.pending) - waiting:
            yield 'host %s still has pending containers: %s' % (host.name, host.watcher.failover.pending)


def _moves(fleet):
    for host, idents in fleet.tables.open_moves.items():
        for ident in sorted(idents):
            # A move cannot end while the host on its other side is dead.
            if fleet[host].alive and all(fleet[each].alive for each in _sides(fleet, ident)):
                yield 'move %s is still open on %s' % (ident, host)


def _sides(fleet, ident):
    plan = fleet.safety.plan(ident)
    return (plan.source, plan.target) if plan is not None else ()


def _ours(fleet, name):
    """[(host, box)] of the copies that ringfleet manages."""
    return [(host, box) for host, box in fleet.copies(name) if box['Id'] in fleet.safety.instances]


def _managed(box):
    return 'ringfleet.managed' in box['Config']['Labels']


def _released(fleet, row, kind):
    for host, box in (each for name in kind.containers(row.name) for each in fleet.copies(name)):
        if not host.alive or host.draining:
            continue
        # A stopped duplicate must leave the name to the host that has the data.
        is_stray = row.previous not in ('', host.name) and box['State']['Status'] not in UP
        if _managed(box) and box['Id'] not in fleet.safety.instances and not is_stray:
            yield 'application %s on %s is not adopted' % (row.name, host.name)
        elif box['State']['Status'] in UP and box['Id'] in fleet.safety.instances:
            yield 'application %s runs on %s but has no owner' % (row.name, host.name)


def _owned(fleet, row, kind):
    if row.move:
        yield 'application %s is still in move %s' % (row.name, row.move)
    if not fleet[row.owner].alive:
        yield 'container %s still belongs to %s, which is dead' % (row.name, row.owner)
    elif fleet[row.owner].draining and not kind.pinned and kind.check != FAILING and _room(fleet, row, kind):
        yield 'application %s is still on %s, which is being drained' % (row.name, row.owner)
    for name in kind.containers(row.name):
        yield from _owned_container(fleet, row, kind, name)


def _owned_container(fleet, row, kind, name):
    copies = [(host, box, (host.name, fleet.together(host, box)[0]['Id']) == (row.owner, row.instance)) for host, box in _ours(fleet, name)]
    current = [box for _host, box, is_current in copies if is_current]
    for host, box, is_current in copies:
        if box['State']['Status'] in UP and not is_current:
            yield 'container %s also runs on %s, as copy %s' % (name, host.name, box['Id'][:6])
    is_given_up = kind.services and name in fleet.safety.pruned
    if not current:
        if row.desired_state == RUNNING and not ((kind.pinned or kind.data) and row.instance in fleet.safety.gone or is_given_up):
            yield 'application %s: copy %s is missing on %s' % (name, row.instance[:6], row.owner)
    elif row.desired_state == RUNNING and current[0]['State']['Status'] not in UP and not may_be_stopped(fleet.safety, current[0]):
        yield 'application %s does not run on %s' % (name, row.owner)
    elif row.desired_state != RUNNING and current[0]['State']['Status'] in UP:
        yield 'application %s runs on %s, but its desired state is stopped' % (name, row.owner)
