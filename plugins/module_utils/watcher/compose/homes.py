# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""The watcher's part of a delivery from a controller: the host of a project, also of a new one."""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from typing import Any

from ...cluster.host_states import DOWN, LEFT
from ...cluster.lookups import Lookups
from ...cluster.scheduler import select_host
from ...cluster.scheduler.constraints import parse_rules, unmet_requirements
from ...cluster.scheduler.host_view import Need
from ...cluster.standby_copies import copies_of
from ...data.history.catalogue import Catalogue
from ...data.ledger import Ledger
from ...data.transfer.ssh import SshTransfer
from ...engine.interface import Engine
from ...errors import NoSuchVolume, RingfleetError, StateRefused
from ...from_dict import FromDict
from ...lib.bulk import at_once
from ...lib.commands import scope
from ...lib.texts import listed
from ...lib.workers import ForEach
from ...model import HostRow, WorkloadRow
from ...moves.migration.cluster_snapshot import ClusterSnapshot
from ...names import LABEL_PROJECT, check_workload_name
from ...rpc.delivery import Record
from ...rpc.registry import method
from ...settings import Settings
from ...store.interface import Store
from ...store.retry import tried
from ...store.values import change_value, put_value, value_at
from ...workloads.host_files import FILE, HostFiles
from .api import ComposeApi
from .files import ProjectFiles, check_open

_KEY, TRACES = 'delivery of ', 'delivery.traces'
# What a host has of a project, from the strongest sign of its data to the weakest.
_CONTAINERS, _VOLUMES, _FOLDERS = _SIGNS = 'containers', 'volumes', 'data folders'
Signs = dict[str, bool]
_INSIST = 'To begin with empty data, add -e ringfleet_force=%s, or "force" to the module.'


@dataclass(frozen=True)
class Search(FromDict):
    """``labels``: those for placement. ``volumes``, ``paths``: where its data would be.

    ``places``: choose a host for a new project. ``near``: the one that another host has chosen.
    """

    labels: Mapping[str, str] = field(default_factory=dict)
    volumes: Sequence[str] = ()
    paths: Sequence[str] = ()
    near: str = ''
    places: bool = False
    check: bool = False
    force: bool = False


def record_of(store: Store, name: str) -> Record:
    """The Record of a project."""
    record: Record = value_at(store, _KEY + name, Record)
    return record


class _Pending(Exception):
    """The hosts have not listed their restore points yet."""


class Homes:
    """Methods raise as the store and the engine do."""

    def __init__(self, compose: ComposeApi, files: ProjectFiles, *, catalogue: Catalogue,
                 engine: Engine, for_each: ForEach, host: str, ledger: Ledger, lookups: Lookups,
                 records: HostFiles, scheduler: ClusterSnapshot, settings: Settings, store: Store,
                 transfer: SshTransfer) -> None:
        self._compose = compose
        self._files = files
        self._catalogue = catalogue
        self._engine = engine
        self._for_each = for_each
        self._host = host
        self._ledger = ledger
        self._lookups = lookups
        self._records = records
        self._scheduler = scheduler
        self._settings = settings
        self._store = store
        self._transfer = transfer

    @method('delivery.home')
    def home(self, name: str, folder: str,
             search: dict = None) -> dict[str, Any]:  # type: ignore[type-arg,assignment]
        """The ``host`` of a project or '', with ``row``, ``key_file`` and ``is_watched`` as in
        compose.place. ``folder``: another one in which the fleet knows it. ``record``: its Record.
        ``finished``: as in its row. ``data``: as in compose.files.

        :param search: a Search, to look further if no host runs it.
        :raises StateRefused: its host is down, or its data is unknown or only in copies.
        """
        row = self._store.read(WorkloadRow, check_workload_name(name))
        found = {'host': '', 'row': None, 'key_file': self._settings.ssh_key_file,
                 'is_watched': False, 'is_pending': False}
        if row is not None and (row.owner or self._compose.has_replicas(name)):
            found.update(self._compose.place(name, for_update=True))
        elif search is not None:
            try:
                host = self._find(name, row, Search.from_dict(search))
            except _Pending:
                return {**found, 'is_pending': True}
            found.update(host=host, row=self._lookups.hosts_of(host)[0].to_dict() if (
                host not in ('', self._host)) else None)
        elif not self._settings.docker_url:
            # A witness has no Compose to read the project.
            found['row'] = next((each.to_dict() for each in self._catalogue.keepers()
                                 if each.state != DOWN), None)
        if search is None or found['row']:
            return found
        return {**found, 'folder': self._compose.other_folder(row, folder) if row else '',
                'finished': row.finished if row else (),
                'record': record_of(self._store, name).to_dict(),
                'data': self._files.compare(name, [])['data']}

    def _find(self, name: str, row: WorkloadRow | None, search: Search) -> str:
        if holder := self._ledger.holder(name):
            return str(self._compose.place(name)['host']) if row else holder
        members = {each.host: each for each in self._lookups.hosts_of() if each.state != LEFT}
        # Its former hosts have placeholders, which look like volumes.
        last = str(self._compose.place(name)['host']) if row and row.previous in members else ''
        signs, silent = self._ask([members[last]] if last else self._catalogue.keepers(), name,
                                  search)
        if silent and not search.force and (search.places or not any(
                any(each.values()) for each in signs.values())):
            raise StateRefused('It is unknown whether %s has data of %s' % (listed(silent), name),
                               'Start that host, or remove it from the fleet. ' + _INSIST % name)
        for sign in _SIGNS:
            hosts = sorted(host for host, each in signs.items() if each[sign])
            if hosts[1:] and search.places:
                rules = parse_rules(search.labels)
                allowed = [each for each in hosts if not unmet_requirements(
                    rules, {**members[each].facts, 'host': each}, ())]
                if len(allowed) != 1:
                    raise StateRefused(
                        '%s have %s of %s' % (listed(hosts), sign, name),
                        'Remove the wrong ones, or choose a host with ringfleet.require=host=NAME.')
                return allowed[0]
            if hosts:
                return hosts[0]
        if not search.places:
            return ''
        if not search.force:
            self._check_copies(name)
        return last or self._choose(name, search)

    def _ask(self, hosts: Sequence[HostRow], name: str,
             search: Search) -> tuple[dict[str, Signs], list[str]]:
        """({host: its signs of a project}, the hosts that do not answer)."""
        signs: dict[str, Signs] = {}

        def ask(row: HostRow) -> None:
            call: Callable[..., Signs] = self.traces if row.host == self._host else partial(
                self._transfer.call, row, TRACES)
            try:
                if row.state != DOWN:
                    signs[row.host] = call(name=name, volumes=list(search.volumes),
                                           paths=list(search.paths))
            except RingfleetError:
                # The caller names it.
                return

        at_once(self._for_each, ask, hosts)
        return signs, [each.host for each in hosts if each.host not in signs]

    def _check_copies(self, name: str) -> None:
        history = self._catalogue.read(name)
        if any(each.has_data for each in history.points) or copies_of(self._store, name).hosts or (
                self._ledger.entry(name).parts):
            raise StateRefused(
                '%s had data, but no host has it any more' % name,
                'Run "ringfleet restore %s --to latest" or the playbook recover. %s' % (
                    name, _INSIST % name))
        if history.is_pending:
            raise _Pending
        if not history.is_complete:
            raise StateRefused('It is unknown whether %s has restore points: %s' % (name, '; '.join(
                '%s: %s' % each for each in sorted(history.silent.items()))), _INSIST % name)

    def _choose(self, name: str, search: Search) -> str:
        """The best host. Two runs at once get the same one."""
        scheduler = self._scheduler
        choice = select_host.plan(Need(name, '', rules=parse_rules(search.labels)),
                                  scheduler.views(''), scheduler.weights())
        allowed = [each.host for each in choice.scores if not each.excluded]
        if not allowed:
            raise StateRefused('No host can take %s: %s' % (name, choice.reason))

        def chosen(record: Record) -> Record:
            hosts = (record.host, search.near, choice.host)
            return Record(next(each for each in hosts if each in allowed), tags=record.tags)

        if not search.check:
            tried(lambda: change_value(self._store, _KEY + name, Record, chosen))
        return chosen(record_of(self._store, name)).host

    def traces(self, name: str, volumes: list[str], paths: list[str]) -> Signs:
        """The signs of a project on this host."""
        def has_volume(volume: str) -> bool:
            try:
                return bool(self._engine.volume(volume))
            except NoSuchVolume:
                return False

        files = self._records
        found = {
            _CONTAINERS: self._engine.matching(LABEL_PROJECT, name),
            _VOLUMES: self._engine.volume_names(LABEL_PROJECT, name) or any(
                map(has_volume, volumes)),
            _FOLDERS: any(files.children(each) or files.kind(each) == FILE
                          for each in paths if not files.network_storage(each))}
        return {sign: bool(each) for sign, each in found.items()}

    @method('delivery.remember')
    def remember(self, name: str, record: dict) -> bool:  # type: ignore[type-arg]
        """Replace the Record of a project."""
        value = replace(Record.from_dict(record), host=self._host)
        tried(lambda: put_value(self._store, _KEY + check_workload_name(name), value))
        return True

    def forget(self, name: str) -> None:
        """A project is destroyed."""
        tried(lambda: put_value(self._store, _KEY + name, Record()))

    @method('delivery.files')
    def files(self, name: str, delivered: list, aside: list) -> bool:  # type: ignore[type-arg]
        """Put some files aside. Note that others may be replaced when the project returns."""
        self._files.put_aside(check_workload_name(name), aside)
        self._records.note({path: self._records.digest(path) for path in delivered})
        return True

    def deliver(self, host: str, files: Sequence[int]) -> int:
        """Answer a request that another host has passed on. Returns the exit status.

        :param files: its input and outputs. :raises NotPermitted: the settings exclude that host.
        """
        check_open(self._host, self._settings.compose_from, host)
        # In a scope, it outlives a restart of the watcher.
        command = [*scope('Deployment through %s' % host), sys.executable, '-m',
                   'ringfleet.cli.main', '--deliver']
        return subprocess.run(command, stdin=files[0], stdout=files[1], stderr=files[2],
                              check=False).returncode
