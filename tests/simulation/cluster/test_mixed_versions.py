# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fleet with one host of a newer version. The older ones ignore its additional columns and keys, and preserve them."""
from __future__ import annotations

import json
from dataclasses import asdict, fields

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.model import Heartbeat, WorkloadRow, HostRow, LoadReport
from ansible_collections.ringfleet.core.plugins.module_utils.store.codec import to_cell, to_row
from simulator.fake_store import MemoryStore
from simulator.crash_injection import guarded_store
from simulator.fixtures.host_down import assert_no_open_moves, die, fleet_of, recover, runs

MORE = {'colour': 'blue'}


class ColumnStore(MemoryStore):
    """A store with columns and JSON cells, like Cassandra. A ``newer`` host writes additional keys into each row, load report and request."""

    def __init__(self, tables, cells, newer):
        super().__init__(tables)
        self._cells = cells
        self._more = MORE if newer else {}

    def read(self, kind, key):
        with self.tables.lock:
            found = self._cells.get((kind, key))
            return to_row(kind, found) if found else None

    def scan(self, kind):
        with self.tables.lock:
            return [to_row(kind, found) for (of, _key), found in self._cells.items() if of is kind]

    def _cas(self, row, expected):
        with self.tables.lock:
            at = type(row), self.key_of(row)
            before = self._cells.get(at, {})
            if before.get('nonce') != expected:
                return False
            # An UPDATE changes only the columns that it names.
            self._cells[at] = dict(before, **{each.name: to_cell(getattr(row, each.name)) for each in fields(row)}, **self._more)
            return super()._cas(row, self.tables.rows[at[0]][at[1]].nonce if at[1] in self.tables.rows[at[0]] else None)

    def put_heartbeat(self, heartbeat):
        data = asdict(heartbeat)
        self._cells[('heartbeat', heartbeat.host)] = json.dumps(dict(data, load=dict(data['load'], **self._more), **self._more))
        super().put_heartbeat(heartbeat)

    def heartbeats(self):
        return [Heartbeat.from_dict(json.loads(self._cells[('heartbeat', each.host)])) for each in super().heartbeats()]

    def put_loads(self, host, reports, gone=()):
        for report in reports:
            self._cells[('load', (host, report.name))] = json.dumps(dict(report.to_dict(), **self._more))
        super().put_loads(host, reports, gone)

    def loads(self, host):
        return [LoadReport.from_dict(json.loads(self._cells[('load', (host, each.name))])) for each in super().loads(host)]

    def put_move(self, ident, *told, **columns):
        for name in {'asked', 'request'} & set(columns):
            letter = json.loads(columns[name])
            columns[name] = json.dumps(dict(letter, params=dict(letter['params'], **self._more)))
        super().put_move(ident, *told, **columns)


@pytest.fixture
def fleet():
    """A fleet of four whose host h1 is newer. ``fleet.cells`` has the cells of the ring."""
    made = fleet_of(4)
    made.tables.heartbeats.clear()
    made.tables.loads.clear()
    made.cells = {(kind, key): {each.name: to_cell(getattr(row, each.name)) for each in fields(row)}
                  for kind, rows in made.tables.rows.items() for key, row in rows.items()}
    for host in made.hosts.values():
        host.make_store = lambda host=host: guarded_store(ColumnStore(made.tables, made.cells, host.name == 'h1'), host.fuse)
        host.boot()
    made.run(20)
    return made


def move(fleet, target, at):
    ident = fleet[at].call('move.ask', name='web', target=target)['id']
    fleet.run_until(lambda: fleet[at].call('move.info', id=ident)['moves'][0]['outcome'] in ('done', 'aborted', 'unhealthy'))
    assert runs(fleet, 'web', target)


def test_containers_move_between_versions_and_unknown_columns_survive(fleet):
    move(fleet, 'h2', at='h1')
    assert fleet.cells[(WorkloadRow, 'web')]['colour'] == 'blue'
    move(fleet, 'h3', at='h2')
    # Only older hosts took part in this move.
    assert fleet.cells[(WorkloadRow, 'web')]['colour'] == 'blue'
    move(fleet, 'h1', at='h4')
    move(fleet, 'h2', at='h3')
    fleet['h1'].call('maintenance.start')
    fleet['h1'].call('maintenance.end')
    fleet.run(20)
    assert_no_open_moves(fleet)
    assert fleet.cells[(HostRow, 'h1')]['colour'] == 'blue' and 'colour' not in fleet.cells[(HostRow, 'h2')]
    assert all(each['liveness']['status'] == 'alive' and each['load'] for at in fleet.hosts for each in fleet[at].call('host.info')['hosts'])
    assert not any(host.watcher.loop.failures() for host in fleet.hosts.values())


@pytest.mark.parametrize('down', ['h1', 'h2'])
def test_either_version_is_failed_over_by_the_other_and_returns(fleet, down):
    if down == 'h2':
        move(fleet, 'h2', at='h3')
    die(fleet, down)
    fleet.run_until(lambda: fleet.row('web').owner != down and runs(fleet, 'web'))
    recover(fleet, down)
    fleet.run(60)
    assert fleet.tables.rows[HostRow][down].state == 'normal'
    assert_no_open_moves(fleet)


def test_an_upgrade_of_a_host_leaves_its_containers_alone(fleet):
    before = fleet.copies('web')
    instance, epoch = fleet.row('web').instance, fleet.row('web').epoch
    fleet['h1'].make_store = lambda: guarded_store(ColumnStore(fleet.tables, fleet.cells, False), fleet['h1'].fuse)
    fleet['h1'].boot()
    fleet.run(30)
    assert (fleet.copies('web'), fleet.row('web').instance, fleet.row('web').epoch) == (before, instance, epoch)
