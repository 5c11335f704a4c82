# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replays streamed logs onto the duplicate of a copy, for failovers, restores and trials."""

from __future__ import annotations

import contextlib
import posixpath
from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from typing import Any

from ....cluster.streams import Stream
from ....engine import images
from ....engine.interface import Engine
from ....errors import EngineUnavailable, NoSuchContainer, ReplayFailed
from ....lib.notes import Notes
from ....lib.timestamps import time_of
from ....lib.workers import Lock
from ....names import LABEL_HELPER, REPLAY, UP
from ....operations.steps import Progress, Steps, Wait
from ....workloads.data import Data, data_in
from ....workloads.host_files import HostFiles
from ....workloads.relocated import relocated_mounts
from ..logs import FleetLogs
from ..patience import Patience
from . import script

_PREFIX = 'ringfleet-replay-'
_POLL_S, _STALLED_S = 0.25, 120
# For files of another user, to become that user, and to read the counters of its processes.
_CAPABILITIES = ('CHOWN', 'DAC_OVERRIDE', 'FOWNER', 'SETGID', 'SETUID', 'SYS_PTRACE')


@dataclass(frozen=True)
class Duplicate:
    """The restored data of an application, which nothing uses yet.

    ``request`` and ``images``: as in its Spec. ``place`` returns the path of Data on this host.
    """

    name: str
    request: dict[str, Any]
    images: Mapping[str, images.ImageIdentity]
    place: Callable[[Data], str]


class Replayer:
    """Any thread may call. Methods raise as the engine and FleetLogs do."""

    def __init__(self, *, engine: Engine, lock: Lock, new_id: Callable[[], str],
                 records: HostFiles, wal_logs: FleetLogs) -> None:
        self._engine = engine
        self._lock = lock
        self._new_id = new_id
        self._files = records
        self._logs = wal_logs
        # {name of the container and the folder of a replay that is under way: True}
        self._open = Notes()

    def replay(self, duplicate: Duplicate, stream: Stream, until: int = 0,
               without: tuple[str, ...] = (), patience: Patience | None = None,
               timeline: int = 0) -> Steps[int]:
        """Leave a cleanly stopped database, which the caller must flush to its disk. Returns the
        wall-clock millisecond of its state; 0 if no log continues it, and nothing was changed.

        :param until: stop at this time. :param without: hosts not to ask for the log.
        :param timeline: the lowest number for the timeline that it begins.
        :raises ReplayFailed: the duplicate is useless now, as after any other error.
        """
        if 0 < until < stream.at:
            raise _failed(stream, 'the copy is newer than %s' % time_of(until))
        name = _PREFIX + self._new_id()
        self._open.put(name, True)
        try:
            yield Progress('fetching the log of %s' % stream.container, True)
            fetched = self._logs.fetch(duplicate.name, stream, self._folder(name), without, until,
                                       patience)
            if until and (fetched is None or fetched.complete_at < until):
                raise _failed(stream, 'no host that answers has it up to %s' % time_of(until))
            if fetched is None:
                return 0
            yield Progress('replaying the log of %s' % stream.container, True)
            request = self._request(name, duplicate, stream,
                                    script.variables(stream, fetched, until, timeline))
            self._engine.start(self._engine.create(request, '', {'Name': 'no'}))
            yield from self._wait(name, stream)
            if failure := script.failure_in(self._output(name, 20), fetched, until):
                raise _failed(stream, failure)
            return until or fetched.complete_at
        finally:
            self._open.drop(name)
            # The next call of ``tidy`` makes up for it.
            with contextlib.suppress(EngineUnavailable):
                self._remove(name)

    def _request(self, name: str, duplicate: Duplicate, stream: Stream,
                 variables: list[str]) -> dict[str, Any]:
        """The replay container gets only the database's image and data."""
        container = next((each for each in duplicate.request['containers']
                          if each['name'] == stream.container), None)
        if container is None:
            raise _failed(stream, 'the copy has no such container')
        config = container['config']
        wanted = duplicate.images[config['Image']]
        image = self._engine.image(
            images.ref_of(self._engine, config['Image'], wanted.id, wanted.layers))

        def source_of(data: Data | None, below: str) -> str:
            if data is None or data.read_only or data not in data_in(duplicate.request):
                return ''
            # A restored link may lead to the real files of this host.
            top = self._files.real(duplicate.place(data))
            real: str = self._files.real(posixpath.normpath(top + below))
            return real if (real + '/').startswith(top + '/') and self._files.exists(real) else ''

        mounts = list({each['Target']: each for box in _with_volumes(duplicate.request, container)
                       for each in relocated_mounts(duplicate.request, box, source_of)
                       if each['Type'] == 'bind' and each['Target'] != '/tmp'}.values())
        mounts.append({'Type': 'bind', 'Source': self._folder(name), 'Target': script.LOG})
        return {'name': name, 'config': {
            'Image': image['Id'], 'User': '0:0', 'Entrypoint': ['sh', '-c'], 'Cmd': [script.SCRIPT],
            'Env': [*(each for each in config.get('Env') or () if each.startswith('PATH=')),
                    *variables],
            'Healthcheck': {'Test': ['NONE']}, 'StopSignal': 'SIGKILL',
            # An image that Compose has built names its project.
            'Labels': {**dict.fromkeys((image.get('Config') or {}).get('Labels') or (), ''),
                       LABEL_HELPER: REPLAY},
            'HostConfig': {
                'NetworkMode': 'none', 'Mounts': mounts, 'CapDrop': ['ALL'],
                'CapAdd': list(_CAPABILITIES), 'LogConfig': {'Type': 'json-file', 'Config': {}},
                'UsernsMode': config['HostConfig'].get('UsernsMode', ''),
                # Docker gives these mounts no labels of SELinux.
                'SecurityOpt': ['no-new-privileges', 'label=disable']}}}

    def _wait(self, name: str, stream: Stream) -> Steps[None]:
        """Counts its own waits, so that a host that was frozen does not give up."""
        before, stalled_s = list[str](), 0.0
        while self._engine.inspect(name)['State']['Status'] in UP:
            now = self._output(name, 1)
            before, stalled_s = now, stalled_s + _POLL_S if now == before else 0.0
            if stalled_s >= _STALLED_S:
                raise _failed(stream, 'it has made no progress for %d s' % _STALLED_S)
            yield Wait(seconds=_POLL_S)

    def _output(self, name: str, lines: int) -> list[str]:
        return [text for _at, text in self._engine.log_lines(name, 0, lines)]

    def tidy(self) -> None:
        """Remove the containers and logs of replays that have ended, also with their watcher."""
        for folder in self._files.children(self._folder()):
            name = posixpath.basename(folder)
            if not self._open.get(name):
                self._remove(name)

    def _remove(self, name: str) -> None:
        # Docker refuses a second removal while the first one runs.
        with self._lock:
            with contextlib.suppress(NoSuchContainer):
                self._engine.stop(name, 0)
                self._engine.remove(name, anonymous_volumes=True)
            self._files.delete(self._folder(name))

    def _folder(self, *below: str) -> str:
        return posixpath.join(self._engine.about()['root'], 'ringfleet/replays', *below)


def _with_volumes(request: dict[str, Any], container: dict[str, Any]) -> Iterator[dict[str, Any]]:
    """The containers in "volumes_from", then this one. In Docker, the last mount at a path wins."""
    for entry in container['config']['HostConfig'].get('VolumesFrom') or ():
        for other in request['containers']:
            if other['name'] == entry.partition(':')[0]:
                yield from _with_volumes(request, other)
    yield container


def _failed(stream: Stream, cause: str) -> ReplayFailed:
    return ReplayFailed('The log of %s cannot be replayed: %s' % (stream.container, cause))
