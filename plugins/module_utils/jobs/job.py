# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the fleet knows about a job, and whether its next run may begin. Pure.

A run has a lease. "ringfleet once" renews it while the row of its host is not marked down, and
stops the job before the lease ends. Other hosts count the lease from when they first saw that
mark, which is later than the start of the last renewal. So no clocks need to agree.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace
from enum import Enum
from typing import Any

from ..from_dict import FromDict
from ..lib.problems import kinds
from ..lib.problems.problem import Problem
from ..lib.timestamps import time_of
from ..notation import age

OPEN = RUNNING, UNKNOWN = 'running', 'unknown'
SUCCEEDED, FAILED, INTERRUPTED, CLEARED = 'succeeded', 'failed', 'interrupted', 'cleared'
# A tenth of a day also covers the end of daylight saving time.
_LATE_PARTS, _LATE_S = 10, 60
# Without --every, a run of this length counts as hanging. It turns all later runs away.
_LONGEST_S = 86400


@dataclass(frozen=True)
class JobRun(FromDict):
    """One run. It lacks the command line, which may contain passwords."""

    id: str = ''
    state: str = ''
    host: str = ''
    boot_id: str = ''
    lease_s: int = 0
    # By the clocks of its host.
    began_at: int = 0
    began_boottime: float = 0.0
    ended_at: int = 0
    exit_status: int | None = None
    # The hosts in whose containers it has started processes.
    entered: tuple[str, ...] = ()
    # The applications of those containers.
    applications: tuple[str, ...] = ()


@dataclass(frozen=True)
class Job:
    """``previous``: the run before ``run``. Its failure stays a problem until ``run`` has ended."""

    run: JobRun = JobRun()
    previous: JobRun = JobRun()
    every_s: int = 0

    @classmethod
    def from_dict(cls, data: dict[str, Any]) -> Job:
        """The value of a row."""
        return cls(JobRun.from_dict(data['run']), JobRun.from_dict(data['previous']),
                   data['every_s'])


@dataclass(frozen=True)
class RunEvidence:
    """What the hosts of a run report about it."""

    # Seconds from its start to the request for the next run, by a clock that nobody can set.
    age_s: float | None = None
    alive_on: tuple[str, ...] = ()
    # Hosts that may have processes of it, and do not answer.
    silent: tuple[str, ...] = ()


class RunDecision(Enum):
    """The answer to a request for a run."""

    BEGIN = 'begin'
    RECENT = 'recent'
    BUSY = 'busy'
    BLOCKED = 'blocked'


def as_seen(run: JobRun, boot_id: str, down_s: float | None, silent_s: float) -> JobRun:
    """A run with the state that follows from the fate of its host.

    :param boot_id: the present one of that host.
    :param down_s: for how long this host has seen it marked down; None if it is not.
    :param silent_s: for how long its watcher has been silent. A paused fleet marks no host down,
        and then only a person can tell that the run has ended.
    """
    if run.state not in OPEN:
        return run
    if boot_id != run.boot_id or (down_s is not None and down_s >= run.lease_s):
        return replace(run, state=INTERRUPTED)
    return run if down_s is None and silent_s < run.lease_s else replace(run, state=UNKNOWN)


def hosts_with_remains(run: JobRun) -> tuple[str, ...]:
    """Where processes may have outlived a run. Docker does not end an exec with its client."""
    if run.state in (INTERRUPTED, UNKNOWN):
        return tuple(sorted({run.host, *run.entered}))
    return run.entered if run.state == FAILED else ()


def decide(last: JobRun, asked_at: int, window_s: int, evidence: RunEvidence) -> RunDecision:
    """Whether a run may follow ``last``, a result of ``as_seen``. Evidence can only forbid it."""
    if not last.id:
        return RunDecision.BEGIN
    # cron follows the wall clock: a host whose clock is behind asks later, with the same reading.
    if abs(asked_at - last.began_at) < window_s * 1000:
        return RunDecision.RECENT
    if evidence.age_s is not None and evidence.age_s < window_s:
        return RunDecision.RECENT
    if last.state == RUNNING:
        return RunDecision.BUSY
    if last.state == UNKNOWN or evidence.alive_on or evidence.silent:
        return RunDecision.BLOCKED
    return RunDecision.BEGIN


def described(run: JobRun) -> str:
    """A run in a sentence about its job."""
    return 'its run of %s on %s' % (time_of(run.began_at), run.host)


def problems_of(name: str, job: Job, now_at: int) -> Iterator[Problem]:
    """They have no host, because the next run may fail on another one."""
    run = job.previous if job.run.state == RUNNING else job.run
    start, clear = 'job %s: %s' % (name, described(run)), 'ringfleet jobs %s --clear' % name
    remedy = "See cron's mail or the journal there. A good run ends this, and so does: " + clear
    if run.state == FAILED:
        yield Problem(kinds.JOB_FAILED, '%s failed with exit status %s' % (start, run.exit_status),
                      remedy, subject=name)
    elif run.state == INTERRUPTED:
        yield Problem(kinds.JOB_INTERRUPTED, '%s was interrupted' % start, remedy, subject=name)
    elif run.state == UNKNOWN:
        yield Problem(kinds.JOB_INTERRUPTED, '%s has no known end, and blocks the next' % start,
                      'If it has ended: %s' % clear, subject=name)
    allowed_s = job.every_s + max(_LATE_S, job.every_s // _LATE_PARTS)
    if job.every_s and now_at - job.run.began_at > allowed_s * 1000:
        if job.run.state in OPEN:
            fact, remedy = 'has not ended', 'Check whether it hangs.'
        else:
            fact = 'was the last'
            remedy = 'Check cron. If it is no longer scheduled: ringfleet jobs %s --forget' % name
        yield Problem(kinds.JOB_OVERDUE, 'job %s is expected every %s, but %s %s' % (
            name, age(job.every_s), described(job.run), fact), remedy, subject=name)
    elif not job.every_s and job.run.state == RUNNING and (
            now_at - job.run.began_at > _LONGEST_S * 1000):
        yield Problem(kinds.JOB_OVERDUE, 'job %s: %s has not ended' % (name, described(job.run)),
                      'Check whether it hangs. If it needs that long, set --every.', subject=name)
