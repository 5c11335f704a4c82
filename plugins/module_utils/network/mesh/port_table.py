# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which published ports answer on this host. The mesh fills this table, and others read it."""

from __future__ import annotations

from ...cluster.last_pass import LastPass
from ...model import WorkloadRow
from ...names import application_of, same_application
from ...settings import Settings
from .routes import claims, other_user

PROGRAM = 'another program'


class PortTable:
    """Any thread may read it."""

    def __init__(self, last_pass: LastPass, settings: Settings) -> None:
        self._last_pass = last_pass
        self._settings = settings
        # {port in use on this host: its user, such as "workload shop"}
        self.taken: dict[str, str] = {}
        # {(application, port) that firewall rules keep this host from passing on: why}
        self.protected: dict[tuple[str, str], str] = {}

    def ports(self) -> list[tuple[str, WorkloadRow, str]]:
        """(port, its row, why this host does not answer it or ''), sorted by number."""
        taken, host, found = self.taken, self._settings.host, []
        rows = [row for _name, row in sorted(self._last_pass.view.rows.items()) if row.owner]
        owners = claims(rows)
        for port, row in ((port, each) for each in rows for port in each.ports
                          if same_application(owners[port].name, each.name)):
            user, why = other_user(port, row, taken), ''
            # Docker listens before it lists a container as running. If the port really is taken,
            # the start fails with that cause.
            if user and (user != PROGRAM or row.owner != host):
                why = '%s uses it on %s' % (user, host)
            elif row.owner != host:
                why = self.protected.get((application_of(row.name), port), '')
            found.append((port, row, why))
        return sorted(found, key=lambda each: (int(each[0].partition('/')[0]), each[0]))

    def passed_on(self) -> set[str]:
        """The published ports that lead to their application from this host."""
        return {port for port, _row, why in self.ports() if not why and self._settings.mesh_sources}

    def not_passed_on(self) -> set[str]:
        """The other published ports."""
        return {port for port, _row, _why in self.ports()} - self.passed_on()
