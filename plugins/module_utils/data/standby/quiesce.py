# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the data of a workload still while it is copied: runs the commands of its user, pauses its containers, and takes snapshots."""
from __future__ import annotations

import contextlib
import math
import posixpath
from functools import partial

from ...engine.create_request import labels_of, name_of
from ...engine.interface import Engine
from ...errors import EngineError, FilesError, NoSuchContainer
from ...lib.clock import Clock
from ...names import LABEL_STANDBY_AFTER, LABEL_STANDBY_BEFORE
from ...notation import unquoted
from ...settings import Settings
from ...workloads.host_files import HostFiles
from ...workloads.mounts import real_path
from ...workloads.workloads import Workloads
from . import redis
from .pause_budget import PauseBudget
from .received import now_ns

# Name of the record with the ids of the containers that Docker has paused.
_RECORD = 'paused'
_PAUSED = 'paused'
# For the start of a command, which may then take any time.
_COMMAND_S = 3600
# The guard thaws this much later than the watcher would, which knows the reason.
_GUARD_S = 6.0
_RUNTIMES = ('runc', 'io.containerd.runc.v2', 'crun', 'nvidia')


class Quiescer:
    """Quiesces the workloads of one host. Only one at a time is paused: its caller holds the lock ``pausing``.

    :param freezer: guard.freezer.Freezer. :param cgroups: cluster.load.cgroup.Cgroups.
    """

    def __init__(self, freezer, cgroups, *, clock: Clock, engine: Engine, records: HostFiles, settings: Settings, workloads: Workloads):
        self._clock = clock
        self._engine = engine
        self._records = records
        self._settings = settings
        self._workloads = workloads
        self._freezer = freezer
        self._cgroups = cgroups
        self.budget = PauseBudget(clock, settings)
        # A crash of the watcher may have left paused containers and snapshots. Later: whether Docker refused to unpause a container.
        self.must_tidy, self._has_tidied = True, False
        # (monotonic second at which the present pause must end, ids of its containers, those that Docker has paused), or None
        self._pause = None
        # Why the last pause has ended early.
        self._ended = ''
        # Names of the containers that have started during the present pause.
        self._started = ()

    @contextlib.contextmanager
    def commands(self, containers):
        """Run the commands in the labels ``ringfleet.standby.before`` and, when the context closes, ``ringfleet.standby.after``.

        :param containers: inspected containers. :raises EngineError: a command failed.
        """
        try:
            self._run(LABEL_STANDBY_BEFORE, containers)
            yield
        finally:
            self._run(LABEL_STANDBY_AFTER, containers)

    def _run(self, label, containers):
        for each in containers:
            command = unquoted(labels_of(each).get(label, ''))
            if command and each['State']['Status'] == 'running':
                status, output = self._engine.run_command(each['Id'], command, _COMMAND_S)
                path = posixpath.join(self._engine.about()['root'], 'ringfleet', 'output', '%s.%s' % (name_of(each), label.rpartition('.')[2]))
                if status:
                    raise EngineError('The command in the label %s of container %s ended with status %d' % (label, name_of(each), status),
                                      self._keep_output(path, output))
                with contextlib.suppress(FilesError):
                    self._records.delete(path)

    def saved_at(self, containers, data, asks=False):
        """As redis.saved_at. :param asks: let the servers save first. The result shows whether that has worked."""
        read = partial(redis.saved_at, containers, data, self._records, partial(real_path, host_files=self._records, engine=self._engine))
        found = read()
        asked = [each for each in containers if asks and name_of(each) in found and each['State']['Status'] == 'running']
        for each in asked:
            # Its image may have no shell.
            with contextlib.suppress(EngineError):
                self._engine.run_command(each['Id'], redis.save_command(each), _COMMAND_S)
        return read() if asked else found

    def _keep_output(self, path, output):
        """Returns where to read it. It may have passwords, and errors reach the ring, the page and notifications."""
        try:
            self._records.write_private(path, output + '\n')
        except FilesError:
            return 'Run it with "docker exec" to see its output.'
        return 'Read %s on its host.' % path

    # -- pauses -----------------------------------------------------------------------------------------------------

    @contextlib.contextmanager
    def paused(self, ident, data):
        """Pause the running containers of a workload, and all others that mount its Data writable, while the context is open.

        Yields (a function that raises EngineError unless none of them has run since, the names of the agents that go on).
        :raises EngineError: one cannot be paused.
        """
        self._unpause()
        own, listed, limit_s = self._workloads.inspect(ident), self._engine.containers(), self._settings.standby_pause_s
        writers, agents = self._workloads.data.writers(data, own, [each for each in listed if each.id not in {one['Id'] for one in own}])
        containers, known = own + writers, {each.id for each in listed}
        running = [each for each in containers if each['State']['Status'] in ('running', 'restarting')]
        controls = {each['Id']: control for each in running if (control := self._control_of(each))}
        by_docker = [each['Id'] for each in running if each['Id'] not in controls]
        states = {**{each['Id']: each['State']['Status'] for each in containers}, **dict.fromkeys(by_docker, _PAUSED)}

        def check():
            if self._pause is None:
                raise EngineError(self._ended)
            now = {each.id: each for each in self._engine.containers()}
            started = [name_of(each) for each in containers if each['Id'] not in now or now[each['Id']].state != states[each['Id']]]
            if started or controls and not self._freezer.has_held():
                raise EngineError('%s was started while its data was copied' % ('container ' + started[0] if started else 'a container'))
            # A container may have come and gone, so only the files can tell whether it has written.
            others = sorted({*self._started, *(each.name for each in now.values() if each.id not in known)})
            if others and any(self._workloads.data.has_changed(each, path, frozen_ns) for each in data if (path := each.on_host(own))):
                raise EngineError('container %s was started while its data was copied, and the data has changed' % others[0])

        self._records.write_record(_RECORD, {'containers': by_docker})
        self._started = ()
        try:
            self.budget.begin(ident)
            if not running:
                self.budget.end()
            for each in running:
                if each['Id'] in by_docker:
                    self._pause_by_docker(each)
            self._pause = (self._clock.monotonic() + limit_s, list(states), by_docker)
            if controls:
                self._freezer.freeze(controls, limit_s + _GUARD_S)
            if self._pause is None:
                raise EngineError(self._ended)
            frozen_ns = now_ns(self._clock)
            yield check, agents
        finally:
            self._pause = None
            self.budget.end()
            self._unpause()

    def _pause_by_docker(self, container):
        try:
            self._engine.pause(container['Id'])
        except EngineError as exc:
            raise EngineError('it waits for container %s, which cannot be paused: %s' % (name_of(container), exc)) from exc

    def _control_of(self, container):
        """The file that freezes an inspected container, or '' if Docker has to pause it. Other runtimes keep unwritten data in their own memory."""
        pid, is_plain = container['State'].get('Pid'), container['HostConfig'].get('Runtime', 'runc') in _RUNTIMES
        return self._freezer.control_of(container['Id'], self._cgroups.of_process(pid) or {}) if pid and is_plain else ''

    def end_long_pause(self):
        """End the pause when its time is over. The thread that began it may be waiting for a slow disk, and gives its copy up later."""
        pause = self._pause
        if pause is not None and self._clock.monotonic() > pause[0]:
            self._end(pause, self.too_long())

    def too_long(self, needs_s=0.0):
        """Why a copy fails whose pause has reached its limit, or would. :param needs_s: how long it would take, if that is known."""
        return ('it would have to be paused for %smore than %d s (standby_pause_s). Raise that setting, or keep the data on XFS or Btrfs'
                % ('about %d s, which is ' % math.ceil(needs_s) if needs_s else '', self._settings.standby_pause_s))

    def event(self, event):
        """End the pause if somebody stops one of its containers: Docker would kill a frozen one that cannot handle its stop signal."""
        pause = self._pause
        if pause is not None and event.action == 'kill' and event.id in pause[1]:
            self._end(pause, 'a container got a signal while its data was copied')
        elif pause is not None and event.action == 'start':
            self._started += (event.name,)

    def _end(self, pause, why):
        self._ended, self._pause = why, None
        self.budget.end()
        # The other thread may have done that. Otherwise that thread tries again and reports the error.
        with contextlib.suppress(OSError):
            self._freezer.thaw()
        for each in pause[2]:
            with contextlib.suppress(EngineError, NoSuchContainer):
                self._engine.unpause(each)

    def _unpause(self):
        """Unpause all containers that this watcher, or the one before it, has paused. Raises as the engine does, after it has tried all of them."""
        left, failed = [], None
        try:
            self._freezer.end()
        except OSError:
            self.must_tidy = True
            raise
        idents = self._records.read_record(_RECORD).get('containers', ())
        states = self._states() if idents else {}
        for each in idents:
            try:
                if states.get(each) == _PAUSED:
                    self._engine.unpause(each)
            except NoSuchContainer:
                continue
            except EngineError as exc:
                left.append(each)
                failed = exc
        self._records.write_record(_RECORD, {'containers': left})
        self.must_tidy = bool(left)
        if failed is not None:
            raise failed

    def _states(self):
        """{id: state} of all containers. An inspect of a paused container can hang (engine/pauses.py)."""
        return {each.id: each.state for each in self._engine.containers()}

    # -- snapshots --------------------------------------------------------------------------------------------------

    def _folder(self):
        """The folder of all snapshots, on the disk of Docker's volumes."""
        return posixpath.join(self._engine.about()['root'], 'ringfleet', 'snapshots')

    def without_snapshots(self, paths):
        """Those of {number: path} that have to be sent during a pause."""
        return {number: path for number, path in paths.items() if not self._records.can_snapshot(self._records.real(path), self._folder())}

    @contextlib.contextmanager
    def snapshots(self, name):
        """Yields a function that takes snapshots of {number: path} and returns {number: path of the snapshot}, without data whose disk has no reflinks.

        They are deleted when the context closes.
        """
        records, folder = self._records, posixpath.join(self._folder(), name)

        def take(paths):
            real = {number: records.real(path) for number, path in paths.items()}
            places = {number: posixpath.join(folder, str(number), posixpath.basename(path)) for number, path in real.items()}
            return {number: new for number, new in places.items() if records.snapshot(real[number], new)}

        records.delete(folder)
        try:
            yield take
        finally:
            records.delete(folder)

    def tidy(self):
        """Unpause the containers and delete the snapshots that a crash has left behind."""
        if not self._has_tidied:
            # Only once: later, other threads are sending snapshots.
            self._records.delete(self._folder())
            self._has_tidied = True
        self._unpause()
