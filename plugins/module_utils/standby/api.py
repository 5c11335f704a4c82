# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API methods that show the copies of data on other hosts, and let a failover use an old one."""
from __future__ import annotations

import posixpath
from dataclasses import replace

from ..cluster.host_states import DOWN
from ..cluster.lookups import row_of
from ..cluster.maintenance_api import remedy_if_away
from ..cluster.standby_copies import ANY_AGE_S, all_copies, change_copies, copies_of
from ..errors import MoveRefused
from ..migration.standby_data import folder_of
from ..names import WITNESS
from ..rpc.registry import method, query


class StandbyApi:
    """The API methods ``standby.*``.

    :param core: watcher.core.Core.
    """

    def __init__(self, core):
        self._core = core

    @query('standby.info')
    def standby_info(self):
        """All complete copies of data on other hosts. ``age_s``: how old the data is. ``usable``: whether a failover would start it."""
        found, now, rows, known = [], self._core.clock.wall(), self._core.reconciler.view.rows, all_copies(self._core.store)
        root = folder_of(self._core.engine) if known else ''
        witnesses = self._witnesses()
        for name, copies in sorted(known.items()):
            owner = rows[name].owner if name in rows else ''
            found.extend({'name': name, 'host': host, 'age_s': max(0, now - each.taken_at) // 1000, 'size': each.size, 'pause_ms': each.pause_ms,
                          'folder': posixpath.join(root, name, str(each.slot)),
                          'usable': now - each.taken_at <= copies.max_age_s * 1000 and not copies.flaw(each) and host not in witnesses}
                         for host, each in sorted(copies.hosts.items()) if owner not in ('', host))
        return {'observer': self._core.host, 'copies': found, 'problems': sorted(self._core.standby.problems().values())}

    @method('standby.use')
    def standby_use(self, name: str):
        """Let a workload of a lost host start with its newest copy, however old or changed that is. The next copy ends this.

        :raises MoveRefused: its host is not lost, or there is no copy.
        """
        row = row_of(self._core, name)
        host = next((each for each in self._core.members.hosts() if each.host == row.owner), None)
        if host is not None and host.state != DOWN and not host.lease_expired:
            raise MoveRefused('Host %s, which runs application %s, is not down' % (row.owner, name),
                              remedy_if_away(self._core, host) or 'To open a copy beside the application, see docs/standby.md.')
        copies = copies_of(self._core.store, name)
        if not copies.hosts:
            raise MoveRefused('There is no copy of the data of application %s' % name, 'It continues when %s returns.' % row.owner)
        if self._witnesses().issuperset(copies.hosts):
            raise MoveRefused('Only a witness has a copy of the data of application %s' % name,
                              'Remove ringfleet_witness for %s, and run the playbook join.' % min(copies.hosts))
        last = next((each.sampled_at for each in self._core.store.loads(row.owner) if each.name == name), 0)
        change_copies(self._core.store, name, lambda found: replace(found, max_age_s=ANY_AGE_S, forced_at=last))
        return {'name': name, 'host': row.owner}

    def _witnesses(self):
        return {each.host for each in self._core.members.hosts() if WITNESS in each.facts}
