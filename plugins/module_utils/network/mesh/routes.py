# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides to which host a connection to a published port goes. Pure.

A port is a text such as ``8080/tcp``. Only its workload's owner answers it. Every other host passes the connections on, also one that has a copy of
the workload: the new copy of an open move, or an old one that still runs.
"""
from __future__ import annotations

from dataclasses import dataclass, field

from ...names import application_of

# The user of a port that a copy of this workload publishes.
USER = 'application %s'


@dataclass(frozen=True)
class Routes:
    """What a host does with new connections to its own address.

    ``to``: {port: the host that answers it}. ``held``: ports whose connections wait, because their workload moves.
    ``spread``: {port of an application with replicas: the hosts that answer it in turn}, with '' for this host.
    ``private``: ports that are passed on only for members and private addresses.
    """
    to: dict = field(default_factory=dict)
    held: tuple = ()
    spread: dict = field(default_factory=dict)
    private: tuple = ()


def published(inspected):
    """The ports that a container publishes on all addresses of its host, without those for which Docker chooses the number.

    :param inspected: the engine's inspect of it. On the network of the host, Docker ignores the ports in its configuration.
    """
    found, host = set(), inspected['HostConfig']
    for port, bindings in (host.get('PortBindings') or {}).items() if host.get('NetworkMode') != 'host' else ():
        found.update('%s/%s' % (each['HostPort'], port.partition('/')[2] or 'tcp') for each in bindings or ()
                     if each.get('HostIp') in (None, '', '0.0.0.0', '::') and (each.get('HostPort') or '0').isdigit() and int(each['HostPort'] or 0))
    return found


def claims(rows):
    """{port: WorkloadRow that has it}. If two hosts adopted workloads with the same port at the same moment, the first name has it."""
    return {port: row for row in sorted(rows, key=lambda row: row.name, reverse=True) if row.owner for port in row.ports}


def other_user(port, row, taken):
    """What keeps this host from passing on a port of a workload, or ''. A copy of the workload itself does not."""
    user = taken.get(port, '')
    return '' if user == USER % application_of(row.name) else user


def routes(rows, host, taken, held=(), lost=(), traffic=None, closed=(), private=(), unreached=()):
    """The Routes of a host.

    :param rows: WorkloadRows of the fleet. :param taken: {port that is in use on this host: its user, such as ``workload shop``}.
    :param held: ports of this host's workloads that do not accept connections during a move. :param lost: hosts whose workloads start elsewhere now.
    :param traffic: {application with replicas: its network.kernel.traffic.Traffic}. :param closed: (application, port) that must not be passed on.
    :param private: (application, port) for Routes.private. :param unreached: hosts to which the tunnel is closed.
    """
    found, spread, limited = {}, {}, []
    for port, row in claims(rows).items():
        if other_user(port, row, taken) or (application_of(row.name), port) in closed:
            continue
        if (application_of(row.name), port) in private:
            limited.append(port)
        replicas = (traffic or {}).get(application_of(row.name))
        serving = [each for each, ports in replicas.serving.items() if port in ports] if replicas else []
        serving = [each for each in serving if each not in unreached] or serving or [row.owner]
        if len(serving) > 1:
            # Each host begins with another one.
            spread[port] = tuple('' if each == host else each for each in sorted(serving, key=lambda each: (each < host, each)))
        elif serving != [host]:
            found[port] = serving[0]
    return Routes(found, tuple(sorted({*held, *(port for port, owner in found.items() if owner in lost)})), spread, tuple(sorted(limited)))
