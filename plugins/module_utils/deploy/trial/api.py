# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The API methods about trials and staging copies. Any member passes them on to ``host``."""

from __future__ import annotations

import base64
from collections.abc import Callable
from dataclasses import replace
from typing import Any

from ...cluster.membership import Membership
from ...cluster.staging_copies import staging_copies
from ...data.history import manifest
from ...data.standby.received import now_ns
from ...engine.interface import Engine
from ...errors import HistoryError, ProtocolError, UnknownWorkload
from ...lib.clock import Clock
from ...lib.texts import listed
from ...names import check_workload_name
from ...operations.runner import OperationRunner
from ...operations.steps import Ending, Steps
from ...rpc.operation_record import DONE, FAILED, RESTORE_AS, Operation
from ...rpc.registry import method, query
from ...rpc.trial import IMAGES, MODES, Proposal
from ...runner.restore.restorer import Restorer
from ...runner.restore.staging import Staging
from ...store.interface import Store
from ...workloads.host_files import HostFiles
from ..supervision.lookout import Lookout
from .controller import Ask, Updates
from .examiner import Examiner
from .successor import Successors

Answer = dict[str, Any]


class TrialApi:
    """:param ask: as for Updates."""

    def __init__(self, ask: Ask, updates: Updates, *, engine: Engine, host: str,
                 records: HostFiles) -> None:
        self._ask = ask
        self._updates = updates
        self._engine = engine
        self._host = host
        self._files = records

    @method('compose.try')
    def begin(self, host: str, name: str, proposal: dict, mode: str,  # type: ignore[type-arg]
              token: str, is_unwatched: bool,
              written: list = ()) -> Answer:  # type: ignore[type-arg,assignment]
        """Begin a trial. Returns its ``id``. Arguments as for Updates.begin.

        :param written: paths of this host whose files the deployment would send.
        """
        if mode not in MODES:
            raise ProtocolError('%r is no kind of trial' % mode)
        found = Proposal.from_dict(proposal)
        if written:
            found = replace(found, archive=base64.b64encode(self._files.pack(written)).decode())
        if host != self._host:
            return dict(self._ask(host, 'compose.try', host=host, name=name, mode=mode, token=token,
                                  proposal=found.to_dict(), is_unwatched=is_unwatched))
        return {'id': self._updates.begin(check_workload_name(name), found, mode, is_unwatched,
                                          token)}

    @method('compose.tried')
    def result(self, host: str, ident: str) -> Answer:
        """As Updates.result."""
        if host != self._host:
            return dict(self._ask(host, 'compose.tried', host=host, ident=ident))
        return self._updates.result(ident)

    @method('compose.end_trial')
    def end(self, host: str, token: str, images: list,  # type: ignore[type-arg]
            settled: str = '') -> Answer:
        """A command has ended: cancel its trial, and remove the temporary names of its images.

        :param settled: an application for which the command has found nothing new.
        """
        if host != self._host:
            return dict(self._ask(host, 'compose.end_trial', host=host, token=token, images=images,
                                  settled=settled))
        self._updates.cancel(token)
        self._updates.forget(settled)
        for name in images:
            if name.startswith(IMAGES + ':'):
                self._engine.remove_image(name)
        return {}


class StagingApi:
    """:param ask: as for Updates."""

    def __init__(self, ask: Ask, *, clock: Clock, examiner: Examiner, host: str, key: bytes,
                 lookout: Lookout, members: Membership, new_id: Callable[[], str],
                 operations: OperationRunner, records: HostFiles, restorer: Restorer,
                 staging: Staging, store: Store, successors: Successors) -> None:
        self._ask = ask
        self._clock = clock
        self._examiner = examiner
        self._host = host
        self._key = key
        self._lookout = lookout
        self._members = members
        self._new_id = new_id
        self._operations = operations
        self._files = records
        self._restorer = restorer
        self._staging = staging
        self._store = store
        self._successors = successors

    @query('staging.info')
    def info(self) -> Answer:
        """``copies``: the StagingCopies of the fleet."""
        found = staging_copies(self._store, self._members.hosts())
        return {'copies': [each.to_dict() for _name, each in sorted(found.items())]}

    @method('staging.remove')
    def remove(self, host: str, name: str) -> Answer:
        """Remove a copy with its data. :raises OperationRefused: it is being started."""
        if host != self._host:
            return dict(self._ask(host, 'staging.remove', host=host, name=name))
        self._check(name)
        self._staging.remove(name)
        return {}

    @method('staging.deploy')
    def deploy(self, name: str, proposal: dict) -> Answer:  # type: ignore[type-arg]
        """Give a new copy on this host another version. Returns the ``id`` of the operation."""
        self._check(name)
        found, copy = Proposal.from_dict(proposal), self._staging.own()[name]
        self._staging.add_images(name, set(found.images.values()))
        operation = Operation(self._new_id(), RESTORE_AS, copy.original, can_cancel=True)
        self._operations.start(operation, self._deploy(name, copy.original, found), name, copy=name)
        return {'id': operation.id}

    def _check(self, name: str) -> None:
        if name not in self._staging.own():
            raise UnknownWorkload('%s has no copy named %s' % (self._host, name))
        self._operations.check_free(name)

    def _deploy(self, name: str, original: str, proposal: Proposal) -> Steps[Ending]:
        folder = self._restorer.copy_folder(name)
        present = manifest.read(self._files, folder, self._key, original)
        try:
            successor = self._successors.of(present.spec, proposal, is_staging=True)
        except HistoryError as exc:
            raise HistoryError('%s keeps the version of its point: %s' % (name, exc)) from exc
        found = yield from self._examiner.deploy(
            name, present, folder, successor, self._lookout.baseline(name, '', ()),
            now_ns(self._clock))
        lack = ' The copy lacks %s.' % listed(successor.lacks) if successor.lacks else ''
        lack += ' Note that %s.' % successor.obstacle if successor.obstacle else ''
        if found.flaw:
            return Ending('%s has got the other version, but %s.%s "ringfleet logs %s" shows more.'
                          % (name, found.flaw, lack, name), FAILED)
        return Ending('%s runs the other version.%s' % (name, lack), DONE)
