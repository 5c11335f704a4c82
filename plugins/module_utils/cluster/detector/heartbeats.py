# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes the heartbeat and the load reports of this host, and reads the heartbeats of the others."""
from __future__ import annotations

from dataclasses import replace

from ..host_states import DOWN, LEFT
from ...errors import StoreUnavailable
from ..hints.exchange import HEARTBEAT_S, Peer
from ..hints.message import HEARTBEATS, NEWS
from ...model import Heartbeat, HostLoad
from .calm import Other, news_in
from .clock_skew import Reading, Skews, is_off
from .liveness import OVERRUN_S, Reads, Signs, stalled


class Heartbeats:
    """Exchanges heartbeats with the other hosts through the ring. ``former``: the last HostLoad of the watcher before this one.

    :param store: Store. :param registry: rpc Registry, for the methods ``load.host`` and ``load.reports``.
    :param clock: ``monotonic()`` seconds, ``wall()`` milliseconds.
    :param observations: function that returns further fields of the Heartbeat by name: route times, suspects, why the detector is suspended.
    :param settings: for ``host``, ``heartbeat_s`` and ``suspect_after_s``. :param hints: cluster.hints.exchange.Hints.
    """

    def __init__(self, store, registry, clock, settings, boot_id, version, observations, hints):
        self._hints = hints
        self._store = store
        self._registry = registry
        self._clock = clock
        self._host = settings.host
        self._suspect_after_s = settings.suspect_after_s
        self._boot_id = boot_id
        self._version = version
        self._observations = observations
        self._started_at = hints.started_at
        self._counter = 0
        self.former = HostLoad()
        # {name: LoadReport} of this host in the table, None before they were read.
        self.shared = None
        self._signs = {}
        self._heartbeats = {}
        self._endpoints = {}
        longest_gap_s = max(OVERRUN_S, 2 * settings.heartbeat_s)
        self.reads = Reads(longest_gap_s)
        self._skews = Skews(longest_gap_s)
        # From the last good read to the last round that was skipped since.
        self._skipped_s = 0.0
        self._news = None

    def send(self):
        """Write the heartbeat of this host. Its timestamp never goes back, even if the wall clock does."""
        if not self._counter:
            self.former = next((each.load for each in self._store.heartbeats() if each.host == self._host), self.former)
        self._counter += 1
        at = max(self._clock.wall(), getattr(self._heartbeats.get(self._host), 'heartbeat_at', 0))
        heartbeat = Heartbeat(self._host, self._boot_id, self._started_at, self._counter, at, self._version,
                              self._registry.call('load.host'), **self._observations())
        self._store.put_heartbeat(heartbeat)
        before, self._news = self._news, news_in(heartbeat)
        if self._news != before:
            self._hints.broadcast(NEWS)
            self._hints.send(self._host, NEWS)

    def announce(self):
        """Write a heartbeat with news, and ask the other hosts to read it now."""
        self.send()
        self._hints.broadcast(HEARTBEATS)

    def read_news(self):
        """Read the content of the heartbeats between two rounds. Only the rounds count for liveness, because its rules need evenly spaced reads."""
        for heartbeat in self._store.heartbeats():
            last = self._heartbeats.get(heartbeat.host)
            if last is not None and _is_later(heartbeat, last):
                self._heartbeats[heartbeat.host] = heartbeat

    def share(self):
        """Write the load reports of this host and delete those of workloads that are gone."""
        if self.shared is None:
            self.shared = {report.name: report for report in self._store.loads(self._host)}
        reports = self._registry.call('load.reports')
        by_name = {report.name: report for report in reports}
        if reports or self.shared:
            self._store.put_loads(self._host, reports, sorted(self.shared.keys() - by_name))
        self.shared = by_name

    def skip(self):
        """Note a round without ``receive``."""
        now = self._clock.monotonic()
        self._skipped_s += now - self.reads.last
        self.reads = self.reads.skipped(now)

    def receive(self, hosts):
        """Read the heartbeats of all hosts and the gossip of the local ring node.

        :param hosts: HostRows, because gossip knows hosts by address only.
        """
        now = self._clock.monotonic()
        try:
            heartbeats = self._store.heartbeats()
            # Read the clocks first: time that passes after the answer would count as delay of the heartbeats.
            reading = Reading(now, self._clock.monotonic(), self._clock.wall(), self._skipped_s)
        except StoreUnavailable:
            self.reads = self.reads.failed(now, 'the heartbeats could not be read')
            raise
        # The last heartbeat of a host that has left stays in the table, because only the host itself writes there. Ignore it.
        gone = {row.host for row in hosts if row.state == LEFT}
        hosts = [row for row in hosts if row.host not in gone]
        for host in gone:
            self._signs.pop(host, None)
            self._heartbeats.pop(host, None)
        heartbeats = [heartbeat for heartbeat in heartbeats if heartbeat.host not in gone]
        self._skews = self._skews.after(reading, [heartbeat for heartbeat in heartbeats if heartbeat.host != self._host])
        for row in hosts:
            self._signs.setdefault(row.host, Signs(listed=now))
        for heartbeat in heartbeats:
            if not _is_later(self._heartbeats.get(heartbeat.host, heartbeat), heartbeat):
                self._heartbeats[heartbeat.host] = heartbeat
            signs = self._signs.get(heartbeat.host, Signs(listed=now))
            self._signs[heartbeat.host] = replace(signs, heartbeat=signs.heartbeat.seen((heartbeat.started_at, heartbeat.counter), now, self._skipped_s))
        self._hints.set_peers({row.host: Peer(row.address, self._heartbeats[row.host].started_at)
                               for row in hosts if row.host != self._host and row.host in self._heartbeats and row.state != DOWN})
        try:
            self._endpoints = {each.address: each for each in self._store.gossip()}
        except StoreUnavailable:
            # The heartbeats came from other ring nodes. Without the local one the gossip only looks silent, so it must not count against any host.
            self.reads = self.reads.failed(now, 'the ring node of this host does not answer')
            return
        for row in hosts:
            endpoint, signs = self._endpoints.get(row.address), self._signs[row.host]
            if endpoint is not None and endpoint.status == 'NORMAL':
                seen = signs.gossip.seen((endpoint.generation, endpoint.heartbeat), now, self._skipped_s)
                self._signs[row.host] = replace(signs, gossip=seen)
        advanced = sum(1 for host, signs in self._signs.items()
                       if host != self._host and now - self._skipped_s in (signs.heartbeat.advanced, signs.gossip.advanced))
        self.reads, self._skipped_s = self.reads.succeeded(now, advanced), 0.0

    def heartbeat_of(self, host):
        """The last heartbeat of a host, or None."""
        return self._heartbeats.get(host)

    def heard_at(self, host):
        """When a host has sent its last heartbeat, in milliseconds of its own clock, or 0."""
        return self._heartbeats[host].heartbeat_at if host in self._heartbeats else 0

    def endpoint_of(self, address):
        """The ring node at an address, or None."""
        return self._endpoints.get(address)

    def ages_of(self, host):
        """(age of the heartbeat, age of the gossip) of a host in seconds; None for a signal that was never read."""
        now, signs = self._clock.monotonic(), self.signals_of(host)
        return signs.heartbeat.age(now), signs.gossip.age(now)

    def stalled(self, host):
        """Which of liveness.HEARTBEAT and liveness.GOSSIP stopped or were never read for a host."""
        return stalled(self.signals_of(host), self._clock.monotonic() - self._skipped_s, self._suspect_after_s)

    def signals_of(self, host):
        """The Signs of a host, without its probe."""
        return self._signs.get(host, Signs())

    def as_other(self, host, signs):
        """The calm.Other for a host with these Signs."""
        skew = self._skews.hosts.get(host)
        return Other(signs, self._hints.hears(host), skew is not None and skew.is_small())

    def missed_at(self, host):
        """The monotonic second at which the next direct heartbeat of a host is or was due. None if it has sent none."""
        heard_at = self._hints.heard_at(host)
        return None if heard_at is None else heard_at + HEARTBEAT_S

    def clock_ahead_s(self, host):
        """Seconds by which the clock of a host is at least ahead of this one; negative if it is behind, 0 if neither is certain, None if unknown."""
        return 0.0 if host == self._host else self._skews.ahead_s(host, self._clock.monotonic() - self._skipped_s, self._suspect_after_s)

    def clocks_off(self):
        """Names of the hosts whose clocks differ too much from this one, sorted."""
        return tuple(sorted(host for host in self._skews.hosts if is_off(self.clock_ahead_s(host))))


def _is_later(heartbeat, other):
    return heartbeat.started_at == other.started_at and heartbeat.counter > other.counter
