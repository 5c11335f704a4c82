# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What this host remembers about the last deployment of each of its projects."""

from __future__ import annotations

import contextlib
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import Any

from ...engine.create_request import image_name
from ...engine.interface import Inspected
from ...errors import FilesError
from ...from_dict import FromDict
from ...lib.clock import Clock
from ...lib.files.record import RecordFiles
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.workers import Lock
from . import texts
from .baseline import Baseline, service_of
from .failure import Failure

_RECORD = 'deployments'


@dataclass(frozen=True)
class Standing(FromDict):
    """Of one project. Times are wall-clock milliseconds."""

    # The version to go back to.
    good: Baseline = Baseline()
    # What needs no further supervision: the ids of containers, or the version of a replica.
    seen: tuple[str, ...] = ()
    seen_at: int = 0
    # The labels ringfleet.move of those containers. Watchtower copies them to their successors.
    moves: tuple[str, ...] = ()
    # The services that have failed, or were not watched to the end.
    unproven: tuple[str, ...] = ()
    # {one of those whose watch is not over: UpdatePolicy.to_dict()}
    pending: Mapping[str, dict[str, Any]] = field(default_factory=dict)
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
    # Why the key update_config could not be read.
    unread: str = ''
    # The ring has a SharedStanding.
    is_shared: bool = False

    @classmethod
    def from_dict(cls, data: dict[str, Any]) -> Standing:
        failure = data['failure'] and Failure.from_dict(data['failure'])
        return super().from_dict(dict(data, good=Baseline.from_dict(data['good']), failure=failure))


class Standings:
    """Any thread may call. Only root can read the record, which has lines of logs."""

    def __init__(self, records: RecordFiles, clock: Clock, lock: Lock) -> None:
        self._clock = clock
        self._files = records
        self._lock = lock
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
            self._save({**self.known, name: replace(self.of(name), **fields)})

    def expect(self, name: str, pending: Mapping[str, dict[str, Any]]) -> None:
        """Services have to be watched, by whichever operation and on whichever host."""
        known = self.of(name)
        self.change(name, unproven=tuple(sorted({*known.unproven, *pending})),
                    pending={**known.pending, **pending})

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
            name, unproven=tuple(sorted({*left, *failed})), report=known.report if left else '',
            pending={service: each for service, each in known.pending.items() if service in left},
            pinned=tuple(each for each in pinned_in(containers) if each in known.pinned))

    def has_failed(self, name: str, spec_hash: str) -> bool:
        """Whether the version that runs has failed its deployment, and has not recovered."""
        known = self.of(name)
        return bool(known.report) and known.good.spec_hash not in ('', spec_hash) and any(
            each not in known.pending for each in known.unproven)

    def retain(self, names: Collection[str]) -> None:
        """Forget all other projects."""
        with self._lock:
            self._save({name: each for name, each in self.known.items() if name in names})

    def _save(self, known: dict[str, Standing]) -> None:
        if known != self.known:
            self.known = known
            # A full disk must not prevent a deployment.
            with contextlib.suppress(FilesError):
                self._files.write_record(
                    _RECORD, {name: each.to_dict() for name, each in known.items()})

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
                text = 'the deployment of %s was not watched, because its update_config cannot ' \
                    'be read: %s' % (name, each.unread)
                found.append(Problem(kinds.DEPLOYMENT_UNWATCHED, text, application=name))
        return found


def pinned_in(containers: Sequence[Inspected]) -> list[str]:
    """The services whose containers have an alias in place of the name of their image."""
    return sorted({service_of(each) for each in containers
                   if image_name(each) != each['Config']['Image']})
