# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What this host remembers about the last deployment of each of its projects.

The only place that says what is pending or failed. docs/contributing/deployments.md explains:

- A service is pending until its watch has a result, and failed from a bad result until it recovers
  or gets another version. Both are unproven. A stop, a move or a restore is no result.
- A version is good only if it has no unproven service, apart from those that are excused.
- A deployment that passes excuses the failed and stopped services that it leaves as they are.
- A service without update_config is excused if it has started, so only its health counts.
- What has passed never goes back by itself.
"""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ...engine.create_request import image_name, name_of
from ...engine.interface import Inspected
from ...errors import FilesError
from ...from_dict import FromDict
from ...lib.clock import Clock
from ...lib.files.record import RecordFiles
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.workers import Lock
from . import texts
from .baseline import Baseline, fingerprint_of, fingerprints_of, service_of
from .failure import Failure

_RECORD = 'deployments'


@dataclass(frozen=True)
class Standing(FromDict):
    """Of one project. Times are wall-clock milliseconds."""

    # The version to go back to.
    good: Baseline = Baseline()
    # The one before, for as long as a crash would show that ``good`` is not.
    former: Baseline = Baseline()
    # What needs no further supervision: the ids of containers, or the version of a replica.
    seen: tuple[str, ...] = ()
    seen_at: int = 0
    # The fingerprints_of those containers, and of those that have passed since ``good``.
    fingerprints: Mapping[str, str] = field(default_factory=dict)
    passed: Mapping[str, str] = field(default_factory=dict)
    # The labels ringfleet.move of the seen containers. Watchtower copies them to their successors.
    moves: tuple[str, ...] = ()
    # The services that have failed, or were not watched to the end.
    unproven: tuple[str, ...] = ()
    # {one of those whose watch is not over: UpdatePolicy.to_dict()}
    pending: Mapping[str, dict[str, Any]] = field(default_factory=dict)
    # Pending services that a person has stopped. Their watch goes on when they run.
    stopped: tuple[str, ...] = ()
    # Failed services whose old containers run beside parts of a new version. They cannot recover.
    outdated: tuple[str, ...] = ()
    # Unproven services that do not count against the present version.
    excused: tuple[str, ...] = ()
    # The services that have not followed their tags since they went back.
    pinned: tuple[str, ...] = ()
    # {file that went back: its digests before and after}
    taken_back: Mapping[str, Sequence[str]] = field(default_factory=dict)
    # The last operation that has found a failure, and whether it has begun to go back.
    operation: str = ''
    failure: Failure | None = None
    is_returning: bool = False
    # What "ringfleet status" shows, and when that ends if no service is unproven.
    report: str = ''
    reported_until: int = 0
    # Why the last deployment was not watched.
    unread: str = ''

    @classmethod
    def from_dict(cls, data: dict[str, Any]) -> Standing:
        failure = data['failure'] and Failure.from_dict(data['failure'])
        return super().from_dict(dict(data, good=Baseline.from_dict(data['good']), failure=failure,
                                      former=Baseline.from_dict(data.get('former', {}))))

    @property
    def is_proven(self) -> bool:
        """Whether the present version may count as good."""
        return set(self.unproven) <= set(self.excused)

    @property
    def due(self) -> dict[str, dict[str, Any]]:
        """The part of ``pending`` that can be watched now."""
        return {name: each for name, each in self.pending.items() if name not in self.stopped}

    def changed(self, containers: Sequence[Inspected]) -> list[Inspected]:
        """Those with another image or other options than the seen ones."""
        return [each for each in containers
                if self.fingerprints.get(name_of(each)) != fingerprint_of(each)]

    def protected(self, containers: Sequence[Inspected]) -> list[str]:
        """The services that have passed, and that going back to ``good`` would change."""
        return sorted({service_of(each) for each in containers if not self.good.has(each)
                       if self.passed.get(name_of(each)) == fingerprint_of(each)})

    def proven_by_return(self, containers: Sequence[Inspected]) -> set[str]:
        """The services that have their good version, after the fleet has created containers."""
        found = {service_of(each) for each in containers if self.good.proves(each)}
        return found if all(map(self.good.has, containers)) else found.difference(self.outdated)


class Standings:
    """Any thread may call. Only root can read the record, which has lines of logs."""

    def __init__(self, records: RecordFiles, clock: Clock, lock: Lock) -> None:
        self._clock = clock
        self._files = records
        self._lock = lock
        self._is_saved = True
        self.known = {name: Standing.from_dict(each)
                      for name, each in records.read_record(_RECORD).items()}

    def of(self, name: str) -> Standing:
        """The Standing of a project, or an empty one."""
        return self.known.get(name, Standing())

    def change(self, name: str, **fields: Any) -> None:
        """Set fields of a Standing."""
        with self._lock:
            if 'seen' in fields and fields['seen'] != self.of(name).seen:
                fields['seen_at'] = self._clock.wall()
            new = replace(self.of(name), **fields)
            self._save({**self.known, name: replace(
                new, stopped=_among(new.stopped, new.pending),
                outdated=_among(new.outdated, new.unproven),
                excused=_among(new.excused, new.unproven))})

    def doubt(self, name: str, services: Collection[str]) -> None:
        """Services count against the present version."""
        known = self.of(name)
        self.change(name, unproven=tuple(sorted({*known.unproven, *services})),
                    excused=set(known.excused).difference(services))

    def expect(self, name: str, pending: Mapping[str, dict[str, Any]]) -> None:
        """Services have to be watched, by whichever operation and on whichever host."""
        self.doubt(name, pending)
        known = self.of(name)
        self.change(name, pending={**known.pending, **pending},
                    stopped=set(known.stopped) - set(pending))

    def protect(self, name: str, containers: Sequence[Inspected]) -> None:
        """Containers have passed, except for those of unproven services."""
        known = self.of(name)
        passed = [each for each in containers if service_of(each) not in known.unproven]
        self.change(name, passed={**known.passed, **fingerprints_of(passed)})

    def accept(self, name: str, changed: Sequence[Inspected], but: Collection[str] = ()) -> None:
        """A deployment has passed. One that has changed no container excuses nothing.

        :param but: services that it does not excuse.
        """
        if changed:
            self.protect(name, changed)
            known = self.of(name)
            self.change(name, excused={*known.excused, *set(known.unproven) - {*known.due, *but}})

    def note_good(self, name: str, found: Baseline) -> None:
        """The version to go back to. An unproven service does not show where it should listen."""
        known = self.of(name)

        def merged(new: Mapping[str, Any], old: Mapping[str, Any]) -> dict[str, Any]:
            return {**{key: each for key, each in new.items() if key not in known.unproven},
                    **{key: each for key, each in old.items() if key in known.unproven}}

        former = known.former if set(found.starts) == set(known.good.starts) else known.good
        self.change(name, passed={}, former=former, good=replace(
            found, unproven=known.unproven, ports=merged(found.ports, known.good.ports),
            exposed=merged(found.exposed, known.good.exposed)))

    def end_watch(self, name: str, services: Collection[str]) -> None:
        """Services stay unproven until they recover, or are deployed again."""
        self.change(name, pending={service: each for service, each in self.of(name).pending.items()
                                   if service not in services})

    def settle(self, name: str, containers: Sequence[Inspected], proven: Collection[str],
               failed: Collection[str] = ()) -> None:
        """Note the result for some services. The report lasts while another one is unproven.

        :param containers: all of the project.
        """
        known = self.of(name)
        left = set(map(service_of, containers)).intersection(known.unproven) - {*proven, *failed}
        self.change(
            name, unproven=tuple(sorted({*left, *failed})), excused=_among(known.excused, left),
            report=known.report if left.difference(known.stopped) else '',
            outdated=_among(known.outdated, left),
            pending={service: each for service, each in known.pending.items() if service in left},
            pinned=tuple(each for each in pinned_in(containers) if each in known.pinned))

    def retain(self, names: Collection[str]) -> None:
        """Forget all other projects."""
        with self._lock:
            self._save({name: each for name, each in self.known.items() if name in names})

    def _save(self, known: dict[str, Standing]) -> None:
        if known != self.known or not self._is_saved:
            self.known, self._is_saved = known, False
            # A full disk must not prevent a deployment. Each pass calls ``retain``.
            with contextlib.suppress(FilesError):
                self._files.write_record(
                    _RECORD, {name: each.to_dict() for name, each in known.items()})
                self._is_saved = True

    def problems(self) -> list[Problem]:
        """The deployments that have failed, or could not be watched."""
        found = []
        for name, each in sorted(self.known.items()):
            if each.report or each.pinned:
                lines = (each.report or texts.still_pinned(each.pinned)).splitlines()
                report = '. '.join(line.rstrip('.') for line in lines)
                text = 'the deployment of %s has failed: %s' % (name, report)
                found.append(Problem(kinds.DEPLOYMENT_FAILED, text, application=name))
            if each.unread:
                text = 'the deployment of %s was not watched as asked, because %s' % (
                    name, each.unread)
                found.append(Problem(kinds.DEPLOYMENT_UNWATCHED, text, application=name))
        return found


def _among(services: Collection[str], others: Collection[str]) -> tuple[str, ...]:
    return tuple(sorted(set(services).intersection(others)))


def pinned_in(containers: Sequence[Inspected]) -> list[str]:
    """The services whose containers have an alias in place of the name of their image."""
    return sorted({service_of(each) for each in containers
                   if image_name(each) != each['Config']['Image']})
