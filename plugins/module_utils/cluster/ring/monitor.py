# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds running ring nodes that take each other for dead, and restarts this host's if it is chosen.

Nothing here needs the ring: the hosts exchange their reports in their notices. A quiet fleet
publishes none. The chosen host first publishes a claim, and restarts its node in a later pass if it
sees no other claim. Of two hosts that claim at once, at least one sees the other.
"""

from __future__ import annotations

import logging
import math
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace

from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.texts import listed
from . import splits
from .node import SystemdNode
from .own_view import OwnView
from .peers import Guards
from .splits import Report, Reports
from .view import View, canonical

PERIOD_S = 5.0
# Nodes that reach each other again agree within this time, or never.
_AGREE_S = 15.0
# A report that has not changed for this long comes from a watcher that is gone.
_CURRENT_S = 30.0
_FIRST_PAUSE_S, _LONGEST_PAUSE_S = 120.0, 6 * 3600.0
# A node that does not come back must not keep the others from restarting forever.
_CLAIM_S = 600.0
# A node that stops or a busy host can fail a read or two.
_FAILURES = 3


@dataclass(frozen=True)
class Ports:
    """The address of this host, and the ports of all ring nodes for each other and for clients."""

    address: str
    storage: int
    native: int


@dataclass
class Apart:
    """The nodes on which no quorum can count, as the Monitor has found them by splits.apart."""

    addresses: frozenset[str] = frozenset()

    def has(self, address: str) -> bool:
        """Whether the node at an address is one of them."""
        return bool(self.addresses) and canonical(address) in self.addresses


class Monitor:
    """One host's part.

    :param publish: puts a Report into the notice, or removes it. Raises OSError.
    """

    def __init__(self, ports: Ports, node: SystemdNode, peers: Guards,
                 publish: Callable[[Report | None], None], monotonic: Callable[[], float],
                 log: logging.Logger, apart: Apart) -> None:
        self._ports, self._node, self._peers = ports, node, peers
        self._publish, self._monotonic, self._log = publish, monotonic, log
        self._own = OwnView(node, monotonic)
        self._apart = apart
        self._report = Report()
        self._others: frozenset[str] = frozenset()
        # {address: (the turn of its last report, when that changed)}
        self._turns: dict[str, tuple[int, float]] = {}
        # {address: since when it serves and is taken for dead}, and the same while its port answers
        self._dead_since: dict[str, float] = {}
        self._open_since: dict[str, float] = {}
        self._pause_s, self._restarted_at = 0.0, -math.inf
        self._is_restarting = False
        self._unpublished = ''

    def run(self) -> None:
        """One pass, which may take seconds. :raises StoreUnavailable: the restart failed."""
        me = self._ports.address
        self._own.update(self._node.accepts(me, self._ports.native), self._peers.gossip())
        view, before = self._own.view, self._report
        if view is not None:
            self._others = view.nodes - {me}
        if view is not None or self._monotonic() - self._restarted_at > _CLAIM_S:
            self._is_restarting = False
        is_asked = before.claims or bool(before.doubted) or self._peers.is_asked()
        answers = self._peers.reports(self._others if is_asked else view.down if view else ())
        others = self._current(answers)
        own = self._own_report(view, answers, others)
        reports = {**others, me: own}
        self._apart.addresses = splits.apart(reports)
        is_chosen = view is not None and splits.to_restart(view, reports) == me and not any(
            each.claims for each in others.values())
        if is_chosen and before.claims and not self._unpublished and self._still_serve(others):
            self._restart()
            own = replace(own, serves=False)
        self._report = replace(own, claims=is_chosen or self._is_restarting)
        is_quiet = not is_asked and not own.doubted
        if is_quiet and view is not None:
            self._pause_s = 0.0
        try:
            self._publish(None if is_quiet else self._report)
            self._unpublished = ''
        except OSError as exc:
            self._unpublished = exc.strerror or str(exc)

    def problems(self) -> Iterator[Problem]:
        """What is wrong between the node of this host and the others."""
        split = set(self._report.split)
        closed = split.intersection(self._dead_since).difference(self._open_since)
        if hosts := self._names(split - closed):
            yield Problem(
                kinds.RING_SPLIT,
                'its ring node takes that of %s for dead, although both run' % listed(hosts),
                'The fleet restarts one of them if it knows that this costs no quorum. If the '
                'problem stays while all nodes run, run "systemctl restart ringfleet-node" on that '
                'host', peers=hosts)
        if hosts := self._names(closed):
            yield Problem(
                kinds.RING_PORT_CLOSED,
                'its ring node cannot reach port %d of %s' % (self._ports.storage, listed(hosts)),
                'Check the network and the firewalls', peers=hosts)
        if self._own.failures >= _FAILURES:
            yield Problem(
                kinds.RING_UNWATCHED, 'its ring node does not say which nodes are up',
                'Check /run/ringfleet-ring-view and "systemctl status ringfleet-ring-view"')
        if self._unpublished:
            yield Problem(
                kinds.RING_UNWATCHED, 'no ring node is restarted while its notice cannot be '
                'written: %s' % self._unpublished, subject='notice')

    def _names(self, addresses: Iterable[str]) -> tuple[str, ...]:
        return tuple(sorted(map(self._peers.name, addresses)))

    def _current(self, answers: Mapping[str, Report | None]) -> dict[str, Report]:
        """The reports that this host has seen change."""
        now, before = self._monotonic(), self._turns
        found = {address: each for address, each in answers.items() if each is not None}
        self._turns = {}
        for address, each in found.items():
            turn, at = before.get(address, (each.turn, -math.inf))
            self._turns[address] = (each.turn, at if turn == each.turn else now)
        return {address: each for address, each in found.items()
                if now - self._turns[address][1] < _CURRENT_S}

    def _own_report(self, view: View | None, answering: Iterable[str], others: Reports) -> Report:
        now, turn = self._monotonic(), self._report.turn + 1
        doubted = sorted(view.down.intersection(answering)) if view else []
        dead = [each for each in doubted if self._serves(each, others)]
        self._dead_since = {each: self._dead_since.get(each, now) for each in dead}
        self._open_since = {each: self._open_since.get(each, now) for each in dead
                            if self._node.accepts(each, self._ports.storage)}
        if view is None:
            # The doubts stay, so that the others do not take a short silence for the end of them.
            return Report(turn, doubted=self._report.doubted)
        split = self._confirmed(self._dead_since, 0.0)
        reached = self._confirmed(self._open_since, _AGREE_S)
        return Report(turn, True, tuple(sorted(view.down)), tuple(doubted), tuple(split),
                      tuple(each for each in split if each not in reached),
                      now < self._restarted_at + self._pause_s)

    def _serves(self, address: str, others: Reports) -> bool:
        """A watcher that is stopped does not report on its node."""
        if address in others:
            return others[address].serves
        return self._node.accepts(address, self._ports.native)

    def _confirmed(self, since: Mapping[str, float], wait_s: float) -> list[str]:
        """The nodes that a view from after the wait shows as down. Asks for that view."""
        for each in since.values():
            self._own.read_again(each + wait_s)
        return [address for address, each in since.items() if self._own.read_at >= each + wait_s]

    def _still_serve(self, others: Reports) -> bool:
        """A node may have died since its last report."""
        return all(self._node.accepts(address, self._ports.native)
                   for address, each in others.items() if each.serves)

    def _restart(self) -> None:
        self._log.warning('restarting the ring node: running nodes take each other for dead')
        self._restarted_at = self._monotonic()
        self._pause_s = min(max(_FIRST_PAUSE_S, 2 * self._pause_s), _LONGEST_PAUSE_S)
        self._node.restart()
        self._is_restarting = True
        self._own.forget()
