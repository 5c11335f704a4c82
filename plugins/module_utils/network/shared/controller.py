# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes containers on shared networks reachable from other hosts, by their names and labels.

Every host writes down which containers it has on such networks, and reads the books of the others.
Then it arranges its own gateways and ambassadors (way.py, plan.py, layout.py).
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from contextlib import contextmanager, suppress
from functools import partial
from ipaddress import IPv4Network
from typing import Any

from ...cluster.detector.heartbeats import Heartbeats
from ...cluster.hints.exchange import Hints
from ...cluster.hints.message import WORKLOADS
from ...cluster.host_states import DOWN
from ...cluster.last_pass import LastPass
from ...cluster.load.engine_watch import EngineWatch
from ...cluster.membership import Membership
from ...engine.interface import Engine
from ...errors import EngineError, NetworkError, NoSuchContainer
from ...lib.clock import Clock
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.workers import ForEach, Hurry, Lock
from ...model import HostRow
from ...settings import Settings
from ...workloads.host_files import HostFiles
from ...workloads.workloads import Workloads
from ..kernel.traffic import Traffic
from ..tunnel.controller import Tunnel
from .arrangement import Arrangement
from .bookkeeper import Bookkeeper
from .endpoints import Endpoint
from .helpers import ambassador_name
from .layout import Layout
from .memory import Known, Memory
from .namespaces import Namespaces
from .plan import Ambassador, Book, ambassadors, calls_nobody, conflicts, cut_off
from .way import fleet_address, most_hosts

# Everything is compared again after this time, in case somebody has removed a helper. Earlier while
# an application moves.
_AGAIN_S, _SOON_S = 20.0, 1.0
# Reverse proxies notice a new container after two seconds at most.
NOTICED_S = 2.5
# If a container still runs this long after it was closed for its stop, the stop has failed, and the
# container accepts connections again.
_CLOSED_S = 15.0
# Just after a move, the new copy may not listen yet. Clients repeat refused connections meanwhile.
_START_S = 15.0
# For this time after the start of a replica, helpers that no request needs are left as they are.
_POSTPONED_S = 3.0
# New replicas get this time to start, before the helpers learn that their application has replicas.
_PAUSE_S = 1.0
# An application that has not failed over after this time waits for its data. Connections then fail.
_FAILOVER_S = 60.0


class SharedNetworks:
    """The shared networks of one host. ``traffic``: by application, for those with replicas.
    ``deployed``: {application: its services that are being deployed here}.

    :param books: store.host_values.HostValues of SealedBooks.
    """

    def __init__(self, *, are_replicas_routed: Callable[[], bool], bookkeeper: Bookkeeper,
                 clock: Clock, engine: Engine, engine_watch: EngineWatch, for_each: ForEach,
                 heartbeats: Heartbeats, hints: Hints, host: str, hurry: Hurry, last_pass: LastPass,
                 me: HostRow, members: Membership, namespaces: Namespaces,
                 new_lock: Callable[[], Lock], records: HostFiles, settings: Settings,
                 tunnel: Tunnel, workloads: Workloads) -> None:
        self._are_replicas_routed = are_replicas_routed
        self._clock = clock
        self._engine = engine
        self._engine_watch = engine_watch
        self._for_each = for_each
        self._heartbeats = heartbeats
        self._hints = hints
        self._host = host
        self._hurry = hurry
        self._last_pass = last_pass
        self._members = members
        self._namespaces = namespaces
        self._settings = settings
        self._tunnel = tunnel
        self._books = bookkeeper
        self._arrangement = Arrangement(engine, partial(
            namespaces.apply, port=settings.tunnel_port, address=me.address),
            workloads.address_lock, namespaces.muted)
        # Moves prepare their departure on threads of their own.
        self._lock = new_lock()
        self._memory = Memory(records)
        self.traffic: Mapping[str, Traffic] = {}
        self.deployed: Mapping[str, frozenset[str]] = {}
        # The value of ``deployed`` that the helpers reflect. No services while that is uncertain.
        self._arranged: Mapping[str, frozenset[str]] = {}
        # {container that is about to stop: until when it takes no new connections}
        self._closed: dict[str, float] = {}
        self._starting: set[str] = set()
        self._postponed_until = self._paused_until = 0.0
        self._view: Any = None
        self._seen: tuple[Any, ...] = ()
        self._due = 0.0
        self._problem = ''

    @property
    def number(self) -> int:
        """The number of the last Book, 0 before it."""
        return self._books.mine.number if self._books.mine else 0

    def problems(self) -> list[Problem]:
        """Why containers of other hosts cannot be reached, or an empty list."""
        return [Problem(kinds.SHARED_NETWORK_FAILED, self._problem)] if self._problem else []

    def conflicts(self, application: str, source: str) -> list[str]:
        """Why an application cannot use its shared networks on this host.

        :param source: the host of the application, or its last one.
        """
        books = {**self._books.others(), self._host: self._books.mine or Book()}
        return conflicts(application, source, self._host, books)

    def cut_off(self, application: str, source: str) -> list[str]:
        """Which of its neighbours an application would lose on this host. Arguments as above."""
        return cut_off(application, source, self._tunnel.blocked(), self._books.others())

    def spread(self, traffic: Mapping[str, Traffic], is_urgent: bool) -> None:
        """Set ``traffic``. :param is_urgent: false if it redirects no connection."""
        self._paused_until = 0.0 if is_urgent else self._clock.monotonic() + _PAUSE_S
        self.traffic = traffic
        self._hurry('shared networks')

    def stand_in(self, application: str, services: Collection[str]) -> None:
        """Let ambassadors keep the names and labels of these services while Compose replaces their
        containers, until it is called without services. Only one thread at a time may call it."""
        if frozenset(services) != self.deployed.get(application, frozenset()):
            # The last call may be half done, so a return to the former services also takes time.
            self._arranged = {**self._arranged, application: frozenset()}
        wanted = {**self.deployed, application: frozenset(services)}
        self.deployed = {name: each for name, each in wanted.items() if each}
        if not self.is_arranged(application):
            self._hurry('shared networks')

    def is_arranged(self, application: str) -> bool:
        """Whether the last call of ``stand_in`` has taken effect."""
        return self._arranged.get(application) == self.deployed.get(application)

    def endpoints(self, application: str, services: Collection[str]) -> dict[str, Endpoint]:
        """{fleet address: endpoint} of these services on this host. Reads nothing."""
        mine, fleet_range = self._books.mine or Book(), IPv4Network(self._settings.tunnel_range)
        return {fleet_address(fleet_range, mine.host_number, each.number): each
                for each in mine.endpoints if each.number and each.is_in({application: services})}

    def fixed_addresses(self) -> set[str]:
        """The addresses that users have chosen for containers of any host. Reads nothing."""
        return {each.fixed for book in self._books.known() for each in book.endpoints if each.fixed}

    def run(self) -> None:
        """Do what has to be done after a change. Raises as the store and the engine do."""
        now = self._clock.monotonic()
        if not self._knows_fleet() or self._engine_watch.silent_s():
            return
        if self._starting or now < self._paused_until:
            return
        # The view is a new one whenever workloads or containers have changed.
        view, seen = self._last_pass.view, ([row.address for row in self._members.hosts()], {
            host: each.number for host, each in self._books.others().items()}, self._down(),
            self.traffic, self._tunnel.mtu, now < self._postponed_until)
        if view is not self._view or seen != self._seen or now >= self._due or (
                self._arranged != self.deployed):
            with self._lock:
                self._due = now + (_SOON_S if self._change() else _AGAIN_S)
            self._view, self._seen = view, seen

    def _knows_fleet(self) -> bool:
        """False while the watcher starts. A change would then remove the helpers for other hosts,
        or reset the connections to replicas."""
        if self._last_pass.last_run_at is None or not self._members.hosts():
            return False
        return self._heartbeats.heartbeat_of(self._host) is not None and self._are_replicas_routed()

    @contextmanager
    def starting(self, application: str, may_be_first: bool) -> Iterator[Callable[[], None]]:
        """Wraps the creation and start of a replica. Call the yielded function between the two.

        Helpers take seconds to create. If the replica does not need them for its start, they are
        created afterwards, while it becomes healthy. Raises as ``run`` does.

        :param may_be_first: whether the replica may start before the helpers.
        """
        if not may_be_first or not calls_nobody(application, self._books.others().values()):
            yield partial(self.arrive, application)
            return
        self._starting.add(application)
        try:
            yield lambda: None
        finally:
            self._postponed_until = self._clock.monotonic() + _POSTPONED_S
            self._starting.discard(application)
        self.arrive(application)

    def arrive(self, application: str) -> None:
        """Let the new containers of an application find those of other hosts from their start.
        Raises as ``run`` does."""
        if self._knows_fleet() and any(
                each.application == application
                for book in self._books.others().values() for each in book.endpoints):
            with self._lock:
                if self._change():
                    self._due = 0.0

    def concerns(self, application: str) -> bool:
        """Whether an application uses shared networks on any host. Reads nothing."""
        return any(each.application == application
                   for book in self._books.known() for each in book.endpoints)

    def announce_owner(self, application: str) -> None:
        """Ask all hosts to read the row of an application that now belongs to this one. Otherwise
        its ambassadors would let the clients wait until the move has ended."""
        if any(each.application == application for each in (self._books.mine or Book()).endpoints):
            self._hints.broadcast(WORKLOADS)

    def leave(self, application: str) -> None:
        """Prepare the stop of an application that moves away from this host.

        Its clients here find its ambassadors before it stops. Then it takes no new connections: the
        clients try again until its new copy answers. Raises as ``run`` does.
        """
        with self._lock:
            leaving = [each for each in (self._books.mine or Book()).endpoints
                       if each.application == application and each.running]
            if not leaving:
                return
            before = self._memory.known
            self._memory.replace({**before, **{
                each.key: before.get(each.key, Known()).after('', 1) for each in leaving}})
            self._change()
            found = [each for each in leaving if each.key in self._memory.known]
        if any(each.key not in before or not before[each.key].ambassadors for each in found):
            self._namespaces.wait(NOTICED_S)
        with self._lock:
            until = self._clock.monotonic() + _CLOSED_S
            self._closed.update((each.container, until) for each in leaving)
            self._change()
        self.end_unused({each.container for each in leaving})

    def end_unused(self, containers: Iterable[str]) -> None:
        """End the connections that would only delay the stop of containers (unused.py).

        :param containers: names or ids. Raises as the engine does.
        """
        def end(container: str) -> None:
            # A failure here only delays the stop.
            with suppress(NoSuchContainer, NetworkError):
                found = self._engine.inspect(container)
                mode = found['HostConfig'].get('NetworkMode') or ''
                # With these modes, it would find the connections of other programs.
                if found['State']['Pid'] and mode != 'host' and not mode.startswith('container:'):
                    self._namespaces.end_unused(found['State']['Pid'])

        self._for_each(end, sorted(containers))

    def left(self, application: str) -> None:
        """Keep the addresses of an application that has stopped, before a new version gets them.

        Raises as ``run`` does.
        """
        with self._lock:
            if self._closed:
                for each in (self._books.mine or Book()).endpoints:
                    if each.application == application:
                        self._closed.pop(each.container, None)
                self._change()

    def _change(self) -> bool:
        """Bring everything up to date. Returns whether that has to be repeated soon."""
        host, traffic, deployed = self._host, self.traffic, self.deployed
        self._dismiss(deployed)
        fleet_range = IPv4Network(self._settings.tunnel_range)
        # After a change to a smaller range, a host may not have its new number yet.
        others = {name: book for name, book in self._books.others().items()
                  if book.host_number < most_hosts(fleet_range) and self._settings.tunnel_port}
        mine, containers = self._books.write(others, deployed)
        rows, books = self._last_pass.view.rows, {**others, host: mine}
        before = {each.key: Known(ambassadors=0) for each in mine.endpoints if each.is_in(deployed)}
        before.update(self._memory.known)
        found = ambassadors(
            host, books, lambda name: rows[name].owner if name in rows else '',
            {*before, *(each.key for each in mine.endpoints if each.application in traffic)})
        now = self._clock.monotonic()
        is_early = now < self._postponed_until
        if is_early:
            found = [each for each in found
                     if each.endpoint.key in before or not each.endpoint.is_only_client]
        self._closed = {name: until for name, until in self._closed.items() if now < until}
        moving = {each.application for each in (*mine.endpoints, *(one.endpoint for one in found))
                  if self._is_moving(rows.get(each.application))}
        layout = Layout(host, fleet_range, books, containers, self._closed, moving,
                        frozenset(self._down()), traffic, deployed)
        known = {each.endpoint.key: layout.known(each, before.get(each.endpoint.key, Known()))
                 for each in found}
        self._memory.replace(known if is_early else {key: known[key].trimmed() for key in known})
        try:
            is_cut = self._arrange(layout, found)
            self._problem = ''
        except (EngineError, NetworkError) as exc:
            self._problem = 'containers of other hosts cannot be reached by name: %s' % exc
            is_cut = True
        if not is_cut:
            self._arranged = deployed
        return is_cut or bool(self._closed) or any(
            each.endpoint.application in moving for each in found)

    def _dismiss(self, deployed: Mapping[str, frozenset[str]]) -> None:
        """Remove the ambassadors that only a deployment has needed. Clients may remember their
        addresses, so keepers take these next."""
        for each in (self._books.mine or Book()).endpoints:
            known = self._memory.known.get(each.key, Known())
            if known.ambassadors or each.is_in(deployed) or each.application not in self._arranged:
                continue
            for helper in self._engine.helpers():
                if helper.name == ambassador_name(each):
                    self._memory.replace({**self._memory.known, each.key: known.after(
                        helper.addresses.get(each.network, ''), 0)})
                    self._arrangement.remove(helper.id)

    def _arrange(self, layout: Layout, found: list[Ambassador]) -> bool:
        """Change the helpers of this host. Returns as Arrangement.change."""
        peers = sorted(row.address for row in self._members.hosts()
                       if row.host in layout.books and row.host != layout.host)
        networks = layout.connected(
            each for each in found if self._memory.known[each.endpoint.key].ambassadors)
        wanted = [layout.gateway(each, peers, self._tunnel.mtu) for each in networks]
        # First what is about to leave this host, then databases and the like.
        for each in sorted(found, key=lambda one: (
                one.host != layout.host, one.endpoint.is_routed)):
            wanted.extend(layout.ambassadors(each, self._memory.known[each.endpoint.key]))
        return self._arrangement.change(wanted, layout.receivers(networks), layout.reserved)

    def _is_moving(self, row: Any) -> bool:
        """Whether the clients of a workload have to try again: it moves, has just moved, or its
        host has just failed."""
        if row is None:
            return False
        now = self._clock.wall()
        arrived_s, down_at = (now - row.moved_at) / 1000, self._down().get(row.owner)
        fails_over = down_at is not None and abs(now - down_at) / 1000 < _FAILOVER_S
        return bool(row.move) or fails_over or 0 <= arrived_s < _START_S

    def _down(self) -> dict[str, int]:
        """{host that is down: since when, in milliseconds}."""
        return {row.host: row.since_at for row in self._members.hosts() if row.state == DOWN}
