# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Is the version that runs a good one? The way back, the history and the row follow this answer."""

from __future__ import annotations

from collections.abc import Sequence

from ...data.history.points import HEALTHY, NEVER_HEALTHY
from ...data.history.timeline import PROBATION_S
from ...engine.create_request import labels_of, name_of
from ...engine.health import NONE, STARTING, UNHEALTHY, health_of
from ...engine.interface import Inspected
from ...engine.layer import ns_of
from ...lib.clock import Clock
from ...model import WorkloadRow
from ...names import LABEL_MOVE, UP
from ...settings import Settings
from ...workloads.start_order import jobs_of
from . import texts
from .baseline import Baseline, service_of
from .lookout import Lookout
from .standings import Standings
from .verdict import READY_S

# A version that people have kept for so long counts as good. Otherwise one service that is never
# healthy would bring back a version of months ago.
_ACCEPTED_MS = 3600_000


class Judge:
    """``containers`` are all those of one application. Any thread may ask."""

    def __init__(self, *, clock: Clock, lookout: Lookout, settings: Settings,
                 standings: Standings) -> None:
        self._clock = clock
        self._lookout = lookout
        self._settings = settings
        self._standings = standings

    def is_unproven(self, name: str, spec_hash: str) -> bool:
        """Whether the deployment of a version is being watched, or has failed."""
        known = self._standings.of(name)
        return not known.is_proven and known.good.spec_hash not in ('', spec_hash)

    def is_kept(self, name: str) -> bool:
        """Whether people have left the seen containers as they are for a long time."""
        return bool(self._clock.wall() >= self._standings.of(name).seen_at + _ACCEPTED_MS)

    def is_good(self, name: str, row: WorkloadRow, containers: Sequence[Inspected]) -> bool:
        """Whether the present version is one to go back to."""
        return self._standings.of(name).is_proven and (
            self.is_kept(name) or self.health(row, containers) != NEVER_HEALTHY)

    def health(self, row: WorkloadRow, containers: Sequence[Inspected], known: str = '') -> str:
        """Point.health, apart from any watch. :param known: the last answer for this version."""
        wanted = [each for each in containers
                  if name_of(each) not in row.stopped or (
                      name_of(each) in row.failed and _has_ended_since(each, containers))]
        # A container that ends with success beside others has done its work.
        wanted = [each for each in wanted
                  if each['State']['Status'] != 'exited' or each['State']['ExitCode']] or wanted
        if any(self._lookout.has_crashed(each, PROBATION_S) for each in wanted):
            return NEVER_HEALTHY
        if known != HEALTHY and self._is_stopped_untried(row, containers):
            return NEVER_HEALTHY
        states = list(map(health_of, wanted))
        if known == HEALTHY or not wanted:
            return known
        if any(each.status == 'created' or each.check in (STARTING, UNHEALTHY) for each in states):
            return NEVER_HEALTHY
        if any(each.status not in UP for each in states):
            return known
        is_early = any(health_of(each).check == NONE for each in wanted
                       if self._lookout.age_s(each) < self._settings.settle_s)
        return '' if is_early else HEALTHY

    def _is_stopped_untried(self, row: WorkloadRow, containers: Sequence[Inspected]) -> bool:
        """Whether a person has stopped a container that this version has brought. A stop is no
        result, and the other services must not make the version a good one.
        """
        known = self._standings.of(row.name)
        # A new host has only the row at first.
        good = known.good if known.good.starts else Baseline.from_dict(row.good)
        return bool(good.starts) and any(
            not good.has(each) and service_of(each) not in known.excused for each in containers
            if each['State']['Status'] not in UP and name_of(each) not in row.finished
            if name_of(each) in row.stopped or self._lookout.is_signalled(each['Id']))

    def note_restored(self, name: str, spec_hash: str, idle: Sequence[str]) -> None:
        """A person has chosen a version, so the fleet must not go back to the one before."""
        known, containers = self._standings.of(name), self._lookout.containers(name)
        if known.changed(containers) and not all(map(known.good.has, containers)):
            self._standings.note_good(name, self._lookout.baseline(name, spec_hash, idle))
            self._standings.change(name, former=Baseline())

    def review(self, name: str, row: WorkloadRow, containers: Sequence[Inspected]) -> None:
        """Note what has become of a version outside a watch."""
        if self._standings.of(name).unproven:
            self._note_recovered(name, row, containers)
        self._note_given_up(name, row, containers)
        self._end_probation(name, row, containers)

    def _end_probation(self, name: str, row: WorkloadRow, containers: Sequence[Inspected]) -> None:
        """The former version is the good one again if its successor crashes in the first minute."""
        known = self._standings.of(name)
        if known.former.starts and set(known.good.starts) == {each['Id'] for each in containers}:
            if self.health(row, containers, HEALTHY) == NEVER_HEALTHY:
                self._standings.change(name, good=known.former, former=Baseline())
            elif all(self._lookout.age_s(each) >= PROBATION_S if each['State']['Status'] in UP else
                     known.former.has(each) or name_of(each) in row.finished
                     for each in containers):
                self._standings.change(name, former=Baseline())

    def _note_given_up(self, name: str, row: WorkloadRow, containers: Sequence[Inspected]) -> None:
        """After a move, what plain Compose has not started would look like a person's stop."""
        standing = self._standings.of(name)
        unstarted = {service_of(each) for each in containers
                     if each['State']['Status'] == 'created' and name_of(each) in row.stopped
                     if LABEL_MOVE not in labels_of(each) and not standing.good.proves(each)}
        if failed := sorted(unstarted.difference(standing.unproven)):
            self._standings.settle(name, containers, (), failed)
            self._standings.change(name, report=self._standings.of(name).report or (
                texts.given_up(failed)))

    def _note_recovered(self, name: str, row: WorkloadRow, containers: Sequence[Inspected]) -> None:
        """Note the failed services that have recovered, and the stopped ones that run again."""
        standing, jobs = self._standings.of(name), jobs_of(containers)

        def has_recovered(container: Inspected) -> bool:
            if standing.good.proves(container) and name_of(container) in row.stopped:
                return True
            # A service that a person stops may also end with 0.
            is_job = service_of(container) in jobs or self._lookout.has_ended_by_itself(container)
            return (container['State']['Status'] in UP or is_job) and (
                self._lookout.works(container, standing.good, READY_S))

        failed = set(standing.unproven).difference(standing.pending, standing.outdated)
        ill = {service_of(each) for each in containers
               if service_of(each) in failed and not has_recovered(each)}
        # The removal of a service ends its problem, but must not make its version a good one.
        removed = set(standing.unproven).difference(map(service_of, containers))
        recovered = failed - removed - ill
        if recovered or removed and removed.issubset(standing.excused):
            self._standings.settle(name, containers, recovered)
        down = {service_of(each) for each in containers if each['State']['Status'] not in UP}
        up = set(map(service_of, containers)) - down
        if self.is_kept(name):
            self._standings.change(name, excused=(*standing.excused, *standing.stopped))
        self._standings.expect(
            name, {each: standing.pending[each] for each in standing.stopped if each in up})


def _has_ended_since(container: Inspected, containers: Sequence[Inspected]) -> bool:
    """Whether a container has ended in the present version."""
    return bool(container['State']['Status'] == 'exited') and (
        ns_of(container['State']['FinishedAt']) >= max(ns_of(c['Created']) for c in containers))
