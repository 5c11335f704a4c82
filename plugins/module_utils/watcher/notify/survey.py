# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The problems of "ringfleet status", and which ones the sender cannot see now."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass, replace

from ...cluster.detector.probes import Routes
from ...cluster.host_states import LEFT
from ...cluster.load.condition import EXITED
from ...cluster.membership import Membership
from ...cluster.scheduler.cooldown import DOWN
from ...errors import RingfleetError
from ...lib.problems import kinds
from ...lib.problems.problem import Problem, fields_of
from ...lib.texts import listed
from ...rpc.registry import Registry
from ..status.host_problems import OF_LIVENESS, is_reporting
from ..status.problems import AskedOnce, examine, while_unknown

# A new watcher needs some minutes to find the problems of its host again.
_YOUNG_S = 180.0
# Whichever host is the sender reports these.
_OF_THE_SENDER = (kinds.NOTIFICATION_FAILED, kinds.RECIPIENT_REFUSED, kinds.PING_FAILED)
# The sender sees these without a report of their host.
_OBSERVED = (kinds.FAILOVER_PENDING.code, kinds.LEASE_EXPIRED.code)
_RISKS = frozenset(code for code, each in kinds.BY_CODE.items() if each.severity == kinds.RISK)


@dataclass(frozen=True)
class FleetState:
    """What the sender sees."""

    # By their keys in the journal.
    problems: Mapping[str, Problem]
    # It sees only its own host.
    is_blind: bool = False
    # Hosts whose heartbeats do not arrive, and hosts that may not report all their problems.
    silent: frozenset[str] = frozenset()
    unseen: frozenset[str] = frozenset()
    # Applications with work under way, such as a start that may yet fail.
    unsettled: frozenset[str] = frozenset()
    knows_risks: bool = True
    # Failovers go on by themselves.
    is_changing: bool = False
    # The first and the last lines of ``status``.
    first: tuple[str, ...] = ()
    last: tuple[str, ...] = ()

    def hides(self, key: str) -> bool:
        """Whether a problem that is missing may still last."""
        code, host, application, subject = fields_of(key)
        if self.is_blind or application in self.unsettled or subject in self.silent:
            return True
        if code in OF_LIVENESS or code == kinds.CLOCK_OFF.code:
            return host in self.silent
        if code in _RISKS:
            return not self.knows_risks or host in self.silent
        return host in self.unseen and code not in _OBSERVED


class Surveyor:
    """:param uptime_s: returns that of the watcher of a host."""

    def __init__(self, api: Registry, members: Membership,
                 routes: Routes, uptime_s: Callable[[str], float]) -> None:
        self._api = api
        self._members = members
        self._routes = routes
        self._uptime_s = uptime_s

    def look(self) -> FleetState:
        try:
            return self._look(AskedOnce(self._api))
        except RingfleetError as exc:
            return self._blind(while_unknown(self._api.call('watcher.status'), [str(exc)]))

    def _look(self, api: AskedOnce) -> FleetState:
        status = examine(api)
        problems = [Problem.from_dict(each) for each in status['problem_details']]
        if status['failures']:
            return self._blind(problems)
        answer = api.call('host.info')
        hosts = {each['host']: each for each in answer['hosts'] if each['state'] != LEFT}
        # A suspended failure detector notices no silence, so any host may be silent.
        silent = {name for name, each in hosts.items()
                  if not is_reporting(each) or answer['detector_suspended']}
        unseen = silent.union(
            (name for name in hosts if self._uptime_s(name) < _YOUNG_S),
            (each.host for each in problems
             if each.kind in (kinds.DOCKER_SILENT, kinds.MORE_PROBLEMS)))
        moves = api.call('move.info', open=True)['moves']
        going_on = api.call('failover.going_on')
        is_changing = bool(going_on) or any(each['trigger'] == DOWN for each in moves)
        return FleetState(
            self._by_key(problems), silent=frozenset(silent), unseen=frozenset(unseen),
            knows_risks=api.call('failover.plan', accept=[])['armed'],
            unsettled=frozenset(each['application'] for each in status['under_way']).union(
                each['name'] for each in api.call('workload.info', prefetched=False)['workloads']
                if each['state'] == EXITED) - {''},
            is_changing=is_changing, first=(status['headline'], status['summary']),
            last=(status['remedy'],))

    def _blind(self, problems: list[Problem]) -> FleetState:
        """Without the ring, only the guards show which hosts are gone."""
        hosts = [row.host for row in self._members.hosts() if row.state != LEFT]
        gone = tuple(sorted(host for host in hosts if self._routes.answers_of(host).error))
        if gone:
            remedy = 'No answer from %s. Check the power and the network there.' % listed(gone)
            # After the loss of one host of three, tasks fail for a moment only.
            peers = gone if len(gone) > 1 or len(hosts) < 3 else ()
            problems = [replace(each, remedy=remedy, peers=peers)
                        if each.kind == kinds.FLEET_UNKNOWN else each for each in problems]
        return FleetState(self._by_key(problems), is_blind=True)

    def _by_key(self, problems: Iterable[Problem]) -> dict[str, Problem]:
        found: dict[str, Problem] = {}
        for each in problems:
            key = (replace(each, host='') if each.kind in _OF_THE_SENDER else each).key
            if key in found:
                found[key] = replace(each, text='%s; %s' % (found[key], each.text))
            elif not each.is_under_way:
                found[key] = each
        return found
