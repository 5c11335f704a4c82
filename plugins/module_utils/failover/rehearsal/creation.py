# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Really creates the containers of another host's workload, compares them, and removes them.

Only Docker knows what it refuses or changes. The containers never start, and have no mounts, labels
or networks of the workload. So they touch no data, and Compose and proxies do not find them.
"""

from __future__ import annotations

import contextlib
import posixpath
from collections.abc import Collection
from typing import Any

from ...cluster.spec_store import Spec
from ...engine.images import ref_of
from ...engine.interface import Engine
from ...errors import EngineError, EngineUnavailable, FilesError, NoSuchContainer, NoSuchImage
from ...lib.clock import Clock
from ...lib.files.record import Record
from ...lib.notes import Notes
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...names import LABEL_HELPER, REHEARSAL
from ...store.encryption import spec_hash
from ...workloads.host_files import HostFiles
from ...workloads.workloads import Workloads

_NAME = 'ringfleet-rehearsal'
# After a failure, a person may repair Docker.
_AGAIN_S = 60.0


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


class Creations:
    """Tries each version of a workload once, and again after an upgrade of Docker or ringfleet."""

    def __init__(self, *, clock: Clock, engine: Engine, key: bytes, records: HostFiles,
                 version: str, workloads: Workloads) -> None:
        self._clock = clock
        self._engine = engine
        self._key = key
        self._version = version
        self._workloads = workloads
        # {workload: the hash of its last version that was created}
        self._created = Record(records, 'rehearsed')
        # {workload: (hash of its version, when it was tried, why it failed)}
        self._failed = Notes()
        self._is_tidy = False

    def problems(self) -> list[Problem]:
        """The workloads whose containers cannot be created here."""
        return [Problem(kinds.REHEARSAL_FAILED, 'it cannot take %s over: %s' % (name, reason),
                        application=name)
                for name, (_version, _at, reason) in sorted(self._failed.all().items())]

    def retain(self, checked: Collection[str], known: Collection[str]) -> None:
        """Forget the failures of workloads that are not ``checked`` here any more, and all about
        those that the fleet does not have."""
        self._failed.retain(checked)
        for name in self._created.entries().keys() - known:
            with contextlib.suppress(FilesError):  # The next pass tries again.
                self._created.drop(name)

    def tidy(self) -> None:
        """Remove the container of an interrupted try. Raises as the engine does."""
        if not self._is_tidy:
            for each in self._engine.helpers():
                if each.labels[LABEL_HELPER] == REHEARSAL:
                    with contextlib.suppress(NoSuchContainer):
                        # Somebody may have started all containers of the host.
                        self._engine.stop(each.id, 0)
                        self._engine.remove(each.id, True)  # With its anonymous volumes.
            self._is_tidy = True

    def reason(self, name: str, spec: Spec, engine: Any, may_create: bool) -> str | None:
        """Why the containers of a workload cannot be created here, or ''; None if that is still to
        be tried. Without its images, nothing can be tried. Raises EngineUnavailable.

        :param engine: for questions.
        """
        refs = {each: ref_of(engine, each, image.id, image.layers)
                for each, image in spec.images.items()}
        if not all(refs.values()):
            self._failed.drop(name)
            return ''
        wanted = {each['name']: stand_in(each, refs[each['config']['Image']])
                  for each in spec.request['containers']}
        version = spec_hash(self._key, {
            'containers': wanted, 'layers': sorted(each.layers for each in spec.images.values()),
            'docker': engine.about()['version'], 'ringfleet': self._version})
        if self._created.entries().get(name) == version:
            self._failed.drop(name)
            return ''
        tried, at, reason = self._failed.get(name, ('', 0.0, ''))
        if tried == version and (not may_create or self._clock.monotonic() < at + _AGAIN_S):
            return str(reason)
        return self._try(name, version, wanted) if may_create else None

    def _try(self, name: str, version: str, wanted: dict[str, dict[str, Any]]) -> str | None:
        for container, request in wanted.items():
            self._is_tidy = False
            try:
                self._workloads.create_container(request, '', {})
            except (NoSuchContainer, NoSuchImage):
                return None  # A prune has removed it.
            except EngineUnavailable:
                raise
            except EngineError as exc:
                reason = str(exc).replace(_NAME, container)
                self._failed.put(name, (version, self._clock.monotonic(), reason))
                return reason
            finally:
                self.tidy()
        self._failed.drop(name)
        try:
            self._created.put(name, version)
        except FilesError as exc:
            self._failed.put(name, (version, self._clock.monotonic(), str(exc)))
            return str(exc)
        return ''
