# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Brings back the applications that no host has. Each application gets a result with a reason."""

from __future__ import annotations

import contextlib
import time
from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace

from ..errors import HistoryError, RingfleetError
from . import history
from .client import Client
from .history import Answer
from .operation_record import PLACEMENT, Operation

RESTORED, PRESENT, LEFT_OUT = 'restored', 'present', 'left out'
# IN_DOUBT: it may run without its data, until a person has chosen that.
IN_DOUBT, UNHEALTHY, FAILED = BAD = 'in doubt', 'unhealthy', 'failed'
# Docker waits up to a minute before it restarts a container that has failed.
_SETTLE_S = 180.0
_RECORDED_S, _LISTED_S = 60.0, 3600.0


@dataclass(frozen=True)
class Result:
    """``point``: the id of the point that it was to get on ``host``, or ''."""

    name: str
    outcome: str
    reason: str
    host: str = ''
    point: str = ''

    def __str__(self) -> str:
        return '%s (%s): %s' % (self.name, self.outcome, self.reason)


def survey(client: Client) -> Answer:
    """``history.info`` of all applications, after the fleet has recorded those on its hosts.
    Before that, an empty database that was just deployed raises no doubt.
    """
    history.patient(client).poll(
        lambda now: not (now.get('is_offsite_unread') and now['pending']), 'history.info',
        timeout_s=_LISTED_S, every_s=2.0, name='')
    found = history.info(client, '')
    is_new = {each['name']: history.patient(client).poll(
        lambda now: not now['is_new'], 'history.deployment', timeout_s=_RECORDED_S, every_s=1.0,
        name=each['name'])['is_new'] for each in found['applications']}
    found = history.info(client, '') if is_new else found
    for each in found['applications']:
        if each['exists'] and is_new.get(each['name'], True) and not each.get('doubt'):
            each['doubt'] = ('Its last deployment is not recorded yet, so it may lack its former '
                             'data. Run "recover" again.')
    return found


def exception_of(found: Answer, named: Collection[str]) -> Result | None:
    """Why an application of ``history.info`` is not restored; None if it is to be."""
    name = found['name']
    if found['exists']:
        remedy = ('Nothing was replaced. "ringfleet history %s" shows its points, and "ringfleet '
                  'restore %s --to POINT" brings one back.' % (name, name))
        outcome = IN_DOUBT if found.get('doubt') else PRESENT
        return Result(name, outcome, 'The fleet has it already. ' + (found.get('doubt') or remedy))
    if named:
        return None if name in named else Result(name, LEFT_OUT, 'It was not named.')
    if found['is_removed']:
        return Result(name, LEFT_OUT, 'It had been removed.' + (
            ' Name it in ringfleet_applications to bring it back.' * found['can_be_restored']))
    if not found['can_be_restored']:
        return Result(name, LEFT_OUT, 'No point has its data, so it would start empty. The label '
                      'ringfleet.standby keeps data. "ringfleet restore %s --to POINT --into '
                      'FOLDER" writes its Compose files.' % name)
    return None


class Recovery:
    """One run. An application that fails does not keep the others down.

    :param to: as for ``history.plan``. :param check: change nothing.
    """

    def __init__(self, client: Client, to: str, check: bool) -> None:
        self._client = history.patient(client)
        self._to = to
        self._check = check
        self._results: dict[str, Result] = {}
        # {a lost host: the host that has got its first application}
        self._heirs: dict[str, str] = {}

    def run(self, applications: Sequence[Answer], named: Collection[str]) -> list[Result]:
        """The results by name. :param applications: of ``history.info``."""
        self._results = {each['name']: result for each in applications
                         if (result := exception_of(each, named))}
        wanted = {*named, *(each['name'] for each in applications)} - self._results.keys()
        plans = [plan for name in sorted(wanted) if (plan := self._plan(name))]
        # Otherwise another application could take their ports on their own hosts.
        plans.sort(key=lambda each: each['host'] != each['former_host'])
        while plans:
            left = [each for each in plans if not self._restore(each)]
            if len(left) == len(plans):
                # Of applications that require each other, one must be the first.
                names = {each['name'] for each in left}
                first = next((each for each in left if len(left) > 1
                              if self._restore(each, names - {each['name']})), None)
                if first is None:
                    break
                left.remove(first)
            plans = left
        self._settle()
        return [self._results[name] for name in sorted(self._results)]

    def _plan(self, name: str) -> Answer | None:
        try:
            return history.plan(self._client, name, self._check, to=self._to)
        except RingfleetError as exc:
            self._results[name] = Result(name, FAILED, str(exc))
            return None

    def _restore(self, plan: Answer, awaited: Collection[str] = ()) -> bool:
        """Returns False if it may succeed after other applications."""
        name, point, host = plan['name'], plan['point']['id'], ''
        if awaited and self._results[name].host:
            # A host has taken it, so its placement labels were not the cause.
            return False
        # In check mode, those that were restored are on no host.
        assumed = self._named(RESTORED) if self._check else ()
        try:
            host = self._host_for(plan, [*awaited, *assumed])
            if self._exists(name):
                self._results[name] = Result(name, IN_DOUBT, (
                    'It was deployed during the recovery. "ringfleet restore %s --to %s" replaces '
                    'its version and its data.' % (name, point)))
                return True
            plan = dict(plan, host=host)
            ended = history.restore(self._client, plan, check=self._check)
            outcome = RESTORED if ended['outcome'] == 'done' else (
                UNHEALTHY if self._exists(name) else FAILED)
        except RingfleetError as exc:
            self._results[name] = Result(name, FAILED, str(exc), host, point)
            # A host that has stopped answering may still complete the restore.
            return bool(host)
        effects = history.effects(plan)
        reason = ' '.join(filter(None, (plan.get('to_means'), *effects, ended['message'])))
        self._results[name] = Result(name, outcome, reason, host, point)
        if outcome != FAILED:
            self._heirs.setdefault(plan['former_host'], host)
        return outcome != FAILED

    def _exists(self, name: str) -> bool:
        return any(each['exists']
                   for each in self._client.call('history.info', name=name)['applications'])

    def _host_for(self, plan: Answer, awaited: Collection[str]) -> str:
        ident = self._client.call(
            'history.find_host', name=plan['name'], point=plan['point']['id'], host=plan['host'],
            version=plan['version'], near=self._heirs.get(plan['former_host'], ''),
            awaited=' '.join(sorted(awaited)))
        if not ident:
            return str(plan['host'])
        ended = history.end(self._client, Operation(ident, PLACEMENT, plan['name'], plan['host']))
        if ended['outcome'] != 'done':
            raise HistoryError(ended['message'])
        return str(ended['message'])

    def _named(self, *outcomes: str) -> list[str]:
        return [name for name, each in self._results.items() if each.outcome in outcomes]

    def _settle(self) -> None:
        """An application may only have been slow, or have come before another one."""
        until = time.monotonic() + _SETTLE_S
        good = dict.fromkeys(self._named(UNHEALTHY), 0)
        while self._named(UNHEALTHY) and time.monotonic() < until:
            time.sleep(5.0)
            for name in self._named(UNHEALTHY):
                good[name] = good[name] + 1 if self._is_healthy(name) else 0
                # A container that keeps crashing also runs for a moment.
                if good[name] == 3:
                    result = self._results[name]
                    self._results[name] = replace(result, outcome=RESTORED, reason=(
                        '%s runs on %s as in point %s. It became healthy after a while.'
                        % (name, result.host, result.point)))

    def _is_healthy(self, name: str) -> bool:
        with contextlib.suppress(RingfleetError):
            return not self._client.call('history.unwell', name=name)
        return False
