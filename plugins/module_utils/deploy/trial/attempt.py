# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Carries out a trial on the host that runs the copy: data, present version, new version."""

from __future__ import annotations

import contextlib
import posixpath
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field
from typing import Any

from ...cluster.spec_store import Spec, kept
from ...cluster.standby_copies import StandbyCopy, copies_of
from ...data.history import manifest
from ...data.history.catalogue import Catalogue
from ...data.history.manifest import Manifest
from ...data.history.space import Space
from ...data.history.timelines import Timelines
from ...data.standby.folders import ARRIVED, folder_of
from ...data.standby.received import now_ns
from ...data.transfer.ssh import SshTransfer
from ...engine import images
from ...engine.images import ImageIdentity
from ...engine.interface import Engine, architecture_of
from ...engine.labels import standby_s
from ...errors import EngineError, HistoryError, OperationRefused, RingfleetError
from ...from_dict import FromDict
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...lib.texts import age, size_text
from ...moves.images.peer_pull import NOWHERE, PeerPull
from ...operations.runner import OperationRunner, State, interrupted
from ...operations.steps import Cancelled, Ending, Progress, Steps, Wait
from ...rpc.operation_record import TRIAL, Operation
from ...rpc.registry import method
from ...rpc.trial import FAILED, IMAGES, NOT_TRIED, PASSED
from ...runner.restore.cut_off import needs
from ...runner.restore.restorer import Restorer
from ...runner.restore.sandbox import Sandbox
from ...runner.restore.trials import copy_name
from ...store.interface import Store
from ...workloads.data import data_in
from ...workloads.host_files import FOLDER, HostFiles
from ...workloads.idle import idle_at_start
from ..supervision.baseline import Baseline
from . import texts
from .examiner import Examiner
from .successor import Successor

BEGIN, FOLLOW = 'trial.begin', 'trial.follow'
_COPIED_PER_S = 50 << 20
_SILENT_S = 30.0
_REMEMBERED = 20


@dataclass(frozen=True)
class Order(FromDict):
    """What the host of an application asks for. ``size``, ``memory``: bytes that it has there."""

    name: str
    source: str
    architecture: str
    # Its spec_hash and idle are those of the present version.
    before: Mapping[str, Any]
    successor: Mapping[str, Any] = field(repr=False)
    # As in the WorkloadRow, and for people.
    data_since: int = 0
    news: str = ''
    size: int = 0
    memory: int = 0


class Attempts:
    """Methods raise as the engine and the store do. :param new_pull: returns a PeerPull."""

    def __init__(self, *, catalogue: Catalogue, clock: Clock, engine: Engine, examiner: Examiner,
                 host: str, key: bytes, new_id: Callable[[], str], new_pull: Callable[[], PeerPull],
                 operations: OperationRunner, records: HostFiles, restorer: Restorer,
                 sandbox: Sandbox, space: Space, store: Store, timelines: Timelines,
                 transfer: SshTransfer) -> None:
        self._catalogue = catalogue
        self._clock = clock
        self._engine = engine
        self._examiner = examiner
        self._host = host
        self._key = key
        self._new_id = new_id
        self._new_pull = new_pull
        self._operations = operations
        self._files = records
        self._restorer = restorer
        self._sandbox = sandbox
        self._space = space
        self._store = store
        self._timelines = timelines
        self._transfer = transfer
        # By the id of an operation: when its source has last asked, and the log of its failure.
        self._heard, self._logs = Notes(), Notes()
        operations.on_restart(TRIAL, self._resume)

    @method(BEGIN)
    def begin(self, order: dict) -> str:  # type: ignore[type-arg]
        """Returns the id of the operation. :raises OperationRefused: this host cannot do it."""
        wanted, ident = Order.from_dict(order), self._new_id()
        successor = Successor.from_dict(dict(wanted.successor))
        # An image arrives as an archive first.
        size = wanted.size + 2 * sum(each['size'] for each in successor.images.values())
        if architecture_of(self._engine) != wanted.architecture:
            raise OperationRefused('it has another architecture')
        if self._space.spare() < size:
            raise OperationRefused('it has no room for %s' % size_text(size))
        if not self._sandbox.has_memory(wanted.memory):
            raise OperationRefused('it has no %s of free memory' % size_text(wanted.memory))
        copy = copy_name(wanted.name, ident)
        # The command still needs those of the application's host.
        names = [] if wanted.source == self._host else list(successor.images)
        self._heard.put(ident, self._clock.monotonic())
        self._operations.start(Operation(ident, TRIAL, wanted.name, can_cancel=True),
                               self._steps(ident, wanted, successor, copy, names), copy,
                               copy=copy, images=names)
        return ident

    @method(FOLLOW)
    def follow(self, ident: str, cancel: bool = False) -> dict[str, Any]:
        """The ``operation``, and after a failure the ``log``, which may have secrets."""
        if self._operations.get(ident).is_open:
            self._heard.put(ident, self._clock.monotonic() - _SILENT_S * cancel)
        return {'operation': self._operations.get(ident).to_dict(),
                'log': self._logs.get(ident, '')}

    def end_orphans(self) -> None:
        """Cancel the trials for which nobody asks any more. A failover may need their room."""
        for ident, at in self._heard.all().items():
            if not self._operations.get(ident).is_open:
                self._heard.drop(ident)
            elif self._clock.monotonic() >= at + _SILENT_S:
                # It may have ended, or be cleaning up.
                with contextlib.suppress(OperationRefused):
                    self._operations.cancel(ident)

    def _steps(self, ident: str, order: Order, successor: Successor, copy: str,
               names: Collection[str]) -> Steps[Ending]:
        try:
            ending = yield from self._try(ident, order, successor, copy)
        except (RingfleetError, Cancelled):
            yield from self._remove(copy, names)
            raise
        yield from self._remove(copy, names)
        return ending

    def _try(self, ident: str, order: Order, successor: Successor, copy: str) -> Steps[Ending]:
        before, folder = Baseline.from_dict(dict(order.before)), self._restorer.copy_folder(copy)
        spec = kept(self._store, self._key, order.name, before.spec_hash)
        try:
            yield from self._bring({**spec.images, **{
                name: ImageIdentity.from_dict(each) for name, each in successor.images.items()}},
                order.source)
            taken_at = yield from self._restore(order, spec, folder)
        except HistoryError as exc:
            return texts.ending(NOT_TRIED, texts.not_tried(order.name, str(exc)))
        present = Manifest(spec, idle_at_start(spec.request, before.idle))
        manifest.write(self._files, folder, spec, present.idle)
        data = ' of %s ago' % age(max(0, self._clock.wall() - taken_at) // 1000) if taken_at else ''
        yield Progress('trying %s with %s on a copy%s, on %s' % (
            order.name, order.news, data, self._host), True)
        yield Wait(seconds=1.0)
        began_ns = now_ns(self._clock)
        found = yield from self._examiner.control(copy, present, folder, before)
        if found.flaw:
            verdict, text = NOT_TRIED, texts.control_failed(order.name, found, needs(spec.request))
        else:
            found = yield from self._examiner.deploy(copy, present, folder, successor, before,
                                                     began_ns)
            verdict = FAILED if found.flaw else PASSED
            text = texts.judged(order.name, found, successor.lacks, data)
        self._logs.retain(list(self._logs.all())[-_REMEMBERED:])
        self._logs.put(ident, found.log)
        return texts.ending(verdict, text)

    def _bring(self, wanted: Mapping[str, ImageIdentity], source: str) -> Steps[None]:
        pull, names = self._new_pull(), dict[str, str]()
        for name, image in wanted.items():
            # Its id on the source may not be its id here.
            if (same := names.setdefault(image.id, name)) != name and name.startswith(IMAGES):
                self._engine.tag(images.ref_of(self._engine, same, image.id, image.layers), name)
            if not images.is_here(self._engine, name, image.id, image.layers):
                yield Progress('bringing the images to %s' % self._host, True)
                while waits_for := pull.bring(name, image, [source]):
                    if waits_for == NOWHERE:
                        raise HistoryError('an image cannot be sent to %s' % self._host)
                    yield Wait()

    def _restore(self, order: Order, spec: Spec, folder: str) -> Steps[int]:
        """Fill a folder with the newest data. Returns when that was copied, or 0 without data."""
        self._files.write_private(posixpath.dirname(folder) + '/about', order.name)
        self._files.create_empty(folder, FOLDER)
        if not data_in(spec.request):
            return 0
        yield Progress('copying its data on %s' % self._host, True)
        copy = copies_of(self._store, order.name).hosts.get(self._host)
        if copy and copy.revision >= order.data_since and not (
                copy.is_changed or copy.is_superseded) and self._duplicate(spec, copy, folder):
            return int(copy.taken_at)
        self._files.delete(folder)
        history, head = self._catalogue.read(order.name), self._timelines.read(order.name).head
        points = [each for each in history.points if each.has_data and each.branch == head.branch
                  if each.step >= max(head.active_since, head.data_since)]
        if not points:
            raise HistoryError('the data of its present version has no copy or point yet',
                               'Run "ringfleet backup %s".' % order.name)
        yield from self._restorer.fetch(points[-1], history, folder, with_images=False)
        return points[-1].taken_at

    def _duplicate(self, spec: Spec, copy: StandbyCopy, folder: str) -> bool:
        """That is faster and newer than a point. False if the copy after the next overtakes it."""
        files, name = self._files, spec.request['name']
        source = folder_of(self._engine, name, copy.slot)
        if copy.size > standby_s(spec.labels) * _COPIED_PER_S and (
                not files.can_snapshot(source, posixpath.dirname(folder))):
            return False
        arrived = files.read_text(source + ARRIVED)
        # In this order: the folder had that copy when it had this time.
        now = copies_of(self._store, name).hosts.get(self._host)
        if not arrived or now is None or now.slot != copy.slot:
            return False
        try:
            self._transfer.copy_back(source, folder)
        except EngineError:
            # Files vanish while a copy is written.
            return False
        # A failover or a person who takes the files drops the copy first.
        return bool(files.read_text(source + ARRIVED) == arrived) and (
            self._host in copies_of(self._store, name).hosts)

    def _remove(self, copy: str, names: Collection[str]) -> Steps[None]:
        yield Progress('removing the copy')
        self._restorer.remove_copy(copy)
        for name in names:
            self._engine.remove_image(name)

    def _resume(self, operation: Operation, state: State) -> Steps[str]:
        if state.get('copy'):
            yield from self._remove(state['copy'], state.get('images', ()))
        raise interrupted(operation, 'Run it again.')
