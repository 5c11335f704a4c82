# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reschedules the workloads of failed hosts: chooses a host for each, requests the move, and retries when the move fails.

The request goes to this host, which acts as the source in place of the failed one.
"""
from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from itertools import product

from ..cluster.detector.detector import FailureDetector
from ..cluster.detector.heartbeats import Heartbeats
from ..cluster.leases.failsafe_time import FailsafeTime
from ..cluster.membership import Membership
from ..cluster.scheduler.cooldown import DOWN as TRIGGER
from ..cluster.scheduler.decision_log import Considered, DecisionLog
from ..cluster.standby_copies import StandbyCopies, all_copies
from ..lib.clock import Clock
from ..lib.workers import Hurry
from ..moves.migration import state_machine
from ..moves.migration.cluster_snapshot import FEW_REPORTS, ClusterSnapshot, need_of
from ..moves.migration.planner import choice_for
from ..moves.migration.request import MoveRequest, readable_plan, send
from ..moves.migration.target_backoff import Failures
from ..settings import Settings
from ..store.interface import Store
from .early_plans import EarlyPlans
from .moves import FailoverMoves
from .pending import BEING_PLACED, NO_PLACE, UNDER_WAY, Wait
from .rehearsal.refusals import FleetRefusals
from .unreported import with_obstacles

_AGAIN_S = 30.0
# While no host can take a workload, a try costs no request.
_ROOM_S = 10.0
# Requests in one pass. Each is two writes, and more of them would block the loop; the next pass follows at once.
_AT_ONCE = 20
# If the ring answers slowly, a pass ends after this time, but not before this many requests.
_AT_LEAST, _LONGEST_S = 4, 0.5
# A new coordinator first has to read the moves of its predecessor. A pass reads this many of them, and more for so long. If other requests to the ring have
# taken so long that this much of the pass is over, one request for a move is enough.
_LEAST_READS, _READS_S, _REQUESTS_S = 2, 0.4, 0.87
# With many hosts and workloads, the tries without room take up to a quarter of the time. Otherwise the first workloads would be tried again and again.
_SHARE = 4
# The interval between retries doubles up to this, since each request leaves a record that is kept for a month. It stays short because the
# workload is down meanwhile and the cause may disappear at any time.
_SELDOM_S = 120.0
_KEPT_S = 3600.0


@dataclass(frozen=True)
class _Asked:
    """The last try for a workload of the failed host ``lost``, ``at`` a monotonic second: the move ``ident``, or the ``reason`` why no host
    could take the workload. The next try follows ``again_s`` later, or as soon as the reasons change for which hosts refuse it: ``refused``.
    ``trusted_at``: since when these reasons have kept the workload from being offered to those hosts.
    """
    lost: str = ''
    ident: str = ''
    at: float = None
    reason: str = ''
    again_s: float = 0.0
    refused: dict = field(default_factory=dict)
    trusted_at: float = None


class Rescheduler:
    """Requests the moves for the failovers that this host coordinates. ``moves``: its failover.moves.FailoverMoves.

    :param in_loop: whether a pass must end soon, because other tasks wait for it.
    """

    def __init__(self, in_loop=True, *, clock: Clock, decisions: DecisionLog, detector: FailureDetector, early_plans: EarlyPlans, failsafe_time: FailsafeTime,
                 hurry: Hurry, members: Membership, new_id: Callable[[], str], refusals: FleetRefusals, scheduler: ClusterSnapshot, settings: Settings,
                 store: Store, key: bytes, heartbeats: Heartbeats):
        self._heartbeats = heartbeats
        self._key = key
        self._clock = clock
        self._decisions = decisions
        self._detector = detector
        self._early_plans = early_plans
        self._failsafe_time = failsafe_time
        self._hurry = hurry
        self._members = members
        self._new_id = new_id
        self._refusals = refusals
        self._scheduler = scheduler
        self._settings = settings
        self._store = store
        self._in_loop = in_loop
        self.moves = FailoverMoves(store, settings.host)
        self._began = self._pass_began = 0.0
        self._asked = {}
        self._seen = {}
        # {workload: StandbyCopies}, None until they are needed in this pass
        self._copies = None
        # The KnownRefusals and the backups of all hosts, None until they are needed in this pass
        self._known_refusals = None
        # The Weights, and moves.migration.cluster_snapshot.ClusterSnapshot.moving, None until they are needed in this pass
        self._weights = self._moving = None
        # Numbers of requests, of tries and of moves that were read in this pass.
        self._sent = self._tried = self._reads = 0
        self._failures = Failures(clock)

    def begin(self, since=None):
        """Begin a pass: forget the state of the hosts and old tries.

        :param since: when the task began, None for now.

        Tries are kept by age, not by whether their workload still belongs to a failed host: between a commit and a start that fails, an
        exclusive workload belongs to its target.
        """
        now = self._began = self._clock.monotonic()
        self._pass_began, self._reads = now if since is None else since, 0
        self.moves.begin()
        self._seen, self._sent, self._tried, self._copies, self._known_refusals, self._weights, self._moving = {}, 0, 0, None, None, None, None
        self._asked = {name: asked for name, asked in self._asked.items() if now - asked.at < _KEPT_S}
        self.moves.retain({asked.ident for asked in self._asked.values()})

    def report(self, row):
        """The last LoadReport of a workload that its failed host shared, or None."""
        found, copies = self._hosts(row.owner)[2].get(row.name), self.copies(row)
        # Without copies there is nothing to choose, and the planner of the move reads the specification anyway.
        if not (copies.hosts or row.change):
            return found
        # A living host gives away only what is down.
        return with_obstacles(self._store, self._key, row, found, copies, 0 if row.owner == self._settings.host else self._heartbeats.heard_at(row.owner))

    def copies(self, row):
        """The StandbyCopies of a workload, read once a pass.

        While the ring was out of reach, the host reported nothing and its workloads wrote on. So the copies are older than its last report shows.
        """
        if self._copies is None:
            self._copies = all_copies(self._store)
        found = self._copies.get(row.name, StandbyCopies())
        if not (row.exclusive or found.failover or found.is_forced):
            # They are left from a version with the label ringfleet.standby.
            return StandbyCopies()
        unreported_s = max(self._detector.silent_s(row.owner), self._failsafe_time.of(self._members.of(row.owner)))
        return found.aged(unreported_s)

    def standing(self, row):
        """The Wait of a workload after its last try, or None when it is time for the next one."""
        lost, now = row.owner, self._clock.monotonic()
        asked = self._asked.get(row.name, _Asked())
        if asked.lost == lost and (self.moves.is_open(asked.ident) or self._lasts_s() >= _READS_S and not self.moves.is_known(asked.ident)):
            return Wait(lost, BEING_PLACED, UNDER_WAY, True)
        last = self.moves.last(asked.ident)
        if asked.lost != lost or last is not None and last.source_step == state_machine.CLEANED:
            # That move succeeded, so this is another failure, perhaps of the target. Waiting for the target's part of that move would never end.
            self._asked.pop(row.name, None)
            return None
        if last is not None and last.source_step != state_machine.ABORTED:
            return Wait(lost, BEING_PLACED, UNDER_WAY, True)
        if last is not None:
            self._failures.note(last)
        if now - asked.at >= asked.again_s or self._refused(row) != asked.refused:
            return None
        reason = asked.reason if last is None else last.source_note
        return Wait(lost, reason, NO_PLACE) if reason else Wait(lost, BEING_PLACED, UNDER_WAY, True)

    def is_new(self, row):
        """Whether the open move of a workload is one that this host has requested for its failover, and its target is not ready yet."""
        asked = self._asked.get(row.name, _Asked())
        return asked.lost == row.owner and row.move == asked.ident and self.moves.is_new(row.move)

    def must_wait(self, row):
        """Whether the open move of a workload has to be read, and this pass has no time for that. The next one follows at once."""
        if self.moves.is_read(row.move, row.owner):
            return False
        self._reads += 1
        if self._reads <= _LEAST_READS or self._lasts_s() < _READS_S:
            return False
        self._hurry('failover')
        return True

    def ask(self, row, why='', cause=''):
        """Request the failover of a workload if a host can take it. Returns its Wait. :param why, cause: as for ``request_for``."""
        is_over = self._lasts_s() >= _REQUESTS_S
        if self._in_loop and self._sent >= _AT_ONCE or self._tried >= (1 if is_over else _AT_LEAST) and self._is_slow():
            # The next pass goes on at once. Other tasks have their turn in between.
            self._hurry('failover')
            return Wait(row.owner, BEING_PLACED, UNDER_WAY, True)
        self._tried += 1
        before = self._asked.get(row.name, _Asked())
        request = request_for(self._settings.host, row.name, row.owner, self._failures.hosts(row.name), why, cause)
        weights, views, reports = self._hosts(row.owner)
        copies, refused = self.copies(row).usable(row, self._members.hosts(), self.report(row)), self._refused(row)
        now, trusted_at = self._clock.monotonic(), before.trusted_at if before.reason else None
        # The rehearsals may be out of date, for example if one of them hangs. So ask the hosts themselves from time to time.
        trusted = {} if trusted_at is not None and now - trusted_at >= _SELDOM_S else {host: '; '.join(each) for host, each in refused.items()}
        notes = {**trusted, **(self._declined(before) if copies else {})}
        # The workload is down: older data is better than none, and so is a host on which it recently failed to start.
        requests = [replace(request, declined=tuple(notes), notes=notes)]
        if request.failed or notes != trusted:
            requests.append(replace(request, failed=(), declined=tuple(trusted), notes=trusted))
        for request, hosts in product(requests, [(host,) for host in copies] or [None]):
            need = need_of(reports.get(row.name), row.name, row.owner, hosts)
            choice = choice_for(request, need, views, weights)
            if choice.host:
                break
        if not choice.host:
            again_s = min(_SELDOM_S, max(_ROOM_S, _SHARE * len(self._asked) * (self._clock.monotonic() - now)))
            self._asked[row.name] = _Asked(row.owner, '', now, choice.reason, again_s, refused, now if trusted_at is None else trusted_at)
            self._decisions.refuse(request, choice.reason, Considered(choice, weights, need))
            return Wait(row.owner, choice.reason, NO_PLACE)
        early = self._early_plans.take(row.owner, row.name)
        ident = early.move or self._new_id()
        send(self._store, ident, replace(request, target=choice.host if copies else '', prepared_on=early.target), self._settings.host)
        again_s = min(2 * before.again_s, _SELDOM_S) if before.ident else _AGAIN_S
        self._asked[row.name] = _Asked(row.owner, ident, now, again_s=again_s, refused=refused)
        self._sent += 1
        self._hurry('moves')
        return Wait(row.owner, BEING_PLACED, UNDER_WAY, True)

    def _is_slow(self):
        """Whether this pass has taken so long that other tasks must have their turn."""
        return self._in_loop and self._clock.monotonic() - self._began >= _LONGEST_S

    def _lasts_s(self):
        return self._clock.monotonic() - self._pass_began if self._in_loop else 0.0

    def _declined(self, asked):
        """{target: why it declined} of the last try, empty if it did not. Without a named target the move itself goes on to the next host."""
        last = self.moves.last(asked.ident)
        return {readable_plan(last).target: last.target_note} if last is not None and state_machine.DECLINED in last.target_times else {}

    def _refused(self, row):
        """{host: why it could not start a workload}, from the rehearsals."""
        if self._known_refusals is None:
            self._known_refusals = self._refusals.all(), self._detector.backups()
        known, backups = self._known_refusals
        return known.against(row.name, backups.get(row.owner, ()))

    def _hosts(self, lost):
        """(Weights, HostViews, reports of the failed host), read once a pass: the host may have had a hundred workloads, and this runs on the
        loop's thread. What is requested in this pass is not counted here, but when its move is planned.
        """
        if lost not in self._seen:
            scheduler = self._scheduler
            self._weights = self._weights or scheduler.weights()
            self._moving = self._moving or scheduler.moving(lost, FEW_REPORTS)
            self._seen[lost] = (self._weights, scheduler.views(lost, self._moving), scheduler.reports(lost))
        return self._seen[lost]


def request_for(host, name, lost, failed=(), why='', cause=''):
    """The MoveRequest for the failover of a workload of the failed host ``lost``. ``host`` asks.

    ``failed``: hosts on which it recently failed to start.

    ``why``: '' if its host is down. Otherwise ``cause`` names in a few words what has failed there.
    """
    return MoveRequest(name, lost, by='the failover of %s by %s' % (cause or lost, host), trigger=TRIGGER, failed=failed,
                       reasons=(why or 'host %s is down' % lost,))
