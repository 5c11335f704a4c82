# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fetches an image that no registry has from another host of the fleet, for example after a disk of this host was replaced.

Requests it from one host after another, this host's backups first. No call waits for the image: each one checks the progress.
"""
from __future__ import annotations

from dataclasses import dataclass

from ...cluster.host_states import DRAINED, LEAVING, NORMAL
from ...engine import images
from ...errors import EngineError, NoSuchImage, RingfleetError, StoreError
from ...rpc import peers
from ...rpc.registry import method

METHOD = 'image.bring'
NOWHERE = 'no other host of the fleet has it either'


@dataclass
class _Request:
    """An open request: its id, the host, the id of the stream, and the monotonic second at which it times out unless the stream is open."""
    ident: str
    host: str
    turn: str
    until: float


class PeerPull:
    """Requests images from other hosts and answers their requests.

    :param hosts: () to the fleet's HostRows. :param backups: () to the names of this host's backups.
    """

    def __init__(self, store, engine, clock, transfer, hosts, backups, new_id, settings):
        self._store = store
        self._engine = engine
        self._clock = clock
        self._transfer = transfer
        self._hosts = hosts
        self._backups = backups
        self._new_id = new_id
        self._settings = settings
        # By image name: the open request, and the hosts that could not deliver the image.
        self._requests = {}
        self._tried = {}

    @method(METHOD)
    def image_bring(self, host: str, turn: str, name: str, id: str, layers: list, with_name: bool = True):  # pylint: disable=redefined-builtin
        """Stream an image of this host to ``host``. Returns the SHA-256 of the stream."""
        row = next((each for each in self._hosts() if each.host == host and each.state == NORMAL), None)
        if row is None:
            raise EngineError('Host %s is not a member in state normal' % host)
        if not images.ref_of(self._engine, name, id, layers):
            raise NoSuchImage('This host does not have image %s' % name)
        return self._transfer.send(row, turn, self._engine.save(images.saved_as(self._engine, name, {'id': id, 'layers': layers}, with_name)))

    def is_requested(self, name):
        """Whether this host waits for an image from another one."""
        return name in self._requests

    def bring(self, name, image, first=()):
        """Request an image or load it if it has arrived. Returns '' once it is here, otherwise what it waits for.

        :param image: its ImageIdentity. :param first: hosts that probably have it.
        """
        request, tried = self._requests.get(name), self._tried.setdefault(name, set())
        if request is not None:
            try:
                sha256 = peers.answer(self._store, request.ident)
                if sha256 is None and self._transfer.is_arriving(request.turn):
                    request.until = self._clock.monotonic() + self._settings.transfer_s
                if sha256 is None and self._clock.monotonic() < request.until and request.host in self._candidates(first):
                    return 'requested from %s' % request.host
                if sha256 is not None:
                    with self._transfer.receive(request.turn, sha256) as stream:
                        images.take(self._engine, stream, {name: image})
                    self._forget(name, request)
                    # The job of another container with the same image may have removed the entry already.
                    self._tried.pop(name, None)
                    return ''
            except StoreError:
                raise
            except RingfleetError:
                # This host does not have the image, or sent a different one. Try the next host.
                pass
            tried.add(request.host)
            self._forget(name, request)
        host = next((each for each in self._candidates(first) if each not in tried), '')
        if not host:
            tried.clear()
            return NOWHERE
        self._request(host, name, image)
        return 'requested from %s' % host

    def _candidates(self, first):
        others = sorted(each.host for each in self._hosts() if each.state in (NORMAL, LEAVING, DRAINED) and each.host != self._settings.host)
        return [each for each in dict.fromkeys((*first, *self._backups(), *others)) if each in others]

    def _request(self, host, name, image):
        turn, wait_s = self._new_id(), self._settings.transfer_s
        ident = peers.send(self._store, self._new_id(), host, METHOD, {
            'host': self._settings.host, 'turn': turn, 'name': name, 'id': image.id, 'layers': list(image.layers),
            'with_name': images.is_free(self._engine, name)},
            self._clock.wall() + int(wait_s * 1000))
        self._requests[name] = _Request(ident, host, turn, self._clock.monotonic() + wait_s)

    def _forget(self, name, request):
        self._requests.pop(name, None)
        self._transfer.discard(request.turn)
