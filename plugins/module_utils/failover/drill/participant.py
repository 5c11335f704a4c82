# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The part of each host in a drill: the methods that the coordinator calls through the ring."""

from __future__ import annotations

import io
from collections.abc import Callable
from typing import Any

from ...cluster.last_pass import LastPass
from ...cluster.scheduler.cooldown import DOWN
from ...data.standby.controller import StandbyCopier
from ...data.transfer.ssh import SshTransfer
from ...engine.interface import Engine, architecture_of
from ...errors import EngineError, FilesError, NetworkError
from ...lib.texts import size_text
from ...lib.workers import ForEach, Hurry, Lock
from ...model import WorkloadRow
from ...moves.migration.request import MoveRequest, send
from ...names import DRILL
from ...network.mesh.netfilter import Netfilter
from ...rpc.registry import method
from ...settings import Settings
from ...store.interface import Store
from ...workloads.host_files import HostFiles
from ...workloads.workloads import NO_RESTART
from . import application
from .route import Facts
from .traces import Traces

BY = 'a drill'
WRONG_ANSWER = 'something else answers'
FACTS, DEPLOY, READ, ASK, ASK_BY_NAME, LOSE, REMOVE, RETRY = (
    'drill.facts', 'drill.deploy', 'drill.read', 'drill.ask', 'drill.ask_by_name', 'drill.lose',
    'drill.remove', 'drill.retry')
# For the image and the archive in which it arrives.
_NEEDED_BYTES = 16 << 20
_COMMAND_S = 10


class Participant:
    """Each method may run twice. ``may_have_traces``: whether a drill may have left something here.

    :param busybox: as busybox.files. :param get: as
        http_client.get.
    """

    def __init__(self, busybox: Callable[[], dict[str, bytes]], get: Callable[[str, int], str], *,
                 engine: Engine, for_each: ForEach, free_disk: Callable[[], int], host: str,
                 hurry: Hurry, last_pass: LastPass, netfilter: Netfilter,
                 new_lock: Callable[[], Lock], records: HostFiles, settings: Settings,
                 standby: StandbyCopier, store: Store, traces: Traces,
                 transfer: SshTransfer) -> None:
        self._engine = engine
        self._for_each = for_each
        self._free_disk = free_disk
        self._host = host
        self._hurry = hurry
        self._last_pass = last_pass
        self._netfilter = netfilter
        self._records = records
        self._settings = settings
        self._standby = standby
        self._store = store
        self._busybox = busybox
        self._get = get
        self._traces = traces
        self._transfer = transfer
        # Held while something is created or removed.
        self._lock = new_lock()
        self.may_have_traces = True

    @method(FACTS)
    def facts(self) -> dict[str, Any]:
        """Begin a drill. Returns the Facts of this host. :raises FilesError: its disk is full."""
        # An open connection still works after sshd has begun to refuse the fleet's user.
        self._transfer.reconnect()
        settings = self._settings
        incoming = settings.state_dir + '/transfer/incoming'
        if room := self._records.room(incoming):
            _check_disk(incoming, room.free, _NEEDED_BYTES)
        if settings.docker_url:
            _check_disk(self._engine.about()['root'], self._free_disk(),
                        settings.disk_reserve + _NEEDED_BYTES)
        rows = [row for row in self._last_pass.view.rows.values() if row.owner]
        ports = [*self._netfilter.listening(), *(port for row in rows for port in row.ports),
                 *(port for each in self._engine.containers() for port in each.bindings)]
        numbers = {int(port[:-4].rpartition(':')[2]) for port in ports if port.endswith('/tcp')}
        return Facts(architecture_of(self._engine), bool(self._busybox()), tuple(sorted(numbers)),
                     bool(settings.mesh_sources), bool(settings.tunnel_port)).to_dict()

    @method(DEPLOY)
    def deploy(self, port: int) -> dict[str, Any]:
        """Start the application as a user would. The reconciler then adopts it."""
        engine = self._engine
        with self._lock:
            self.may_have_traces = True
            engine.load(io.BytesIO(application.image(architecture_of(engine), self._busybox())))
            engine.create_volume(application.VOLUME)
            self._run(application.server(port))
        return {}

    @method(READ)
    def read(self) -> dict[str, Any]:
        """``data`` of the application on this host. ``copies``: {backup: why it got none}.
        ``is_busy``: whether other applications are being copied."""
        failed = self._standby.problems()
        return {'data': self._output(DRILL, application.READ),
                'copies': {host: str(why) for (name, host), why in failed.items() if name == DRILL},
                'is_busy': any(name != DRILL for name in self._standby.copying.all())}

    @method(RETRY)
    def retry(self) -> dict[str, Any]:
        """Try now to adopt the application, and to copy its data."""
        self._last_pass.look_again()
        if row := self._last_pass.view.rows.get(DRILL):
            self._standby.hurry(row)
        return {}

    @method(ASK)
    def ask(self, addresses: dict, port: int, data: str  # type: ignore[type-arg]
            ) -> dict[str, str]:
        """{host: what is wrong} for each of {host: address} that does not answer with this data.

        A restart after an aborted move adds to the data, so the answer only has to begin with it.
        """
        found = {}

        def ask(host: str) -> None:
            try:
                if not self._get(addresses[host], port).startswith(data):
                    found[host] = WRONG_ANSWER
            except NetworkError as exc:
                found[host] = exc.message

        self._for_each(ask, sorted(addresses))
        return found

    @method(ASK_BY_NAME)
    def ask_by_name(self) -> dict[str, str]:
        """The ``data`` that a container of this host gets over the shared network.

        :raises EngineError: it gets no answer. The container then stays for the next try.
        """
        with self._lock:
            self.may_have_traces = True
            if self._run(application.client()):
                self._last_pass.look_again()
        data = self._output(application.CLIENT, application.ASK_BY_NAME)
        with self._lock:
            self._traces.remove_container(application.CLIENT)
        self._last_pass.look_again()
        return {'data': data}

    @method(LOSE)
    def lose(self, move: str, target: str) -> dict[str, Any]:
        """Destroy the application with its data, and request its failover as the move ``move``."""
        with self._lock:
            row = self._store.read(WorkloadRow, DRILL)
            if row is not None and row.owner == self._host and not row.move:
                self._traces.remove_application()
                send(self._store, move, MoveRequest(DRILL, self._host, target, BY, DOWN))
                self._hurry('moves')
        return {}

    @method(REMOVE)
    def remove(self) -> dict[str, str]:
        """Remove the traces of drills. ``waits``: as Traces.remove."""
        with self._lock:
            return {'waits': self._traces.remove()}

    def remove_unless(self, is_running: Callable[[], bool]) -> None:
        """The same, unless a drill is running. Raises as store and engine do."""
        with self._lock:
            if not is_running():
                self.may_have_traces = bool(self._traces.remove())

    def _run(self, request: dict[str, Any]) -> bool:
        """Start a container unless it is there. Returns whether it is new."""
        engine = self._engine
        if any(each.name == request['name'] for each in engine.containers()):
            return False
        if DRILL not in engine.networks():
            engine.create_network(application.NETWORK)
        engine.start(engine.create(request, '', NO_RESTART))
        return True

    def _output(self, container: str, command: str) -> str:
        status, output = self._engine.run_command(container, command, _COMMAND_S)
        if status:
            raise EngineError(output or 'the command exited with status %d' % status)
        return str(output)


def _check_disk(folder: str, free: int, needed: int) -> None:
    if free < needed:
        raise FilesError('its disk is full: %s are free, and moves need %s'
                         % (size_text(free), size_text(needed)), 'Free space in %s.' % folder)
