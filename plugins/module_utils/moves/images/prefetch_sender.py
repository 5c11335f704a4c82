# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The owner's side of copying images ahead: offers the images of its containers and sends those that a backup requests, one at a time."""
from __future__ import annotations

from dataclasses import replace

from ...data.transfer.ssh import SshTransfer
from ...engine.images import saved_as
from ...engine.interface import Engine
from ...errors import ContainerLocked, EngineError, EngineUnavailable, NoSuchContainer, NoSuchImage
from ...store.interface import Store
from ...workloads.workloads import Workloads
from ..migration import state_machine
from .prefetch_protocol import Image, offer, replied, row_of, sent


class PrefetchSender:
    """Sends images to the backups of this host.

    :param wanted: () to the Workloads that a failover would start on another host.
    :param is_busy: () to whether a move involves this host now.
    """

    def __init__(self, wanted, is_busy, *, engine: Engine, host: str, store: Store, transfer: SshTransfer, workloads: Workloads):
        self._engine = engine
        self._host = host
        self._store = store
        self._transfer = transfer
        self._workloads = workloads
        self._wanted = wanted
        self._is_busy = is_busy
        # {ids of the containers of a workload: its Images}
        self._known = {}
        # (image name, backup, reason or '') of every image that a backup did not have at the last pass.
        self.missing = ()
        self.sending = False

    @property
    def under_way(self):
        """Whether a backup has yet to answer or to receive an image."""
        return any(not why for _name, _backup, why in self.missing)

    def run(self, backups):
        """Offer the images to these HostRows and send what they request. Raises as the store does."""
        images, missing = self._images(), []
        for row in backups:
            move = row_of(self._store, self._host, row.host)
            request = offer(move.id, images)
            if move.request != request:
                self._store.put_move(move.id, request=request)
            answer = replied(move)
            missing.extend((each.name, row.host, answer.lacks.get(each.key, '')) for each in images if each.key not in answer.has)
            wanted = [each for each in images if each.key == answer.wants]
            if wanted and sent(move)[0] != answer.turn and not self._is_busy():
                self._send(row, move, wanted[0], answer)
        self.missing = tuple(missing)

    def _images(self):
        """The Images of the workloads, sorted by name. Each workload is inspected only once."""
        found, alive = {}, {}
        for workload in self._wanted():
            version = tuple(each.id for each in workload.containers)
            try:
                images = self._known.get(version) or self._inspected(workload.id)
            except (ContainerLocked, NoSuchContainer, NoSuchImage):
                # The workload is locked or was just removed, or an image was rebuilt while it runs and has no name any more.
                continue
            alive[version] = images
            for image in images:
                kept = found.setdefault(image.key, image)
                found[image.key] = replace(kept, containers=(*kept.containers, workload.name))
        self._known = alive
        return tuple(sorted(found.values(), key=lambda each: each.name))

    def _inspected(self, instance):
        images = self._workloads.images(self._workloads.inspect(instance))
        return [Image(name, each.id, each.digest, each.layers, each.size, each.architecture) for name, each in images.items()]

    def _send(self, row, move, image, answer):
        self.sending = True
        try:
            # The stream contains the name only if no other image has it, here or on the backup.
            ref = saved_as(self._engine, image.name, image.to_dict(), answer.by == 'name')
            digest = self._transfer.send(row, answer.turn, self._engine.save(ref))
        except EngineUnavailable:
            # Not the fault of this image: do not report it as failed, the next pass tries again.
            raise
        except EngineError as exc:
            self._store.put_move(move.id, source_step=state_machine.FAILED, source_note='%s %s' % (answer.turn, exc))
        else:
            self._store.put_move(move.id, source_step=state_machine.IMAGE_SENT, source_note='%s %s' % (answer.turn, digest))
        finally:
            self.sending = False
