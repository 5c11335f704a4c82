# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Requests from one host to another, apart from moves. They use the same channel, a row in the table ``moves``.

The receiving host looks up the method in its registry for peers and writes the answer into the row. A method may run twice, so it must be
idempotent. After its deadline a request is answered with an error, because the sender does not wait for it any more.
"""
from __future__ import annotations

from ..errors import EngineUnavailable, ProtocolError, RequestExpired, RingfleetError, StoreError
from . import envelope

_SUFFIX = '-request'
# Prefix of the ids of rows for copying images ahead (moves/images/prefetch_protocol.py).
PREFETCH = 'stage '
ANSWERED = 'answered'


def is_move(ident):
    """Whether a row of the table ``moves`` is a move. Peer requests and the copying of images ahead use the same table."""
    return not is_request(ident) and not ident.startswith(PREFETCH)


def is_request(ident):
    """Whether a row of the table ``moves`` is a peer request."""
    return ident.endswith(_SUFFIX)


def send(store, ident, host, method, params, until):
    """Send a request to ``host``. Returns its id.

    :param ident: a new unique id. :param until: deadline as wall-clock milliseconds; the request does not start after it.
    """
    ident += _SUFFIX
    store.put_move(ident, asked=envelope.request(method, dict(params, until=until), ident))
    store.index_move(host, ident)
    return ident


def answer(store, ident):
    """The result of a request, or None if there is no answer yet.

    :raises RingfleetError: the error in the answer, as the class that the other host raised. :raises ProtocolError: if there is no such request.
    """
    request = store.move(ident) if is_request(ident) else None
    if request is None:
        raise ProtocolError('No request %s' % ident)
    return envelope.parse_answer(request.source_note) if request.source_step == ANSWERED else None


class PeerRequests:
    """Executes the requests of other hosts.

    :param peers: the rpc.registry.Registry with the methods that they may call.
    """

    def __init__(self, store, clock, peers, host, jobs, log):
        self._store = store
        self._clock = clock
        self._peers = peers
        self._host = host
        self._jobs = jobs
        self._log = log

    def run(self, idents):
        """Start a job for each request that has none."""
        for ident in idents:
            self._jobs.start('request ' + ident, lambda ident=ident: self._do(ident))

    def _do(self, ident):
        try:
            request = self._store.move(ident)
            if request is not None and request.source_step != ANSWERED:
                self._store.put_move(ident, source_note=self._answer(request.asked), source_step=ANSWERED)
            self._store.unindex_move(self._host, ident)
        except (StoreError, EngineUnavailable) as exc:
            # The request stays in the index, so it is tried again until its deadline.
            self._log.warning('request %s: %s', ident, exc)

    def _answer(self, text):
        try:
            ident, method, params = envelope.parse_request(text)
            if self._clock.wall() > params.pop('until', 0):
                raise RequestExpired('The request to host %s has expired' % self._host, 'Try again.')
            return envelope.result(ident, self._peers.call(method, **params))
        except (StoreError, EngineUnavailable):
            raise
        except RingfleetError as exc:
            return envelope.failure(envelope.ident_of(text), exc)
