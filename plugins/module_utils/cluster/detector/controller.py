# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The heartbeat loop. It runs in its own thread, so that a hanging Docker engine cannot delay heartbeats."""
from __future__ import annotations

from ...errors import StoreError
from ...lib.clock import Clock
from ...lib.workers import Hurry
from ...settings import Settings
from ..hints.exchange import Hints
from ..hints.message import HOSTS, MOVES, NEWS
from ..membership import Membership
from .calm import MOST_SKIPPED
from .detector import FailureDetector
from .heartbeats import Heartbeats
from .probes import Routes

_AFTER_S = 0.01


class HeartbeatRounds:
    """Sends the heartbeat of this host, reads those of the others, and probes the hosts in doubt.

    :param probes: lib.workers.Workers for probes.
    """

    def __init__(self, probes, *, clock: Clock, detector: FailureDetector, heartbeats: Heartbeats, hints: Hints, host: str, hurry: Hurry, members: Membership,
                 routes: Routes, settings: Settings):
        self._clock = clock
        self._detector = detector
        self._heartbeats = heartbeats
        self._hints = hints
        self._host = host
        self._hurry = hurry
        self._members = members
        self._routes = routes
        self._settings = settings
        self._probes = probes
        self._due = 0.0
        self._sent = False
        self._suspects = ()
        self._notified_at = 0
        self._quiet = set()
        self._skipped = 0
        self._must_read = True

    def expect_news(self):
        """Do not skip the reads of the next round. Any thread may call it."""
        self._must_read = True

    def beat(self):
        """Send the direct heartbeats, and notice hosts that have become quiet. Returns and raises as cluster.hints.exchange.Hints.beat."""
        quiet = self._detector.quiet()
        before, self._quiet = self._quiet, set(quiet)
        if any(self._clock.monotonic() - at < self._settings.suspect_after_s for at in quiet.values()):
            # If its other backup has failed too, a host that gets no direct heartbeats from either must give the second opinion.
            self._hints.broadcast(NEWS)
        if self._quiet - before:
            # The ring node stops asking a lost replica only after a scan has timed out. That should not happen during the failover.
            self._hurry('early plans', 'members')
        return self._hints.beat(self._detector.observers)

    def tend(self):
        """Run a round if one is due. Returns the seconds until the next one. Raises the errors of the store."""
        clock, period = self._clock, self._settings.heartbeat_s
        now = clock.monotonic()
        if now >= self._due:
            self._due = self._due + period if self._due + period > now else now + period
            try:
                self._round()
            except StoreError:
                self.expect_news()
                raise
            self._align(period)
        return max(0.0, self._due - clock.monotonic())

    def _align(self, period):
        """Shift the rounds by up to half a period, so that one follows right after the silence of a host has lasted long enough."""
        ends = [at + self._settings.suspect_after_s + _AFTER_S for at in self._detector.quiet().values()]
        end = min((each for each in ends if each > self._due), default=self._due)
        self._due += (end - self._due + period / 2) % period - period / 2

    def _round(self):
        # Before a host is marked down, its gossip and its guard must be silent too. Until a host is in doubt, a heartbeat in every other round is
        # therefore enough. Each one is written to the disks of all replicas.
        self._sent = self._members.registered and (not self._sent or self._detector.alerted)
        if self._sent:
            self._heartbeats.send()
        if not self._must_read and self._skipped < MOST_SKIPPED and self._detector.is_calm(self._settings.heartbeat_s):
            self._skipped += 1
            self._heartbeats.skip()
            return
        self._skipped, self._must_read = 0, False
        self._heartbeats.receive(self._members.hosts())
        own = self._heartbeats.heartbeat_of(self._host)
        if own is not None and own.notified_at != self._notified_at:
            self._notified_at = own.notified_at
            for kind in (HOSTS, MOVES):
                self._hints.send(self._host, kind)
        for row in self._detector.update():
            self._probes.start('probe %s' % row.host, lambda row=row: self._routes.ask(row))
        suspects = self._detector.suspects()
        if suspects != self._suspects:
            self._suspects = suspects
            if self._members.registered:
                # Send again at once: the other observer of the suspected host waits for this second opinion.
                self._heartbeats.announce()
        alert = self._detector.alert()
        if alert and not self._detector.alerted:
            # Check for moves at once, and often from now on: this host may be the target of a failover.
            self._hurry('moves')
        self._detector.alerted = alert
        if suspects:
            self._hurry('failover')
