# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells all hosts what the applications of this one depend on, and applies that of the others.

One value in the table ``fleet`` has the dependencies of all workloads. It is written before their
ports are claimed and before they move, and outlives their host.
"""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Collection, Iterator, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ...cluster.hints.exchange import Hints
from ...cluster.hints.message import WORKLOADS
from ...cluster.host_states import DOWN, LEFT
from ...cluster.last_pass import LastPass
from ...cluster.membership import Membership
from ...cluster.workload_status import OURS
from ...errors import NetworkError
from ...from_dict import FromDict
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...model import HostRow
from ...names import application_of, is_replica
from ...settings import Settings
from ...store.interface import Store
from ...store.retry import tried
from ...store.values import change_value, value_at
from ...workloads.host_files import HostFiles
from ...workloads.workloads import Workloads
from ..kernel.nftables import of_version
from . import dependencies
from .dependencies import (
    FIREWALLS,
    LOCAL_ADDRESS,
    NO_COMPOSE_FILE,
    OWNER,
    PRIVATE_PORTS,
    TWO_FOLDERS,
    Dependency,
)
from .firewall.rules import Firewall
from .host import Facts, Host
from .survey import Profile, Survey, bypassed, dependencies_of, has_same_rules

_KEY = 'surroundings'
# Facts of this age are good enough for a deployment or a move, and for the regular look.
_FRESH_S, _RECENT_S = 5.0, 60.0


@dataclass(frozen=True)
class _Value(FromDict):
    """``workloads``: {name: its dependencies as dictionaries}."""

    workloads: dict[str, list[dict[str, Any]]] = field(default_factory=dict)


class Surroundings:
    """Any thread may call its methods. They raise as the store and Host do.

    ``pinned``: {workload of this host: why it must stay}.
    """

    def __init__(self, machine: Host, *, clock: Clock, hints: Hints, host: str,
                 last_pass: LastPass, me: HostRow, members: Membership,
                 not_passed_on: Callable[[], Collection[str]],
                 passed_on: Callable[[], Collection[str]], records: HostFiles, settings: Settings,
                 store: Store, workloads: Workloads) -> None:
        self._clock = clock
        self._hints = hints
        self._host = host
        self._last_pass = last_pass
        self._me = me
        self._members = members
        self._not_passed_on = not_passed_on
        self._passed_on = passed_on
        self._records = records
        self._settings = settings
        self._store = store
        self._workloads = workloads
        self._machine = machine
        self._survey = Survey(records, machine)
        self._facts: tuple[float, Facts] | None = None
        self._firewall: Firewall | None = None
        # As in the ring. None before the first read.
        self._shared: dict[str, tuple[Dependency, ...]] | None = None
        self._read_at = 0.0
        self._seen: object = None
        # {workload: (what its dependencies were computed from, the result)}
        self._computed = Notes()
        self._recorded: frozenset[str] = frozenset()
        # (what ``bypassed_ports`` was computed from, the result)
        self._bypassed: tuple[object, dict[str, tuple[str, ...]]] = None, {}
        self.pinned: dict[str, tuple[str, ...]] = {}

    # -- the applications of this host ------------------------------------------------------------

    def profile(self, workload: Any, containers: Sequence[dict[str, Any]]) -> Profile:
        """The Profile of a Workload with these inspected containers."""
        found = self._survey.profile(workload.labels, containers, self._workloads,
                                     self._facts_within(_FRESH_S))
        if found.paths:
            # Its ports stay unclaimed meanwhile, and ``look`` reports the error.
            with contextlib.suppress(NetworkError):
                self._read_firewall()
        return found

    def look(self) -> None:
        """Read the units and the firewall of this host again. Docker has no events for them."""
        profiles = self._last_pass.view.profiles.values()
        if profiles:
            self._facts_within(_RECENT_S)
        if any(each.paths for each in profiles) or self._protected():
            self._read_firewall()

    def run(self) -> None:
        """Record the dependencies that have changed. Runs no program."""
        view = self._last_pass.view
        if view.rows and view is not self._seen:
            self._read()
            self._seen = view
        found = {name: each for name, profile in view.profiles.items()
                 if (each := self._dependencies(name, profile)) is not None}
        self._computed.retain(found)
        passed_on = self._passed_on() if any(found.values()) else ()
        pinned = {name: reasons for name, each in found.items()
                  if (reasons := dependencies.pins(each, passed_on))}
        if pinned != self.pinned:
            self.pinned = pinned
            self._last_pass.look_again()
        # A workload that has become a replica has kept its ports.
        unknown = {application_of(name) for name, status in view.statuses.items()
                   if status == OURS and name not in found}
        gone = [name for name in self._shared or () if self._left_by(name) == self._host
                if application_of(name) not in unknown]
        self._recorded = frozenset()
        self._record({**dict.fromkeys(gone, ()), **{
            name: each for name, each in found.items() if not view.rows[name].move}})
        self._recorded = frozenset(found)

    def is_recorded(self, name: str) -> bool:
        """Whether the other hosts can know which ports of a workload of this host are protected."""
        return name in self._recorded

    def blocking_reasons(self, workload: Any,
                         containers: Sequence[dict[str, Any]]) -> tuple[str, ...]:
        """Why a Workload must stay, by a new look. Records what another host needs for it."""
        profile = self.profile(workload, containers)
        firewall = self._read_firewall() if profile.paths else Firewall()
        found = dependencies_of(profile, self._facts_within(_FRESH_S), firewall, self._addresses(),
                                self._known().get(workload.name, ()))
        self._record({workload.name: found})
        passed_on = self._passed_on() if found else ()
        return dependencies.pins(found, passed_on)

    def lost_files(self, name: str) -> tuple[str, ...]:
        """Why a move would leave the Compose file behind. Call ``blocking_reasons`` first.

        After "mv", Compose keeps unchanged containers, and their labels name the former folder.
        """
        def is_lost(dependency: Dependency) -> bool:
            if dependency.kind == NO_COMPOSE_FILE:
                return bool(self._records.noted([dependency.subject]))
            return dependency.kind == TWO_FOLDERS

        return tuple('%s, or set the label %s' % (each.text, each.overruling)
                     for each in self._known().get(name, ()) if is_lost(each))

    def _dependencies(self, name: str, profile: Profile) -> tuple[Dependency, ...] | None:
        """None while the firewall is unknown."""
        firewall = self._firewall if profile.paths else Firewall()
        if firewall is None or self._facts is None:
            return None
        given = (profile, self._facts[1], firewall)
        before, found = self._computed.get(name, ((), ()))
        if not before or any(one is not other for one, other in zip(before[:2], given)) or (
                profile.paths and before[2] is not firewall):
            found = dependencies_of(*given, self._addresses(), self._known().get(name, ()))
            self._computed.put(name, (given, found))
        return tuple(found)

    def _record(self, found: dict[str, tuple[Dependency, ...]]) -> None:
        known = self._known() if found else {}
        news = {name: each for name, each in found.items() if known.get(name, ()) != each}

        def change(value: _Value) -> _Value:
            after = {**value.workloads, **{
                name: [{key: one for key, one in each.to_dict().items() if one} for each in its]
                for name, its in news.items()}}
            return _Value({name: its for name, its in after.items() if its})

        if news:
            tried(lambda: change_value(self._store, _KEY, _Value, change))
            self._read()
            self._hints.broadcast(WORKLOADS)

    # -- the applications of all hosts ------------------------------------------------------------

    def closed_ports(self) -> dict[tuple[str, str], str]:
        """{(application, port) that this host must not pass on: why}, by a new read."""
        protected = [(name, each) for name, its in self._read().items() for each in its
                     if each.kind in FIREWALLS and self._is_current(name)]
        if not protected:
            return {}
        try:
            here = self._facts_within(_RECENT_S), self._read_firewall(), self._addresses()
        except NetworkError as exc:
            return {(application_of(name), each.port): str(exc) for name, each in protected}
        return {(application_of(name), each.port): self._without_rules(each)
                for name, each in protected
                if not has_same_rules(each, *here, forwarded_to=self._me.address)}

    def private_ports(self) -> frozenset[tuple[str, str]]:
        """(application, port) that only members and private addresses reach through this host."""
        return frozenset((application_of(name), each.port) for name, its in self._known().items()
                         for each in its if each.kind in PRIVATE_PORTS and self._is_current(name))

    def bypassed_ports(self) -> dict[str, tuple[str, ...]] | None:
        """{port that rules protect on its host: as survey.bypassed}. None before the first read."""
        if self._shared is None:
            return None if self._last_pass.view.rows else {}
        protected = self._protected()
        if not protected:
            return {}
        given = (protected, self._facts_within(_RECENT_S), self._firewall or self._read_firewall(),
                 self._addresses())
        if given != self._bypassed[0]:
            own = (self._me.address, *self._me.more_addresses)
            self._bypassed = given, {each.port: names for each in protected
                                     if (names := bypassed(each, *given[1:], own))}
        return self._bypassed[1]

    def _protected(self) -> list[Dependency]:
        return [each for its in (self._shared or {}).values() for each in its
                if each.kind in FIREWALLS]

    def conflicts(self, name: str, may_be_old: bool, is_rehearsal: bool = False) -> list[str]:
        """Why a workload or an application with replicas must not come to this host.

        :param may_be_old: whether a read of the last seconds will do, as in a failover.
        :param is_rehearsal: the last read will do. ``run`` repeats it after each pass.
        """
        is_fresh = may_be_old and self._clock.monotonic() - self._read_at < _FRESH_S
        known = self._known() if is_fresh or is_rehearsal else self._read()
        found = [each for other, its in known.items() for each in its if other == name or (
            is_replica(other) and application_of(other) == name and self._is_current(other))]
        return list(dict.fromkeys(self._conflicts(found)))

    def _conflicts(self, found: list[Dependency]) -> Iterator[str]:
        host = self._host
        for each in found:
            if each.kind in FIREWALLS and not has_same_rules(
                    each, self._facts_within(_RECENT_S), self._read_firewall(), self._addresses()):
                yield self._without_rules(each)
            elif each.kind == OWNER and self._machine.user(each.number) not in ('', each.subject):
                yield ('the private files of %s (uid %d) would belong to %s on %s: give the user '
                       'one uid on all hosts, or set the label %s' % (
                           each.subject, each.number, self._machine.user(each.number), host,
                           each.overruling))
            elif each.kind == LOCAL_ADDRESS and each.port in self._not_passed_on():
                yield '%s leads to another program on %s: free that port there' % (
                    each.subject, host)

    def _without_rules(self, protected: Dependency) -> str:
        return ('%s lacks the firewall rules that protect %s: add the same rules there, or set the '
                'label %s' % (self._host, protected.subject, protected.overruling))

    def named(self, hosts: Collection[str] = ()) -> dict[str, list[dict[str, str]]]:
        """{workload: [{subject, text}]} of what does not come along in a move, unless that keeps
        the workload on its host. :param hosts: only their workloads, if there are any."""
        rows, passed_on = self._last_pass.view.rows, self._passed_on()
        found = {name: [{'subject': each.subject, 'text': each.text}
                        for each in dependencies.unmet(its, passed_on)
                        if not dependencies.is_pin(each)
                        if each.kind not in (OWNER, *PRIVATE_PORTS)]
                 for name, its in sorted(self._read().items())
                 if name in rows and rows[name].owner and (not hosts or rows[name].owner in hosts)}
        return {name: its for name, its in found.items() if its}

    # -- what is known ----------------------------------------------------------------------------

    def _left_by(self, name: str) -> str:
        """The host that last had a workload without an owner, and removes its entry. Or ''."""
        row = self._last_pass.view.rows.get(name)
        return '' if row is None or row.owner else name.partition('@')[2] or row.previous

    def _is_current(self, name: str) -> bool:
        host = self._members.of(self._left_by(name))
        return host is None or host.state not in (DOWN, LEFT)

    def _known(self) -> dict[str, tuple[Dependency, ...]]:
        return self._read() if self._shared is None else self._shared

    def _read(self) -> dict[str, tuple[Dependency, ...]]:
        value = value_at(self._store, _KEY, _Value)
        self._read_at = self._clock.monotonic()
        self._shared = found = {name: tuple(map(Dependency.from_dict, its))
                                for name, its in value.workloads.items()}
        return found

    def _read_firewall(self) -> Firewall:
        try:
            found, before = self._machine.firewall(), self._firewall
        except NetworkError:
            self._firewall = None
            raise
        # The same object as long as possible, so that nothing is computed again.
        self._firewall = found = before if before is not None and before == found else found
        return found

    def _facts_within(self, age_s: float) -> Facts:
        now, known = self._clock.monotonic(), self._facts
        if known is None or now - known[0] >= age_s:
            found = self._machine.facts()
            # The virtual address is here only for now.
            virtual = self._settings.virtual_ip.partition('/')[0]
            found = replace(found, names=(*found.names, self._host), interfaces={
                name: tuple(each for each in its if each != virtual)
                for name, its in found.interfaces.items()}, ipv6={
                name: rest for name, its in found.ipv6.items()
                if (rest := tuple(each for each in its if each != virtual))})
            self._facts = known = now, known[1] if known and known[1] == found else found
        return known[1]

    def _addresses(self) -> list[str]:
        return [address for each in self._members.hosts() if each.state != LEFT
                for address in (each.address, *of_version(6, each.more_addresses))]
