# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a command of Docker Compose belongs: the method that "ringfleet compose" asks first."""

from __future__ import annotations

import socket
from typing import Any

from ...cluster.host_states import DOWN, LEFT, describe
from ...cluster.last_pass import LastPass
from ...cluster.lookups import Lookups
from ...cluster.name_conflict import rival_of
from ...cluster.signatures import Signature, sign
from ...cluster.spec_store import kept
from ...cluster.staging_copies import staging_copies
from ...cluster.standby_copies import copies_of
from ...cluster.workload_status import STRAY
from ...data.ledger import Ledger
from ...errors import EngineError, EngineUnavailable, FilesError, NotPermitted, StateRefused
from ...lib.clock import Clock
from ...model import HostRow, WorkloadRow
from ...names import check_workload_name
from ...replicas.controller import Replicas
from ...rpc.registry import method
from ...settings import Settings
from ...store.interface import Store
from ...store.retry import tried
from ...store.values import change_value, value_at
from ...workloads.host_files import HostFiles
from ...workloads.workloads import Workloads
from .files import INSIST, ProjectFiles, check_open
from .renewed import RenewedFiles
from .sources import Sources

_UNIX = 'unix://'
_CONNECT_S = 10.0
_SOURCES = 'sources of '


class ComposeApi:
    """Finds the host of a project, and sends it the project's files."""

    def __init__(self, files: ProjectFiles, renewed: RenewedFiles, *, clock: Clock, host: str,
                 key: bytes,
                 last_pass: LastPass, ledger: Ledger, lookups: Lookups, records: HostFiles,
                 replicas: Replicas, settings: Settings, store: Store,
                 workloads: Workloads) -> None:
        self._clock = clock
        self._host = host
        self._key = key
        self._last_pass = last_pass
        self._ledger = ledger
        self._lookups = lookups
        self._records = records
        self._replicas = replicas
        self._settings = settings
        self._store = store
        self._workloads = workloads
        self._renewed = renewed
        self._files = files

    @method('compose.place')
    def place(
        self, name: str, folder: str = '', host: str = '', for_update: bool = False
    ) -> dict[str, Any]:
        """The host on whose Docker engine the commands for a Compose project run.

        Returns ``host``, ``row`` (its HostRow, or None for this host), ``key_file`` for the
        connection, ``move``, the open move of the project or '', and ``has_copy``, whether this
        host has containers of a project that belongs to another one. A project that the fleet does
        not know belongs to this host. One that was removed belongs to the host with its data, or
        else to its last host.

        For a project with replicas, ``replicas`` has their hosts, healthy ones first.
        ``is_watched``: its host takes part in deployments (deploy/api.py). ``is_exclusive``: it
        has a lease or copies. ``is_copy``: it is a staging copy.

        :param folder: the folder of the project on this host, '' if it is not known.
        :param host: that of the wanted replica, '' for the first one.
        :param for_update: whether the first one is that on which the next update begins.
        :raises StateRefused: its host is down, or has another project of this name, or the
            project is new and this host is a witness.
        """
        row = self._store.read(WorkloadRow, check_workload_name(name))
        hosts = {each.host: each for each in self._lookups.hosts_of()}
        found = self._replicas.sets.read(name) if row is not None else None
        replicas = self._replicas.for_command(found, for_update) if found else []
        if found and (replicas or host):
            row = WorkloadRow(name, host or replicas[0], spec_hash=found.version)
        copy = staging_copies(self._store, hosts.values()).get(name) if row is None else None
        row = WorkloadRow(name, copy.host) if copy else row
        owner = self._owner(row, folder) if row is not None else self._host
        if owner not in hosts or hosts[owner].state == LEFT:
            owner = self._host
        if owner != self._host:
            self._check(row, hosts[owner], folder)
        elif not self._settings.docker_url:
            raise StateRefused('No host has the project %s, and this one is a witness' % name,
                               'Deploy it on a host that runs applications.')
        return {
            'host': owner,
            'row': hosts[owner].to_dict() if owner != self._host else None,
            'key_file': self._settings.ssh_key_file,
            'move': row.move if row is not None else '',
            'has_copy': owner != self._host and self._is_here(name),
            'is_watched': not (replicas or copy) and row is not None and row.owner == owner,
            'is_exclusive': row is not None and (
                row.exclusive or bool(copies_of(self._store, name).failover)),
            **({'is_copy': True} if copy else {}),
            **({'replicas': replicas} if replicas else {}),
        }

    def has_replicas(self, name: str) -> bool:
        """Whether some host has a replica of a project."""
        found = self._replicas.sets.read(name)
        return bool(found and self._replicas.for_command(found, True))

    @method('compose.is_edited')
    def is_edited(self, name: str) -> bool:
        """Whether an update of a project with replicas would bring this host's files to others."""
        version = self._replicas.sets.read(check_workload_name(name)).version
        try:
            spec = kept(self._store, self._key, name, version)
            return bool(self._workloads.files_differ(spec.request))
        except (EngineError, FilesError):
            # The deployment stores the files again, or says what is wrong with them.
            return True

    def _owner(self, row: WorkloadRow, folder: str) -> str:
        if row.owner:
            return str(row.owner)
        if self.other_folder(row, folder):
            # It may be the same project in a moved folder, which must not begin without its data.
            return str(self._ledger.holder(row.name) or self._host)
        is_stray = self._last_pass.view.statuses.get(row.name) == STRAY
        last = self._host if self._is_here(row.name) and not is_stray else row.previous
        return str(self._ledger.holder(row.name) or last)

    def _is_here(self, name: str) -> bool:
        return any(each.name == name for each in self._workloads.list())

    def other_folder(self, row: WorkloadRow, folder: str) -> str:
        """The folder of the project in a row if that is another one, so that it may be another
        application, or ''.
        """
        there = rival_of(self._store, self._key, row).folders
        return there[0] if there and folder and folder not in there else ''

    def _check(self, row: WorkloadRow, host: HostRow, folder: str) -> None:
        """:raises StateRefused: nothing can be done for this project on its host now."""
        where = '%s %s on %s' % (row.name, 'is' if row.owner else 'was last', host.host)
        if host.state == DOWN:
            remedy = 'Start that host. "ringfleet why %s" shows if the project starts elsewhere.'
            if not row.owner:
                remedy = 'Start that host. To begin without the data of %s: docker compose up -d'
            raise StateRefused('%s, which is %s' % (where, describe(host)), remedy % row.name)
        if self._lookups.is_docker_silent(host.host):
            raise StateRefused(
                '%s, where Docker does not answer' % where,
                'Run "systemctl status docker" on %s.' % host.host,
            )
        there = self.other_folder(row, folder)
        if there:
            raise StateRefused(
                '%s has another project named %s, in the folder %s' % (host.host, row.name, there),
                'If it is the same application, use that folder here too: move it back if you '
                'have moved it. Otherwise give this one another name, with "name:" in its Compose '
                'file.',
            )

    @method('compose.send')
    def send(
        self,
        name: str,
        host: str,
        folder: str,
        named: list,  # type: ignore[type-arg]
        used: list,  # type: ignore[type-arg]
        check: bool = False,
        overwrites: bool = False,
        contexts: list = (),  # type: ignore[type-arg,assignment]
    ) -> dict[str, Any]:
        """Bring the files of a project to its host. Arguments, result and errors as for
        ProjectFiles.send.
        """
        found = self._replicas.sets.read(check_workload_name(name))
        # People go back from an update that has stopped by deploying the former files.
        sent = self._files.send(self._lookups.hosts_of(host)[0], name, folder, named, used, check,
                                may_undo=found.proven not in ('', found.version),
                                has_replicas=bool(found.replicas), overwrites=overwrites,
                                contexts=contexts)
        renewed = self._renewed.send_to(self._store.read(WorkloadRow, name), check)
        return {**sent, 'write': (*sent['write'], *renewed)}

    @method('compose.build')
    def build(self, name: str, host: str, folder: str, named: list,  # type: ignore[type-arg]
              used: list, contexts: list,  # type: ignore[type-arg]
              check: bool = False, overwrites: bool = False) -> dict[str, Any]:
        """Note that this host builds the images of a project. Arguments as for ``send``.

        The files are not enough to go by, because a large folder is neither sent nor replaced.

        :raises FilesError: the source on this host is older.
        """
        if host != self._host:
            self.send(name, host, folder, named, used, True, overwrites, contexts)
        here, there, is_left_over = self._files.sources(
            self._lookups.hosts_of(host)[0], name, contexts)
        known = value_at(self._store, _SOURCES + name, Sources)
        is_checked = here and not overwrites and self._store.read(WorkloadRow, name) is not None
        if is_checked and known.is_older(self._host, here, there, is_left_over):
            raise FilesError(
                'This host has an older source of %s than %s' % (
                    name, known.host if here in known.digests else host),
                'A build would undo the changes. Update %s here, or run the command there. %s' % (
                    ', '.join(contexts), INSIST))
        if here and not check:
            tried(lambda: change_value(self._store, _SOURCES + name, Sources,
                                       lambda found: found.built(self._host, here, there)))
        return {}

    @method('compose.sign')
    def sign(self, name: str, command: str, author: str, commit: str, for_s: int) -> dict[str, Any]:
        """Say that a command deploys an application, for so long from now.

        :param command: its id. :param author, commit: as in Signature.
        """
        now = self._clock.wall()
        author, commit = (''.join(filter(str.isprintable, each))[:100] for each in (author, commit))
        sign(self._store, check_workload_name(name), command,
             Signature(author, commit, now, now + for_s * 1000))
        return {}

    @method('compose.key')
    def key(self) -> str:
        """The private SSH key of this host, for members of ``deploy_group``, who cannot read it."""
        return str(self._records.read_text(self._settings.ssh_key_file))

    def connect(self, host: str) -> socket.socket:
        """A new connection to the Docker engine of this host, for root on another host.

        :raises NotPermitted: the settings exclude that host.
        """
        settings = self._settings
        check_open(self._host, settings.compose_from, host)
        if not settings.docker_url.startswith(_UNIX):
            raise NotPermitted('Docker on %s has no Unix socket' % self._host)
        engine = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        try:
            engine.settimeout(_CONNECT_S)
            engine.connect(settings.docker_url.partition(_UNIX)[2])
            # The timeout would also apply to the process that gets the connection.
            engine.settimeout(None)
        except OSError as exc:
            engine.close()
            raise EngineUnavailable(
                'Docker on %s does not answer: %s' % (self._host, exc),
                'Run "systemctl status docker" there.',
            ) from exc
        return engine
