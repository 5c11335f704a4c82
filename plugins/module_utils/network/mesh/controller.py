# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the packet filter of this host in line with the rows of the workloads, so that a published port answers on every host.

Moves report at once which host has their workload. The old host passes connections on to the new one, so the others may learn of it later.
"""
from __future__ import annotations

import contextlib
import math
import threading
from collections.abc import Callable
from dataclasses import dataclass, replace

from ...cluster.host_states import DOWN
from ...cluster.last_pass import LastPass
from ...cluster.membership import Membership
from ...engine.create_request import ports_of
from ...engine.interface import Engine
from ...engine.layer import NEVER, ns_of
from ...errors import EngineUnavailable, FilesError, NetworkError, NoSuchContainer, StoreError
from ...lib.clock import Clock
from ...lib.files.record import Record
from ...lib.notes import Notes
from ...model import HostRow, WorkloadRow
from ...names import LABEL_MOVE, UP, application_of, container_of, is_one_off, workload_of
from ...settings import Settings
from ...workloads.host_files import HostFiles
from ...workloads.workloads import Workloads
from ..surroundings.controller import Surroundings
from .port_table import PROGRAM, PortTable
from .port_users import LOOPBACK, Use, key_of, next_uses
from .routes import USER, claims, routes
from .ruleset import ruleset

# The table is written again even if it should be there, because another program may have flushed it. Also renews held connections (ruleset.HOLD_S).
_AGAIN_S = 20.0
_IDLE_S, _BUSY_S = 1.0, 0.2
# The last report of a move counts for so long. A workload that accepts no connections by then refuses them.
_REPORT_S = 15.0
# How long a failover takes at most.
_FAILOVER_S = 60.0
# A container that had ended so long before the fleet first saw it has no clients any more.
_FORGOTTEN_MS = 7 * 86400 * 1000


@dataclass(frozen=True)
class _Report:
    """What a move said about its workload. ``stops``: it is about to stop on this host.

    ``held``: ports whose connections wait, because the workload does not accept them yet.
    """
    row: WorkloadRow
    stops: bool
    held: tuple = ()


class Mesh:
    """The routes of this host. Its methods may be called from every thread, and raise as store, engine and Netfilter do.

    :param netfilter: network.mesh.netfilter.Netfilter.
    """

    def __init__(self, netfilter, *, are_replicas_routed: Callable[[], bool], clock: Clock, engine: Engine, host: str, last_pass: LastPass, me: HostRow,
                 members: Membership, records: HostFiles, settings: Settings, surroundings: Surroundings, unreached: Callable[[], set],
                 table: PortTable, workloads: Workloads):
        self.table = table
        self._are_replicas_routed = are_replicas_routed
        self._clock = clock
        self._engine = engine
        self._host = host
        self._last_pass = last_pass
        self._members = members
        self._settings = settings
        self._surroundings = surroundings
        self._unreached = unreached
        self._workloads = workloads
        self._netfilter = netfilter
        # Held while the table is written, so that a move never waits for a look at Docker or at other programs.
        self._lock = threading.Lock()
        # {name of a workload: its last _Report}, and when it was last repeated
        self._reports, self._repeated = {}, Notes()
        # The Use of each port by containers, whose users survive the watcher. {id of a stopped container: as from _bindings_of}, and {port: users}.
        self._last_users = Record(records, 'port-users')
        self._uses = {port: Use(user) for port, user in self._last_users.entries().get('users', {}).items()}
        self._bindings, self._stopped = {}, {}
        # Ports that belong to containers at the loopback addresses.
        self._kept = frozenset()
        # All (application, port) that were published when the table got the protected ones.
        self._judged = None
        # (application, port) that are passed on only for members and private addresses.
        self.private = frozenset()
        self._configured = (me.address, *me.more_addresses, *([settings.virtual_ip] if settings.virtual_ip else []))
        # Addresses of this host, and ports of programs that listen only at its loopback addresses.
        self._addresses, self._own = self._configured, frozenset()
        # {port on which a program listens: since when}
        self._programs = {}
        # The published ports and the networks at the last search for such programs.
        self._concerned = None
        self._view = None
        self._traffic = {}
        self._applied = None
        # The targets of the last table that was wanted, and the UDP ports whose flows may still lead to a former one.
        self._targets, self._stale_flows = None, set()
        self._due = self._looked = 0.0
        # Hosts that are down, and when this set last changed.
        self._down, self._down_at = frozenset(), 0.0

    def run(self):
        """Write the table if it has to change, and every 20 seconds. Returns the seconds until the next run."""
        last_pass = self._last_pass
        if last_pass.last_run_at is None and not last_pass.view.rows or not self._members.hosts() or not self._are_replicas_routed():
            # The table of the watcher before this one is better than one without workloads, their replicas or the addresses of their hosts.
            return _BUSY_S
        now = self._clock.monotonic()
        self._follow_failover()
        due = now >= self._due
        if due:
            self._netfilter.accept_forwarded(self._settings.tunnel_range)
        # The view is a new one whenever workloads or containers have changed.
        if due or now - self._looked >= _IDLE_S and self._last_pass.view is not self._view:
            view, self._looked = self._last_pass.view, now
            self._find_protected(view, due)
            try:
                self._find_taken(view, due)
            finally:
                # Not earlier: other threads would write a table without the addresses of this host, or with a port that a program uses.
                self._view = view
        # A workload that was about to stop runs again if the ring went out of reach.
        closed = {name: (each, self._closed(each.row)) for name, each in list(self._reports.items())
                  if (now - self._repeated.get(name, now) >= _REPORT_S if each.stops else each.held)}
        with self._lock:
            for name, (report, ports) in closed.items():
                if self._reports[name] is report:
                    self._reports[name] = replace(report, held=ports)
            self._reports = {name: each for name, each in self._reports.items() if each.stops or now - self._repeated.get(name, now) < _REPORT_S}
            self._repeated.retain(self._reports)
            self._apply(again=due)
        if due:
            self._due = now + _AGAIN_S
        return _BUSY_S if self._reports else _IDLE_S

    def _lost(self, hosts):
        """Names of those HostRows whose workloads may start elsewhere now. Their connections wait."""
        down, now = frozenset(each.host for each in hosts if each.state == DOWN), self._clock.monotonic()
        if down != self._down:
            self._down_at, self._down = now, down
        return down if now - self._down_at < _FAILOVER_S else frozenset()

    def _follow_failover(self):
        """Read the workloads' rows often while hosts that are down have some, because others start them now."""
        lost = self._lost(self._members.hosts())
        if any(row.owner in lost for row in self._last_pass.view.rows.values() if row.ports):
            self._last_pass.dirty = True

    def hold(self, row):
        """Let new connections to a workload wait, because it is about to stop on this host for a move. They wait until ``update`` is called."""
        self._report(row, True)

    def update(self, row):
        """Use a row that a move has read or is about to write. If it names this host, connections wait until the workload accepts them.

        :param row: WorkloadRow or None.
        """
        self._report(row, False)

    def started(self, name):
        """A move has started its workload on this host. Let the connections go on that it accepts already, without waiting for the next run."""
        report = self._reports.get(name)
        if report is None or report.stops or not report.held:
            return
        held = self._closed(report.row)
        # The next run reports an error.
        with self._lock, contextlib.suppress(NetworkError):
            if self._reports.get(name) is report:
                self._reports[name] = replace(report, held=held)
                self._apply()

    def spread(self, traffic):
        """Use {application with replicas: its network.kernel.traffic.Traffic} from now on."""
        # The next run reports an error.
        with self._lock, contextlib.suppress(NetworkError):
            self._traffic = traffic
            if self._view is not None:
                self._apply()

    def listens(self, ident):
        """Whether each container of a workload that publishes TCP ports accepts connections at one of them."""
        found = [each for port, each in self._endpoints(ident).items() if port.endswith('/tcp')]
        return {address for address, _port in found} == {address for address, port in found if self._netfilter.accepts(address, port)}

    def wait_for_clients(self, ident, limit_s):
        """Wait until no client is connected to a copy on this host any more, but not longer than ``limit_s``: some connections never end."""
        with contextlib.suppress(NetworkError):
            self._netfilter.wait_until_closed({address for address, _port in self._endpoints(ident).values()}, limit_s)

    def is_started(self):
        """Whether this host has looked for published ports and for other users of them since the watcher started."""
        return self._view is not None

    def programs(self):
        """Ports that other programs than Docker use on this host."""
        return sorted(port for port, user in self.table.taken.items() if user == PROGRAM)

    def has_address(self, address):
        """Whether a port can be published on an address of this host. The virtual address of the fleet comes when its host fails."""
        return address == self._settings.virtual_ip.partition('/')[0] or self._netfilter.has_address(address)

    def kept_from(self, name):
        """{``address:port/protocol``: its user} of the ports that belong to stopped containers of other applications than that of this workload."""
        return {port if port.startswith(LOOPBACK) else '0.0.0.0:%s' % port: use.user for port, use in self._uses.items()
                if use.user in self._stopped.get(port, ()) and use.user not in (USER % application_of(name), 'container %s' % name)}

    def conflicts(self):
        """A sentence about each port that this host does not pass on, because something else uses it here."""
        return ['port %s of %s on %s does not answer here: %s' % (port, row.name, row.owner, problem) for port, row, problem in self.table.ports() if problem]

    def _report(self, row, stops):
        if row is None or not row.ports:
            return
        if self._view is None:
            # The move must not go on before its connections can be passed on.
            raise NetworkError('The watcher has just started and does not know the published ports yet', 'It tries again by itself.')
        self._repeated.put(row.name, self._clock.monotonic())
        last = self._reports.get(row.name)
        if last is not None and (replace(last.row, nonce=row.nonce), last.stops) == (row, stops):
            return
        # A copy that the move has not stopped keeps its clients, even if this host cannot connect to it.
        starts = row.move_to == self._host or last is not None and bool(last.held)
        held = row.ports if stops else self._closed(row, starts)
        with self._lock:
            self._reports[row.name] = _Report(row, stops, held)
            known = self._view.rows.get(row.name)
            if last is None and known is not None and known.owner == row.owner != self._host and known.ports == row.ports:
                # No route changes. A failover must not wait for the changes that the loss of its host causes.
                return
            # The move goes on without it, and the next run reports the error.
            with contextlib.suppress(NetworkError):
                self._apply()

    def _find_protected(self, view, due):
        """An owner records its firewall rules before it claims a port, so this read after that of the rows cannot miss them."""
        pairs = _pairs(view.rows.values())
        if due or pairs != self._judged:
            try:
                protected = self._surroundings.closed_ports()
            except StoreError:
                if self._judged is None:
                    raise
                # Routes stay while the ring is out of reach. New ports wait.
                return
            with self._lock:
                self.table.protected, self.private, self._judged = protected, self._surroundings.private_ports(), pairs
        else:
            # A deployment may put a database behind a port that is already passed on. This reads nothing from the ring.
            self.private = self._surroundings.private_ports()

    def _find_users(self, view, listed, now):
        """Update the Uses. :param listed: the Summaries of all containers."""
        managed = {*(application_of(each.name) for each in view.managed), *self._workloads.replicated}
        running, stopped, ended, bindings = {}, {}, {}, {}
        for each in listed:
            name = workload_of(container_of(each.name, each.id), each.labels)
            # The new copy of a move runs before it is in the view.
            is_copy = name in managed or LABEL_MOVE in each.labels or container_of(each.name, each.id) != each.name
            user = USER % name if is_copy else 'container %s' % each.name
            running.update((key_of(binding), user) for binding in each.bindings if each.state in UP)
            # Docker answers no inspection while a move starts its container.
            is_new = each.state == 'created' and LABEL_MOVE in each.labels
            if each.state not in ('running', 'paused') and not is_new and not is_one_off(each.labels):
                # Docker lists no ports for them. A container that is gone or locked is asked again at the next look.
                with contextlib.suppress(NoSuchContainer, EngineUnavailable):
                    bindings[each.id] = self._bindings.get(each.id) or _bindings_of(self._engine.inspect(each.id))
            ports, at = bindings.get(each.id, ((), math.inf))
            ended[user] = max(at, ended.get(user, 0))
            for port in ports:
                stopped.setdefault(port, set()).add(user)
        claimed = {key: USER % application_of(row.name) for port, row in claims(view.rows.values()).items() for key in (port, LOOPBACK + port)}
        forgotten = {user for user, at in ended.items() if self._clock.wall() - at > _FORGOTTEN_MS}
        self._uses, self._bindings, self._stopped = next_uses(self._uses, running, stopped, ended, claimed, now, forgotten), bindings, stopped
        self._kept = frozenset(port[len(LOOPBACK):] for port, use in self._uses.items() if port.startswith(LOOPBACK) and use.rival)
        # A full disk must not stop the routes. The next look tries again.
        with contextlib.suppress(FilesError):
            if self._uses or self._last_users.entries():
                self._last_users.put('users', {port: use.user for port, use in self._uses.items()})

    def _find_taken(self, view, due):
        settings, now = self._settings, self._clock.monotonic()
        own = (settings.ssh_port, settings.storage_port, settings.native_port, settings.guard_port, settings.metrics_port)
        try:
            listed = self._engine.containers()
            self._find_users(view, listed, now)
            containers = {port for each in listed if each.state in UP for port in each.ports}
        except EngineUnavailable:
            # Its containers may still use their ports.
            listed, containers = (), set(self._uses)
        # This runs three programs. A move changes the view every second, but brings no new port.
        concerned = {port for row in view.rows.values() if row.owner for port in row.ports}, {name for each in listed for name in each.networks}
        if due or concerned != self._concerned or not concerned[0].isdisjoint(self._programs) or not any(row.move for row in view.rows.values()):
            listening = self._netfilter.listening()
            self._own = frozenset(port for port, only_here in listening.items() if only_here)
            self._addresses = tuple(dict.fromkeys((*self._configured, *self._netfilter.addresses())))
            self._programs = {port: self._programs.get(port, now) for port in set(listening) - self._own - containers}
            self._concerned = concerned
        # Docker listens on a port some seconds before it lists the container as running. That must not end a route.
        certain = [port for port, since in self._programs.items()
                   if now - since >= _AGAIN_S or not self._applied or port not in _targets(self._applied[0])]
        self.table.taken = {**{port: use.user for port, use in self._uses.items()}, **dict.fromkeys(certain, PROGRAM),
                            **{'%d/tcp' % port: PROGRAM for port in own}}

    def _closed(self, row, starts=True):
        """Ports of a workload of this host that do not accept connections. :param starts: whether running containers may not listen yet."""
        if row.owner != self._host:
            return ()
        endpoints = self._endpoints(row.instance)
        return tuple(port for port in row.ports
                     if port not in endpoints or starts and port.endswith('/tcp') and not self._netfilter.accepts(*endpoints[port]))

    def _endpoints(self, ident):
        """{published port: (address of its container, port there)} of the running containers of a workload."""
        found, containers = {}, ()
        with contextlib.suppress(NoSuchContainer, EngineUnavailable):
            # Docker answers no inspection while a container starts. The clients of workloads that are ready would wait for that.
            containers = [self._engine.inspect(each.id) for each in self._workloads.find(ident).containers if each.state in UP]
        for each in containers:
            settings = each.get('NetworkSettings') or {}
            address = next((one['IPAddress'] for one in (settings.get('Networks') or {}).values() if one.get('IPAddress')), '')
            for inner, bindings in (settings.get('Ports') or {}).items() if address else ():
                number, _slash, protocol = inner.partition('/')
                found.update({'%s/%s' % (binding['HostPort'], protocol): (address, int(number)) for binding in bindings or ()})
        return found

    def _apply(self, again=False):
        """Write the table if it differs from the last one, or ``again``."""
        hosts = self._members.hosts()
        # Of the last look at the ports in use. A newer view may have a port that a program of this host uses.
        rows = {**self._view.rows, **{name: each.row for name, each in self._reports.items()}}
        shown = [row for row in rows.values() if row.ports] if self._settings.mesh_sources else []
        others = {each.host: (each.address, *each.more_addresses) for each in hosts if each.host != self._host}
        found = routes(shown, self._host, self.table.taken, {port for each in self._reports.values() for port in each.held}, self._lost(hosts), self._traffic,
                       {*self.table.protected, *_pairs(shown) - self._judged}, self.private, self._unreached())
        down = {address for each in hosts if each.state == DOWN for address in others.get(each.host, ())}
        before, wanted = self._applied, (found, down, others, self._addresses, self._own | self._kept)
        if wanted == before and not again:
            self._netfilter.release(found.held)
            return
        # Flows to a former target are remembered until they have ended, because each command may fail.
        former = _targets(found) if self._targets is None else self._targets
        self._stale_flows.update(port for port, _to in _targets(found).items() ^ former.items() if port.endswith('/udp'))
        self._targets = _targets(found)
        # Unknown until the commands have succeeded.
        self._applied = None
        self._netfilter.load(ruleset(found, self._addresses, others, self._settings.mesh_sources, wanted[-1], bool(self._settings.tunnel_port)))
        self._netfilter.release(found.held)
        # Each search passes all connections of the kernel, and a failover changes the table for each of its workloads.
        ended = set() if again or before is None else before[1].difference(*(others.get(host, ()) for host in _reached(before[0])))
        for address in down - ended:
            self._netfilter.end_connections(address)
        for port in sorted(self._stale_flows):
            self._netfilter.forget_datagrams(port)
            self._stale_flows.discard(port)
        self._applied = wanted


def _bindings_of(inspected):
    """(the keys of the ports of a stopped container, the wall-clock millisecond at which it has ended or was created)."""
    ended = inspected['State'].get('FinishedAt', NEVER)
    return set(map(key_of, ports_of({'config': inspected}))), ns_of(inspected['Created'] if ended == NEVER else ended) // 10 ** 6


def _pairs(rows):
    """(application, port) of all ports in these rows."""
    return {(application_of(row.name), port) for row in rows if row.owner for port in row.ports}


def _reached(found):
    """The hosts to which Routes pass on new connections."""
    hosts = {**{port: (host,) for port, host in found.to.items()}, **found.spread}
    return {host for port in hosts.keys() - found.held for host in hosts[port]}


def _targets(found):
    """{port that Routes pass on: where to}."""
    return {**found.to, **found.spread}
