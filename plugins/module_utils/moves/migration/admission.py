# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether this host admits a workload that is to move here, and reserves resources for the admitted ones."""
from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace

from ...cluster.scheduler.cooldown import ASKED, DOWN
from ...cluster.scheduler.host_view import CALM_BELOW
from ...cluster.protocol import FleetProtocol
from ...cluster.record import revised
from ...cluster.scheduler.placement_labels import priority
from ...engine.images import ref_of
from ...engine.interface import Engine, architecture_of
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...model import FAILOVER, HostLoad
from ...names import LABEL_MOVE, UP, container_of, has_leftover_name, workload_of
from ...network.mesh.controller import Mesh
from ...network.shared.controller import SharedNetworks
from ...network.surroundings.controller import Surroundings
from ...settings import Settings
from ...store.recent_rows import RecentRows
from ...workloads.workloads import Workloads

# States of containers that do not run.
DOWN_STATES = frozenset(('created', 'exited', 'dead'))


class Admission:
    """This host's resources, and what is reserved for workloads that are moving here."""

    def __init__(self, *, clock: Clock, engine: Engine, free_disk: Callable[[], int], host: str, host_load: Callable[[], HostLoad], mesh: Mesh,
                 settings: Settings, shared_networks: SharedNetworks, store: RecentRows, surroundings: Surroundings, workloads: Workloads,
                 protocol: FleetProtocol):
        self._protocol = protocol
        self._clock = clock
        self._free_disk = free_disk
        self._host = host
        self._host_load = host_load
        self._mesh = mesh
        self._settings = settings
        self._shared_networks = shared_networks
        self._store = store
        self._surroundings = surroundings
        self.engine, self.workloads = engine, workloads
        # {id of an open move: (cores, bytes)}
        self._reserved = {}
        # {id of a move: (when its workload began to run here, (cores, bytes))}
        self._arrived = Notes()

    def reserve(self, plan):
        """Reserve what the workload of an admitted MovePlan needs."""
        self._reserved[plan.id] = (plan.cpu, plan.memory)

    def arrived(self, ident):
        """Keep the reservation of a finished move until its workload shows in this host's load."""
        if ident in self._reserved:
            self._arrived.put(ident, (self._clock.monotonic(), self._reserved[ident]))

    def release(self, ident):
        """Drop the reservation of a move that has ended."""
        self._reserved.pop(ident, None)

    def capacity(self, leftovers, move='', listed=None):
        """This host's Capacity. The names of the Workloads ``leftovers``, and of those that were prepared for the move with this id, count as free.

        :param listed: all Workloads of this host, if the caller has just listed them.
        """
        load = self._host_load()
        listed = self.workloads.list() if listed is None else listed
        ports = {'0.0.0.0:%s' % port: 'another program' for port in self._mesh.programs()}
        staying = [each for each in listed if each not in leftovers and each.labels.get(LABEL_MOVE) != move]
        reserved = self._all_reserved()
        ports.update((port, 'container %s' % each.name) for workload in listed for each in workload.containers if each.state in UP for port in each.bindings)
        return Capacity(
            host=self._host, architecture=architecture_of(self.engine),
            names=frozenset(each.name for workload in staying for each in (workload, *workload.containers)), ports=ports,
            cpu_used=load.cpu_used + sum(cpu for cpu, _memory in reserved), cpu_capacity=load.cpu_capacity,
            memory_free=load.memory_free - sum(memory for _cpu, memory in reserved), disk_free=self._free_disk(),
            disk_reserve=self._settings.disk_reserve)

    def _all_reserved(self):
        """(cores, bytes) of each admitted workload that does not show in this host's load yet."""
        now, shows_s = self._clock.monotonic(), 2 * self._settings.sample_s
        arrived = {ident: need for ident, (at, need) in self._arrived.all().items() if now - at < shows_s}
        self._arrived.retain(arrived)
        return [*self._reserved.values(), *arrived.values()]

    def reasons_against(self, plan, request, leftovers, listed=None, missing=None, coming=()):
        """Why this host cannot take a workload now. Rehearsals of failovers ask here too, so it changes nothing.

        :param request: the creation request of the workload. :param leftovers: its leftover copies on this host. :param listed: as for ``capacity``.
        :param missing: the result of ``missing_images``, if the caller has it. :param coming: those of them that are being copied here.
        """
        found = [*reasons_to_decline(plan, self.capacity(leftovers, plan.id, listed)), *self.workloads.conflicts(request, plan.mode == FAILOVER),
                 *self._shared_networks.conflicts(plan.name, plan.source), *self._surroundings.conflicts(plan.name, plan.mode == FAILOVER, not plan.id)]
        found.extend(filter(None, [self._protocol.reason()]))
        found.extend('port %s on %s belongs to %s, which is stopped: publish another port' % (port, self._host, user)
                     for port, user in sorted(_clashes(plan.ports, self._mesh.kept_from(plan.name))))
        # In a failover, the application is down and has nothing to lose.
        if plan.mode != FAILOVER:
            found.extend((*self._shared_networks.cut_off(plan.name, plan.source), *self.workloads.taken_tags(request, plan.images)))
        found.extend('%s has no address %s, on which a port is published: publish it on all addresses' % (self._host, address)
                     for address in sorted({port.rpartition(':')[0] for port in plan.ports}) if not self._mesh.has_address(address))
        missing = self.missing_images(plan) if missing is None else missing
        return found + ['image %s is not on %s, and no registry has it: %s' % (
            name, self._host, '%s has not sent it yet' % plan.source if name in coming else 'load it there') for name in missing]

    def missing_images(self, plan):
        """Names of the images that a failover would lack. Nobody can send an image while its host is down."""
        if plan.mode != FAILOVER or plan.source_lives:
            return []
        return [name for name, image in sorted(plan.images.items()) if not image['digest'] and not ref_of(self.engine, name, image['id'], image['layers'])]

    def renamed_leftovers(self, plan):
        """The stopped leftover copies of a workload that were renamed to make room for a move."""
        return [each for each in self.workloads.list()
                if has_leftover_name(each.name, each.id) and container_of(each.name, each.id) == plan.name and each.state in DOWN_STATES]

    def leftover_copies(self, name, instance):
        """Stopped copies of a workload that remain from an earlier epoch in which this host owned it. :param instance: the id of the current copy."""
        found = [each for each in self.workloads.list() if each.name == name and each.id != instance and each.state in DOWN_STATES]
        # Most hosts have none, and need not read the table.
        known = {each.instance for each in self._store.placements(self._host) if each.name == name} if found else ()
        return [each for each in found if each.id in known]

    def deployed_copy(self, plan):
        """The stopped containers here with which a user has deployed the version that a move brings, as a list of at most one Workload."""
        ident = plan.replacement.get('deployed')
        return [each for each in self.workloads.list() if each.id == ident and each.state in DOWN_STATES] if ident else []

    def as_new_version(self, plan, row):
        """The WorkloadRow after a move. If it has brought another version, that counts as a deployment."""
        if not plan.replacement or row.owner != self._host:
            return row
        found = next((each for each in self.workloads.list() if each.id == row.instance), None)
        row = revised(replace(row, spec_hash=plan.spec_hash), True)
        return row if found is None else replace(row, image=found.image, priority=priority(found.labels))


@dataclass(frozen=True)
class Capacity:
    """The target's resources, and the names and ports in use. ``cpu_used`` (cores) and ``memory_free`` (bytes) take reservations into account.

    ``ports``: {``address:port/protocol``: what uses it}.
    """
    host: str = ''
    architecture: str = ''
    names: frozenset = frozenset()
    ports: dict = field(default_factory=dict)
    memory_free: int = 0
    disk_free: int = 0
    disk_reserve: int = 0
    cpu_used: float = 0.0
    cpu_capacity: float = 0.0


def reasons_to_decline(plan, here):
    """Why the target declines a MovePlan, given its Capacity. Empty if it admits the workload. Pure."""
    found = []
    for name, image in sorted(plan.images.items()):
        if image['architecture'] and here.architecture and image['architecture'] != here.architecture:
            found.append('the image %s is for %s, this host is %s' % (name, image['architecture'], here.architecture))
    found.extend('a container named %s already exists here' % name for name in sorted(here.names.intersection((plan.name, *plan.containers))))
    found.extend('port %s is taken on %s by %s' % (port, here.host, name) for port, name in sorted(_clashes(plan.ports, here.ports)))
    if plan.memory and here.memory_free < plan.memory:
        found.append('it needs %d MiB of memory, %d MiB are free and not reserved' % (plan.memory >> 20, here.memory_free >> 20))
    after = (here.cpu_used + plan.cpu) / here.cpu_capacity if here.cpu_capacity else 0.0
    if plan.trigger not in (ASKED, DOWN) and after >= CALM_BELOW:
        # The sources checked this too, but two of them that choose this host at the same moment do not know of each other's move.
        found.append('its CPU utilisation would rise to %d %%, the limit is %d %%' % (round(after * 100), round(CALM_BELOW * 100)))
    size = plan.data_size + sum(image['size'] for image in plan.images.values())
    if size + here.disk_reserve > here.disk_free:
        found.append('its images and data need %d MiB of disk, %d MiB are free above the reserve' % (
            size >> 20, max(0, here.disk_free - here.disk_reserve) >> 20))
    return tuple(found)


def has_namesakes(plan, listed):
    """Whether any of these Workloads has containers of a move's workload that were not prepared for the move."""
    return any(workload_of(each.name, each.labels) == plan.name and each.labels.get(LABEL_MOVE) != plan.id
               for workload in listed for each in workload.containers)


def is_prepared(plan, listed):
    """Whether all containers of a move are among these Workloads."""
    return any(each.labels.get(LABEL_MOVE) == plan.id and len(each.containers) == len(plan.containers) for each in listed)


def _clashes(wanted, taken):
    """(port, its user) for each of the ports ``wanted`` that is in use, at the same address or at all addresses."""
    for port in wanted:
        address, _colon, rest = port.rpartition(':')
        for other, name in taken.items():
            other_address, _colon, other_rest = other.rpartition(':')
            if rest == other_rest and (address == other_address or '0.0.0.0' in (address, other_address)):
                yield rest, name
                break
