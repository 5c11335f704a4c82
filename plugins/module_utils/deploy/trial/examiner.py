# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deploys a new version into a copy that is cut off, and lets the judge of deployments watch it."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial

from ...cluster.load.cgroup import Cgroups
from ...cluster.spec_store import Spec
from ...data.history.manifest import Manifest
from ...data.standby.received import now_ns
from ...engine.create_request import name_of
from ...engine.health import STARTING, UNHEALTHY, has_check, health_of
from ...engine.images import ImageIdentity
from ...engine.interface import Engine, Inspected
from ...errors import EngineError, EngineUnavailable, HistoryError, NoSuchContainer
from ...lib.clock import Clock
from ...lib.outcome import Step
from ...lib.texts import age, listed
from ...lib.workers import Workers
from ...names import LABEL_TRY, LABEL_TRY_TIMEOUT, LABEL_VOLUMES, UP
from ...notation import duration_s, unquoted, word
from ...operations.steps import Progress, Steps, Wait
from ...runner.restore.cut_off import names_in
from ...runner.restore.first_start import FirstStart
from ...runner.restore.sandbox import Sandbox
from ...runner.starter import Starter
from ...workloads.host_files import HostFiles
from ...workloads.mounts import EMPTY
from ...workloads.relocated import Request
from ...workloads.start_order import levels
from ..policy import UpdatePolicy, policy_of
from ..supervision.baseline import Baseline, service_of
from ..supervision.failure import NOT_HEALTHY, NOT_LISTENING, SUPERSEDED
from ..supervision.lookout import Lookout
from .stores import left_aside, remounted, stores_of
from .successor import Successor
from .successor import service_of as service_in

# A copy works while one of its containers uses this share of a core, or waits for the disk for so
# many percent of the time. Health checks alone stay below both.
_WORKING_CORES, _WORKING_PRESSURE, _SAMPLE_S = 0.2, 5.0, 5.0
_QUIET_JOB_S, _QUIET_START_S, _LONGEST_S = 600.0, 20.0, 6 * 3600.0


@dataclass
class Finding:
    """``flaw``: why a version is bad, or ''. ``log``: of its container, which may have secrets."""

    flaw: str = ''
    log: str = field(default='', repr=False)
    # By service: the seconds that a migration, or a start beyond its limit, has taken.
    took_s: dict[str, float] = field(default_factory=dict)
    # The services of which only the start was seen.
    unchecked: Sequence[str] = ()
    notes: Sequence[str] = ()


class _Bad(Exception):
    """Its arguments are ``flaw`` and ``log`` of a Finding."""


class _Patience:
    """Tells for how long the containers of a copy have done no work."""

    def __init__(self, clock: Clock, cgroups: Cgroups, containers: Callable[[], list[Inspected]],
                 allowed_s: float) -> None:
        self._clock, self._cgroups, self._containers = clock, cgroups, containers
        self._began = self._worked_at = self._sampled_at = clock.monotonic()
        self._allowed_s = allowed_s
        self._cpu_s: dict[int, float] = {}

    def is_over(self, quiet_s: float) -> bool:
        """Whether neither their work nor the user is a reason to wait."""
        now = self._clock.monotonic()
        if now >= self._sampled_at + _SAMPLE_S:
            pids = filter(None, (health_of(each).pid for each in self._containers()))
            counters = {pid: self._cgroups.read(groups) for pid in pids
                        if (groups := self._cgroups.of_process(pid))}
            busy_s = _WORKING_CORES * (now - self._sampled_at)
            # Nobody has asked for a while, so nothing is known yet.
            if now > self._sampled_at + _QUIET_START_S or any(
                    each.cpu_s - self._cpu_s.get(pid, each.cpu_s) >= busy_s or (
                        each.io_pressure >= _WORKING_PRESSURE)
                    for pid, each in counters.items()):
                self._worked_at = now
            self._sampled_at = now
            self._cpu_s = {pid: each.cpu_s for pid, each in counters.items()}
        return now >= max(self._began + self._allowed_s,
                          min(self._worked_at + quiet_s, self._began + _LONGEST_S))


class Examiner:
    """``copy`` is the name of one on this host. Methods raise as the engine does, and HistoryError
    if something disturbs the copy.
    """

    def __init__(self, jobs: Workers, *, cgroups: Cgroups, clock: Clock, engine: Engine,
                 first_start: FirstStart, lookout: Lookout, records: HostFiles, sandbox: Sandbox,
                 starter: Starter) -> None:
        self._jobs = jobs
        self._cgroups = cgroups
        self._clock = clock
        self._engine = engine
        self._first_start = first_start
        self._lookout = lookout
        self._files = records
        self._sandbox = sandbox
        self._starter = starter

    def control(self, copy: str, present: Manifest, folder: str,
                before: Baseline) -> Steps[Finding]:
        """Start the present version. :param before: that of the application itself."""
        request = present.spec.request
        try:
            try:
                yield from self._sandbox.run(copy, present, folder)
            except HistoryError as exc:
                raise self._unhealthy(copy, exc) from exc
            except (EngineUnavailable, NoSuchContainer):
                raise
            except EngineError as exc:
                raise _Bad('Docker cannot start it', exc.message) from exc
            running = [each for each in self._lookout.containers(copy)
                       if each['State']['Status'] in UP]
            # A crash while the database recovered does not count.
            before = replace(before, starts={each['Id']: each['State']['StartedAt']
                                             for each in running})
            yield from self._watch(copy, running, before, {}, self._patience(copy, request),
                                   Finding())
            yield from self._run_commands(copy, request)
        except _Bad as exc:
            return Finding(*exc.args)
        finally:
            self._sandbox.check(copy)
        return Finding()

    def deploy(self, copy: str, present: Manifest, folder: str, successor: Successor,
               before: Baseline, began_ns: int) -> Steps[Finding]:
        """Replace containers as Compose would. :param began_ns: when ``control`` began."""
        found, request = Finding(), successor.request
        yield Progress('deploying the new version to the copy', True)
        disposable = {service_in(each) for each in request['containers']
                      if word(each['config']['Labels'].get(LABEL_VOLUMES, '')) == EMPTY}
        stores = stores_of(self._files, self._lookout.containers(copy), folder, disposable)
        spec = Spec(request, '', {**present.spec.images, **{
            name: ImageIdentity.from_dict(each) for name, each in successor.images.items()}})
        self._sandbox.remove_all_but(copy, spec, successor.new)
        replaced_ns, names = now_ns(self._clock), names_in(request, copy)
        new = {names[each] for each in successor.new}
        try:
            instance = self._sandbox.add(copy, spec, folder, successor.new, successor.missing)
            try:
                yield from self._start(copy, instance, new, successor, before, found)
            except (EngineUnavailable, NoSuchContainer):
                raise
            except EngineError as exc:
                # As with a command that its image lacks.
                raise _Bad('Docker cannot start it', exc.message) from exc
            # The services that stay may not get along with the new ones.
            idle = [names[each] for each in present.idle if names.get(each) not in (None, *new)]
            try:
                yield from self._first_start.run(copy, instance, spec, idle, False, can_cancel=True)
            except HistoryError as exc:
                raise self._unhealthy(copy, exc) from exc
            containers = self._lookout.containers(copy)
            # First, because the present version's command may have written to its data too.
            has_commands = yield from self._run_commands(copy, request)
            after = stores_of(self._files, containers, folder, disposable)
            if flaw := left_aside(self._files, stores, after, began_ns, replaced_ns, containers):
                raise _Bad(flaw)
            found.notes = remounted(stores, after)
            if not has_commands:
                found.unchecked = sorted({service_of(each) for each in containers
                                          if name_of(each) in new and not has_check(each)
                                          if each['State']['Status'] in UP})
        except _Bad as exc:
            return Finding(*exc.args)
        finally:
            self._sandbox.check(copy)
        return found

    def _start(self, copy: str, instance: str, new: Collection[str], successor: Successor,
               before: Baseline, found: Finding) -> Steps[None]:
        containers = self._lookout.containers(copy)
        jobs, patience = set(successor.jobs), self._patience(copy, successor.request)
        for level in levels(containers):
            due = [each for each in level if name_of(each) in new]
            others = [name_of(each) for each in containers if each not in due]
            while (outcome := self._starter.start_new(copy, instance, others)).step is not Step.GO:
                if outcome.step is Step.REFUSE or patience.is_over(_QUIET_JOB_S):
                    raise _Bad('%s cannot start: %s' % (service_of(due[0]), outcome.reason))
                yield Wait(outcome.reason)
            yield from self._await_jobs([each for each in due if service_of(each) in jobs],
                                        patience, found)
            yield from self._await_health([each for each in due
                                           if service_of(each) in successor.awaited])
            yield from self._watch(copy, due, before, {}, patience, found)
        servers = [each for each in containers
                   if name_of(each) in new and service_of(each) not in jobs]
        if late := sorted(found.took_s.keys() & successor.update_configs.keys() - jobs):
            raise _Bad('%s took %s to start, so its deployment would count as failed. Give its '
                       'health check a longer start_period' % (late[0], age(found.took_s[late[0]])))
        yield from self._watch(copy, servers, before, {
            name: policy_of(successor.update_configs.get(name, {}))
            for name in map(service_of, servers)}, patience, found)

    def _await_jobs(self, jobs: Sequence[Inspected], patience: _Patience,
                    found: Finding) -> Steps[None]:
        began = self._clock.monotonic()
        if jobs:
            yield Progress('running %s on the copy' % listed(sorted(map(service_of, jobs))), True)
        while jobs:
            found.took_s.update(dict.fromkeys(map(service_of, jobs),
                                              self._clock.monotonic() - began))
            jobs = [each for each in jobs
                    if self._engine.inspect(each['Id'])['State']['Status'] in UP]
            if jobs and patience.is_over(_QUIET_JOB_S):
                raise _Bad('%s has not ended after %s, and seems to wait for something. The label '
                           '%s allows more time' % (
                               service_of(jobs[0]), age(self._clock.monotonic() - began),
                               LABEL_TRY_TIMEOUT), self._lookout.log(jobs[0]['Id']))
            yield Wait()

    def _await_health(self, containers: Sequence[Inspected]) -> Steps[None]:
        """Compose gives up as soon as Docker calls a dependency unhealthy."""
        for container in containers:
            yield Progress('waiting for %s on the copy' % service_of(container), True)
            health = health_of(self._engine.inspect(container['Id']))
            while health.check == STARTING and health.status in UP:
                yield Wait()
                health = health_of(self._engine.inspect(container['Id']))
            if health.check == UNHEALTHY:
                raise _Bad('%s has become unhealthy, so Compose would not start the services that '
                           'wait for it. If it needs more time, give its health check a longer '
                           'start_period' % service_of(container),
                           self._lookout.log(container['Id']))

    def _watch(self, copy: str, containers: Sequence[Inspected], before: Baseline,
               policies: Mapping[str, UpdatePolicy], patience: _Patience,
               found: Finding) -> Steps[None]:
        """As Lookout.watch, but a start that is late goes on while it works: it may migrate."""
        idents = {name: [each['Id'] for each in containers if service_of(each) == name]
                  for name in map(service_of, containers)}
        began, late = self._clock.monotonic(), set[str]()
        while idents:
            failure = yield from self._lookout.watch(
                idents, before, policies, step='watching %s on the copy' % listed(sorted(idents)))
            if failure is None:
                break
            if failure.kind == SUPERSEDED:
                raise HistoryError('Somebody has stopped %s in the copy' % failure.service)
            if failure.kind not in (NOT_HEALTHY, NOT_LISTENING) or patience.is_over(_QUIET_START_S):
                raise _Bad(str(failure), failure.log)
            late.add(failure.service)
            yield Wait('%s, which is late but still works' % failure.service, 1.0)
        found.took_s.update(dict.fromkeys(late, self._clock.monotonic() - began))

    def _run_commands(self, copy: str, request: Request) -> Steps[bool]:
        """Run those in the label ringfleet.try.command. Returns whether there are any."""
        commands = {service_in(each): command for each in request['containers'] if (
            command := unquoted(each['config']['Labels'].get(LABEL_TRY, '')))}
        containers = {service_of(each): each for each in reversed(self._lookout.containers(copy))}
        for service, command in sorted(commands.items()):
            yield Progress('running the command of %s on the copy' % service, True)
            about = 'the command in the label %s of %s' % (LABEL_TRY, service)
            ident, patience = containers[service]['Id'], self._patience(copy, request)
            ended: list[tuple[int, str]] = []
            # It ends with its container at the latest.
            while not self._jobs.start(ident, partial(self._run_command, ident, command, ended)):
                yield Wait()
            while not ended:
                if patience.is_over(_QUIET_JOB_S):
                    raise _Bad('%s does not end' % about)
                yield Wait()
            status, line = ended[0]
            if status:
                raise _Bad('%s cannot be run' % about if status < 0 else
                           '%s has ended with status %d' % (about, status), line)
        return bool(commands)

    def _run_command(self, ident: str, command: str, ended: list[tuple[int, str]]) -> None:
        try:
            ended.append(self._engine.run_command(ident, command, _QUIET_JOB_S))
        except EngineError as exc:
            ended.append((-1, exc.message))

    def _patience(self, copy: str, request: Request) -> _Patience:
        allowed_s = max(duration_s(each['config']['Labels'].get(LABEL_TRY_TIMEOUT, '')) or 0
                        for each in request['containers'])
        return _Patience(self._clock, self._cgroups, lambda: self._lookout.containers(copy),
                         allowed_s)

    def _unhealthy(self, copy: str, error: HistoryError) -> _Bad:
        failures = filter(None, map(self._lookout.symptom, self._lookout.containers(copy)))
        return next((_Bad(str(each), each.log) for each in failures), _Bad(error.message))
