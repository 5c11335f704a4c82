# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Inspects this host's workloads in worker threads: finds out which ones cannot move, and stores creation requests for the other hosts.

A container is adopted only after its creation request is stored. Otherwise a host that dies in between would leave a container that no
other host can create. Measuring a large writable layer takes minutes, so inspections must not run on the loop's thread.
"""
from __future__ import annotations

import threading
from dataclasses import dataclass, field, replace

from ...cluster.name_conflict import is_same_project, rival_of
from ...cluster.spec_store import keep, kept_host_names, kept_if_any, spec_of
from ...data import texts
from ...engine.failover_label import IMMEDIATE, asked, choose
from ...errors import EngineError, EngineUnavailable, FilesError, NetworkError, NoSuchContainer, NoSuchImage, SpecTooLarge, StoreError
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...model import WorkloadRow
from ...moves.migration.planner import pinned
from ...names import LABEL_PROJECT, is_replica
from ...store.encryption import canonical
from ...workloads.code import REST_S, stored_part
from ...workloads.data import bound_to_host, data_in
from ...workloads.hazards import databases_in, hazard_of, kept_layers, unmounted_servers
from ...workloads.pinned import unmarked

_FILES_S = 60.0
# No event of a workload tells that an obstacle has gone, such as a backup container or a missing file.
_PINNED_S = 120.0
# Report a workload whose inspections have failed for so long.
_FAILING_S = 30.0
_OF_ONE_WORKLOAD = (SpecTooLarge, NoSuchImage, EngineError, FilesError, NetworkError)
REPLICA_WITH_DATA = ('replica %s writes data that the other replicas do not have, and of which there is no copy (%s). Scale it to 1 after you have saved '
                     'the data of each host. If it is only a cache, use the label ringfleet.volumes=empty')


@dataclass(frozen=True)
class Inspection:
    """``pinned``: why the workload cannot move, () if it can. ``spec_hash``: of its stored creation request, '' if there is none.

    ``files``: paths of its configuration. ``data``: why the workload cannot start elsewhere while this host is down.
    ``devices``: those that another host must have. ``has_data``: whether it has data that a move copies. ``at``: when the inspection began, in
    wall-clock milliseconds. ``replaced``: the Problem if other data is in the place of its data, or None.
    ``rebuilt``: what is wrong if an image was built again and the engine has removed the one that it uses, or ''. ``names``: as in its creation request.
    ``profile``: its network.surroundings.survey.Profile. ``unstored``: why its creation request cannot be stored, or ''.
    ``missing``: its services that should run and have no container.
    """
    pinned: tuple = ()
    spec_hash: str = ''
    files: tuple = ()
    data: tuple = ()
    at: int = 0
    devices: tuple = ()
    replaced: object = None
    has_data: bool = False
    rebuilt: str = ''
    names: dict = field(default_factory=dict)
    profile: object = None
    unstored: str = ''
    missing: tuple = ()
    # The part of ``pinned`` that is about missing services with data.
    lacks_data: tuple = ()
    # Why it must not run twice, if its label would allow that.
    hazard: str = ''
    # The writable layers that no copy has, and the databases in them.
    layers: dict = field(default_factory=dict)
    databases: tuple = ()
    # What its creation request has about the code that the repositories get.
    code: dict = field(default_factory=dict)
    # The volumes of its profiles that have data. A one-off container may fill one at any time.
    volumes: list = field(default_factory=list)


class Inspector:
    """Inspects each workload after every start of this watcher, and again after every change of its containers or configuration files.

    :param clock: ``monotonic()`` seconds and ``wall()`` milliseconds. :param jobs: as lib.workers.Workers. :param done: called after each inspection.
    :param surroundings: network.surroundings.controller.Surroundings. :param ledger: data.ledger.Ledger.
    :param recorder: data.history.recorder.VersionRecorder, which hears of each inspection.
    :param services: runner.reconcile.missing_services.MissingServices. :param files: workloads.host_files.HostFiles.
    """

    def __init__(self, store, workloads, clock, key, jobs, done, surroundings, ledger, recorder, host, services, files):
        self._files = files
        self.services = services
        self._host = host
        self._ledger = ledger
        self._recorder = recorder
        self.surroundings = surroundings
        self._store = store
        self._workloads = workloads
        self._clock = clock
        self._key = key
        self._jobs = jobs
        self._done = done
        self._lock = threading.Lock()
        # {ids of the containers of a workload: its Inspection}
        self._found = {}
        # Counts the changes of each container, so that an inspection that began before a change is thrown away.
        self._changes = {}
        # {ids of the containers of a workload: when its files are checked next}, and the same for its obstacles
        self._due, self._pinned_due = {}, {}
        # {name of a duplicate: (hash of the specification on the other host, its Rival)}
        self._rivals = {}
        # {name of a workload: (when its inspections began to fail, when the last one did, the error)}
        self._failures = Notes()

    def problems(self):
        """A Problem for each workload that Docker keeps from being inspected. A new one is not adopted meanwhile."""
        return [Problem(kinds.DOCKER_REFUSES, 'application %s cannot be inspected, so other hosts cannot start its present version: %s' % (name, error),
                        application=name)
                for name, (first, last, error) in self._failures.all().items() if last - first >= _FAILING_S]

    def rival(self, row):
        """The cluster.name_conflict.Rival that a row names. Raises as the store does."""
        if not self.knows_rival(row):
            self._rivals[row.name] = (row.spec_hash, rival_of(self._store, self._key, row))
        return self._rivals[row.name][1]

    def knows_rival(self, row):
        """Whether ``rival`` needs no request to the ring."""
        known = self._rivals.get(row.name)
        return known is not None and known[0] == row.spec_hash

    def may_replace(self, workload, row, found):
        """Whether a Workload may take the place of the one that a row names: with data, it would replace a full database by an empty one.

        :param found: its Inspection, or None while it is under way.
        """
        rival = self.rival(row)
        has_data = rival.has_data or not row.spec_hash and self._ledger.holder(row.name) == row.owner
        return not (has_data or found is not None and found.has_data) and is_same_project(workload.labels, rival) is not False

    def of(self, workload, stored=''):
        """The Inspection of a Workload, or None while it is under way.

        :param stored: hash of the creation request that its row names; the same request is not stored again.
        """
        key = _key(workload)
        if key not in self._found:
            self._jobs.start('inspect ' + workload.id, lambda: self._inspect(workload, stored))
        found = self._found.get(key)
        if found is not None and (found.files or not found.pinned) and self._clock.monotonic() >= self._due.get(key, 0.0):
            self._due[key] = self._clock.monotonic() + _FILES_S
            self._jobs.start('compare files ' + workload.id, lambda: self._compare_files(workload, found))
        elif found is not None and found.pinned and self._clock.monotonic() >= self._pinned_due.setdefault(key, self._clock.monotonic() + _PINNED_S):
            self._pinned_due[key] = self._clock.monotonic() + _PINNED_S
            self._jobs.start('inspect ' + workload.id, lambda: self._inspect(workload, stored))
        return found

    def is_unknown(self, workload):
        """Whether a Workload has no Inspection."""
        return _key(workload) not in self._found

    def _compare_files(self, workload, found):
        """Inspect a workload again if its files have changed, or its image was built again. The engine has no events for that."""
        if self._workloads.files_changed_since(found.files, found.at * 10 ** 6 - 1) \
                or not found.pinned and self._is_rebuilt(workload, found) != bool(found.rebuilt) \
                or self._has_new_hazard(workload, found) or databases_in(found.layers, self._files) != found.databases \
                or self._workloads.files.code.changed(found.code, REST_S) or self._workloads.data.unmounted.data(workload.labels) != found.volumes \
                or self._workloads.files.has_other_names(found.names, [path for each in workload.containers for path in each.mounts]):
            self.forget(workload.id)
            self._done()

    def _has_new_hazard(self, workload, found):
        """A database creates its files only after its first start."""
        try:
            return asked(workload.labels) == IMMEDIATE and self._hazard(workload, self._workloads.inspect(workload.id)) != found.hazard
        except _OF_ONE_WORKLOAD:
            # The next inspection reports the error.
            return True

    def _hazard(self, workload, containers):
        return hazard_of(containers, self._workloads.mounts(containers), self._files) if asked(workload.labels) == IMMEDIATE else ''

    def forget(self, ident):
        """A container changed: inspect its workload again."""
        with self._lock:
            self._found = {key: each for key, each in self._found.items() if ident not in key}
            self._changes[ident] = self._changes.get(ident, 0) + 1

    def forget_writers(self, idents):
        """These containers have written to what was configuration so far: inspect their workloads again."""
        for ident in idents:
            self.forget(ident)
        if idents:
            self._done()

    def retain(self, workloads):
        """Forget all but these Workloads."""
        self._failures.retain({each.name for each in workloads})
        keys = {_key(each) for each in workloads}
        idents = {ident for key in keys for ident in key}
        with self._lock:
            self._found = {key: each for key, each in self._found.items() if key in keys}
            self._changes = {ident: each for ident, each in self._changes.items() if ident in idents}
            self._due = {key: each for key, each in self._due.items() if key in keys}
            self._pinned_due = {key: each for key, each in self._pinned_due.items() if key in keys}

    def inspect(self, workload, stored=''):
        """Inspect a Workload now. Raises as store and engine do, unless the error concerns this workload alone."""
        began, order, profile, containers = self._clock.wall(), self._clock.monotonic(), None, []
        hazard = 'it cannot be checked for a database'
        try:
            containers = self._workloads.inspect(workload.id)
            self._workloads.restarts.ask_compose(containers, again=True)
            self._workloads.data.unmounted.ask_compose(containers, is_replica(workload.name))
            volumes = self._workloads.data.unmounted.data(workload.labels)
            profile = self.surroundings.profile(workload, containers)
            hazard = self._hazard(workload, containers)
            found = replace(self._inspection(workload, containers, stored, began, hazard), profile=profile, volumes=volumes)
        except (EngineUnavailable, NoSuchContainer):
            raise
        except _OF_ONE_WORKLOAD as exc:
            found = Inspection((_reason(exc),), profile=profile, unstored=_reason(exc), hazard=hazard)
        if containers:
            self._recorder.inspected(workload.name, '' if found.unstored else found.spec_hash, containers, order)
        return found

    def _inspection(self, workload, containers, stored, began, hazard):
        other = self._wrong_data(workload, containers)
        # A one-off container dies with its host. The planner of a move looks for it.
        reasons = pinned(self._workloads, workload, containers, with_one_offs=False)
        before, missing = self._missing(workload, containers)
        found = Inspection(reasons, at=began, replaced=other, missing=missing, hazard=hazard)
        if missing and {str(each) for each in data_in(before.request) if not each.read_only}.difference(map(str, self._workloads.mounts(containers).data)):
            # With a new request, its copies, moves and failovers would go without that data.
            reason = 'the service %s, which has data, is missing' % ', '.join(missing)
            return replace(found, pinned=(*reasons, reason), spec_hash=before.digest, has_data=True, unstored=reason, lacks_data=(reason,))
        if not reasons:
            return replace(self._with_spec(found, workload, containers, stored, before), rebuilt=self._rebuilt(workload.name, containers))
        mounts = self._workloads.mounts(containers)
        found = replace(found, has_data=bool(mounts.data), unstored='; '.join(mounts.faults))
        # A new request would lack a folder that is gone, and so would the next copy.
        if mounts.faults or is_replica(workload.name):
            return found
        try:
            return self._with_spec(found, workload, containers, stored, before)
        except (EngineUnavailable, NoSuchContainer):
            raise
        except _OF_ONE_WORKLOAD as exc:
            return replace(found, unstored=_reason(exc))

    def _missing(self, workload, containers):
        """(the Spec that the row of a project names or None, its missing services)."""
        if LABEL_PROJECT not in workload.labels or is_replica(workload.name):
            return None, ()
        self.services.note(workload.name, containers)
        row = self._store.read(WorkloadRow, workload.name)
        before = kept_if_any(self._store, self._key, row.name, row.spec_hash) if row is not None and row.owner == self._host else None
        return before, tuple(self.services.of(row, before, containers, self._workloads.data.unmounted.data(workload.labels))) if before is not None else ()

    def _with_spec(self, found, workload, containers, stored, former):
        """Store the creation request, and complete an Inspection with it. :param former: the Spec that the row of a project names, or None."""
        spec = spec_of(self._workloads, self._key, workload, containers, bool(found.pinned), found.missing)
        if former is not None and former.images == spec.images and self._workloads.files.lacks_only_folder(spec.request, former.request):
            # The ring may have the last copy of the Compose file.
            spec = replace(former, host_names=spec.host_names)
        elif found.pinned and stored not in ('', spec.digest) and (before := kept_if_any(self._store, self._key, workload.name, stored)) is not None:
            # An obstacle that comes and goes, such as a backup container, does not outdate the copies. The report of this host has it.
            if canonical(before.request) == canonical(unmarked(spec.request)) and before.images == spec.images:
                spec = replace(before, host_names=spec.host_names)
        self._keep(workload.name, spec, stored)
        has_lease = choose(workload.labels, found.hazard).has_lease
        # Only the standby copies of other data include the layers. Each replica has a layer of its own.
        uncopied = () if data_in(spec.request) or is_replica(workload.name) else containers
        databases = databases_in(layers := kept_layers(uncopied), self._files)
        return replace(found, spec_hash=spec.digest, files=tuple(spec.request['paths']), layers=layers, databases=databases, code=stored_part(spec.request),
                       data=bound_to_host(spec.request, has_lease) + (databases or unmounted_servers(uncopied)),
                       devices=self._workloads.devices(containers), has_data=bool(data_in(spec.request)), names=spec.request.get('names', {}))

    def _keep(self, name, spec, stored):
        """Store a Spec if it is new. Other containers with the same options have the same digest, but other host names."""
        known = kept_host_names(self._store, self._key, name, spec.digest) if spec.host_names else {}
        if known and known != spec.host_names and (self._store.read(WorkloadRow, name) or WorkloadRow(name)).owner not in ('', self._host):
            # A duplicate must not rename the containers of the original.
            spec = replace(spec, host_names=known)
        if spec.digest != stored or spec.host_names != known:
            keep(self._store, self._key, name, spec)

    def _wrong_data(self, workload, containers):
        """The Problem with the data of a workload, or None."""
        if is_replica(workload.name) and (data := self._workloads.mounts(containers).data):
            return Problem(kinds.WRONG_DATA, REPLICA_WITH_DATA % (workload.name, ', '.join(map(str, data))))
        return texts.wrong_data(self._ledger.settle(workload.name, workload.id, containers), workload.name)

    def _is_rebuilt(self, workload, found):
        # Docker lists the name of an image only while it has that image. With containerd, an inspection of an image takes up to 0.1 s.
        if not any(each.image.startswith('sha256:') for each in workload.containers):
            return False
        try:
            return bool(self._workloads.used_images.forgotten(self._workloads.inspect(workload.id)))
        except EngineError:
            # The workload is gone, or the engine is unreachable.
            return bool(found.rebuilt)

    def _rebuilt(self, name, containers):
        """What is wrong if the engine has removed an image that containers still use, or ''."""
        images = self._workloads.used_images.forgotten(containers)
        return images and ('Application %s cannot move to hosts without its image: %s was built again, and Docker has removed the old one. '
                           'Run "docker compose up -d" to use the new one' % (name, images))

    def _inspect(self, workload, stored):
        key = _key(workload)
        changes = [self._changes.get(ident, 0) for ident in key]
        try:
            found = self.inspect(workload, stored)
        except (NoSuchContainer, StoreError):
            # The workload is gone, or the ring is unreachable. The next pass starts another inspection.
            return
        except EngineError as exc:
            now = self._clock.monotonic()
            self._failures.put(workload.name, (self._failures.get(workload.name, (now,))[0], now, str(exc)))
            return
        self._failures.drop(workload.name)
        with self._lock:
            if [self._changes.get(ident, 0) for ident in key] == changes:
                self._found[key] = found
        self._done()


def _reason(exc):
    if isinstance(exc, SpecTooLarge):
        return exc.message
    return str(exc).rstrip('.') if isinstance(exc, NoSuchImage) else 'it cannot be inspected: %s' % exc.message


def _key(workload):
    # With the name, because a creation request is stored under it.
    return (workload.name, *(each.id for each in workload.containers))
