# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A drill from start to finish: which hosts take part, their routes, and the clean-up."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping

from ...cluster.arming import Arming
from ...cluster.host_states import JOINING, LEFT, NORMAL
from ...cluster.lookups import Lookups
from ...cluster.membership import Membership
from ...errors import RingfleetError
from ...model import HostRow
from ...names import WITNESS
from ...operations.steps import Progress
from ...operations.waiting import Waiting, Waits
from . import participant
from .result import CLEAN_UP, FAILED, MOVE, PASSED, PREPARE, SKIPPED, DrillSteps, Step
from .route import Facts, free_port, routes
from .tour import Tour

# A drill follows at once after hosts have joined or restarted.
_SETTLE_S = 15.0
_REMOVE_S = 90.0


class Script:
    """:param wanted: the hosts to try; empty for all.

    :param port: the port to publish, 0 for any free one.
    """

    def __init__(self, wanted: Collection[str], port: int, *, arming: Arming, host: str,
                 lookups: Lookups, members: Membership,
                 new_tour: Callable[[Waiting, Mapping[str, Facts], int], Tour],
                 wait: Waiting) -> None:
        self._arming = arming
        self._host = host
        self._lookups = lookups
        self._members = members
        self._new_tour = new_tour
        self._wait = wait
        self._wanted = wanted
        self._port = port

    def steps(self) -> DrillSteps[None]:
        """Yields each Step when it has ended."""
        try:
            yield from self._steps()
        except RingfleetError as exc:
            yield Step(PREPARE, self._host, FAILED, exc.message,
                       exc.remedy or 'Run "ringfleet status".')

    def _steps(self) -> DrillSteps[None]:
        yield Progress('preparing the hosts')
        rows = yield from self._wait.until(self._members.refresh, self._has_settled, _SETTLE_S)
        members = {row.host: row for row in rows if row.state != LEFT}
        self._wanted = self._wanted or list(members)
        facts = yield from self._prepare(members)
        port = free_port({port for each in facts.values() for port in each.ports}, self._port)
        if not port:
            yield Step(PREPARE, '', FAILED, 'the port for the drill is in use on a host',
                       'Choose another one with --port.')
            return
        able = {}
        for host, each in facts.items():
            reason = _takes_nothing(members[host])
            if not reason:
                able[host] = each
            elif host in self._wanted:
                yield Step(MOVE, host, SKIPPED, reason)
        for route in routes(able, self._wanted):
            yield from self._new_tour(self._wait, facts, port).steps(route)
            yield Progress('removing the test application')
            yield from self._clean_up(list(facts))

    def _has_settled(self, rows: list[HostRow]) -> bool:
        return all(row.state != JOINING for row in rows)

    def _prepare(self, members: dict[str, HostRow]) -> DrillSteps[dict[str, Facts]]:
        """The Facts of the hosts that are ready. What an interrupted drill has left goes first."""
        present, errors = [], {}
        absent = self._arming.gone()
        for host, row in sorted(members.items()):
            if host in absent:
                yield Step(PREPARE, host, SKIPPED, 'it is down or silent')
            elif self._members.maintenance_left_s(row):
                yield Step(PREPARE, host, SKIPPED, 'it is in maintenance')
            elif self._lookups.is_docker_silent(host):
                errors[host] = RingfleetError('Docker does not answer',
                                              'Run "systemctl status docker" on %s.' % host)
            else:
                present.append(host)
        left = yield from self._wait.problems(self._remove, present, _REMOVE_S)
        errors.update((host, RingfleetError('it cannot remove earlier drills: %s' % text))
                      for host, text in left.items())
        answers = yield from self._wait.calls(
            participant.FACTS, {host: {} for host in present if host not in errors})
        errors.update((host, each) for host, each in answers.items()
                      if isinstance(each, RingfleetError))
        for host, error in sorted(errors.items()):
            yield Step(PREPARE, host, FAILED if host in self._wanted else SKIPPED, error.message,
                       error.remedy or 'Run "ringfleet status" on %s.' % host)
        return {host: Facts.from_dict(each) for host, each in answers.items()
                if not isinstance(each, RingfleetError)}

    def _clean_up(self, hosts: list[str]) -> DrillSteps[None]:
        left = yield from self._wait.problems(self._remove, hosts, _REMOVE_S)
        for host, text in sorted(left.items()):
            yield Step(CLEAN_UP, host, FAILED, text, 'Its watcher goes on trying.')
        if not left:
            yield Step(CLEAN_UP, '', PASSED)

    def _remove(self, hosts: list[str]) -> Waits[dict[str, str]]:
        answers = yield from self._wait.calls(participant.REMOVE, dict.fromkeys(hosts, {}))
        return {host: each.message if isinstance(each, RingfleetError)
                else 'it waits for %s' % each['waits'] for host, each in answers.items()
                if isinstance(each, RingfleetError) or each['waits']}


def _takes_nothing(row: HostRow) -> str:
    """Why no application can move to a host, or ''."""
    if WITNESS in row.facts:
        return 'it is a witness'
    return '' if row.state == NORMAL else 'it is %s' % row.state
