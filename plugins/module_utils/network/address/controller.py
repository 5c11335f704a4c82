# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the virtual address work in clouds: names keepalived's peers, and claims the address.

keepalived elects a master on each side of a split network. So only one that reaches a majority
claims, and it claims again after any other host has. Both work without the ring.
"""

from __future__ import annotations

import contextlib
from dataclasses import asdict, dataclass
from logging import Logger

from ...cluster.detector.probes import Routes
from ...cluster.hints.notice import Notice, verified
from ...cluster.membership import Membership
from ...from_dict import FromDict
from ...lib.clock import Clock
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.workers import ForEach
from ...names import WITNESS
from ...settings import Settings
from .keepalived import CLAIM_UNIT, Keepalived

_KEY = 'address'
_REPEAT_S, _RETRY_S = 60.0, 5.0
# Notices are as old as the last probe.
_RIVALS_S = 45.0


@dataclass(frozen=True)
class _State(FromDict):
    """In the notice of a host. ``claimed_at``: its wall-clock millisecond, only used as an id."""

    is_master: bool = False
    claimed_at: int = 0


class VirtualAddress:
    """The virtual address on this host. Its two tasks may take half a minute."""

    def __init__(self, keepalived: Keepalived, *, clock: Clock, for_each: ForEach, key: bytes,
                 log: Logger, members: Membership, notice: Notice, routes: Routes,
                 settings: Settings) -> None:
        self._keepalived = keepalived
        self._clock = clock
        self._for_each = for_each
        self._key = key
        self._log = log
        self._members = members
        self._notice = notice
        self._routes = routes
        self._settings = settings
        self._address = settings.virtual_ip.partition('/')[0]
        self._peers: list[str] | None = None
        self._is_master, self._claimed_at, self._due = False, 0, 0.0
        # {host: its last claim that this host has answered with its own}
        self._answered: dict[str, int] = {}
        self._failure: Problem | None = None

    def follow_members(self) -> None:
        """Give keepalived the present members as its peers. Raises as Keepalived does."""
        peers = sorted(row.address for row in self._members.others() if WITNESS not in row.facts)
        if self._members.hosts() and peers != self._peers:
            self._keepalived.set_peers(self._settings.address, peers)
            self._peers = peers

    def run(self) -> None:
        """Claim the address if that is due. Raises as Keepalived does."""
        self._is_master = self._keepalived.is_master(self._address)
        if not self._is_master:
            self._due, self._failure = 0.0, None
        elif self._settings.virtual_ip_command:
            self._claim_if_due()
        # A full disk is reported by itself, and only delays the next claim of another master.
        with contextlib.suppress(OSError):
            self._notice.publish(_KEY, {_KEY: asdict(_State(self._is_master, self._claimed_at))})

    def problems(self) -> list[Problem]:
        """Why clients may not reach the address."""
        if not self._is_master:
            return []
        found = [self._failure] if self._failure else []
        rivals = tuple(host for host, each in self._states().items() if each.is_master)
        if rivals:
            found.append(Problem(
                kinds.ADDRESS_CONFLICT, 'it has the virtual address %s, and so has %s' % (
                    self._address, ', '.join(rivals)),
                'Allow IP protocol 112 (VRRP) between the hosts', peers=rivals, grace_s=_RIVALS_S))
        return found

    def _claim_if_due(self) -> None:
        # Ignore other masters, or the two would keep taking the address from each other.
        claims = {host: each.claimed_at for host, each in self._states().items()
                  if each.claimed_at and not each.is_master}
        if self._clock.monotonic() >= self._due or claims.items() - self._answered.items():
            self._answered.update(claims)
            self._failure = self._claim()
            self._due = self._clock.monotonic() + (_RETRY_S if self._failure else _REPEAT_S)

    def _claim(self) -> Problem | None:
        # The probes take seconds if a host is silent.
        if not self._reaches_majority() or not self._keepalived.is_master(self._address):
            return Problem(
                kinds.ADDRESS_UNCLAIMED,
                'it reaches no majority of the hosts, so it does not claim ' + self._address,
                'Start the other hosts, or assign the address by hand', grace_s=3 * _RETRY_S)
        failure = self._keepalived.claim(self._settings.virtual_ip_command, {
            'RINGFLEET_VIRTUAL_IP': self._address, 'RINGFLEET_HOST': self._settings.host,
            'RINGFLEET_ADDRESS': self._settings.address})
        # A command that failed may have taken effect too.
        self._claimed_at = self._clock.wall()
        if not failure:
            return None
        self._log.warning('%s: systemd-run %s', CLAIM_UNIT, failure)
        return Problem(kinds.ADDRESS_UNCLAIMED, 'the command that claims %s fails' % self._address,
                       'Read its error there: journalctl -n 200 | grep ' + CLAIM_UNIT)

    def _reaches_majority(self) -> bool:
        others, answers = self._members.others(), [True]
        self._for_each(lambda row: answers.append(self._routes.ask(row).host == row.host), others)
        return bool(self._members.hosts()) and 2 * sum(answers) > len(answers)

    def _states(self) -> dict[str, _State]:
        notices = {row.host: self._routes.answers_of(row.host).notice
                   for row in self._members.others()}
        return {host: _State.from_dict(verified(self._key, host, notice).get(_KEY, {}))
                for host, notice in sorted(notices.items())}
