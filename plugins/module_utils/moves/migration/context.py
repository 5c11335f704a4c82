# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the source and the target of a move have in common."""
from __future__ import annotations

import math
from contextlib import suppress
from dataclasses import replace

from ...cluster.membership import Membership
from ...cluster.spec_store import opened
from ...engine.create_request import name_of
from ...engine.health import failed_start, has_check, health_of
from ...engine.interface import Engine
from ...errors import NoSuchContainer
from ...lib.clock import Clock
from ...model import RUNNING
from ...names import UP, is_replica
from ...settings import Settings
from ...store.recent_rows import RecentRows
from ...workloads.mounts import writes_only_to_empty
from ...workloads.workloads import Workloads
from ..giving_away import GivingAway
from .request import coordinator_of, readable_plan
from .state_machine import MINOR, SOURCE_ENDS, TARGET_ENDS, Copy


class Requests:
    """The creation requests of moves."""

    def __init__(self, *, key: bytes, store: RecentRows):
        self._key = key
        self._store = store

    def of(self, plan, is_fresh=False):
        """The creation request of a MovePlan. Raises as cluster.spec_store.kept does."""
        return opened(self._store.recent_spec(plan, is_fresh), self._key, plan.name, plan.spec_hash).request


def awaits_start(stops, row, container):
    """Whether an inspected container is down although its host is about to start it. :param row: the WorkloadRow of its workload."""
    return bool(failed_start(container)) or name_of(container) not in row.stopped and stops.awaits_start(container)


def unrecorded_ends(stops, workloads, row, containers):
    """Names of the inspected containers that stay down under a lease, although their row does not say so yet. The target would run them again."""
    done = workloads.restarts.done(containers).difference(row.stopped) if row.exclusive and row.desired_state == RUNNING else ()
    return [name_of(each) for each in containers if name_of(each) in done and stops.has_ended_by_itself(each)]


def idle_of(stops, row, containers):
    """Names of the containers that a move of a running workload leaves stopped.

    :param row: WorkloadRow. :param containers: its inspected containers.
    """
    if row.exclusive:
        # They are down only because they wait for the lease of their host, unless their user stopped them.
        return row.stopped
    return tuple(name_of(each) for each in containers if each['State']['Status'] not in UP and not awaits_start(stops, row, each))


def to_run_again(workloads, row, containers):
    """Names of the containers that have done their work, such as building static files, in volumes that start empty on another host."""
    by_hand = set(row.stopped).difference(row.finished)
    ended = [each for each in containers if name_of(each) not in by_hand and (each['State']['Status'], each['State'].get('ExitCode')) == ('exited', 0)]
    mounts = workloads.mounts(containers) if ended else None
    return tuple(name_of(each) for each in ended if writes_only_to_empty(each, mounts))


class Recorder:
    """Records the steps of one side of a move, with their times."""

    def __init__(self, side, *, clock: Clock, host: str, members: Membership, store: RecentRows):
        self._clock = clock
        self._host = host
        self._members = members
        self._store = store
        self._side = side

    def step(self, move, step, note='', after=(), **columns):
        """Record a step and return the updated MoveRow. ``note`` explains the step or holds data for the other side. ``after``: steps just before it."""
        now = self._clock.wall()
        times = dict(getattr(move, self._side + '_times'), **dict.fromkeys((*after, step), now))
        columns.update({self._side + '_note': note, self._side + '_times': times, self._side + '_step': step})
        self._store.put_move(move.id, '' if step in MINOR else self._other(move), now, **columns)
        return replace(move, **columns)

    def _other(self, move):
        """The host that waits for this side's steps, or '' if its side has ended or is on this host."""
        plan, host = readable_plan(move), ''
        if plan is not None and self._side == 'source' and move.target_step not in TARGET_ENDS and not is_replica(plan.name):
            host = plan.target
        elif plan is not None and self._side == 'target' and move.source_step not in SOURCE_ENDS:
            host = coordinator_of(plan, self._members.hosts()) or plan.source
        return host if host != self._host else ''


class Watch:
    """Inspects copies of workloads, and remembers since when each of their containers has been running."""

    def __init__(self, *, clock: Clock, engine: Engine, giving_away: GivingAway, host: str, settings: Settings, workloads: Workloads):
        self._clock = clock
        self._engine = engine
        self._giving_away = giving_away
        self._host = host
        self._settings = settings
        self._workloads = workloads
        self._since = {}

    def copy(self, ref, plan):
        """The source's Copy with the id ``ref``; its state is absent if it is not here. It runs as long as any container does."""
        if plan.source != self._host:
            # This host coordinates the failover of another one, and never had the copy.
            return Copy()
        if self._giving_away.is_docker_dead():
            return Copy(ref, 'running' if self._giving_away.runs(plan) else 'exited', ran=True)
        try:
            return self._copy(ref, self._workloads.inspect(ref), plan, False) if ref else Copy()
        except NoSuchContainer:
            return Copy()

    def copy_of_move(self, plan):
        """The Copy that move ``plan`` created on this host. Found by its label, because a crash may have prevented the record of its id.

        Its state is created until all containers that the move starts have been started.
        """
        for workload in self._workloads.listing.made_by(plan.id):
            if workload.name == plan.name:
                with suppress(NoSuchContainer):  # Removed just now.
                    return self._copy(workload.id, workload.inspected(self._engine), plan, True)
        return Copy()

    def of_new(self, ident, plan):
        """The Copy of the new containers of the workload with this id. :raises NoSuchContainer: it is gone."""
        return self._copy(ident, self._workloads.inspect(ident), plan, True)

    def settles_at(self, copy):
        """The monotonic second from which a running Copy without health checks counts as healthy. Minus infinity for other copies."""
        if copy.state != 'running' or copy.health != 'none':
            return -math.inf
        return max(self._since.get(each, ('', -math.inf))[1] for each in copy.containers) + self._settings.settle_s

    def _copy(self, ident, containers, plan, new):
        wanted = [each for each in containers if name_of(each) not in plan.idle] or containers
        found = [(each, health_of(each)) for each in wanted]
        ran = [not health.started.startswith('0001-') for _each, health in found]
        if new and not all(ran):
            state = 'created'
        else:
            # Docker starts a restarting container again by itself, so it must be stopped like a running one.
            state = 'running' if any(health_of(each).status in UP for each in containers) else 'exited' if any(ran) else 'created'
        checks = [health.check for _each, health in found]
        check = next((each for each in ('unhealthy', 'starting', 'healthy') if each in checks), 'none')
        return Copy(ident, state, check, self._all_healthy(found, plan), any(ran), all(health.status in UP for _each, health in found),
                    tuple(sorted(each['Id'] for each in containers)), new and len(containers) < len(plan.containers))

    def _all_healthy(self, found, plan):
        """Copy.healthy of a workload, from its inspected containers with their Health."""
        results = [self._is_healthy(inspected, health, plan) for inspected, health in found
                   # A container that ended with success has done its work, such as preparing a database for the others.
                   if len(found) == 1 or health.status != 'exited' or health.exit_code]
        return False if False in results else None if None in results else True

    def _is_healthy(self, inspected, health, plan):
        """Copy.healthy of a single container."""
        now = self._clock.monotonic()
        if health.status != 'running':
            self._since.pop(inspected['Id'], None)
            return False if not health.started.startswith('0001-') else None
        started, since = self._since.setdefault(inspected['Id'], (health.started, now))
        if started != health.started:
            started, since = self._since[inspected['Id']] = (health.started, now)
        settings = self._settings
        if has_check(inspected):
            if health.check == 'healthy':
                return True
            if health.check == 'unhealthy' or now - since > settings.health_wait_s + plan.health_grace:
                return False
            return None
        return True if now - since >= settings.settle_s else None
