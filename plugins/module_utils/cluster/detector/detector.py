# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The failure detector: which hosts are alive, which ones this host suspects, and which hosts back up which.

The rules are pure functions in liveness.py, loss_vote.py and backup_hosts.py. The failover itself is in failover/controller.py.
"""
from __future__ import annotations

from dataclasses import replace

from ..host_states import LEFT, DOWN, NORMAL
from ..lookups import reports_silent_docker
from ..hints.exchange import HEARTBEAT_S
from ...names import WITNESS
from . import backup_hosts, calm, liveness, loss_vote
from .fault_tolerance import Node

# If the observers of a suspected host have not marked it down for this long, any other host may.
SWEEP_S = 30.0
# Recompute which hosts this host observes this often: the tokens of a new ring node appear some seconds after the row of its host.
_BACKUPS_S = 10.0
# Without direct heartbeats for so long, a host has probably failed.
QUIET_S = 1.5
# The first observer of a host has this time to mark it down.
_HEAD_START_S = 0.75


class FailureDetector:
    """Judges the other hosts from the point of view of this one.

    :param heartbeats: cluster.detector.heartbeats.Heartbeats. :param routes: cluster.detector.probes.Routes, for the answers of the guards. :param outage:
        LastOutage.
    :param settings: for ``host``, ``suspect_after_s`` and ``docker_wait_s``. :param token_of: function from a name to its token, as the ring's partitioner.
    :param is_apart: whether the ring node at an address and another one take each other for dead.
    """

    def __init__(self, heartbeats, routes, membership, clock, settings, token_of, outage, is_apart=lambda address: False):
        self._heartbeats = heartbeats
        self._routes = routes
        self._membership = membership
        self._clock = clock
        self._me = settings.host
        self._suspect_after_s = settings.suspect_after_s
        self._docker_wait_s = settings.docker_wait_s
        self._token_of = token_of
        # Only the probe of the next round can show that just datagrams are lost.
        self._quiet_s = max(QUIET_S, settings.heartbeat_s + 0.5)
        # {host: the monotonic second since which its Docker does not answer}
        self._docker_silent = {}
        # {(host, generation): the monotonic second at which this host first saw it marked down}
        self._down_since = {}
        # {host: (when its last heartbeat came, seconds for which it has given no sign of life in maintenance since)}
        self._absences = {}
        # {host that was without any sign of life: its last heartbeat before that}
        self._interrupted = {}
        self._in_doubt = self._observed = frozenset()
        self._suspects = ()
        self._backups_due = 0.0
        self._outage = outage
        self._is_apart = is_apart
        # Names of the hosts that observe this one.
        self.observers = ()
        # The result of ``alert`` in the last heartbeat round.
        self.alerted = False

    def update(self):
        """Update the detector after each read of the heartbeats. Returns the HostRows to probe now.

        These are the hosts in doubt and the hosts that this one observes. Observed hosts are probed with every read, so that the silence of the guard
        counts from the failure and not from the first read without a heartbeat.
        """
        now = self._clock.monotonic()
        self._outage.update(self._heartbeats.reads.counted)
        if now >= self._backups_due:
            backups, self._backups_due = backup_hosts.all_backups(self.places(), self._token_of), now + _BACKUPS_S
            self._observed, self.observers = frozenset(backup_hosts.observes(self._me, backups)), backups.get(self._me, ())
        down = {(row.host, row.generation) for row in self._membership.hosts() if row.state == DOWN}
        self._down_since = {key: self._down_since.get(key, now) for key in down}
        silent = {row.host for row in self._members() if reports_silent_docker(self._heartbeats.heartbeat_of(row.host))}
        self._docker_silent = {host: self._docker_silent.get(host, now) for host in silent}
        others = self._others()
        self._in_doubt = {row.host for row in others if liveness.in_doubt(self._signs(row), self._heartbeats.reads, now, self._suspect_after_s)}
        judged = {row.host: self.judgement(row) for row in others}
        self._suspects = tuple(sorted(host for host, each in judged.items() if each.status == liveness.DOWN))
        silent = {*self._suspects, *self.quiet()}
        last = {host: self._heartbeats.signals_of(host).heartbeat.value for host in silent.union(self._interrupted)}
        self._interrupted = {host: each for host, each in last.items() if host in silent or each == self._interrupted[host]}
        for host, each in judged.items():
            if each.status == liveness.IN_MAINTENANCE and {liveness.HEARTBEAT, liveness.PROBE} <= set(each.silent):
                self._absences[host] = (self._heartbeats.signals_of(host).heartbeat.advanced, max(each.since_s, self._absent_s(host)))
        return [row for row in others if row.host in self._in_doubt or row.host in self._observed]

    def alert(self):
        """Whether a host may be failing or was marked down within the last minute. Other tasks then run more often."""
        now = self._clock.monotonic()
        return bool(self._in_doubt or self.suspects() or any(now - since <= loss_vote.TOGETHER_S for since in self._down_since.values()))

    def is_calm(self, period_s):
        """Whether a heartbeat round may skip its reads, see calm.py. :param period_s: that of the rounds."""
        rows = self._membership.others()
        reads, now = self._heartbeats.reads, self._clock.monotonic()
        if self.alerted or reads.detector_suspended(now, self._suspect_after_s) or any(row.state == DOWN for row in rows):
            return False
        others = (self._heartbeats.as_other(row.host, self._signs(row)) for row in rows)
        return None not in map(self._heartbeats.missed_at, self._observed) and calm.is_calm(others, reads.counted, now, period_s)

    def observes(self, host):
        """Whether this host is a backup of another one."""
        return host in self._observed

    def quiet(self):
        """{observed host: the monotonic second of its last direct heartbeat} of those that have shown no sign of life for QUIET_S."""
        now, found = self._clock.monotonic(), {}
        for host in self._observed:
            row, heard_at = self._membership.of(host), (self._heartbeats.missed_at(host) or now) - HEARTBEAT_S
            if now - heard_at >= self._quiet_s and row is not None and liveness.failed_at(self._signs(row), self._suspect_after_s) is not None:
                found[host] = heard_at
        return found

    def not_back(self):
        """Names of the hosts that are or were without any sign of life, and whose watcher has not reported since.

        After a restart, the guard of a host answers before Docker has started its containers.
        """
        return frozenset((*self._interrupted, *self.quiet()))

    def probe_age(self, row):
        """Seconds since the guard of a host last answered, or None."""
        answered = self._routes.answers_of(row.host).answered
        return None if answered is None else max(0.0, self._clock.monotonic() - answered)

    def silent_s(self, host):
        """Seconds from the last heartbeat of a host until it was marked down; 0 if this host has not seen that.

        Maintenance does not count while the guard is silent too: without failsafe mode, exclusive workloads have stopped writing.
        """
        since = max((at for (name, _generation), at in self._down_since.items() if name == host), default=None)
        age = self._heartbeats.ages_of(host)[0]
        return max(0.0, since - (self._clock.monotonic() - age) - self._absent_s(host)) if since is not None and age is not None else 0.0

    def _absent_s(self, host):
        heartbeat, seconds = self._absences.get(host, (None, 0.0))
        return seconds if heartbeat == self._heartbeats.signals_of(host).heartbeat.advanced else 0.0

    def awaited_s(self, host):
        """Seconds since the end of the last outage of most hosts. Infinity if a host has been alive since."""
        return self._outage.awaited_s(self._heartbeats.signals_of(host).heartbeat.advanced)

    def judgement(self, row):
        """The Judgement on a host. This host always judges itself alive."""
        if row.host == self._me:
            return liveness.Judgement(liveness.ALIVE, alive=True)
        if row.state == LEFT:
            return liveness.Judgement(liveness.UNJUDGED)
        maintenance_s = self._membership.maintenance_left_s(row)
        judged = liveness.judge(self._signs(row), self._heartbeats.reads, self._clock.monotonic(), self._suspect_after_s, maintenance_s)
        return liveness.as_marked_down(judged) if row.state == DOWN else judged

    def detector_suspended(self):
        """Why this failure detector is suspended, or ''."""
        return self._heartbeats.reads.detector_suspended(self._clock.monotonic(), self._suspect_after_s)

    def suspects(self):
        """Names of the members that this host suspected at the last ``update``, sorted."""
        return self._suspects

    def own_backups(self):
        """The HostRows of the backups of this host that can take its copies."""
        rows = {row.host: row for row in self._membership.hosts() if row.state == NORMAL}
        return [rows[name] for name in self.backups().get(self._me, ()) if name in rows]

    def backups(self):
        """{host: names of its backups} for all hosts that have not left. A host without a working Docker still observes others, but cannot take over."""
        now = self._clock.monotonic()
        dead = {host for host, since in self._docker_silent.items() if now - since >= self._docker_wait_s}
        dead.update(row.host for row in self._members() if WITNESS in row.facts)
        places = [replace(each, living=False) if each.host in dead else each for each in self.places()]
        return backup_hosts.all_backups(places, self._token_of)

    def _findings(self, hosts, wanted, observers):
        """[(HostRow, its loss_vote.Finding)] of the HostRows in ``wanted``: whether this host may mark them down.

        :param hosts: the HostRows of all hosts that have not left. :param observers: the result of ``_observers``.
        """
        now = self._clock.monotonic()
        members = [self._member(each, now) for each in hosts]
        return [(row, loss_vote.may_mark_down(row.host, self.judgement(row), members, set(observers.get(row.host, ())) - {self._me})) for row in wanted]

    def losses(self):
        """{host: reason} of the members that this host may mark down now."""
        if not self._suspects:
            # This runs every second. Judge the hosts and compute their observers only when there is a suspect.
            return {}
        hosts = self._members()
        observers = self._observers(hosts)
        mine = [row for row in hosts if row.host in observers and row.state != DOWN and self._is_mine(row, observers[row.host])]
        return {row.host: finding.reason for row, finding in self._findings(hosts, mine, observers) if finding.status == liveness.DOWN}

    def is_first_observer(self, host):
        """Whether this host would be the first to mark another one down, and so would coordinate its failover."""
        return not self.detector_suspended() and self._me in self._able_observers(self._members()).get(host, ())[:1]

    def _observers(self, hosts):
        """{suspected host: names of the hosts that observe it}, as far as this host knows: the next two on the ring whose failure detectors work."""
        suspects = {row.host for row in hosts if row.host != self._me and self.judgement(row).status == liveness.DOWN}
        if not suspects:
            return {}
        return {host: names for host, names in self._able_observers(hosts).items() if host in suspects}

    def _able_observers(self, hosts):
        able = [replace(self._place(each), living=each.state == NORMAL and self._is_able(each)) for each in hosts]
        return backup_hosts.all_backups(able, self._token_of)

    def may_claim(self, row):
        """Whether it is the turn of this host to mark a lost one down.

        If two hosts write a row at once while one of its replicas is down, the loser waits for that replica until its request times out.
        """
        return self.is_first_observer(row.host) or (self.judgement(row).since_s or 0.0) >= self._suspect_after_s + _HEAD_START_S

    def _is_able(self, row):
        # ``_opinion`` is about other hosts. If the detector of this host is suspended, its own judgements show that.
        return row.host == self._me or self._opinion(row) is not None

    def _is_mine(self, row, observers):
        """Whether this host may mark a suspect down: its observers may at once, all others after SWEEP_S."""
        return self._me in observers or not observers or self.judgement(row).since_s >= SWEEP_S

    def nodes(self):
        """A fault_tolerance.Node for every host that has not left, as this host sees it."""
        now = self._clock.monotonic()
        return [self._node(row, now) for row in self._members()]

    def _node(self, row, now):
        member = self._member(row, now)
        marked_down = member.down_s is not None
        serves = not marked_down and liveness.GOSSIP not in self.judgement(row).silent and not self._is_apart(row.address)
        return Node(row.host, member.alive and not marked_down, serves, not marked_down or member.down_s <= loss_vote.TOGETHER_S)

    def reasons(self):
        """{host: the reason of its Finding} of all other hosts that have not left."""
        hosts = self._members()
        others = [row for row in hosts if row.host != self._me]
        return {row.host: finding.reason for row, finding in self._findings(hosts, others, self._observers(hosts))}

    def _members(self):
        return [row for row in self._membership.hosts() if row.state != LEFT]

    def _others(self):
        return [row for row in self._membership.others() if row.state != DOWN]

    def _signs(self, row):
        answers, read = self._routes.answers_of(row.host), self._heartbeats.signals_of(row.host)
        # ``listed`` ends the silence of a host that has just returned, before its first new signal.
        return liveness.Signs(read.heartbeat, read.gossip, liveness.Probed(answers.answered, answers.unanswered), self._membership.listed(row.host),
                              self._heartbeats.missed_at(row.host) if row.host in self._observed else None)

    def places(self):
        """A backup_hosts.Place for every host that has not left."""
        return [self._place(row) for row in self._members()]

    def _place(self, row):
        endpoint = self._heartbeats.endpoint_of(row.address)
        tokens = tuple(int(token) for token in endpoint.tokens) if endpoint is not None else ()
        return backup_hosts.Place(row.host, tokens, row.facts.get('rack', ''), row.state == NORMAL)

    def _member(self, row, now):
        since, judged = self._down_since.get((row.host, row.generation)), self.judgement(row)
        down_s = now - (now if since is None else since) if row.state == DOWN else None
        return loss_vote.Member(row.host, judged.alive, self._opinion(row), down_s)

    def _opinion(self, row):
        """The hosts that another host suspects, from its heartbeat. None if its heartbeat is silent or its failure detector is suspended."""
        heartbeat = self._heartbeats.heartbeat_of(row.host)
        if row.host == self._me or heartbeat is None or heartbeat.detector_suspended or liveness.HEARTBEAT in self.judgement(row).silent:
            return None
        return tuple(heartbeat.suspects)
