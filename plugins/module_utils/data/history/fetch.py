# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Brings a restore point or an image to this host, from the nearest repository that has it."""

from __future__ import annotations

import contextlib
import posixpath
from collections.abc import Callable, Mapping, Sequence
from functools import partial

from ...cluster.membership import Membership
from ...engine import images
from ...engine.interface import Engine
from ...errors import HistoryError, RingfleetError
from ...lib.clock import Clock
from ...lib.notes import Notes
from ...lib.texts import size_text
from ...lib.workers import Workers
from ...operations.steps import Cancelled, Meter, Progress, Steps, Wait
from ...rpc.registry import method
from ...settings import Settings
from ...workloads.host_files import FOLDER, HostFiles
from ..sender import Sender
from ..transfer.ssh import SshTransfer
from .access import Access
from .catalogue import History
from .points import OFFSITE, image_key
from .repository import Repository
from .restic import IMAGE_FILE
from .writer import Writer

_SEND, _SENT = 'history.send', 'history.sent'
_MEASURE_S = 2.0
_OPEN, _DONE = 'open', 'done'


class Fetcher:
    """:param local, offsite: the repositories that this host can read itself."""

    def __init__(self, local: Repository, offsite: Repository, jobs: Workers, *, access: Access,
                 engine: Engine, free_disk: Callable[[], int], host: str, members: Membership,
                 new_id: Callable[[], str], records: HostFiles, sender: Sender,
                 settings: Settings, transfer: SshTransfer, clock: Clock) -> None:
        self._clock = clock
        self._local = local
        self._offsite = offsite
        self._jobs = jobs
        self._access = access
        self._engine = engine
        self._free_disk = free_disk
        self._host = host
        self._members = members
        self._new_id = new_id
        self._files = records
        self._sender = sender
        self._settings = settings
        self._transfer = transfer
        # {ticket: (host, the folder that it may write to)}, and {ticket: _OPEN, _DONE or an error}
        self._expected, self._sending = Notes(), Notes()
        # {ticket: the Meters of reading and of sending}
        self._meters = Notes()

    def folder(self, *below: str) -> str:
        """The folder with what restores have fetched, or that of one."""
        return self._access.folder('restores', *below)

    def point_folder(self, ident: str) -> str:
        """Where the restore with an id has its point."""
        return self.folder(ident, 'point')

    def sending(self) -> set[str]:
        """The names in ``folder`` that are being sent to other hosts."""
        return {ticket for ticket, state in self._sending.all().items() if state == _OPEN}

    def check_room(self, size: int) -> None:
        """:raises HistoryError: so many bytes do not fit beside the reserve."""
        free = self._free_disk() - self._settings.disk_reserve
        if size > free:
            raise HistoryError('%s has room for %s, and the point needs %s' % (
                self._host, size_text(max(0, free)), size_text(size)), 'Free some room there.')

    def bring(self, key: str, size: int, places: Sequence[str], folder: str, what: str,
              use: Callable[[], object] = bool) -> Steps[None]:
        """Write a point or image into an empty folder. If a repository fails, try the next one.

        :param size: in bytes. :param use: is called at the end, and raises if that is useless.
        :param what: its name in the steps, which can all be cancelled.
        :raises HistoryError: none could deliver it; the folder is empty.
        """
        failures = []
        for place in sorted(places, key=lambda each: (each != self._host, each == OFFSITE)):
            meter = Meter(size)
            yield _reading(what, place, meter)
            try:
                self._files.create_empty(folder, FOLDER)
                if place in (self._host, OFFSITE):
                    repository = self._offsite if place == OFFSITE else self._local
                    repository.restore(key, folder, meter.update)
                else:
                    yield from self._receive(place, key, size, folder, what)
                use()
                return
            except RingfleetError as exc:
                failures.append('%s: %s' % (place.strip('()'), exc.message))
            for each in self._files.children(folder):
                self._files.delete(each)
        raise HistoryError('%s cannot be read (%s)' % (key, '; '.join(failures) or 'nobody has it'),
                           'If it is damaged, choose another point, and see docs/backup.md.')

    def bring_images(self, wanted: Mapping[str, images.ImageIdentity], history: History,
                     folder: str) -> Steps[None]:
        """Give Docker the images that it lacks. :param folder: for their files, for a moment."""
        for name, image in wanted.items():
            key = image_key(name, image.layers)
            if '@' in name and images.is_free(self._engine, name):
                # Only a pull brings this name, by which Compose looks for the image.
                yield Progress('pulling the image %s' % name, True)
                images.fetch(self._engine, name, name, image.layers)
            if images.is_here(self._engine, name, image.id, image.layers):
                continue
            try:
                self.check_room(2 * image.size)
                yield from self.bring(key, image.size, history.places.get(key, ()), folder,
                                      'the image %s' % name,
                                      partial(self._load, name, image, folder))
            except HistoryError as exc:
                yield Progress('pulling the image %s' % name, True)
                if images.fetch(self._engine, name, image.digest, image.layers):
                    continue
                raise HistoryError('No registry has the former image %s, and %s' % (
                    name, exc.message)) from exc
            self._files.delete(folder)

    def _load(self, name: str, image: images.ImageIdentity, folder: str) -> None:
        with self._files.opened(posixpath.join(folder, IMAGE_FILE)) as stream:
            images.take(self._engine, stream, {name: image})

    def copy(self, keys: Sequence[str], size: int, place: str, writer: Writer) -> Steps[None]:
        """Add points and images from another place to the repository of this host."""
        if place == OFFSITE:
            self._offsite.refresh()
            writer.write(size, lambda _tags: self._offsite.send(keys, self._local))
            return
        parcel = self._access.parcel(self._access.folder('parcel'))
        self.drop_parcel()
        try:
            self._files.create_empty(parcel.repository, FOLDER)
            yield from self._receive(place, keys[0], size, parcel.repository,
                                     parcel=' '.join(keys))
            writer.write(size, lambda _tags: self._local.take(parcel, self._access.passwords()))
        except RingfleetError:
            self.drop_parcel()
            raise
        self.drop_parcel()

    def drop_parcel(self) -> None:
        """Delete what ``copy`` has received."""
        self._files.delete(self._access.folder('parcel'))

    def _receive(self, host: str, key: str, size: int, folder: str, what: str = '',
                 **more: object) -> Steps[None]:
        ticket, row = self._new_id(), self._members.row(host)
        self._expected.put(ticket, (host, folder))
        measured_at = self._clock.monotonic()
        try:
            while (state := self._transfer.call(row, _SEND, key=key, size=size, to=self._host,
                                                ticket=ticket, **more)) == _OPEN:
                if what and self._clock.monotonic() >= measured_at + _MEASURE_S:
                    measured_at = self._clock.monotonic()
                    read, sent = self._ask_sent(host, ticket)
                    if sent:
                        yield Progress('copying %s from %s' % (what, host), True, Meter(size, sent))
                    elif read:
                        yield _reading(what, host, Meter(size, read))
                yield Wait()
        except Cancelled:
            self._ask_sent(host, ticket, cancel=True)
            raise
        finally:
            self._expected.drop(ticket)
        if state != _DONE:
            raise HistoryError(state)

    def _ask_sent(self, host: str, ticket: str, cancel: bool = False) -> list[int]:
        # The transfer itself reports a host that does not answer.
        with contextlib.suppress(RingfleetError):
            return list(self._transfer.call(self._members.row(host), _SENT, ticket=ticket,
                                            cancel=cancel))
        return [0, 0]

    @method(_SENT)
    def sent(self, ticket: str, cancel: bool = False) -> list[int]:
        """The bytes that ``send`` has read from the repository, and those that it has sent."""
        meters = self._meters.get(ticket, (Meter(), Meter()))
        for each in meters:
            each.is_cancelled |= cancel
        return [each.done for each in meters]

    def path_for(self, source: str, ticket: str) -> str:
        """The folder to which a host may send what this one has asked for, or ''."""
        host, folder = self._expected.get(ticket, ('', ''))
        return str(folder) if host == source else ''

    @method(_SEND)
    def send(self, key: str, size: int, to: str, ticket: str, parcel: str = '') -> str:
        """Begin to send a point or image to a host. Returns the state; repeat it until the end.

        :param parcel: send a repository with these keys, separated by spaces, and no files.
        """
        if not ticket.replace('-', '').isalnum():
            raise HistoryError('%r is no ticket' % ticket)
        if self._sending.get(ticket) is None:
            self._sending.put(ticket, _OPEN)
            self._jobs.start(ticket, partial(self._send, key, size, to, ticket, parcel.split()))
        state: str = self._sending.get(ticket)
        if state != _OPEN:
            self._sending.drop(ticket)
        return state

    def _send(self, key: str, size: int, to: str, ticket: str, parcel: Sequence[str]) -> None:
        state, read, sent = 'an internal error', Meter(), Meter()
        self._meters.put(ticket, (read, sent))
        try:
            self.check_room(size)
            folder = self.folder(ticket)
            if parcel:
                self._local.export(parcel, self._access.parcel(folder))
                folder = self._access.parcel(folder).repository
            else:
                self._local.restore(key, folder, read.update)
            self._sender.send(self._members.row(to), ticket, {0: folder}, 0, progress=sent.update)
            state = _DONE
        except RingfleetError as exc:
            state = exc.message
        except Cancelled:
            state = 'it was cancelled'
        finally:
            self._meters.drop(ticket)
            self._sending.put(ticket, state)


def _reading(what: str, place: str, meter: Meter) -> Progress:
    where = 'outside the fleet' if place == OFFSITE else 'on %s' % place
    return Progress('reading %s from the repository %s' % (what, where), True, meter)
