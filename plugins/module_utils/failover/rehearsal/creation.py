# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Really creates the containers of another host's workload, compares them, and removes them.

Only Docker knows what it refuses or changes. The containers never start, and have no mounts, labels
or networks of the workload. So they touch no data, and Compose and proxies do not find them.
A probe (probe.py) tries the options that Docker checks only at the start.
"""

from __future__ import annotations

import contextlib
import math
import posixpath
from collections.abc import Collection
from typing import Any

from ...cluster.spec_store import Spec
from ...engine.images import ref_of
from ...engine.interface import Engine
from ...errors import (
    ContainerLocked,
    EngineError,
    EngineUnavailable,
    FilesError,
    NoSuchContainer,
    NoSuchImage,
)
from ...lib.clock import Clock
from ...lib.files.record import Record
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...model import MovePlan, WorkloadRow
from ...names import LABEL_HELPER, REHEARSAL
from ...network.surroundings.host import Endpoint, Host
from ...store.encryption import spec_hash
from ...workloads.host_files import HostFiles
from ...workloads.workloads import Workloads
from .collectors import collectors_of
from .probe import is_refusal, probe_of

_NAME = 'ringfleet-rehearsal'
# After a failure, a person may repair Docker. A log collector may disappear at any time.
_AGAIN_S = 60.0
# A device or a kernel module may disappear.
_PROBE_S = 3600.0
# While an application is down and waits for its collector.
_RECONNECT_S = 1.0
_CONNECT_S = 3.0
_TOO_SLOW = 'Docker does not finish a trial start in time: see "journalctl -u docker"'


def stand_in(request: dict[str, Any], image: str) -> dict[str, Any]:
    """The creation request of a container without what would touch anything else. Pure.

    :param image: its name or id on this host.
    """
    config = {key: value for key, value in request['config'].items() if key != 'MacAddress'}
    host = {key: value for key, value in config['HostConfig'].items()
            if key not in ('Binds', 'Mounts') and not str(value).startswith('container:')}
    # Docker creates and fills a volume for each VOLUME of the image, unless something is mounted
    # there. It refuses a tmpfs at a relative path.
    volumes = [posixpath.normpath(each) for each in config.get('Volumes') or () if each[:1] == '/']
    in_memory = {**dict.fromkeys(volumes, ''), **(host.get('Tmpfs') or {})}
    host.update(NetworkMode='none', Tmpfs=in_memory)
    config.update(Image=image, Labels={LABEL_HELPER: REHEARSAL}, HostConfig=host)
    return {'name': _NAME, 'config': config, 'networks': {}}


def _collectors(request: dict[str, Any], stopped: Collection[str]) -> list[Endpoint]:
    return collectors_of([each for each in request['containers'] if each['name'] not in stopped])


class Creations:
    """Tries each version of a workload once, and again after an upgrade of Docker or ringfleet."""

    def __init__(self, *, clock: Clock, engine: Engine, key: bytes, machine: Host,
                 records: HostFiles, version: str, workloads: Workloads) -> None:
        self._clock = clock
        self._engine = engine
        self._key = key
        self._machine = machine
        self._version = version
        self._workloads = workloads
        # {workload: the hash of its last version that was created}
        self._created = Record(records, 'rehearsed')
        # {workload: (hash of its version, when it was tried, why it failed)}
        self._failed = Notes()
        # {workload: (digest of its Spec, why Docker has refused to create or start it)}
        self._refused = Notes()
        # {workload: when its probes have passed}
        self._probed = Notes()
        # {log collector: (when it was tried, why it is missing or '')}
        self._collectors: dict[Endpoint, tuple[float, str]] = {}
        # Names of the containers that cannot be removed yet.
        self._locked: set[str] = set()
        self._is_tidy = False

    def problems(self) -> list[Problem]:
        """The workloads whose containers cannot be created or started here."""
        return [Problem(kinds.REHEARSAL_FAILED, 'it cannot take %s over: %s' % (name, reason),
                        application=name)
                for name, (_version, _at, reason) in sorted(self._failed.all().items())]

    def retain(self, checked: Collection[str], known: Collection[str]) -> None:
        """Forget the failures of workloads that are not ``checked`` here any more, and all about
        those that the fleet does not have."""
        self._failed.retain(checked)
        self._refused.retain(checked)
        self._probed.retain(known)
        self._collectors = {each: last for each, last in self._collectors.items()
                            if self._clock.monotonic() < last[0] + _PROBE_S}
        for name in self._created.entries().keys() - known:
            with contextlib.suppress(FilesError):  # The next pass tries again.
                self._created.drop(name)

    def tidy(self) -> None:
        """Remove the container of an interrupted try. Raises as the engine does."""
        if self._is_tidy:
            return
        self._locked.clear()
        for each in self._engine.helpers():
            if each.labels[LABEL_HELPER] == REHEARSAL:
                try:
                    self._remove(each.id)
                except ContainerLocked:
                    self._locked.add(each.name)
        self._is_tidy = not self._locked

    def _remove(self, ident: str) -> None:
        with contextlib.suppress(NoSuchContainer):
            # Unlike the next calls, this does not wait for a container whose runtime hangs.
            self._engine.inspect(ident)
            # Somebody may have started all containers of the host.
            self._engine.stop(ident, 0)
            self._engine.remove(ident, True)  # With its anonymous volumes.

    def reason_against_move(self, plan: MovePlan, request: dict[str, Any]) -> str:
        """Why a workload would not start here after a move has stopped it, or ''.

        :param request: its creation request.
        """
        digest, reason = self._refused.get(plan.name, ('', ''))
        # The refusal may concern a container that stays stopped.
        if digest == plan.spec_hash and not plan.idle:
            return '%s (this host checks that again every minute)' % reason.rstrip('.')
        return next(filter(None, map(self._connect, _collectors(request, plan.idle))), '')

    def missing_collector(self, row: WorkloadRow, spec: Spec, is_down: bool) -> str:
        """Why a workload cannot send its logs from here, or ''. Needs neither Docker nor images.

        :param is_down: whether its host is. The collector may then be failing over too.
        """
        for collector in _collectors(spec.request, row.stopped):
            # Workloads share the result, and so the timeout.
            at, reason = self._collectors.get(collector, (-math.inf, ''))
            if self._clock.monotonic() - at >= (_RECONNECT_S if reason and is_down else _AGAIN_S):
                reason = self._connect(collector)
                self._collectors[collector] = self._clock.monotonic(), reason
            if reason:
                return self._note(row.name, '', reason)
        return ''

    def _connect(self, collector: Endpoint) -> str:
        error = self._machine.connection_error(collector, _CONNECT_S)
        return 'its log collector %s does not answer: %s' % (collector, error) if error else ''

    def reason(self, name: str, spec: Spec, engine: Any, may_create: bool) -> str | None:
        """Why Docker does not start the containers of a workload here, or ''; None if that is still
        to be tried. Without its images, nothing can be tried. Raises EngineUnavailable.

        :param engine: for questions.
        """
        refs = {each: ref_of(engine, each, image.id, image.layers)
                for each, image in spec.images.items()}
        if not all(refs.values()):
            self._failed.drop(name)
            self._refused.drop(name)
            return ''
        wanted = {each['name']: stand_in(each, refs[each['config']['Image']])
                  for each in spec.request['containers']}
        version = spec_hash(self._key, {
            'containers': wanted, 'layers': sorted(each.layers for each in spec.images.values()),
            'docker': engine.about()['version'], 'ringfleet': self._version})
        probes = {container: probe for container, each in wanted.items()
                  if (probe := probe_of(each, 'ringfleet-probe-' + name))}
        now, may_create = self._clock.monotonic(), may_create and _NAME not in self._locked
        is_recent = not probes or now < self._probed.get(name, -_PROBE_S) + _PROBE_S
        if self._created.entries().get(name) == version and is_recent:
            self._failed.drop(name)
            self._refused.drop(name)
            return ''
        tried, at, reason = self._failed.get(name, ('', 0.0, ''))
        known = str(reason) if tried == version else None
        if not may_create or known and now < at + _AGAIN_S:
            return known
        found = self._try(wanted, probes)
        if found is None:
            return known
        if found in ('', _TOO_SLOW):
            # A busy Docker must not hold up a drain.
            self._refused.drop(name)
        else:
            self._refused.put(name, (spec.digest, found))
        return self._note(name, version, found)

    def _try(self, wanted: dict[str, dict[str, Any]],
             probes: dict[str, dict[str, Any]]) -> str | None:
        for container, request in wanted.items():
            try:
                self._is_tidy = False
                self._workloads.create_container(request, '', {})
                if container in probes and not self._probe(probes[container]):
                    return _TOO_SLOW
            except (NoSuchContainer, NoSuchImage):
                return None  # A prune has removed it.
            except EngineUnavailable:
                raise
            except EngineError as exc:
                return str(exc).replace(_NAME, container) or 'Docker refused it'
            finally:
                self.tidy()
        return ''

    def _probe(self, request: dict[str, Any]) -> bool:
        """Returns whether Docker has answered in time. :raises EngineError: it refuses."""
        self.tidy()
        if request['name'] in self._locked:
            return False
        self._is_tidy = False
        ident = self._engine.create(request, '', {'Name': 'no'})
        try:
            self._engine.try_start(ident)
        except EngineUnavailable:
            return False
        except EngineError as exc:
            if is_refusal(str(exc)):
                raise
        return True

    def _note(self, name: str, version: str, reason: str) -> str:
        """Remember the result of a try. Returns why this host cannot take the workload, or ''."""
        if reason:
            self._failed.put(name, (version, self._clock.monotonic(), reason))
            return reason
        self._failed.drop(name)
        self._probed.put(name, self._clock.monotonic())
        try:
            self._created.put(name, version)
        except FilesError as exc:
            self._failed.put(name, (version, self._clock.monotonic(), str(exc)))
            return str(exc)
        return ''
