# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The methods behind "ringfleet once" and "ringfleet jobs"."""

from __future__ import annotations

import contextlib
from dataclasses import replace
from typing import Any

from ..errors import FilesError, JobRefused, StoreUnavailable
from ..lib.clock import Clock
from ..lib.texts import listed
from ..model import HostRow
from ..rpc.registry import method, query
from .hosts import RunHosts
from .job import (
    CLEARED,
    FAILED,
    INTERRUPTED,
    RUNNING,
    SUCCEEDED,
    Job,
    JobRun,
    RunDecision,
    RunEvidence,
    decide,
    described,
    problems_of,
)
from .own_runs import OwnRuns
from .rows import JobRows, key_of

_SHORTEST_LEASE_S, _MOST_DAYS = 30, 3650


class JobApi:
    """The command chooses the id of its run, so it may repeat each call."""

    def __init__(self, *, clock: Clock, hosts: RunHosts, me: HostRow, own: OwnRuns,
                 rows: JobRows) -> None:
        self._clock = clock
        self._hosts = hosts
        self._me = me
        self._own = own
        self._rows = rows

    @method('job.begin')
    def begin(self, name: str, ident: str, window_s: int, lease_s: int, every_s: int = 0,
              waited_ms: int = 0) -> dict[str, Any]:
        """Ask for a run. Returns ``granted`` and, if it is not, the ``reason``.

        :param every_s: 0 keeps that of the last run, because a person may run a job by hand.
        :param waited_ms: since the first try. A slow host must not miss the window.
        :raises JobRefused: the last run blocks it. :raises StoreError: repeat or abandon it.
        """
        if lease_s < _SHORTEST_LEASE_S:
            raise JobRefused('The lease of job %s is too short' % name,
                             'Give it at least %d s.' % _SHORTEST_LEASE_S)
        if not all(0 <= each <= _MOST_DAYS * 86400 for each in (window_s, lease_s, every_s)):
            raise JobRefused('A duration of job %s is out of range' % name,
                             'Give it at most %dd.' % _MOST_DAYS)
        asked_at, asked = self._clock.wall() - waited_ms, self._clock.monotonic() - waited_ms / 1000
        self._check_membership()

        def begun(job: Job) -> Job:
            if job.run.id == ident:
                return job
            last, evidence = self._hosts.seen(job.run), RunEvidence()
            if decide(last, asked_at, window_s, evidence) == RunDecision.BEGIN:
                evidence = self._hosts.evidence(last, asked)
            decision = decide(last, asked_at, window_s, evidence)
            if decision == RunDecision.BLOCKED:
                raise JobRefused('Job %s does not run: %s' % (name, _obstacle(last, evidence)),
                                 'If that run has ended: ringfleet jobs %s --clear' % name)
            if decision != RunDecision.BEGIN:
                return job
            self._own.hear(name, ident)
            return Job(JobRun(ident, RUNNING, self._me.host, self._me.boot_id, lease_s, asked_at,
                              self._clock.boottime()), last, every_s or job.every_s)

        run = self._rows.change(name, begun).run
        if run.id == ident:
            return {'granted': run.state == RUNNING or self.renew(name, ident), 'reason': ''}
        self._own.drop(ident)
        fact = 'has not ended' if run.state == RUNNING else 'is within the window'
        return {'granted': False, 'reason': '%s %s' % (described(run), fact)}

    @method('job.renew')
    def renew(self, name: str, ident: str) -> bool:
        """Renew the lease of a run. Returns False if the run must stop."""
        key_of(name)
        with contextlib.suppress(FilesError):
            self._own.hear(name, ident)
        self._check_membership()
        return self._rows.change_run(name, ident, lambda run: replace(run, state=RUNNING))

    @method('job.enter')
    def enter(self, name: str, ident: str, host: str, application: str = '') -> None:
        """Note that a run is about to start a process in a container on a host."""
        self._rows.change_run(name, ident, lambda run: replace(
            run, entered=tuple(sorted({*run.entered, host})),
            applications=tuple(sorted({*run.applications, application} - {''}))))

    @method('job.end')
    def end(self, name: str, ident: str, exit_status: int, is_interrupted: bool = False) -> None:
        """Report the end of a run."""
        key_of(name)
        state = FAILED if exit_status else SUCCEEDED
        self._own.end(name, ident, INTERRUPTED if is_interrupted else state, exit_status)

    @method('job.abandon')
    def abandon(self, name: str, ident: str) -> None:
        """Report that a run was asked for, and will not begin."""
        key_of(name)
        self._own.abandon(name, ident)

    @method('job.clear')
    def clear(self, name: str, forget: bool = False, force: bool = False) -> dict[str, Any]:
        """End the block and the problem of the last run, or ``forget`` the whole job.

        :raises JobRefused: the job is unknown, or certainly runs and ``force`` is not set.
        """
        def cleared(job: Job) -> Job:
            if not job.run.id:
                raise JobRefused('The fleet knows no job %s' % name, '"ringfleet jobs" lists all.')
            if not force:
                self._check_ended(name, self._hosts.seen(job.run))
            if forget:
                return Job()
            if job.run.state == SUCCEEDED:
                return job
            return replace(job, run=replace(job.run, state=CLEARED))

        return {'name': name, 'state': self._rows.change(name, cleared).run.state}

    @query('job.info')
    def info(self, name: str = '') -> dict[str, Any]:
        """All ``jobs`` or one, each with its last run, and their ``problem_details``."""
        jobs = {each: replace(job, run=self._hosts.seen(job.run))
                for each, job in sorted(self._rows.all().items()) if name in ('', each)}
        if name and not jobs:
            raise JobRefused('The fleet knows no job %s' % name, '"ringfleet jobs" lists all.')
        return {
            'jobs': [{'name': each, 'every_s': job.every_s, 'state': job.run.state,
                      'host': job.run.host, 'began_at': job.run.began_at,
                      'ended_at': job.run.ended_at, 'exit_status': job.run.exit_status,
                      'applications': list(job.run.applications or job.previous.applications)}
                     for each, job in jobs.items()],
            'problem_details': [problem.to_dict() for each, job in jobs.items()
                                for problem in problems_of(each, job, self._clock.wall())]}

    def _check_membership(self) -> None:
        if not self._hosts.is_member():
            raise StoreUnavailable('Host %s is marked down, or has not joined' % self._me.host,
                                   'See "ringfleet status".')

    def _check_ended(self, name: str, run: JobRun) -> None:
        hosts = ((run.host,) if run.state == RUNNING
                 else self._hosts.evidence(run, self._clock.monotonic()).alive_on)
        if hosts:
            raise JobRefused('Job %s still runs on %s' % (name, listed(hosts)),
                             'Wait for its end, stop it there, or add --force.')


def _obstacle(run: JobRun, evidence: RunEvidence) -> str:
    if evidence.alive_on:
        return '%s has left processes on %s' % (described(run), listed(evidence.alive_on))
    if evidence.silent:
        return '%s may have left processes on %s, which cannot be reached' % (
            described(run), listed(evidence.silent))
    return '%s has no known end' % described(run)
