# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API methods that show the copies of data on other hosts, and let a failover use an old one."""
from __future__ import annotations

import posixpath
from dataclasses import replace

from ...cluster.host_states import DOWN
from ...cluster.last_pass import LastPass
from ...cluster.lookups import Lookups
from ...cluster.maintenance_api import remedy_if_away
from ...cluster.membership import Membership
from ...cluster.record import may_have_migrated
from ...cluster.standby_copies import all_copies, change_copies, copies_of, starts_with
from ...engine.interface import Engine
from ...errors import EngineUnavailable, MoveRefused
from ...lib.clock import Clock
from ...model import RUNNING, STOPPED, WorkloadRow
from ...names import WITNESS
from ...rpc.registry import method, query
from ...store.interface import Store
from ...store.retry import tried
from ..ledger import Ledger
from .controller import StandbyCopier
from .folders import folder_of

_MAY_RUN = ('Application %s may have no lease, so the original may still run if %s is only cut off. Switch that host off if you can. What the original '
            'writes is missing in the copy.')
_WITNESS = 'a witness runs no applications'
_FORMER = 'Application %s starts as it was deployed when its copy was made. Deploy the present version again when it runs.'
_NOT_DOWN = 'If its data is gone, run this command on %s. To open a copy beside the application: ringfleet restore %s --as NAME'


class StandbyApi:
    """The API methods ``standby.*``. :param lost_data: GivingAway.lost_data. :param heard_at: Heartbeats.heard_at."""

    def __init__(self, *, clock: Clock, engine: Engine, host: str, last_pass: LastPass, ledger: Ledger, lookups: Lookups, members: Membership,
                 standby: StandbyCopier, store: Store, lost_data, heard_at):
        self._heard_at = heard_at
        self._clock = clock
        self._engine = engine
        self._host = host
        self._last_pass = last_pass
        self._ledger = ledger
        self._lookups = lookups
        self._lost_data = lost_data
        self._members = members
        self._standby = standby
        self._store = store

    @query('standby.info')
    def standby_info(self):
        """All complete copies of data on other hosts. ``age_s``: how old the data is. ``usable``: whether a failover would start it; ``reason``: why not."""
        found, now, rows, known = [], self._clock.wall(), self._last_pass.view.rows, all_copies(self._store)
        root = folder_of(self._engine) if known else ''
        unfit = {**dict.fromkeys(self._witnesses(), _WITNESS), **{each.host: 'its host is down' for each in self._members.hosts() if each.state == DOWN}}
        for name, copies in sorted(known.items()):
            owner = rows[name].owner if name in rows else ''
            found.extend({'name': name, 'host': host, 'age_s': max(0, now - each.taken_at) // 1000, 'size': each.size,
                          'pause_ms': each.pause_ms, 'reason': reason, 'way': each.way, 'obstacle': each.obstacle,
                          'stretched_s': copies.stretched_s, 'agents': list(each.agents), 'folder': posixpath.join(root, name, str(each.slot)),
                          'usable': not reason}
                         for host, each in sorted(copies.hosts.items()) if owner not in ('', host)
                         for reason in [unfit.get(host) or copies.flaw(rows[name], each, now)])
        return {'observer': self._host, 'copies': found, 'problems': sorted({str(each) for each in self._standby.problems().values() if not each.grace_s})}

    @method('standby.use')
    def standby_use(self, name: str, check: bool = False):
        """Let a workload of a lost host start with its newest copy, however old or changed that is. It counts for one failover.

        :param check: only answer whether that is ``needed``.

        :raises MoveRefused: its host is not lost, or there is no copy.
        """
        row = self._lookups.row_of(name)
        host = next((each for each in self._members.hosts() if each.host == row.owner), None)
        is_lost = host is None or host.state == DOWN or host.lease_expired and row.exclusive
        # Its own host may have other or older data, with which the fleet does not start it.
        is_running = not is_lost and (row.owner != self._host or self._has_data(row))
        if is_running and check:
            return {'name': name, 'host': row.owner, 'needed': False}
        if is_running:
            raise MoveRefused('Host %s, which runs application %s, is not down' % (row.owner, name),
                              remedy_if_away(self._members, host) or _NOT_DOWN % (row.owner, name))
        if not row.owner:
            raise MoveRefused('Application %s was removed' % name, 'To bring it back with its newest copy: ringfleet restore %s --to copy' % name)
        copies = copies_of(self._store, name)
        if not copies.hosts:
            raise MoveRefused('There is no copy of the data of application %s' % name, 'It continues when %s returns.' % row.owner)
        if self._witnesses().issuperset(copies.hosts):
            raise MoveRefused('Only a witness has a copy of the data of application %s' % name,
                              'Remove ringfleet_witness for %s, and run the playbook join.' % min(copies.hosts))
        report = next((each for each in self._store.loads(row.owner) if each.name == name), None)
        # An invalid label pins an application, and also hides it from the guard.
        last, may_run = max(report.sampled_at if report else row.moved_at, self._heard_at(row.owner) * is_lost), not row.exclusive or report and report.pinned
        warnings = [_MAY_RUN % (name, row.owner)] if is_lost and may_run else []
        warnings += ['%s. It starts like that if the replay fails again.' % copies.replay_loss] if copies.replay_loss else []
        warnings += [_FORMER % name] if starts_with(row, copies.newest) != row.spec_hash or may_have_migrated(row) else []
        answer = {'name': name, 'host': row.owner, **({'warning': ' '.join(warnings)} if warnings else {})}
        if check:
            return dict(answer, needed=bool(copies.replay_loss) or not copies.is_forced or is_lost and copies.is_manual(row) and copies.forced_at != last)
        change_copies(self._store, name, lambda found: found.forced(last))
        tried(lambda: self._wake(name, row.owner))
        return answer

    def _has_data(self, row):
        """Whether this host may start its workload with the data that is here."""
        try:
            # A reinstalled host has no record of the data, so the first check passes there.
            return self._ledger.check(row.name, row.instance).may_start and not self._lost_data(row, is_forced=True)
        except EngineUnavailable:
            return True

    def _wake(self, name, owner):
        """Let a workload run that was stopped when its host failed. Nobody can start it there any more."""
        row = self._store.read(WorkloadRow, name)
        if (row.owner, row.desired_state) == (owner, STOPPED):
            self._store.swap(row, replace(row, desired_state=RUNNING, stopped=(), failed=()))

    def _witnesses(self):
        return {each.host for each in self._members.hosts() if WITNESS in each.facts}
