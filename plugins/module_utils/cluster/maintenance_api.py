# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The socket methods for planned maintenance of this host, such as a reboot. Until its end the host is not marked down."""
from __future__ import annotations

from ..errors import ConfigError, StateRefused
from ..lib.clock import Clock
from ..rpc.registry import method
from ..settings import Settings
from .host_states import DOWN
from .lookups import Lookups
from .membership import LONGEST_AWAY_S, Membership


def remedy_if_away(members, row):
    """What to do if the maintenance of a host keeps it from being marked down, or ''. :param row: its HostRow."""
    return 'It is in maintenance. If it is off and will not return, run "ringfleet back %s".' % row.host if members.maintenance_left_s(row) else ''


class MaintenanceApi:
    """The maintenance methods of this watcher."""

    def __init__(self, *, clock: Clock, lookups: Lookups, members: Membership, settings: Settings):
        self._clock = clock
        self._lookups = lookups
        self._members = members
        self._settings = settings

    @method('maintenance.start')
    def host_away(self, for_s: int = 0):
        """Start maintenance of this host for ``for_s`` seconds. The next start of its watcher ends it.

        With 0 it lasts for the setting ``maintenance_s``, or as long as before if that is longer.

        :raises ConfigError: it would last for more than a day.
        """
        if not 0 <= for_s <= LONGEST_AWAY_S:
            raise ConfigError('Maintenance cannot last %d s' % for_s, 'Choose at least 1 s and at most %d s.' % LONGEST_AWAY_S)
        now = self._clock.wall()
        usual = now + int(self._settings.maintenance_s * 1000)
        return self._answer(self._members.set_maintenance(lambda before: now + for_s * 1000 if for_s else max(before, usual)))

    @method('maintenance.end')
    def host_back(self, host: str = ''):
        """End the maintenance of a host, by default of this one. :raises UnknownHost: it is no member. :raises StateRefused: it is down."""
        if host and self._lookups.hosts_of(host)[0].state == DOWN:
            raise StateRefused('Host %s is marked down already' % host, '"ringfleet status" shows what its applications wait for.')
        return self._answer(self._members.set_maintenance(lambda _before: 0, host))

    def _answer(self, row):
        # Of two hosts that start their maintenance at the same time, at least one sees the other one then.
        self._members.refresh()
        return {'host': row.host, 'maintenance_until': row.maintenance_until, 'maintenance_s': int(self._members.maintenance_left_s(row))}
