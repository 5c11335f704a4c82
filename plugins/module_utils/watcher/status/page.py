# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One page about the whole fleet, which only shows and never changes anything. Every watcher serves it (watcher/status/server.py)."""
from __future__ import annotations

import hashlib
import hmac
import json
import os
from collections import Counter
from collections.abc import Callable
from dataclasses import replace

from ...lib.clock import Clock
from ...lib.problems import kinds
from ...lib.problems.problem import Problem
from ...lib.workers import Lock
from ...model import RUNNING
from ...rpc.history import by_copy
from ...rpc.operation_record import OPEN
from ...rpc.registry import Registry, method, query
from ...settings import Settings
from .commands import STRANDED, commands_for
from .load_charts import LoadCharts, recent_hosts
from .overview import totals
from .problems import AskedOnce, examine
from .server import is_loopback

# Reuse the data for at least this many seconds, so that many viewers cost as much as one, and for this many times the time needed to compute it. In a
# fleet of 50 hosts that is more than a second, because the data includes a plan for the loss of each host.
_REUSED_S, _TIMES = 1.5, 5
_HOURS, _MOVES, _DECISIONS = 24, 50, 50
_OPERATIONS_EACH = 10
_SCRIPTS = ('dom.js', 'model.js', 'parts.js', 'fleet.js', 'application.js', 'main.js')
_QUERIES = {'hosts': 'host.info', 'fleet': 'fleet.info', 'load': 'load.info', 'events': 'event.info',
            'ports': 'port.info', 'copies': 'standby.info', 'decisions': 'decision.info', 'jobs': 'job.info'}


def _asset(name):
    with open(os.path.join(os.path.dirname(__file__), 'assets', name), encoding='utf-8') as stream:
        return stream.read()


def html_with(data):
    """The page as one file. :param data: JSON."""
    page = _asset('page.html').replace('@STYLE@', _asset('page.css')).replace('@SCRIPT@', ''.join(map(_asset, _SCRIPTS)))
    # In a script element, "<" could end the element.
    return page.replace('@DATA@', data.replace('<', '\\u003c'))


def _dumped(data):
    return json.dumps(data, default=lambda row: row.to_dict())


def _commands(status, hosts=(), workloads=(), stranded=()):
    """{key of a problem: its commands}."""
    addresses, states = {each['host']: each['address'] for each in hosts}, {each['name']: each['state'] for each in workloads}
    states.update(dict.fromkeys(stranded, STRANDED))
    found = {}
    for each in map(Problem.from_dict, status['problem_details']):
        placed = replace(each, host=status['host']) if each.kind == kinds.FLEET_UNKNOWN else each
        found[each.key] = [command._asdict() for command in commands_for(placed, addresses.get(each.host, ''), states.get(each.application, ''))]
    return found


def _stranded(api, data):
    """The workloads that should run and have a copy, and whose failover needs a person."""
    failover = data['fleet']['failover']
    names = {each['name'] for each in failover['pending']} & {each['name'] for each in data['copies']['copies']}
    names &= {each['name'] for each in data['workloads']['workloads'] if each['desired_state'] == RUNNING}
    return names - set(api.call('failover.going_on')) if names and failover['armed'] else set()


def _latest(operations):
    """The open operations and the last ones of each subject, without their results for programs."""
    counts = Counter()
    for each in operations:
        counts[each['subject']] += 1
        if each['outcome'] == OPEN or counts[each['subject']] <= _OPERATIONS_EACH:
            yield dict(each, result={})


class Page:
    """The page of one watcher."""

    def __init__(self, *, api: Registry, charts: LoadCharts, clock: Clock, key: bytes, new_lock: Callable[[], Lock], settings: Settings):
        self._api = api
        self._charts = charts
        self._clock = clock
        self._key = key
        self._settings = settings
        self._lock = new_lock()
        self._text, self._due = '', 0.0
        self._recent_hosts = {}

    @property
    def token(self):
        """The token that every reader needs. It is the same on all hosts."""
        return hmac.new(self._key, b'page', hashlib.sha256).hexdigest()[:32]

    def json(self):
        """The data of the page as JSON."""
        with self._lock:
            began = self._clock.monotonic()
            if began >= self._due:
                self._text = _dumped(self._data())
                ended = self._clock.monotonic()
                self._due = max(began + _REUSED_S, ended + _TIMES * (ended - began))
            return self._text

    def load_json(self, name):
        """The load of an application in the last hour as JSON. An unknown application has no hosts."""
        self.json()
        return json.dumps({'name': name, 'hosts': self._charts.of(name, self._recent_hosts.get(name, {}))})

    def _data(self, is_live=True):
        api = AskedOnce(self._api)
        found = {'at': self._clock.wall(), 'status': examine(api)}
        if found['status']['failures']:
            return dict(found, commands=_commands(found['status']))
        found.update({name: api.call(wanted) for name, wanted in _QUERIES.items()})
        found['workloads'] = api.call('workload.info', prefetched=False)
        history = api.call('history.info', recent=is_live)
        found['history'] = [dict(each, points=by_copy(each['points'])) for each in history['applications']]
        found['is_history_whole'] = not (history['pending'] or history['silent'])
        found['totals'] = totals(found['hosts']['hosts'], found['workloads']['workloads'], found['copies']['copies'])
        found['moves'] = api.call('move.info', hours=_HOURS)
        found['moves']['moves'] = found['moves']['moves'][:_MOVES]
        found['decisions']['decisions'] = [dict(each, candidates=[]) for each in found['decisions']['decisions'][:_DECISIONS]]
        for each in found['workloads']['workloads']:
            # Large, and not shown.
            each['requests'] = None
        found['operations'] = list(_latest(api.call('operation.info', ended=True)['operations']))
        found['commands'] = _commands(found['status'], found['hosts']['hosts'], found['workloads']['workloads'], _stranded(api, found))
        self._recent_hosts = recent_hosts(found)
        return found

    def html(self):
        """The live page with the present data."""
        return html_with(self.json())

    @query('page.html')
    def saved(self):
        """The page as a file. It waits for the history, which the live page gets later."""
        return html_with(_dumped(self._data(is_live=False)))

    @method('page.url')
    def url(self):
        """Where the page is served: ``url``, '' for nowhere, and ``local``, whether only this host can open it."""
        address, port = self._settings.metrics_address, self._settings.metrics_port
        local = is_loopback(address)
        host = self._settings.address if address in ('0.0.0.0', '::') else address
        return {'url': 'http://%s:%d/?token=%s' % ('[%s]' % host if ':' in host else host, port, self.token) if port else '', 'local': local}
