# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the published port of a drill at every host, each time the application has arrived.

Cloud firewalls open only the ports of real applications, and silently drop the others. That is no
failure. So a host that is silent has failed only if its port answered while it ran the application.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from functools import partial

from ...errors import RingfleetError
from ...lib.texts import listed
from ...operations.waiting import Waiting, Waits
from .http_client import TIMED_OUT
from .participant import ASK, WRONG_ANSWER
from .result import FAILED, PASSED, PORT, SKIPPED, DrillSteps, Step
from .route import Facts

# The other hosts must first learn of the port.
_DIRECT_S, _THROUGH_S = 5.0, 25.0
_FIREWALL = ('Choose a port that the firewall allows with --port. If all should be open, check '
             '"iptables -S DOCKER-USER" on %s.')
_FORWARD = ('Allow forwarded packets on %s: check "iptables -S FORWARD", the chain DOCKER-USER and '
            '"nft list ruleset".')


class PortCheck:
    """:param facts: of all hosts that take part. :param address_of: (host) to its address."""

    def __init__(self, wait: Waiting, facts: Mapping[str, Facts], port: int,
                 address_of: Callable[[str], str]) -> None:
        self._wait = wait
        self._facts = facts
        self._port = port
        self._address_of = address_of
        # A host is not asked again after a problem.
        self._through = [host for host in sorted(facts) if facts[host].passes_on]
        self._open: set[str] = set()
        # {host that gave no answer: the host that ran the application}
        self._silent: dict[str, str] = {}
        self._owner = self._data = ''

    def steps(self, owner: str, data: str) -> DrillSteps[None]:
        """Ask the host that runs the application, then the others. :param data: its answer."""
        self._owner, self._data = owner, data
        through = [host for host in self._through if host != owner]
        if not through:
            if len(self._facts) == 1:
                yield Step(PORT, owner, SKIPPED, 'there is no other host')
            return
        # Another client each time, so that all hosts are asked as from outside.
        client = next((host for host in through if host > owner), through[0])
        try:
            yield from self._ask_all(client, through)
        except _CannotAsk as exc:
            self._through = [host for host in self._through if host != exc.host]
            yield Step(PORT, exc.host, FAILED, exc.message, exc.remedy)

    def last_steps(self) -> Iterator[Step]:
        """The steps whose outcome is known only after the last move."""
        for host in sorted(self._facts):
            if not self._facts[host].passes_on:
                yield Step(PORT, host, SKIPPED, 'its setting mesh_sources is empty')
            elif host in self._silent and host in self._open:
                yield self._failure(host, self._silent[host], TIMED_OUT)
            elif host in self._silent:
                yield Step(PORT, host, SKIPPED, 'its port %d gives no answer' % self._port,
                           _FIREWALL % host)

    def _ask_all(self, client: str, through: list[str]) -> DrillSteps[None]:
        owner, ask = self._owner, partial(self._ask, client)
        closed = (yield from self._wait.problems(ask, [owner], _DIRECT_S)).get(owner)
        if closed:
            yield Step(PORT, owner, FAILED if closed == WRONG_ANSWER else SKIPPED,
                       '%s does not reach the application at its port %d: %s'
                       % (client, self._port, closed), _FIREWALL % owner)
            return
        self._open.add(owner)
        wrong = yield from self._wait.problems(ask, through, _THROUGH_S)
        for host, text in sorted(wrong.items()):
            self._through.remove(host)
            if text == TIMED_OUT:
                self._silent[host] = owner
            else:
                yield self._failure(host, owner, text)
        if len(wrong) < len(through):
            yield Step(PORT, owner, PASSED, 'it answers through %s' % listed(
                [host for host in through if host not in wrong]))

    def _failure(self, host: str, owner: str, text: str) -> Step:
        return Step(PORT, host, FAILED, 'it does not pass port %d on to %s: %s'
                    % (self._port, owner, text), _FORWARD % host)

    def _ask(self, client: str, hosts: list[str]) -> Waits[dict[str, str]]:
        """{host: why it does not answer}. The owner asks the client, whose own packets would not
        pass its rules for forwarding."""
        asked = {client: [host for host in hosts if host != client],
                 self._owner: [host for host in hosts if host == client]}
        answers = yield from self._wait.calls(ASK, {
            asker: {'port': self._port, 'data': self._data,
                    'addresses': {host: self._address_of(host) for host in its}}
            for asker, its in asked.items() if its})
        found: dict[str, str] = {}
        for asker, each in answers.items():
            if isinstance(each, RingfleetError):
                raise _CannotAsk(asker, each)
            found.update(each)
        return found


class _CannotAsk(RingfleetError):
    """``host`` has not sent its requests, so nothing is known about the others."""

    def __init__(self, host: str, error: RingfleetError) -> None:
        super().__init__(error.message, error.remedy)
        self.host = host
