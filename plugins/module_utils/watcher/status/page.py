# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One page about the whole fleet, which only shows and never changes anything. Every watcher serves it (watcher/status/server.py)."""
from __future__ import annotations

import hashlib
import hmac
import json
import os
from collections.abc import Callable

from ...lib.clock import Clock
from ...lib.workers import Lock
from ...rpc.registry import Registry, method, query
from ...settings import Settings
from .problems import AskedOnce, examine
from .server import is_loopback

# Reuse the data for at least this many seconds, so that many viewers cost as much as one, and for this many times the time needed to compute it. In a
# fleet of 50 hosts that is more than a second, because the data includes a plan for the loss of each host.
_REUSED_S, _TIMES = 1.5, 5
_HOURS, _MOVES, _DECISIONS = 24, 50, 50
_QUERIES = {'hosts': 'host.info', 'fleet': 'fleet.info', 'load': 'load.info', 'events': 'event.info',
            'ports': 'port.info', 'copies': 'standby.info', 'decisions': 'decision.info'}


class Page:
    """The page of one watcher."""

    def __init__(self, *, api: Registry, clock: Clock, key: bytes, new_lock: Callable[[], Lock], settings: Settings):
        self._api = api
        self._clock = clock
        self._key = key
        self._settings = settings
        self._lock = new_lock()
        self._text, self._due = '', 0.0

    @property
    def token(self):
        """The token that a reader on another host needs. It is the same on all hosts."""
        return hmac.new(self._key, b'page', hashlib.sha256).hexdigest()[:32]

    def json(self):
        """The data of the page as JSON."""
        with self._lock:
            began = self._clock.monotonic()
            if began >= self._due:
                self._text = json.dumps(self._data(), default=lambda row: row.to_dict())
                ended = self._clock.monotonic()
                self._due = max(began + _REUSED_S, ended + _TIMES * (ended - began))
            return self._text

    def _data(self):
        api = AskedOnce(self._api)
        found = {'at': self._clock.wall(), 'status': examine(api)}
        if found['status']['failures']:
            return found
        found.update({name: api.call(wanted) for name, wanted in _QUERIES.items()})
        found['workloads'] = api.call('workload.info', prefetched=False)
        found['history'] = api.call('history.info', recent=True)['applications']
        found['moves'] = api.call('move.info', hours=_HOURS)
        found['moves']['moves'] = found['moves']['moves'][:_MOVES]
        found['decisions']['decisions'] = [dict(each, candidates=[]) for each in found['decisions']['decisions'][:_DECISIONS]]
        for each in found['workloads']['workloads']:
            # Large, and not shown.
            each['requests'] = None
        return found

    @query('page.html')
    def html(self):
        """The page with the present data. It can be saved as a file."""
        with open(os.path.join(os.path.dirname(__file__), 'page.html'), encoding='utf-8') as stream:
            # In a script element, "<" could end the element.
            return stream.read().replace('@DATA@', self.json().replace('<', '\\u003c'))

    @method('page.url')
    def url(self):
        """Where the page is served: ``url``, '' for nowhere, and ``local``, whether only this host can open it."""
        address, port = self._settings.metrics_address, self._settings.metrics_port
        local = is_loopback(address)
        host = self._settings.address if address in ('0.0.0.0', '::') else address
        query_text = '' if local else '?token=%s' % self.token
        return {'url': 'http://%s:%d/%s' % ('[%s]' % host if ':' in host else host, port, query_text) if port else '', 'local': local}
