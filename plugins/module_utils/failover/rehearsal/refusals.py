# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which workloads of other hosts a host could not start now, and why.

Each host rehearses failovers (failover/rehearsal/controller.py) and tells the others its result.
"""
from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field

from ...from_dict import FromDict
from ...model import WorkloadRow
from ...names import is_replica
from ...store.host_values import HostValues

KEY = 'refusals of %s'
# In Refusals.checked: the host had no copy of the data, so it has checked nothing.
NO_COPY = ''
_UNCHECKED = 'it has not been checked there yet'


@dataclass(frozen=True)
class Refusals(FromDict):
    """The result of the rehearsals of one host.

    ``reasons``: {workload: why the host could not start it}. ``accepted``: names of the workloads
    that it could start although it is no backup of their host. ``awaiting``: names of those that
    only lack images which are being copied to it. ``checked``: {workload: the ``version_of`` its
    row} for which all this holds.
    """
    number: int = 0
    reasons: dict[str, list[str]] = field(default_factory=dict)
    accepted: tuple[str, ...] = ()
    awaiting: tuple[str, ...] = ()
    checked: dict[str, str] = field(default_factory=dict)


def version_of(row: WorkloadRow) -> str:
    """Names what a failover would start."""
    return str(row.spec_hash[:8])


class KnownRefusals:
    """The results of all hosts that rehearse. ``hosts``: {host: its Refusals}."""

    def __init__(self, hosts: dict[str, Refusals]) -> None:
        self.hosts = hosts
        # {workload: {host: why it could not start it}}
        self._by_name: dict[str, dict[str, list[str]]] = {}
        for host, each in hosts.items():
            for name, reasons in each.reasons.items():
                self._by_name.setdefault(name, {})[host] = list(reasons)

    def against(self, name: str, backups: Iterable[str]) -> dict[str, list[str]]:
        """{host: why it could not start a workload}.

        If no backup of its host could start a workload, every other host checks it too. Until then
        it does not count on them.

        :param backups: those of the workload's host.
        """
        reasons = dict(self._by_name.get(name, {}))
        if self.refused_by_all(name, backups):
            reasons.update((host, [_UNCHECKED]) for host, each in self.hosts.items()
                           if host not in reasons and name not in each.accepted)
        return reasons

    def for_forecast(self, row: WorkloadRow, backups: Iterable[str],
                     with_copy: Iterable[str] = ()) -> dict[str, list[str]]:
        """Like ``against``, but no host counts before one has accepted the present version. A
        real failover asks the hosts instead. :param with_copy: the hosts that have its data now.
        """
        if self._is_unchecked(row, backups):
            return {host: [_UNCHECKED] for host in self.hosts}
        new = {host: [_UNCHECKED] for host in self._with_new_copy(row, with_copy)}
        return new | self.against(row.name, backups)

    def _with_new_copy(self, row: WorkloadRow, with_copy: Iterable[str]) -> list[str]:
        return [host for host in with_copy if host in self.hosts and host != row.owner
                if self.hosts[host].checked.get(row.name) == NO_COPY]

    def is_awaited(self, row: WorkloadRow, backups: Iterable[str],
                   with_copy: Iterable[str] = ()) -> bool:
        """Whether a host may be able to start a workload after a check, or with its images."""
        return self._is_unchecked(row, backups) or bool(self._with_new_copy(row, with_copy)) or any(
            row.name in self.hosts[host].awaiting for host in self._by_name.get(row.name, ()))

    def _is_unchecked(self, row: WorkloadRow, backups: Iterable[str]) -> bool:
        rehearsing = {host for host in backups if host in self.hosts}
        done = {host for host in rehearsing
                if self.hosts[host].checked.get(row.name) in (version_of(row), NO_COPY)}
        return not is_replica(row.name) and bool(row.spec_hash) and done != rehearsing and (
            done <= self._by_name.get(row.name, {}).keys())

    def refused_by_all(self, name: str, backups: Iterable[str]) -> bool:
        """Whether all of these backups refuse a workload."""
        refused = self._by_name.get(name, {})
        return bool(refused) and all(host in refused for host in backups)


class FleetRefusals:
    """The results of all hosts. ``values``: those that the hosts have written."""

    def __init__(self, values: HostValues) -> None:
        self.values = values
        self._known = KnownRefusals({})

    def all(self) -> KnownRefusals:
        """The present results."""
        found = self.values.all()
        if found is not self._known.hosts:
            self._known = KnownRefusals(found)
        return self._known
