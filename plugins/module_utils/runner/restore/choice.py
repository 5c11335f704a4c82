# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which restore points does a request mean? Pure.

``points`` are those of the application, in order. ``head`` is the last step of its timeline.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence
from dataclasses import dataclass, replace
from datetime import tzinfo

from ...data.history import branches
from ...data.history.branches import SKEW_MS, Branch
from ...data.history.points import (
    BEFORE_RUN,
    NEVER_HEALTHY,
    PART_OF,
    RECOVERED,
    REMOVAL,
    RUN_MS,
    VERSION,
    Point,
    as_deployed,
    deployments,
    in_order,
    is_same_version,
    order_of,
)
from ...errors import HistoryError
from ...lib.moments import moment_of
from ...lib.timestamps import time_of
from ...notation import point_id_in

_LATEST = ('', 'latest', 'last', 'newest', 'now')
_SEE = '"ringfleet history %s" shows what there is.'


@dataclass(frozen=True)
class Choice:
    """``point`` has the containers, and the data if it has any."""

    point: Point
    # It has the files, if those of ``point`` may already belong to the next version.
    version: Point | None = None
    # Wall-clock millisecond of the deployment that a rollback undoes, or 0.
    deployed_at: int = 0
    # Point.health of its version.
    health: str = ''
    # Newer versions that never became healthy.
    passed_over: tuple[Point, ...] = ()
    # The newest point with data that ``point`` does not descend from.
    other: Point | None = None
    # For a rollback with data: the last step of the deployment that it undoes, and the Choices from
    # before the one-off containers in the hour before that, oldest first.
    undone: Point | None = None
    runs: tuple[Choice, ...] = ()


def is_latest(to: str) -> bool:
    """Whether the value of --to leaves the choice to the fleet."""
    return to.strip().lower() in _LATEST


def fits(copy: Point | None, point: Point, to: str, now: int, zone: tzinfo) -> bool:
    """Whether a standby copy is newer than the point for a request, and would also meet it."""
    text = to.strip().lower()
    if copy is None or order_of(copy) <= order_of(point) or point_id_in(to):
        return False
    return text in _LATEST or copy.taken_at <= moment_of(to, now, zone)


def for_restore(name: str, points: Sequence[Point], head: Point | None, to: str, now: int,
                zone: tzinfo) -> Choice:
    """The point with an id, or the newest one up to a time on the branch of the application.

    :param head: None if this fleet has never had it.
    :raises HistoryError: there is none, or a person must choose.
    """
    point, other = _by_id(name, points, to), None
    if point is None:
        if not any(each.is_complete for each in points):
            raise _no_point(name, points)
        earlier = points
        if not is_latest(to):
            earlier = _up_to(name, points, moment_of(to, now, zone), now)
            own = branches.past_of(earlier, head, is_cut=False) if head else []
            # A person may have accepted the branch since.
            origins = {each.branch: each.origin for each in (*points, head) if each}
            head = replace(own[-1], origin=origins[own[-1].branch]) if own else None
        point, other = _newest(earlier, head, now)
        if is_latest(to) and head and head.restored.startswith(PART_OF) and (
                point.branch != head.branch or point.step < head.data_since):
            raise HistoryError(
                'No point has the present data of %s yet: a part of it was restored from point %s'
                % (name, head.restored.removeprefix(PART_OF)),
                'To get its data from before that restore, add --to %s.' % point.id)
    run = _run_of(deployments(branches.past_of(points, point)), point)
    with_files = point if point.digest else branches.with_compose_files(points, point)
    return Choice(point, with_files, health=run[-1].health if run else '', other=other)


def _no_point(name: str, points: Sequence[Point]) -> HistoryError:
    return HistoryError(
        'Application %s has no restore point%s' % (name, ' with data' if points else ''),
        'The label ringfleet.standby gives an application a history.')


def _newest(points: Sequence[Point], head: Point | None, now: int) -> tuple[Point, Point | None]:
    """Choice.point and Choice.other."""
    branch = branches.branch_of(points, head, now)
    if not any(branches.can_replace(each, branch.head) for each in points):
        raise _no_point(branch.head.name, points)
    # A person may just have restored a point of another branch.
    restored = [each for each in points if each.id == branch.head.restored]
    point = branches.latest([*restored, *branch.past], branch.head)
    if point is None or branch.is_in_doubt and point.branch != branch.head.branch:
        # This branch has nothing that could be mistaken for the real data.
        return _newest([each for each in points if each.branch != branch.head.branch], None, now)
    if branch.is_in_doubt:
        raise HistoryError(*doubt_of(branch))
    # Data that a person has accepted may be an empty database.
    replaced = [each for each in branch.past if each.has_data and not point.restored
                if (each.branch, each.step) < (point.branch, point.data_since) and point.data_since]
    return point, replaced[-1] if replaced else branch.other


def doubt_of(branch: Branch) -> tuple[str, str]:
    """Why a person must choose between a Branch and another, and how; empty without doubt."""
    name, own, other = branch.head.name, branches.latest(branch.past, branch.head), branch.other
    if other is None or not branch.is_in_doubt:
        return '', ''
    present = ' (point %s of %s)' % (own.id, time_of(own.taken_at)) if (
        own is not None and own.branch == branch.head.branch) else ''
    former = 'point %s of %s' % (other.id, time_of(other.taken_at))
    if branch.head.origin == RECOVERED:
        return ('Application %s was recovered on other hosts%s, perhaps only as a trial. Its former'
                ' fleet has %s' % (name, present, former),
                'Choose one: ringfleet restore %s --to POINT' % name)
    return ('Application %s has begun with new data%s, which lacks that of %s'
            % (name, present, former),
            'To get that back: ringfleet restore %s --to %s. To keep the new data: ringfleet '
            'accept-data %s' % (name, other.id, name))


def _by_id(name: str, points: Sequence[Point], to: str) -> Point | None:
    text = point_id_in(to)
    if not text:
        return None
    found = [each for each in points if each.why != REMOVAL and each.id.startswith(text)]
    if len(found) != 1:
        raise HistoryError('Application %s has %s point %s' % (
            name, 'more than one' if found else 'no', text), _SEE % name)
    return found[0]


def _up_to(name: str, points: Sequence[Point], moment: int, now: int,
           needs_data: bool = True) -> list[Point]:
    found = []
    for family in branches.families([each for each in points if each.taken_at <= now + SKEW_MS]):
        found += [each for each, at in zip(family, branches.times_of(family)) if at <= moment]
    usable = [each for each in points if each.is_complete or not needs_data]
    if not set(found) & set(usable):
        raise HistoryError('Application %s has no point from before %s; its oldest is from %s' % (
            name, time_of(moment), time_of(usable[0].taken_at)), _SEE % name)
    return sorted(found, key=order_of)


def _by_commit(points: Sequence[Point], to: str) -> Point | None:
    """The last deployment of a commit, preferably one without uncommitted changes."""
    typed, dash, _dirty = to.strip().lower().partition('-dirty')
    if len(typed) < 7 or any(each.id.startswith(typed) for each in points):
        return None
    found = [each for each in in_order(points) if each.why == VERSION and each.commit
             if typed[:12] == each.commit[:12][:len(typed)]]
    exact = [each for each in found if each.commit.endswith('-dirty') == bool(dash)]
    return (exact or found)[-1] if found else None


def _run_of(runs: Sequence[list[Point]], point: Point) -> list[Point]:
    """The deployment of a point, or []."""
    found = [run for run in runs if any(
        (each.deployment, each.release) == (point.deployment, point.release) for each in run)]
    earlier = [run for run in found if order_of(run[0]) <= order_of(point)]
    return earlier[-1] if earlier else next(iter(found), [])


def for_rollback(points: Sequence[Point], head: Point, with_data: bool, to: str, now: int,
                 zone: tzinfo) -> Choice:
    """The last healthy version before the present one, and its last data if that is wanted.

    :param to: a point, a commit, an image or a time that names another version, or ''.
    :raises HistoryError: there is none.
    """
    name = head.name
    named = _by_commit(points, to) or _by_id(name, points, to)
    past = [each for each in branches.past_of(points, head) if each.id != head.id]
    past.append(replace(head, why=VERSION))
    if named is not None and named.id not in {each.id for each in past}:
        past = branches.past_of(points, named)
    runs, passed_over = deployments(past), tuple[Point, ...]()
    if named is not None and named.has_data and with_data:
        return for_restore(name, points, head, to, now, zone)
    if not is_latest(to):
        run = _run_of(runs, named) if named else _named_run(name, runs, to, now, zone)
    else:
        run, passed_over = _last_healthy(name, runs, with_data)
    if not run or as_deployed(run).id not in {each.id for each in points}:
        raise HistoryError('No repository has that version of %s without its data' % name,
                           _SEE % name)
    version, following = as_deployed(run), next(iter(runs[runs.index(run) + 1:]), [])
    # Files may have been edited before the containers started with them.
    end = next((each for each in following
                if not 0 < each.step < following[-1].active_since), None)
    found = Choice(version, version, end.taken_at if end else 0, run[-1].health, passed_over)
    if not (with_data and run[-1].needs_data):
        return found

    def with_point(point: Point) -> Choice:
        is_own = point.digest and (point.digest, point.release) == (version.digest, version.release)
        return replace(found, point=point, version=point if is_own else version)

    data = _data_of(past, run, end)
    return replace(with_point(data[-1]), undone=following[-1] if following else None, runs=tuple(
        with_point(each) for each in past if each.why == BEFORE_RUN and end
        if each in data or order_of(each) < order_of(data[0])
        if each.data_since == data[-1].data_since and end.taken_at - each.ran_at < RUN_MS))


def before_first_step(found: Choice, brought: Collection[str] | None) -> Choice:
    """The Choice of a rollback if a pipeline has migrated with "compose run" before it deployed.
    Another run is only named, because most are jobs.

    :param brought: as data.version.brought_by for the undone deployment; None if that is unknown.
    """
    earlier = [each for each in found.runs if each.point.generation != found.point.generation]
    for each in earlier:
        if brought is None or any(mark in brought for mark in each.point.ran_with.split('+')):
            return replace(each, other=found.point)
    return replace(found, other=earlier[0].point) if earlier else found


def _named_run(name: str, runs: Sequence[list[Point]], to: str, now: int,
               zone: tzinfo) -> list[Point]:
    with_image = [run for run in runs[:-1] if to.strip() in run[-1].version.split(', ')]
    if with_image:
        return with_image[-1]
    firsts = [run[0] for run in runs]
    return runs[firsts.index(_up_to(name, firsts, moment_of(to, now, zone), now, False)[-1])]


def _last_healthy(name: str, runs: Sequence[list[Point]],
                  with_data: bool) -> tuple[list[Point], tuple[Point, ...]]:
    """Its deployment, and the versions since then that never became healthy."""
    present, failed = runs[-1][-1], list[Point]()
    remedy = '"ringfleet history %s" shows the versions, and --to chooses one.' % name
    for run, following in zip(reversed(runs[:-1]), reversed(runs)):
        if following[-1].previous not in (0, run[-1].deployment):
            raise HistoryError('No repository has the version of %s before %s' % (
                name, following[-1].version), remedy)
        if run[-1].health == NEVER_HEALTHY:
            failed.append(as_deployed(run))
        elif not is_same_version(run[-1], present):
            return run, tuple(failed)
        elif failed and with_data and present.needs_data and (
                present.data_since == run[-1].data_since):
            # A rollback without data has left what the failed version has done to it.
            return run, tuple(failed)
        elif failed:
            raise HistoryError('Application %s has its last healthy version already: %s never '
                               'became healthy' % (name, failed[0].version), remedy)
    if failed:
        raise HistoryError('No former version of application %s became healthy' % name, remedy)
    raise HistoryError('No former version of application %s is known' % name, _SEE % name)


def _data_of(past: Sequence[Point], run: Sequence[Point], end: Point | None) -> list[Point]:
    """The points with the data of a deployment, oldest first.

    :param end: the first step of the next one.
    """
    first, last = run[0], run[-1]

    def belongs(point: Point) -> bool:
        # A copy has another release if a service had no container.
        is_own = point.release == last.release or point.digest and point.digest == last.digest
        if not (point.has_data and is_own):
            return False
        if not point.step:
            # The clock cannot tell on which side of a deployment a copy was taken.
            return not first.previous
        # Earlier steps may have expired, or have been left out.
        return point.deployment >= last.deployment and (
            end is None or point.active_since < end.active_since)

    found = [each for each in past if belongs(each)]
    if not found:
        found = [each for each in past if each.release == last.release
                 if each.id == last.restored and last.data_since >= last.deployment]
    if not found:
        earlier = [each for each in past if each.has_data and order_of(each) < order_of(first)]
        raise HistoryError(
            'No point has the data of the former version of %s (%s)' % (last.name, last.version),
            'Roll back without its data, or go further back: ringfleet restore %s --to %s' % (
                last.name, earlier[-1].id) if earlier else
            'Roll back without its data. The label ringfleet.standby keeps it.')
    return found
