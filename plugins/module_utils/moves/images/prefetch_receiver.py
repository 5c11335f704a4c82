# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The backup's side of copying images ahead.

Pulls the owners' images that a registry has and requests the others from their owners, one at a time and only while enough disk space stays free.
"""
from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from ...data.transfer.ssh import SshTransfer
from ...engine import images
from ...engine.interface import Engine, architecture_of
from ...errors import EngineError, EngineUnavailable
from ...lib.backoff import Backoff
from ...lib.clock import Clock
from ...settings import Settings
from ...store.interface import Store
from ..migration import state_machine
from .prefetch_protocol import Answer, offered, replied, reply, row_of, sent

# Pause after the first failure of an image, and the longest one.
_RETRY_S = 600.0
_LONGEST_S = 6 * 3600.0


class PrefetchReceiver:
    """Receives images for all hosts that have this one as a backup.

    :param is_busy: () to whether a move involves this host now.
    """

    def __init__(self, is_busy, *, clock: Clock, engine: Engine, free_disk: Callable[[], int], host: str, new_id: Callable[[], str], settings: Settings,
                 store: Store, transfer: SshTransfer):
        self._clock = clock
        self._engine = engine
        self._free_disk = free_disk
        self._host = host
        self._new_id = new_id
        self._settings = settings
        self._store = store
        self._transfer = transfer
        self._is_busy = is_busy
        self._failures = {}
        self._backoff = Backoff(clock.monotonic, _RETRY_S, _LONGEST_S)
        # {turn: monotonic second since which it is awaited} of the requested stream, if there is one.
        self._turns = {}
        self.receiving = False

    @property
    def under_way(self):
        """Whether an image was requested and has not arrived yet."""
        return bool(self._turns)

    def run(self, owners):
        """Answer these hosts and continue the transfer. Raises as the store and the engine do."""
        rows = [row_of(self._store, owner, self._host) for owner in owners]
        wants = {each.id: offered(each) for each in rows}
        has = {ident: {key for key, each in wanted.items() if self._is_here(each)} for ident, wanted in wants.items()}
        turn, answers = '', {}
        for move in rows:
            answer = self._continue(move, wants[move.id], has[move.id]) if not turn else Answer()
            answers[move.id], turn = answer, turn or answer.turn
        if not turn:
            for move in rows:
                answers[move.id] = self._request_next(wants[move.id], has[move.id])
                turn = answers[move.id].turn
                if turn:
                    break
        for gone in set(self._turns) - {turn}:
            self._transfer.discard(gone)
        self._turns = {turn: self._turns.get(turn, self._clock.monotonic())} if turn else {}
        for move in rows:
            self._answer(move, replace(answers[move.id], has=tuple(sorted(has[move.id])),
                                       lacks=self._lacks(wants[move.id], has[move.id], answers[move.id].wants)))

    def _is_here(self, image):
        return bool(images.ref_of(self._engine, image.name, image.id, image.layers))

    def _continue(self, move, wanted, has):
        """Continue the transfer that this row requested. Returns the same Answer while it is open, an empty one once it is over."""
        before = replied(move)
        if not before.turn:
            return Answer()
        image, now = wanted.get(before.wants), self._clock.monotonic()
        since = self._turns.setdefault(before.turn, now)
        if image is None or before.wants in has:
            return Answer()
        turn, note = sent(move)
        if self._is_busy() or turn != before.turn and self._transfer.is_arriving(before.turn):
            self._turns[before.turn] = now
            return before
        if turn != before.turn:
            if now - since <= self._settings.transfer_s:
                return before
            self._fail(image, 'it did not arrive within %d s' % self._settings.transfer_s)
        elif move.source_step == state_machine.IMAGE_SENT:
            self._load(image, turn, note)
            has |= {image.key} if image.key not in self._failures else set()
        else:
            self._fail(image, note)
        return Answer()

    def _load(self, image, turn, sha256):
        self.receiving = True
        try:
            with self._transfer.receive(turn, sha256) as stream:
                images.take(self._engine, stream, {image.name: image})
            self._failures.pop(image.key, None)
        except EngineUnavailable:
            raise
        except EngineError as exc:
            self._fail(image, str(exc))
        finally:
            self.receiving = False

    def _request_next(self, wanted, has):
        """Pull images until one is in no registry. Returns an Answer that requests it from its owner, or an empty one if none is left."""
        for key, image in sorted(wanted.items(), key=lambda item: item[1].name):
            if self._is_busy():
                break
            if key in has or self._blocking_reason(image):
                continue
            by = 'name' if images.is_free(self._engine, image.name) else 'id'
            if self._pull(image, by):
                has.add(key)
                continue
            return Answer(wants=key, turn=self._new_id(), by=by)
        return Answer()

    def _pull(self, image, by):
        self.receiving = True
        try:
            return images.fetch(self._engine, image.name if by == 'name' else '', image.digest, image.layers)
        finally:
            self.receiving = False

    def _blocking_reason(self, image):
        """Why this host cannot take the image now, or ''."""
        here = architecture_of(self._engine)
        if image.architecture and image.architecture != here:
            return 'it is for %s, this host is %s' % (image.architecture, here)
        # While it is loaded, the disk holds both the stream and the image.
        if 2 * image.size + self._settings.disk_reserve > self._free_disk():
            return 'the disk has no room for 2 x %d MiB above its reserve' % (image.size >> 20)
        return '' if self._backoff.ready(image.key) else self._failures[image.key]

    def _lacks(self, wanted, has, wants):
        reasons = {key: self._blocking_reason(image) for key, image in wanted.items() if key not in has and key != wants}
        return {key: why for key, why in reasons.items() if why}

    def _fail(self, image, why):
        self._failures[image.key] = why
        self._backoff.failed(image.key)

    def _answer(self, move, answer):
        text = reply(move.id, answer)
        if move.request and move.target_note != text:
            step = state_machine.IMAGE_WANTED if answer.wants else state_machine.IMAGE_READY
            self._store.put_move(move.id, target_step=step, target_note=text)
