# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API method that shows the published ports."""
from __future__ import annotations

from ...names import application_of
from ...rpc.registry import query


class PortApi:
    """The API method ``port.info``.

    :param mesh: network.mesh.controller.Mesh. :param netfilter: network.mesh.netfilter.Netfilter.
    """

    def __init__(self, mesh, netfilter, host):
        self._mesh = mesh
        self._netfilter = netfilter
        self._host = host

    @query('port.info')
    def port_info(self):
        """The published ports of the fleet, the hosts that answer them, and the open TCP connections through this host.

        ``complete``: whether the problems are known. They are not just after the watcher has started.
        ``private`` of a port: whether other hosts pass it on only for members and private addresses.
        """
        connections = self._netfilter.connections()
        return {'observer': self._host, 'complete': self._mesh.is_started(), 'ports': [
            {'port': port, 'name': row.name, 'host': row.owner, 'problem': problem, 'connections': connections.get(port, 0),
             'private': (application_of(row.name), port) in self._mesh.private}
            for port, row, problem in self._mesh.table.ports()]}
