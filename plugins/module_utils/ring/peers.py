# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the monitor of the ring learns about the other hosts, from gossip and from their guards."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any

from ..cluster.host_states import LEFT
from ..detector.liveness import GOSSIP
from ..hints.notice import verified
from .own_view import Gossip
from .splits import Report
from .view import canonical

# Of a Report in a notice.
KEY = 'ring'


class Guards:
    """The monitor.Peers of a watcher. :param core: watcher.core.Core."""

    def __init__(self, core: Any) -> None:
        self._core = core
        # {address: the name that its guard gave}. Without the ring, a new watcher knows no others.
        self._names: dict[str, str] = {}

    def gossip(self) -> Gossip | None:
        """See monitor.Peers."""
        core = self._core
        if core.detector.detector_suspended() or not core.members.hosts():
            return None
        known = [(row, each) for row in self._members()
                 if (each := core.heartbeats.endpoint_of(row.address)) is not None]
        return Gossip({canonical(row.address): each.generation for row, each in known},
                      frozenset(canonical(row.address) for row, _each in known
                                if GOSSIP in core.heartbeats.stalled(row.host)))

    def is_asked(self) -> bool:
        """See monitor.Peers. The probes of the failure detector bring the notices."""
        core = self._core
        reports = (self._report(row.host, core.routes.answers_of(row.host).notice)
                   for row in self._members())
        return not core.members.hosts() or any(
            each.doubted or each.claims for each in reports if each)

    def reports(self, addresses: Iterable[str]) -> dict[str, Report | None]:
        """See monitor.Peers."""
        core, found = self._core, {}

        def ask(address: str) -> None:
            answer = core.probe(address, core.settings.guard_port)
            if not answer.error:
                self._names[address] = answer.host
                found[address] = self._report(answer.host, answer.notice)

        core.for_each(ask, sorted(addresses))
        return found

    def name(self, address: str) -> str:
        """See monitor.Peers."""
        return self._names.get(address, address)

    def _members(self) -> list[Any]:
        core = self._core
        return [row for row in core.members.hosts() if row.state != LEFT and row.host != core.host]

    def _report(self, host: str, notice: object) -> Report | None:
        found = verified(self._core.key, host, notice).get(KEY) if notice else None
        return Report.from_dict(found) if found else None
