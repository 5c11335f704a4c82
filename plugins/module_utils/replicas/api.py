# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The methods that scale an application, show its replicas, and lend one to "ringfleet compose"."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ..cluster.locks.lock import lock_of
from ..cluster.lookups import Lookups
from ..cluster.spec_store import kept
from ..engine.labels import replicas_of
from ..errors import ScaleRefused
from ..lib.clock import Clock
from ..lib.workers import Hurry
from ..model import RUNNING, WorkloadRow
from ..names import application_of, check_workload_name, is_replica, replica_name
from ..notation import MOST_REPLICAS, replica_count
from ..rpc.registry import method, query
from ..store.interface import Store
from . import progress, rollout, versions
from .controller import Replicas
from .coordinator import Coordinator
from .placement import Hosts
from .replica_set import DEPLOYED, HELD, OUT_OF_SERVICE, RESTARTED, ReplicaSet


class ReplicaApi:
    """Any member answers."""

    def __init__(self, replicas: Replicas, *, clock: Clock, host: str,
                 hurry: Hurry, key: bytes, lookups: Lookups,
                 new_coordinator: Callable[[str], Coordinator], store: Store) -> None:
        self._clock = clock
        self._host = host
        self._hurry = hurry
        self._key = key
        self._lookups = lookups
        self._new_coordinator = new_coordinator
        self._store = store
        self._replicas = replicas
        self._sets = replicas.sets

    @query('replicas.info')
    def info(self, name: str, recent: bool = False) -> dict[str, Any]:
        """The replicas of an application, and how far its last change has come.

        :param recent: whether the last set that this host has heard of will do.
        """
        known = self._sets.known.get(check_workload_name(name)) if recent else None
        found = known or self._sets.read(check_workload_name(name))
        return progress.describe(name, found, self._replicas.hosts())

    @query('replicas.adopted')
    def adopted(self, name: str) -> dict[str, Any]:
        """``adopted``: whether each replica has a row, so that commands know it by its name."""
        found = self._sets.read(check_workload_name(name))
        rows = {row.name for row in self._store.scan(WorkloadRow) if row.owner}
        return {'adopted': all(replica_name(name, host) in rows
                               for host, each in found.replicas.items() if each.containers)}

    @method('replicas.scale')
    def scale(self, name: str, replicas: str, check: bool = False) -> dict[str, Any]:
        """Ask for a number of replicas, or ``all``. Returns ``changed``, ``before`` (the number so
        far) and the keys of ``info``.

        :raises ScaleRefused, UnknownWorkload: nothing was changed.
        """
        wanted = replica_count(replicas)
        if wanted is None:
            raise ScaleRefused('%r is not a number of replicas' % replicas,
                               'Write a number from 0 to %d, or "all".' % MOST_REPLICAS)
        if is_replica(check_workload_name(name)):
            raise ScaleRefused('%s is one replica' % name, 'Name %s.' % application_of(name))
        found, hosts = self._sets.read(name), self._replicas.hosts()
        row = self._store.read(WorkloadRow, name)
        is_single = not found.replicas and (not found.version or row is not None and row.owner)
        label = self._checked_label(name, row, wanted) if is_single else found.label

        def scaled(now: ReplicaSet) -> ReplicaSet:
            if is_single and not now.replicas:
                return ReplicaSet(now.revision, wanted, label)
            return now if _has(now, wanted) else replace(
                now, wanted=wanted, is_placed=False, refused={}, shortage='', is_stopped=False)

        after = scaled(found) if check else self._sets.change(name, scaled)
        self._hurry('replicas')
        return dict(progress.describe(name, after, hosts), changed=not _has(found, wanted),
                    before=progress.describe(name, found, hosts)['wanted'])

    def _checked_label(self, name: str, row: Any, wanted: int) -> int:
        """ReplicaSet.label of an ordinary workload. :raises ScaleRefused: it stays one."""
        row = row if row is not None and row.owner else self._lookups.row_of(name)
        spec = kept(self._store, self._key, name, row.spec_hash) if row.spec_hash else None
        if wanted == 1 and row.owner:
            return replicas_of(spec.labels) if spec else 1
        try:
            if not row.owner or row.desired_state != RUNNING:
                raise ScaleRefused('does not run', 'Start it first.')
            lock = lock_of(row, self._clock.wall())
            if lock is not None:
                raise ScaleRefused('is %s' % lock, 'Wait until the lock ends, or release it.')
            if not wanted:
                raise ScaleRefused('has no replicas', 'Stop or remove it with Docker.')
            reasons = self._lookups.reasons_of(row)
            if reasons or spec is None:
                raise ScaleRefused('cannot run on other hosts: %s' % (
                    '; '.join(reasons) or '"ringfleet why %s" shows the reason' % name))
            versions.check(spec)
        except ScaleRefused as exc:
            raise ScaleRefused('Application %s %s' % (name, exc.message), exc.remedy) from exc
        return int(replicas_of(spec.labels))

    @method('replicas.hold')
    def hold(self, name: str, by: str, renew: bool = False, ends: bool = False) -> dict[str, Any]:
        """Take one replica out of service for a command. Repeat it until ``ready``, and then with
        ``renew`` every 20 s. ``host``: that of the replica; '' while none can be spared.

        :param by: a text that only this command has. :param ends: whether it ends the application.
        :raises ScaleRefused: only one replica is left, and the command might break it.
        """
        hosts = self._replicas.hosts()
        alive = hosts.alive

        def held(now: ReplicaSet) -> ReplicaSet:
            if now.held and now.held_by == by:
                return replace(now, renewals=now.renewals + renew)
            host = rollout.first_to_deploy(now, alive, self._host)
            if renew or not host or now.replicas[host].state in OUT_OF_SERVICE:
                return now
            if not rollout.is_spare(now, host, alive):
                if now.held or len(now.replicas) > 1:
                    return now
                if not ends and self._expects_more(name, now, hosts):
                    return now
            return replace(now, held=host, held_by=by, renewals=now.renewals + 1, ended_by='')

        found = self._sets.change(check_workload_name(name), held)
        self._hurry('replicas')
        host = found.held if found.held_by == by else ''
        return {'host': host, 'ready': bool(host) and found.replicas[host].state == HELD}

    def _expects_more(self, name: str, found: ReplicaSet, hosts: Hosts) -> bool:
        """Whether the coordinator is about to add to a single healthy replica.

        :raises ScaleRefused: more replicas are wanted, but no host can take one.
        """
        placed = self._new_coordinator(name).placed(found, hosts)
        if rollout.is_last_of_several(placed, hosts):
            raise ScaleRefused(
                '%s has only one replica left, which an update might break' % name,
                'Make another host available; see "ringfleet why %s". To update it anyway, with '
                'downtime, run "docker compose up -d" on %s.' % (name, min(found.replicas)))
        return len(placed.replicas) > 1

    @method('replicas.unhold')
    def unhold(self, name: str, by: str, outcome: str = '') -> dict[str, Any]:
        """End a hold. ``held``: whether it has lasted until its end. Can be repeated.

        :param outcome: ``deployed`` or ``restarted`` if the other replicas are to follow.
        """
        def ended(now: ReplicaSet) -> ReplicaSet:
            if not now.held or now.held_by != by:
                return now
            if outcome in (DEPLOYED, RESTARTED):
                now = now.changed(now.held, state=outcome)
            return replace(now, held='', ended_by=by)

        found = self._sets.change(check_workload_name(name), ended)
        self._hurry('replicas')
        return {'held': found.ended_by == by}


def _has(found: ReplicaSet, wanted: int) -> bool:
    """Whether a set wants this number. One that has lost all its stopped replicas wants none."""
    return found.wanted == wanted and not (found.is_stopped and not found.replicas)
