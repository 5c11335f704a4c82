# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All that follows Compose in a deployment. The only place that decides which version runs then."""

from __future__ import annotations

import contextlib
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial
from typing import Any

from ...cluster import record
from ...cluster.last_pass import LastPass
from ...cluster.signatures import signature_at
from ...data.history.timeline import EDITS_MS
from ...data.history.timelines import Timelines
from ...data.standby.pause_gate import PauseGate
from ...engine.create_request import labels_of, name_of
from ...engine.interface import Inspected
from ...engine.labels import is_true
from ...errors import (
    EngineUnavailable,
    HistoryError,
    NoSuchContainer,
    OperationRefused,
    RingfleetError,
    StoreError,
)
from ...lib.clock import Clock
from ...lib.texts import listed
from ...model import WorkloadRow
from ...names import LABEL_AUTO_ROLLBACK, LABEL_MOVE, LABEL_STANDBY
from ...notation import signed
from ...operations.runner import OperationRunner
from ...operations.steps import Ending, Progress, Steps, Wait
from ...rpc import deployment as actions
from ...rpc.operation_record import CANCELLED, DONE, FAILED, RESTORE, ROLLBACK
from ...runner.restore.journal import Journal
from ...runner.restore.present import Present
from ...store.interface import Store
from ...store.retry import tried
from ..policy import UpdatePolicy
from . import texts
from .baseline import Baseline, fingerprints_of, service_of
from .failure import SUPERSEDED, ComposeEnd, Failure
from .judge import Judge
from .lookout import Lookout
from .shared import SharedStandings
from .standings import Standings, pinned_in
from .verdict import READY_S
from .way_back import Stopping, WayBack

# Without the ring or Docker, for example after a boot.
_PATIENCE_S = 900
# For the inspection of new containers.
_RECORD_S = 300.0
# For so long, "status" shows a failure after which a whole version runs.
_REPORTED_MS = 3600_000


@dataclass(frozen=True)
class Deployed:
    """A deployment after the end of Compose. ``id``: that of its operation."""

    id: str
    name: str
    before: Baseline
    policies: Mapping[str, UpdatePolicy]
    stopping: Stopping
    end: ComposeEnd = ComposeEnd.SUCCEEDED
    twin_failure: Failure | None = None
    # By Watchtower or plain Compose, which may bring the same image again.
    may_repeat: bool = False
    # Only for a replica: ReplicaSet.version.
    version: str = ''
    # The services with twins or early migrations, if Compose has not come to replace them.
    unreached: Sequence[str] = ()

    def tolerates(self, failure: Failure) -> bool:
        """Whether the service that has failed has ``failure_action: continue``."""
        return self.policies.get(failure.service, UpdatePolicy()).failure_action == actions.CONTINUE


class Supervisor:
    """``before`` is the Baseline that the method of that name has returned."""

    def __init__(self, *, clock: Clock, host: str, journal: Journal,
                 lookout: Lookout, operations: OperationRunner, present: Present,
                 standings: Standings, store: Store, timelines: Timelines,
                 way_back: WayBack, pause_gate: PauseGate, last_pass: LastPass, judge: Judge,
                 shared: SharedStandings, announce: Callable[[str, str], None]) -> None:
        self._announce = announce
        self._judge = judge
        self._shared = shared
        self._last_pass = last_pass
        self._clock = clock
        self._host = host
        self._journal = journal
        self._lookout = lookout
        self._operations = operations
        self._pause_gate = pause_gate
        self._present = present
        self._standings = standings
        self._store = store
        self._timelines = timelines
        self._way_back = way_back

    def open(self, name: str, deployer: str) -> None:
        """Write into the row that a deployment begins. Raises as the store does.

        :raises OperationRefused: the application has left this host, or is leaving.
        """
        def attempt() -> None:
            row = self._store.read(WorkloadRow, name) or WorkloadRow(name)
            if other := row.move_to or row.owner != self._host and row.owner:
                raise OperationRefused('Nothing was deployed: %s has taken %s over' % (other, name),
                                       'Run the command again.')
            if row.owner:
                self._store.swap(row, replace(row, change=record.DEPLOYMENT, deployer=deployer))
        tried(attempt)

    def give_way(self, ident: str) -> None:
        """An operation replaces no containers any more. The reconciler ends its change."""
        self._operations.claim(ident, '')
        self._last_pass.look_again()

    def unproven(self, name: str) -> Sequence[str]:
        """The services that have failed, or were not watched to the end."""
        return self._standings.of(name).unproven

    def end_watch(self, name: str) -> None:
        """A person has cancelled the watch, so no other operation goes on with it."""
        self._standings.change(name, pending={})

    def is_restoring(self, name: str) -> bool:
        """Whether a restore or rollback works on an application."""
        return name in self._journal.switching() or (
            name in self._operations.subjects((RESTORE, ROLLBACK)))

    def before(self, name: str) -> dict[str, Any]:
        """What runs now, as JSON. :raises OperationRefused: it is being restored."""
        if self.is_restoring(name):
            raise OperationRefused('Application %s is being restored or rolled back' % name,
                                   '"ringfleet operations" shows how far that is.')
        row = self._store.read(WorkloadRow, name)
        if row is None or row.owner != self._host:
            return self._lookout.baseline(name, '', ()).to_dict()
        self._present.record(row)
        self.protect_kept(name)
        self.note_seen(name)
        found = self._lookout.baseline(name, self.deployed_spec(row), row.stopped)
        standing = self._standings.of(name)
        if self._judge.is_good(name, row, self._lookout.containers(name)):
            self._standings.note_good(name, found)
            found = self._standings.of(name).good
        elif standing.good.spec_hash:
            found = replace(found, ports=standing.good.ports, exposed=standing.good.exposed)
        return found.to_dict()

    def deployed_spec(self, row: WorkloadRow) -> str:
        """The hash of the present specification, without the edits for the next deployment."""
        line, standing = self._timelines.known.get(row.name), self._standings.of(row.name)
        if line is None:
            is_same = set(standing.seen) == set(standing.good.starts)
            return standing.good.spec_hash if is_same and standing.good.spec_hash else row.spec_hash
        if not line.point.release or {each[:12] for each in standing.seen} != set(line.containers):
            return ''
        is_edited = line.is_edit and self._clock.wall() < line.began_at + EDITS_MS
        return line.former if is_edited else line.deployed

    def protect_kept(self, name: str) -> None:
        """A deployment begins. What has worked so far has passed, even in a version that is not
        good, unless it is part of an unproven deployment directly before.
        """
        standing = self._standings.of(name)
        if standing.good.spec_hash and (standing.is_proven or self._judge.is_kept(name)):
            self._standings.protect(name, [
                each for each in self._lookout.containers(name)
                if each['Id'] in standing.seen and not standing.good.has(each)
                if each['State']['Status'] == 'running' and self._lookout.age_s(each) >= READY_S])

    def note_seen(self, name: str) -> None:
        """The present containers need no other supervision."""
        containers = self._lookout.containers(name)
        moves = {labels_of(each).get(LABEL_MOVE, '') for each in containers}
        self._standings.change(name, seen=tuple(each['Id'] for each in containers),
                               moves=tuple(sorted(moves)), fingerprints=fingerprints_of(containers))

    def log_of(self, ident: str) -> str:
        """The last lines of the container that has failed in an operation, or ''."""
        return next((each.failure.log for each in self._standings.known.values()
                     if each.operation == ident and each.failure), '')

    def supervise(self, deployed: Deployed) -> Steps[Ending]:
        """Watch the new containers, and take a bad version back if that is allowed. Can be
        repeated after a restart. The first line of a failed Ending is the cause.
        """
        for _second in range(_PATIENCE_S):
            with contextlib.suppress(StoreError, EngineUnavailable, NoSuchContainer):
                return (yield from self._supervise(deployed))
            yield Wait('the ring and Docker', 1.0)
        return (yield from self._supervise(deployed))

    def _supervise(self, deployed: Deployed) -> Steps[Ending]:
        name = deployed.name
        if self._standings.of(name).operation != deployed.id:
            failure = deployed.twin_failure
            if deployed.end is ComposeEnd.SUCCEEDED and not failure:
                failure, note = yield from self._watch_new(deployed)
                if failure is None:
                    return (yield from self._confirmed(deployed,
                                                       '%s is deployed.%s' % (name, note)))
                if failure.kind == SUPERSEDED:
                    if not (self._store.read(WorkloadRow, name) or WorkloadRow(name)).move:
                        self._standings.change(
                            name, stopped=(*self._standings.of(name).stopped, failure.service))
                    return Ending('%s.' % failure, CANCELLED)
                if deployed.tolerates(failure):
                    return (yield from self._confirmed(
                        deployed, '%s is deployed, but %s.%s' % (name, failure, note)))
            if not failure and deployed.end is ComposeEnd.FAILED:
                # A new container may show what has made Compose give up.
                failure = self._symptom(deployed)
            self._standings.change(name, operation=deployed.id, is_returning=False, failure=failure)
        try:
            return (yield from self._mend(deployed))
        except (StoreError, EngineUnavailable, NoSuchContainer):
            raise
        except RingfleetError as exc:
            return (yield from self._leave(deployed, str(exc)))

    def _confirmed(self, deployed: Deployed, message: str) -> Steps[Ending]:
        """Success, once the row has the new version. Until then, a failover would undo it."""
        name, until = deployed.name, self._clock.monotonic() + _RECORD_S
        while not deployed.may_repeat:
            row = self._store.read(WorkloadRow, name) or WorkloadRow(name)
            if row.owner not in ('', self._host):
                return Ending('%s has taken %s over, with %s. Deploy it again.' % (
                    row.owner, name, row.image), FAILED)
            if not (row.change or row.move if row.owner else self._present.is_arriving(name)):
                break
            if self._clock.monotonic() >= until:
                return Ending(texts.UNRECORDED % name, FAILED)
            yield Wait('the fleet to record the new version')
        return Ending(message)

    def _changed(self, deployed: Deployed) -> list[Inspected]:
        return [each for each in self._lookout.containers(deployed.name)
                if not deployed.before.is_untouched(each)]

    def _watch_new(self, deployed: Deployed) -> Steps[tuple[Failure | None, str]]:
        """The failure, if any, and the result of WayBack.record."""
        name, policies, failure = deployed.name, deployed.policies, None
        containers = self._lookout.containers(name)
        again = policies.keys() & self.unproven(name)
        judged = [each for each in containers
                  if service_of(each) in again or not deployed.before.is_untouched(each)]
        watched: dict[str, list[str]] = {}
        for each in judged:
            if service_of(each) in policies:
                watched.setdefault(service_of(each), []).append(each['Id'])
        self._standings.expect(name, {each: policies[each].to_dict() for each in watched})
        flaw = max((policies[each].flaw for each in watched), default='')
        self._close(deployed, unread=flaw and texts.UNREADABLE % flaw)
        # Before the row names the new version: the next host must not take it for a good one.
        self._shared.publish(name)
        self.give_way(deployed.id)
        if watched:
            allow_copies = partial(self._pause_gate.allow_during, deployed.id)
            try:
                failure = yield from self._lookout.watch(watched, deployed.before, policies,
                                                         allow_copies)
            finally:
                allow_copies(False)
        if failure is None or deployed.tolerates(failure) and failure.kind != SUPERSEDED:
            standing, proven = self._standings.of(name), set(map(service_of, judged))
            if all(map(deployed.before.has, containers)) and not all(
                    map(standing.good.has, containers)):
                # After a restart, the old code still runs beside parts of the new version.
                proven.difference_update(standing.outdated)
                self._standings.end_watch(name, standing.outdated)
            self._standings.settle(name, containers, proven, [failure.service] if failure else [])
            self._standings.accept(name, [each for each in judged if not deployed.before.has(each)])
            if watched:
                return failure, (yield from self._way_back.record(name))
        return failure, ''

    def _symptom(self, deployed: Deployed) -> Failure | None:
        return next(filter(None, map(self._lookout.symptom, self._changed(deployed))), None)

    # -- after a failure --------------------------------------------------------------------------

    def _mend(self, deployed: Deployed) -> Steps[Ending]:
        name, before, way_back = deployed.name, deployed.before, self._way_back
        standing = self._standings.of(name)
        resumed = yield from way_back.resume(deployed.id, name)
        row = self._store.read(WorkloadRow, name)
        if row is not None and row.owner not in ('', self._host):
            return Ending('%s\n%s has taken %s over, with %s.' % (
                texts.cause(deployed.end, standing.failure), row.owner, name, row.image), FAILED)
        if standing.is_returning and (self._recreated(deployed) or resumed and (
                resumed.outcome == DONE)):
            return (yield from self._returned(deployed, resumed or Ending('')))
        if standing.is_returning and deployed.version:
            return (yield from self._go_back(deployed, standing.good))
        yield Progress('looking at its containers', deployed.end is ComposeEnd.SUCCEEDED)
        if deployed.end is not ComposeEnd.SUCCEEDED:
            yield from way_back.tidy(name)
        containers, changed = self._lookout.containers(name), self._changed(deployed)
        # Compose creates a container before it removes the former one.
        if deployed.end is ComposeEnd.INTERRUPTED and before.starts and not (
                containers or standing.is_returning or deployed.version):
            return Ending('Compose was interrupted, and %s was removed since.' % name, CANCELLED)
        up = {name_of(each) for each in containers if each['State']['Status'] != 'exited'}
        is_judged = deployed.end is ComposeEnd.SUCCEEDED and not deployed.twin_failure
        if not is_judged and not changed and up.issuperset(before.running):
            if deployed.end is ComposeEnd.FAILED and not standing.failure:
                # Compose has refused the command, which concerns only the person who gave it.
                return Ending(self._report(deployed, self._unchanged(deployed)), FAILED)
            return self._failed(deployed, self._unchanged(deployed))
        if deployed.end is ComposeEnd.INTERRUPTED:
            return (yield from self._make_whole(deployed))
        if not self._wants_back(deployed):
            return (yield from self._leave(deployed))
        if obstacle := (yield from self._obstacle(deployed)):
            return (yield from self._leave(deployed, obstacle))
        return (yield from self._go_back(deployed, standing.good))

    def _make_whole(self, deployed: Deployed) -> Steps[Ending]:
        name, before = deployed.name, deployed.before
        containers = self._lookout.containers(name)
        has_started = any(each['State']['Status'] != 'created' and not before.has(each)
                          for each in containers)
        if not has_started and before.starts:
            return (yield from self._go_back(deployed, before))
        if self._wants_back(deployed) and not (yield from self._obstacle(deployed)):
            return (yield from self._go_back(deployed, self._standings.of(name).good))
        # Compose creates all containers before it starts the first one.
        missing = set(before.running).difference(map(name_of, containers))
        if not has_started or missing or deployed.unreached:
            return (yield from self._leave(deployed))
        if not (yield from self._way_back.complete(name, before)):
            self._standings.change(name, failure=self._symptom(deployed))
            return (yield from self._leave(deployed))
        changed = set(map(service_of, self._changed(deployed)))
        self._standings.expect(name, {
            service: each.to_dict() for service, each in deployed.policies.items()
            if service in changed})
        return self._failed(deployed, 'The fleet has completed the deployment. %s' % (
            texts.what_runs(self._lookout.containers(name), before)))

    def _wants_back(self, deployed: Deployed) -> bool:
        failure, services = self._standings.of(deployed.name).failure, list(deployed.policies)
        if failure and failure.service in services and not deployed.tolerates(failure):
            services = [failure.service]
        return any(deployed.policies[each].failure_action == actions.ROLLBACK for each in services)

    def _obstacle(self, deployed: Deployed) -> Steps[str]:
        """Why the fleet must not go back by itself, or ''."""
        name, good = deployed.name, self._standings.of(deployed.name).good
        if not good.spec_hash:
            return texts.NO_FORMER_VERSION
        containers = self._lookout.containers(name)
        if protected := self._standings.of(name).protected(containers):
            return texts.HAS_PASSED % listed(protected)
        has_data = self._way_back.has_data(name, good, containers)
        if has_data and not any(is_true(labels_of(each).get(LABEL_AUTO_ROLLBACK, ''))
                                for each in containers):
            return texts.NEEDS_LABEL
        new = [each for each in containers
               if not deployed.before.is_untouched(each) or not good.has(each)]
        starting = yield from self._lookout.let_start(new, deployed.before, has_data)
        return '%s may still be starting' % listed(starting) if starting else ''

    def _go_back(self, deployed: Deployed, target: Baseline) -> Steps[Ending]:
        name, way_back = deployed.name, self._way_back
        standing, containers = self._standings.of(name), self._lookout.containers(name)
        keeps_tags = deployed.may_repeat and any(map(target.has_other_build, containers))
        if deployed.version:
            self._standings.change(name, is_returning=True)
            ending = yield from way_back.replace_replicas(deployed.id, name, target,
                                                          deployed.version, keeps_tags)
            return (yield from self._returned(deployed, ending))
        is_judged = deployed.end is ComposeEnd.SUCCEEDED
        try:
            self._operations.claim(deployed.id, name)
        except OperationRefused as exc:
            # Its services stay pending.
            return Ending('It was not taken back. %s.' % exc.message, CANCELLED)
        if is_judged and any(each['Id'] not in standing.seen for each in containers):
            return Ending('It was deployed or restored again meanwhile.', CANCELLED)
        # A person who has pressed Ctrl-C wants to keep the edits, and the tags of new images.
        with_files = deployed.end is not ComposeEnd.INTERRUPTED
        differing = way_back.differing(name, target, deployed.before, with_files)
        if not differing and is_judged:
            raise HistoryError(texts.SAME_VERSION)
        if not differing:
            yield from way_back.start(name, target)
            return self._failed(deployed, self._unchanged(deployed))
        if not target.spec_hash:
            raise HistoryError(texts.NO_FORMER_VERSION)
        files = way_back.differing_files(name, target) if with_files else {}
        if target == standing.good:
            self._standings.doubt(name, {service_of(each) for each in containers
                                         if name_of(each) in differing})
        self._standings.change(name, is_returning=True, taken_back={**standing.taken_back, **files})
        tags = {} if with_files else way_back.tags(target.images.values())
        ending = yield from way_back.replace_containers(
            deployed.id, name, target.with_started(containers, deployed.before), differing,
            deployed.stopping, with_files=with_files, keeps_tags=keeps_tags)
        way_back.restore_tags(tags)
        if ending.outcome != DONE:
            raise HistoryError(ending.result['failure'])
        return (yield from self._returned(deployed, ending))

    def _recreated(self, deployed: Deployed) -> list[Inspected]:
        return [each for each in self._lookout.containers(deployed.name)
                if labels_of(each).get(LABEL_MOVE) == deployed.id]

    # -- endings ----------------------------------------------------------------------------------

    def _returned(self, deployed: Deployed, ending: Ending) -> Steps[Ending]:
        name, containers = deployed.name, self._lookout.containers(deployed.name)
        recreated = containers if deployed.version else self._recreated(deployed)
        note = yield from self._way_back.record(name)
        standing, kept = self._standings.of(name), ending.result.get('kept', ())
        lines = [texts.runs_again(
            name, recreated, self._way_back.has_data(name, standing.good, containers),
            any(LABEL_STANDBY in labels_of(each) for each in containers))]
        self._announce(name, 'by the fleet: %s %s' % (
            texts.cause(deployed.end, standing.failure).partition('\n')[0], lines[0]))
        if kept:
            lines.append('The replaced files are kept as %s.' % ', '.join(kept))
        if untouched := ending.result.get('untouched'):
            lines.append('Not taken back: %s.' % ', '.join(untouched))
        pinned = pinned_in(recreated) if deployed.may_repeat else []
        if pinned:
            lines.append(texts.TAG_KEPT)
        self._standings.change(name, pinned=(*standing.pinned, *pinned))
        self._standings.settle(name, containers, standing.proven_by_return(containers))
        if all(map(standing.good.has, containers)):
            self._standings.change(name, excused=standing.good.unproven)
        self._standings.end_watch(name, deployed.policies)
        if not deployed.version:
            self.note_seen(name)
        return self._failed(deployed, '\n'.join(lines) + note)

    def _unchanged(self, deployed: Deployed) -> str:
        name, containers = deployed.name, self._lookout.containers(deployed.name)
        text = 'No service has changed. %s' % texts.what_runs(containers, deployed.before)
        if deployed.twin_failure and self._way_back.has_data(name, deployed.before, containers):
            text += '\n' + texts.TWIN_HAS_RUN % name
        return text

    def _leave(self, deployed: Deployed, obstacle: str = '') -> Steps[Ending]:
        name = deployed.name
        lines = ['It was not taken back: %s.' % obstacle.rstrip('.')] if obstacle else []
        if not deployed.version:
            try:
                yield from self._way_back.keep_down(name)
            except HistoryError as exc:
                lines.append('The containers that Compose has only created may yet be started: %s.'
                             % exc.message)
        containers, standing = self._lookout.containers(name), self._standings.of(name)
        touched = self._changed(deployed)
        changed = set(map(service_of, touched))
        failed = {service_of(each) for each in containers
                  if service_of(each) in changed or name_of(each) in deployed.before.running
                  if not self._lookout.works(each, deployed.before)}
        if standing.failure:
            failed.add(standing.failure.service)
        failed.update(deployed.unreached)
        self._standings.settle(name, containers, changed, failed or changed)
        # Without update_config, the history judges the health of what has started.
        started = {service_of(each) for each in touched if each['State']['Status'] != 'created'}
        self._standings.change(name, excused={*standing.excused, *started}.difference(
            deployed.policies, changed - started))
        former = standing.good if standing.good.starts else deployed.before
        is_other = bool(former.starts) and not all(map(former.has, containers))
        lines.append(texts.what_runs(containers, former))
        if deployed.unreached and is_other:
            self._standings.change(name, outdated=(*standing.outdated, *deployed.unreached))
        if deployed.unreached and self._way_back.has_data(name, former, containers):
            lines.append(texts.TWIN_HAS_RUN % name)
        lines.append(texts.remedy(name, is_other))
        ending = self._failed(deployed, '\n'.join(lines))
        note = yield from self._way_back.record(name)
        return Ending(ending.message + note, FAILED)

    def _report(self, deployed: Deployed, text: str) -> str:
        failure = self._standings.of(deployed.name).failure
        return '%s\n%s' % (texts.cause(deployed.end, failure), text)

    def _failed(self, deployed: Deployed, text: str) -> Ending:
        report = self._report(deployed, text)
        by = signature_at(self._store, deployed.name, self._clock.wall())
        told = '%s\nIt was deployed %s.' % (report, signed(by.author, by.commit)) if (
            by.author) else report
        self._close(deployed, report=told, reported_until=self._clock.wall() + _REPORTED_MS)
        return Ending(report, FAILED)

    def _close(self, deployed: Deployed, **fields: Any) -> None:
        # Watchtower may have replaced further containers, which get a supervision of their own.
        if not deployed.may_repeat:
            self.note_seen(deployed.name)
        self._standings.change(deployed.name, **fields)
