# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the data of a workload still while it is copied: runs the commands of its user, pauses its containers, and takes snapshots."""
from __future__ import annotations

import contextlib
import posixpath

from ..engine.create_request import labels_of, name_of
from ..errors import EngineError, NoSuchContainer
from ..notation import unquoted
from ..names import LABEL_STANDBY_AFTER, LABEL_STANDBY_BEFORE

# Name of the record with the ids of the containers that are paused.
_RECORD = 'paused'
_PAUSED = 'paused'
# A dump of a large database may take long.
_COMMAND_S = 3600


class Quiescer:
    """Quiesces the workloads of one host. Only one at a time is paused: its caller holds the lock ``pausing``.

    :param parts: migration.context.Context.
    """

    def __init__(self, parts):
        self._parts = parts
        # A crash of the watcher may have left paused containers and snapshots. Later: whether Docker refused to unpause a container.
        self.must_tidy = True
        # (monotonic second at which the present pause must end, ids of its containers), or None
        self._pause = None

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
                status, output = self._parts.engine.run_command(each['Id'], command, _COMMAND_S)
                if status:
                    raise EngineError('The command in the label %s of container %s ended with status %d: %s' % (label, name_of(each), status, output))

    # -- pauses -----------------------------------------------------------------------------------------------------

    @contextlib.contextmanager
    def paused(self, ident):
        """Pause the running containers of a workload while the context is open. :raises EngineError: one of them ran meanwhile, or it took too long."""
        self._unpause()
        idents = [each['Id'] for each in self._parts.workloads.inspect(ident) if each['State']['Status'] in ('running', 'restarting')]
        self._parts.records.write_record(_RECORD, {'containers': idents})
        limit_s = self._parts.settings.standby_pause_s
        try:
            for each in idents:
                self._parts.engine.pause(each)
            self._pause = (self._parts.clock.monotonic() + limit_s, idents)
            yield
            if self._pause is None:
                raise EngineError('it would have to be paused for more than %d s (standby_pause_s)' % limit_s)
            if any(self._states().get(each) != _PAUSED for each in idents):
                raise EngineError('a container was started while its data was copied')
        finally:
            self._pause = None
            self._unpause()

    def end_long_pause(self):
        """Unpause the containers when their time is over. The thread that paused them may be waiting for a slow disk, and gives its copy up later."""
        pause = self._pause
        if pause is not None and self._parts.clock.monotonic() > pause[0]:
            self._pause = None
            for each in pause[1]:
                # The other thread may have unpaused it. Otherwise that thread tries again and reports the error.
                with contextlib.suppress(EngineError, NoSuchContainer):
                    self._parts.engine.unpause(each)

    def _unpause(self):
        """Unpause all containers that this watcher, or the one before it, has paused. Raises as the engine does, after it has tried all of them."""
        left, failed = [], None
        idents = self._parts.records.read_record(_RECORD).get('containers', ())
        states = self._states() if idents else {}
        for each in idents:
            try:
                if states.get(each) == _PAUSED:
                    self._parts.engine.unpause(each)
            except NoSuchContainer:
                continue
            except EngineError as exc:
                left.append(each)
                failed = exc
        self._parts.records.write_record(_RECORD, {'containers': left})
        self.must_tidy = bool(left)
        if failed is not None:
            raise failed

    def _states(self):
        """{id: state} of all containers. An inspect of a paused container can hang (engine/pauses.py)."""
        return {each.id: each.state for each in self._parts.engine.containers()}

    # -- snapshots --------------------------------------------------------------------------------------------------

    def _folder(self):
        """The folder of all snapshots, on the disk of Docker's volumes."""
        return posixpath.join(self._parts.engine.about()['root'], 'ringfleet', 'snapshots')

    @contextlib.contextmanager
    def snapshots(self, name):
        """Yields a function that takes snapshots of {number: path} and returns {number: path of the snapshot}, without data whose disk has no reflinks.

        They are deleted when the context closes.
        """
        records, folder = self._parts.records, posixpath.join(self._folder(), name)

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
        self._parts.records.delete(self._folder())
        self._unpause()
