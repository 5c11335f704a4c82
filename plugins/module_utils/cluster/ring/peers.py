# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the monitor of the ring learns about the other hosts, from gossip and from their guards."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from ...lib.workers import ForEach
from ...settings import Settings
from ..detector.detector import FailureDetector
from ..detector.heartbeats import Heartbeats
from ..detector.liveness import GOSSIP
from ..detector.probes import Probe, Routes
from ..hints.notice import verified
from ..membership import Membership
from .own_view import Gossip
from .splits import Report
from .view import canonical

# Of a Report in a notice.
KEY = 'ring'


class Guards:
    """The other hosts."""

    def __init__(self, *, detector: FailureDetector, for_each: ForEach, heartbeats: Heartbeats,
                 key: bytes, members: Membership, probe: Callable[[str, int], Probe],
                 routes: Routes, settings: Settings) -> None:
        self._detector = detector
        self._for_each = for_each
        self._heartbeats = heartbeats
        self._key = key
        self._members = members
        self._probe = probe
        self._routes = routes
        self._settings = settings
        # {address: the name that its guard gave}. Without the ring, a new watcher knows no others.
        self._names: dict[str, str] = {}

    def gossip(self) -> Gossip | None:
        """What this host hears of their ring nodes, or None."""
        if self._detector.detector_suspended() or not self._members.hosts():
            return None
        known = [(row, each) for row in self._members.others()
                 if (each := self._heartbeats.endpoint_of(row.address)) is not None]
        return Gossip({canonical(row.address): each.generation for row, each in known},
                      frozenset(canonical(row.address) for row, _each in known
                                if GOSSIP in self._heartbeats.stalled(row.host)))

    def is_asked(self) -> bool:
        """Whether another host may be waiting for the report of this one. The probes of the
        failure detector bring the notices."""
        reports = (self._report(row.host, self._routes.answers_of(row.host).notice)
                   for row in self._members.others())
        return not self._members.hosts() or any(
            each.doubted or each.claims for each in reports if each)

    def reports(self, addresses: Iterable[str]) -> dict[str, Report | None]:
        """Ask these hosts now. Those that do not answer are missing."""
        found = {}

        def ask(address: str) -> None:
            answer = self._probe(address, self._settings.guard_port)
            if not answer.error:
                self._names[address] = answer.host
                found[address] = self._report(answer.host, answer.notice)

        self._for_each(ask, sorted(addresses))
        return found

    def name(self, address: str) -> str:
        """What to call a host in a message."""
        return self._names.get(address, address)

    def _report(self, host: str, notice: object) -> Report | None:
        found = verified(self._key, host, notice).get(KEY) if notice else None
        return Report.from_dict(found) if found else None
