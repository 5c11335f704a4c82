# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers this host in the table ``hosts``, announces its planned maintenance, and knows the rows of the other hosts."""
from __future__ import annotations

from dataclasses import replace

from ..errors import Conflict, EngineError, StateRefused, UnknownHost
from ..lib.timestamps import time_of
from ..model import HostRow
from ..names import RESERVED_FACTS
from ..store.retry import tried
from .events import AWAY, BACK, JOINED
from .events import LEAVING as LEAVING_EVENT
from .host_states import DOWN, DRAINED, JOINING, LEAVING, LEFT, MEMBERS, NORMAL, PERSON, WATCHER, describe, moved, remedy

# The longest maintenance. If the host fails meanwhile, nobody notices before it is over.
LONGEST_AWAY_S = 86400


class Membership:
    """The row of this host and those of the others.

    :param me: a HostRow with the name, address, boot id and keys of this host. :param drains: cluster.drain_request.Drains.
    """

    def __init__(self, store, clock, events, me, drains):
        self._store = store
        self._drains = drains
        self._clock = clock
        self._events = events
        self._me = me
        self._hosts = {}
        # {host: ((generation, boot id), the monotonic second when this host first read them)}
        self._lives = {}
        # {host: (maintenance_until, the monotonic second when this host first read it)}
        self._maintenance = {}
        self._registered_facts = None
        self._returned = False
        # Whether this watcher is the first since the boot, as far as the ring knows.
        self.has_rebooted = False

    def register(self, facts):
        """Bring the row of this host up to date. A new or returned host becomes ``joining``, then ``normal``, in a new generation.

        A host that is being drained stays ``leaving`` or ``drained``. If it was marked down meanwhile, it returns as ``leaving``.

        :param facts: {name: text} for HostRow.facts. Reserved facts that are missing here keep their old value.
        :return: whether the host has just joined.
        :raises StateRefused: the host has left. Only the playbook join makes it a member again.
        :raises StoreUnavailable, OutcomeUnknown: try again in the next pass.
        """
        before = self._store.read(HostRow, self._me.host)
        if before is not None and before.state == LEFT:
            raise StateRefused('Host %s has %s' % (before.host, describe(before)), remedy(before))
        self.has_rebooted = self.has_rebooted or before is not None and before.boot_id != self._me.boot_id
        joins = before is None or before.state in ('', DOWN)
        completes = before is not None and before.state == JOINING
        kept = {name: text for name, text in (before.facts if before else {}).items() if name in RESERVED_FACTS}
        # Keep everything else, above all the lease and the coordinator: a failover in progress is completed even if the host has returned.
        after = replace(before or self._me, address=self._me.address, more_addresses=self._me.more_addresses, boot_id=self._me.boot_id,
                        ssh_port=self._me.ssh_port, ssh_host_key=self._me.ssh_host_key, ssh_user_key=self._me.ssh_user_key, facts=dict(kept, **facts))
        if self._registered_facts is None:
            # The start of the watcher ends maintenance. A later registration with new facts does not.
            after = replace(after, maintenance_until=0, maintenance_for_s=0)
        if joins:
            was_down = before is not None and before.state == DOWN
            state = LEAVING if was_down and self._drains.of(self._me.host).started_at else JOINING
            after = replace(self._moved(after, state, WATCHER), generation=after.generation + 1)
        try:
            if after != before:
                after = self._store.swap(before, after)
            if after.state == JOINING:
                after = self._store.swap(after, self._moved(after, NORMAL, WATCHER))
        except Conflict:
            # Another host changed the row at the same time. The next pass reads it again.
            return False
        self._registered_facts = dict(facts)
        self._returned = joins and before is not None and before.state == DOWN
        if joins or completes:
            self._events.send(JOINED if after.state == NORMAL else LEAVING_EVENT, detail='generation %d at %s' % (after.generation, after.address))
        elif before.maintenance_until and not after.maintenance_until:
            self._events.send(BACK)
        return joins or completes

    def _moved(self, row, state, kind):
        return moved(row, state, kind, self._me.host, self._clock.wall())

    def join_again(self, by):
        """Cancel the drain of this host, or make it a member again after it has left. Does nothing in any other state.

        :return: whether that changed anything. :raises Conflict: other hosts kept changing the row.
        """
        return tried(lambda: self._join_again(by))

    def _join_again(self, by):
        if self._cancel_drain(self._me.host, by):
            return True
        before = self._store.read(HostRow, self._me.host)
        if before is None or before.state != LEFT:
            return False
        self._drains.cancel(self._me.host)
        self._store.swap(before, replace(moved(before, JOINING, PERSON, by, self._clock.wall()), generation=before.generation + 1))
        self._registered_facts = None
        return True

    def cancel_drain(self, host, by):
        """Make any host that is drained, or being drained, a normal member again. Does nothing in any other state.

        :return: whether that changed anything. :raises Conflict: other hosts kept changing the row.
        """
        return tried(lambda: self._cancel_drain(host, by))

    def _cancel_drain(self, host, by):
        before = self._store.read(HostRow, host)
        if before is None or before.state not in (LEAVING, DRAINED):
            return False
        # Cancel the request first. Otherwise, if the host failed between the two writes, the request would drain it again when it returns.
        self._drains.cancel(host)
        self._store.swap(before, moved(before, NORMAL, PERSON, by, self._clock.wall()))
        self._events.send(JOINED, detail='drain of %s cancelled, generation %d' % (host, before.generation))
        return True

    def set_maintenance(self, until_of, host=''):
        """Start, extend or end the maintenance of a host, by default of this one, and send an event.

        :param until_of: function from the present end of the maintenance to the new one, in wall-clock milliseconds of this host; 0 means none.
        :return: the new row.
        :raises UnknownHost: it is not a member. :raises Conflict: other hosts kept changing the row.
        """
        return tried(lambda: self._set_maintenance(until_of, host or self._me.host))

    def _set_maintenance(self, until_of, host):
        before = self._store.read(HostRow, host)
        if before is None or before.state not in MEMBERS:
            raise UnknownHost('Host %s is not a member of the fleet' % host, 'See its state with "ringfleet hosts".')
        until = until_of(before.maintenance_until)
        if until == before.maintenance_until:
            return before
        for_s = min(LONGEST_AWAY_S, max(0, until - self._clock.wall()) // 1000)
        after = self._store.swap(before, replace(before, maintenance_until=until, maintenance_for_s=for_s))
        self._events.send(AWAY if until else BACK, detail='until %s' % time_of(until) if until else '' if host == self._me.host else host)
        return after

    @property
    def registered(self):
        """Whether this host has registered since its watcher started, and was not marked down or removed since."""
        return self._registered_facts is not None

    def only(self, call):
        """A function that runs ``call`` only while this host is registered."""
        return lambda: call() if self.registered else None

    def returned(self):
        """Whether the last ``register`` brought this host back after it was marked down. True only once."""
        returned, self._returned = self._returned, False
        return returned

    def has_registered(self, facts):
        """Whether this host is registered with these facts."""
        return self._registered_facts == facts

    def refresh(self):
        """Read the rows of all hosts. If this host finds itself marked down or removed, it is no longer registered."""
        hosts = {row.host: row for row in self._store.scan(HostRow) if row.state}
        now = self._clock.monotonic()
        for row in hosts.values():
            life = (row.generation, row.boot_id)
            if self._lives.get(row.host, (None, None))[0] != life:
                self._lives[row.host] = (life, now)
            if self._maintenance.get(row.host, (0, None))[0] != row.maintenance_until:
                self._maintenance[row.host] = (row.maintenance_until, now)
        # Assign this last: other threads look up ``_lives`` for every host in ``_hosts``.
        self._hosts = dict(sorted(hosts.items()))
        own = hosts.get(self._me.host)
        if own is not None and own.state in (DOWN, LEFT):
            self._registered_facts = None
        return list(hosts.values())

    def in_maintenance(self):
        """HostRows of the hosts in maintenance, by name."""
        return [row for row in self.hosts() if row.state in MEMBERS and self.maintenance_left_s(row) > 0]

    def maintenance_left_s(self, row):
        """Remaining seconds of the maintenance of a host, 0.0 if there is none.

        The end is a time by the clock of the other host. If that clock is far ahead, the maintenance would seem to last for hours and hide a failure.
        So it never lasts longer than its announced duration, counted from when this host first read of it.
        """
        left = (row.maintenance_until - self._clock.wall()) / 1000.0
        until, since = self._maintenance.get(row.host, (None, None))
        if until == row.maintenance_until and left > 0:
            left = min(left, row.maintenance_for_s - (self._clock.monotonic() - since))
        return max(0.0, left)

    def own(self):
        """The HostRow of this host as last read, or None."""
        return self.of(self._me.host)

    def of(self, host):
        """The HostRow of a host as last read, or None."""
        return self._hosts.get(host)

    def row(self, host):
        """The same. :raises EngineError: it is no longer in the fleet."""
        if (found := self.of(host)) is None:
            raise EngineError('Host %s is no longer in the fleet' % host)
        return found

    def listed(self, host):
        """The monotonic second when this watcher first read the present generation and boot id of a host."""
        return self._lives[host][1]

    def hosts(self):
        """All HostRows as last read, by name."""
        return list(self._hosts.values())

    def others(self):
        """The same without this host, and without those that have left."""
        return [row for row in self.hosts() if row.host != self._me.host and row.state != LEFT]
