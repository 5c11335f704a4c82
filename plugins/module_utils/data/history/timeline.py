# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The timeline of an application: which version it has, and on which branch its data is. Pure.

The ring has one for each application. Each change is a *step*, and is stored as a point without
data. A standby copy has the step at which it was taken. So points have an order without clocks.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from enum import Enum
from typing import Any

from ...engine.history_label import UNCLEAR
from ...from_dict import FromDict
from ..version import COMPOSE_FILE, CONTAINER, FILE, FOLDER, IMAGE
from .points import (
    CONTINUED,
    FRESH,
    HEALTHY,
    NEVER_HEALTHY,
    RECOVERED,
    REMOVAL,
    VERSION,
    Point,
    new_id,
)

# Compose and Watchtower replace one container after the other.
SETTLED_MS = 15_000
# Edits belong to a start that follows so soon. Files that make no version are stored so often.
EDITS_MS = 3600_000
# A version that crashes so soon was not healthy, until it has run for so long.
PROBATION_S = 60.0


@dataclass(frozen=True)
class Timeline(FromDict):
    """Times are wall-clock milliseconds."""

    # The last step. Without a ``release``, there is nothing to store.
    point: Point = Point('', '', VERSION)
    # Hashes of the specifications with which this version and the one before were deployed.
    deployed: str = ''
    former: str = ''
    # Short ids of its containers, and of those that this deployment has created.
    containers: tuple[str, ...] = ()
    created: tuple[str, ...] = ()
    # When its containers have last started.
    starts: tuple[str, ...] = ()
    # The names of those that a person has stopped.
    idle: tuple[str, ...] = ()
    # The names of those that the version before had, and that this deployment has yet to create.
    absent: tuple[str, ...] = ()
    began_at: int = 0
    # Only files have changed, and no container has started since.
    is_edit: bool = False
    files_at: int = 0
    # The last rule of retention that was valid or absent.
    rule: str = ''
    # That of its data in the ledger, or '' until the next copy.
    identity: str = ''
    # The last restore: its id, the digest of its version, and whether it has yet to be observed.
    restore: str = ''
    restored_digest: str = ''
    is_restoring: bool = False
    # An application of this name has come from points that another fleet may have made.
    was_recovered: bool = False

    @property
    def is_recovered(self) -> bool:
        """Whether this or an earlier branch has begun with such a point."""
        return self.was_recovered or self.point.origin == RECOVERED

    @property
    def head(self) -> Point:
        """The last step as a repository gets it. Without a branch, the clock orders the points."""
        return self.point if self.point.branch else replace(
            self.point, step=0, deployment=0, previous=0, composed=0, active_since=0, data_since=0,
            restored='', digest='')

    @classmethod
    def from_dict(cls, data: dict[str, Any]) -> Timeline:
        return super().from_dict(dict(data, point=Point.from_dict(data['point'])))


@dataclass(frozen=True)
class Observation:
    """What an inspection has found."""

    # It describes the specification, and has no ``release`` if none could be made.
    point: Point
    containers: tuple[str, ...]
    # Those that a move, a failover or a restore has created.
    of_the_fleet: tuple[str, ...] = ()
    starts: tuple[str, ...] = ()
    idle: tuple[str, ...] = ()
    # The kinds of the Parts that differ from the version as it was deployed.
    differ: frozenset[str] = frozenset()
    # The names of the containers that it lacks, although their services are declared.
    absent: frozenset[str] = frozenset()


class Change(Enum):
    """What an Observation is."""

    NONE = 'none'
    # The same version on another host, or with other certificates.
    REFRESH = 'refresh'
    # More of the present deployment.
    AMENDMENT = 'amendment'
    DEPLOYMENT = 'deployment'


def change_of(line: Timeline, seen: Observation) -> Change:
    """Whether an Observation is a step, and which kind."""
    last, point = line.point, seen.point
    is_partial = set(seen.containers) < set(line.containers)
    if _is_other_version(line, seen, is_partial):
        return Change.AMENDMENT if _is_open(line, seen) else Change.DEPLOYMENT
    if not point.release or is_partial or _has_lost(line, seen) and not line.is_restoring:
        return Change.NONE
    if line.is_edit and _is_open(line, seen) and _is_start(line, seen):
        return Change.AMENDMENT
    has_files = point.spec_hash != last.spec_hash and not _is_within(line.files_at, seen, EDITS_MS)
    has_moved = point.host != last.host and seen.containers != line.containers
    if has_files or has_moved or line.is_restoring or last.why == REMOVAL or (
            point.needs_data != last.needs_data or set(line.idle) - set(seen.idle)):
        return Change.REFRESH
    return Change.NONE


def _is_other_version(line: Timeline, seen: Observation, is_partial: bool) -> bool:
    kinds = seen.differ
    if not seen.point.release:
        return bool(by_a_person(line, seen))
    if not line.point.release:
        return True
    if _has_lost(line, seen) and not line.is_restoring:
        return bool(kinds if by_a_person(line, seen) else kinds & {IMAGE, FILE, FOLDER})
    if by_a_person(line, seen):
        return bool(kinds) or seen.point.release != line.point.release
    if line.is_restoring and line.restored_digest not in ('', line.point.digest):
        return True
    if is_partial:
        # Otherwise "down" or Watchtower is at work, or a container was pruned.
        return COMPOSE_FILE in kinds and bool(kinds - {COMPOSE_FILE})
    # A Compose file counts when it is deployed. Containers see a mounted file at once.
    return bool(kinds & {FILE, FOLDER}) or seen.point.release != line.point.release


def _has_lost(line: Timeline, seen: Observation) -> bool:
    """Whether a service of the recorded version has no container now."""
    return not seen.absent.issubset(line.absent)


def by_a_person(line: Timeline, seen: Observation) -> set[str]:
    """The new containers that the fleet has not created."""
    return set(seen.containers) - set(line.containers) - set(seen.of_the_fleet)


def _is_start(line: Timeline, seen: Observation) -> bool:
    has_started = bool(line.starts) and not set(seen.starts) <= set(line.starts)
    return has_started or bool(set(seen.containers) - set(line.containers))


def _is_within(began_at: int, seen: Observation, span_ms: int) -> bool:
    return 0 <= seen.point.taken_at - began_at < span_ms


def _is_open(line: Timeline, seen: Observation) -> bool:
    """Whether the present deployment may still be under way."""
    last = line.point
    if last.deployment and not last.release:
        return True
    if not last.deployment or line.is_restoring:
        return False
    if seen.differ == {CONTAINER} and not by_a_person(line, seen):
        # After "docker rename", a rollback must still undo the last deployment.
        return True
    if line.is_edit:
        return _is_within(line.began_at, seen, EDITS_MS)
    # A container that is replaced twice was deployed twice.
    is_intact = bool(line.created) and set(line.created) <= set(seen.containers)
    if is_intact and set(line.absent) - seen.absent and _is_within(line.began_at, seen, EDITS_MS):
        return True
    return is_intact and last.health != HEALTHY and (
        last.health == NEVER_HEALTHY or _is_within(line.began_at, seen, SETTLED_MS))


def observed(line: Timeline, seen: Observation, change: Change) -> Timeline:
    """The Timeline after an Observation. The caller adds Point.changes."""
    last, point = line.point, seen.point
    if change is Change.NONE:
        is_whole = point.release and not set(seen.containers) < set(line.containers)
        return replace(line, containers=seen.containers, starts=seen.starts) if is_whole else line
    described = {key: getattr(point, key) for key in (
        'host', 'release', 'version', 'images', 'policy', 'needs_data', 'unsaved', 'spec_hash',
        'failed')}
    after = replace(stepped(line, point.taken_at, why=VERSION, **described),
                    containers=seen.containers, starts=seen.starts, idle=seen.idle,
                    is_restoring=False)
    if change is Change.REFRESH:
        is_for_files = seen.containers == line.containers and not _is_within(
            line.began_at, seen, SETTLED_MS)
        return replace(after, deployed=line.deployed if seen.differ else point.spec_hash,
                       is_edit=line.is_edit and seen.containers == line.containers,
                       files_at=point.taken_at if is_for_files else 0)
    step, is_start = after.point.step, _is_start(line, seen)
    created = tuple(sorted(set(seen.containers) - set(line.containers)))
    is_new_rule = point.policy not in ('', UNCLEAR, line.rule) and bool(last.deployment)
    sets_policy = is_new_rule and bool(by_a_person(line, seen)) or (
        last.sets_policy and last.policy == point.policy)
    now = replace(after.point, digest=point.digest, health=point.health, sets_policy=sets_policy)
    if line.is_restoring and line.restored_digest and not by_a_person(line, seen):
        # Another host may have given the same version other options.
        now = replace(now, digest=line.restored_digest)
    if created and last.deployment:
        now = replace(now, composed=step)
    after = replace(after, deployed=point.spec_hash or line.deployed, files_at=0,
                    absent=tuple(sorted(seen.absent)),
                    rule=point.policy if point.release and point.policy != UNCLEAR else line.rule)
    if change is Change.DEPLOYMENT:
        return replace(
            after, point=replace(now, deployment=step, previous=last.deployment, active_since=step),
            former=line.deployed, began_at=point.taken_at,
            created=() if line.is_restoring else created,
            is_edit=not is_start and point.release == last.release)
    if line.is_edit and is_start:
        return replace(after, point=replace(now, active_since=step), created=created,
                       began_at=point.taken_at, is_edit=False)
    return replace(after, point=now, created=(*line.created, *created))


def stepped(line: Timeline, at: int, **fields: Any) -> Timeline:
    """The Timeline with one more step, which changes these fields of its Point."""
    point = replace(line.point, **{'step': line.point.step + 1, 'taken_at': at, **fields})
    return replace(line, point=replace(point, id=new_id(point.name, point.branch, point.step, at)))


def branched(line: Timeline, at: int, branch: str, origin: str) -> Timeline:
    """The Timeline on a new branch. :param branch: a new id that sorts by the clock."""
    last = line.point
    return stepped(line, at, branch=max(branch, last.branch + '+'), origin=origin,
                   parent=last.branch, fork=last.step, previous=last.previous if last.branch else 0,
                   composed=last.composed if last.branch else 0)


def copied(line: Timeline, at: int, branch: str, identity: str) -> Timeline:
    """The Timeline when data with an identity is copied. :param branch: as for ``branched``."""
    if line.point.branch and line.identity not in ('', identity):
        line = branched(replace(line, point=replace(line.point, restored='')), at, branch, FRESH)
    return replace(line, identity=identity)


def accepted(line: Timeline, at: int) -> Timeline:
    """The Timeline after a person has accepted the present data."""
    last = line.point
    return replace(stepped(line, at, origin=CONTINUED if last.origin == FRESH else last.origin,
                           data_since=last.step + 1, restored=''), identity='')


def restored(line: Timeline, at: int, branch: str, point: Point, restore: str) -> Timeline:
    """The Timeline after the restore of a point, before its containers are observed.

    :param branch: as for ``branched``, or '' to begin none. :param restore: its id.
    """
    if line.restore == restore:
        return line
    last = line.point
    is_foreign = point.has_data and last.origin == FRESH and point.branch != last.branch
    if is_foreign or not last.deployment:
        # The application goes on where the point was taken.
        line = Timeline(replace(point, why=VERSION, size=0, generation=0, streams='', log_keep_s=0),
                        point.spec_hash)
        if not point.deployment:
            line = Timeline(Point('', point.name, VERSION))
        if branch:
            is_own = bool(last.parent) and last.parent == point.branch
            line = branched(line, at, max(branch, last.branch + '+'),
                            CONTINUED if is_own else RECOVERED)
    now = replace(line.point, sets_policy=False)
    if point.has_data:
        now = replace(now, data_since=now.step + 1, restored=point.id)
    return replace(line, point=now, restore=restore, restored_digest=point.digest,
                   is_restoring=True, rule=line.rule if point.policy == UNCLEAR else point.policy,
                   identity='' if point.has_data else line.identity)
