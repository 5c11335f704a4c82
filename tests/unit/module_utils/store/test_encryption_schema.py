# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The encryption of stored specs, the schema, and errors of the connection."""
from __future__ import annotations

from dataclasses import fields
from types import SimpleNamespace

import pytest
from cassandra import OperationTimedOut
from cassandra.connection import ConnectionBusy, ConnectionShutdown
from ansible_collections.ringfleet.core.plugins.module_utils.errors import SealError, StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.lib.timestamps import hours_between
from ansible_collections.ringfleet.core.plugins.module_utils.model import FleetRow, HostRow, MoveRow
from ansible_collections.ringfleet.core.plugins.module_utils.store import encryption
from ansible_collections.ringfleet.core.plugins.module_utils.store import cassandra as cassandra_store
from ansible_collections.ringfleet.core.plugins.module_utils.store.codec import to_cell, to_row
from ansible_collections.ringfleet.core.plugins.module_utils.store.interface import CONDITIONAL
from ansible_collections.ringfleet.core.plugins.module_utils.store.schema import TABLES, statements

KEY, SPEC = b'k' * 32, {'name': 'web', 'config': {'Env': ['PASSWORD=hunter2' * 100]}}


def test_a_sealed_spec_opens_only_with_its_key_and_for_its_container():
    digest = encryption.spec_hash(KEY, SPEC)
    sealed = encryption.seal(KEY, 'web', digest, SPEC)
    assert b'hunter2' not in sealed
    assert encryption.unseal(KEY, 'web', digest, sealed) == SPEC
    for key, name, hashed, text in ((b'x' * 32, 'web', digest, sealed), (KEY, 'other', digest, sealed),
                                    (KEY, 'web', 'other', sealed), (KEY, 'web', digest, sealed[:-1] + b'x')):
        with pytest.raises(SealError) as caught:
            encryption.unseal(key, name, hashed, text)
        assert 'hunter2' not in str(caught.value)
    with pytest.raises(SealError, match='unknown format'):
        encryption.unseal(KEY, 'web', digest, b'\x09' + sealed[1:])


def test_the_hash_of_a_spec_depends_on_its_content_and_the_key():
    assert encryption.spec_hash(KEY, SPEC) == encryption.spec_hash(KEY, dict(reversed(SPEC.items())))
    assert encryption.spec_hash(KEY, SPEC) != encryption.spec_hash(b'x' * 32, SPEC)
    assert encryption.spec_hash(KEY, SPEC) != encryption.spec_hash(KEY, dict(SPEC, name='other'))


def test_the_schema_is_idempotent_and_rejects_an_invalid_datacenter():
    made = statements(3, 'dc1')
    assert len(made) == len(TABLES) + 1
    assert all('IF NOT EXISTS' in text for text in made)
    assert "'dc1': 3" in made[0]
    with pytest.raises(ValueError):
        statements(3, "dc'; DROP")


def test_the_cql_of_a_table_follows_from_its_definition():
    decisions = next(table for table in TABLES if table.name == 'decisions')
    assert decisions.create().startswith('CREATE TABLE IF NOT EXISTS ringfleet.decisions ("host" text, "day" text, ')
    assert decisions.create().endswith(', PRIMARY KEY ((host, day), id)) WITH default_time_to_live = 2592000')
    assert decisions.add('limits') == 'ALTER TABLE ringfleet.decisions ADD IF NOT EXISTS "limits" text'
    assert decisions.key_columns == ('host', 'day', 'id')


@pytest.mark.parametrize('kind', CONDITIONAL, ids=lambda kind: kind.__name__)
def test_every_field_of_a_conditional_row_is_a_column(kind):
    name, key = CONDITIONAL[kind]
    table = next(table for table in TABLES if table.name == name)
    assert {each.name for each in fields(kind)} <= set(table.columns)
    assert table.key_columns == (key,)


@pytest.mark.parametrize('row', [
    HostRow('h1', ssh_port=2222, facts={'disk': 'ssd', 'rack': 'r1'}, maintenance_until=1750000600000, nonce='n'), HostRow('h1'),
    FleetRow('key', '{"alpha": 2}'), MoveRow('m', source_times={'planned': 1}, target_times={'admitted': 2})], ids=['facts', 'no facts', 'fleet', 'move'])
def test_dictionaries_are_stored_as_json_and_read_back(row):
    cells = {each.name: to_cell(getattr(row, each.name)) for each in fields(row)}
    assert not any(isinstance(cell, dict) for cell in cells.values())
    assert to_row(type(row), cells) == row


@pytest.mark.parametrize('empty', [None, ''])
def test_an_empty_cell_reads_as_the_default(empty):
    assert to_row(HostRow, {'host': 'h1', 'facts': empty, 'state': None}) == HostRow('h1')


def test_hours_between_two_times_include_both_ends():
    assert hours_between(1750000000000, 1750003600000) == ['2025-06-15T15', '2025-06-15T16']


@pytest.mark.parametrize('error', [ConnectionShutdown('Connection to 10.0.0.1 was closed'), ConnectionBusy('no more streams'), OperationTimedOut()],
                         ids=lambda each: type(each).__name__)
def test_a_connection_that_fails_during_a_request_means_that_the_store_is_unavailable(error, monkeypatch):
    def execute(asked, *_more, **_how):
        if 'system_schema' in str(asked):
            # Asked once, right after the connection.
            return SimpleNamespace(one=lambda: None)
        raise error

    session = SimpleNamespace(execute=execute, prepare=lambda text: SimpleNamespace(query_string=text))
    cluster = SimpleNamespace(connect=lambda: session, shutdown=lambda: None)
    store = cassandra_store.CassandraStore(lambda: cluster, '10.0.0.1')
    try:
        assert store.wait_connected(10)
        with pytest.raises(StoreUnavailable, match=type(error).__name__):
            store.read(HostRow, 'h1')
        with pytest.raises(StoreUnavailable, match=type(error).__name__):
            store.unindex_move('h1', 'm')
        with pytest.raises(StoreUnavailable, match=type(error).__name__):
            store.swap(HostRow('h1', nonce='n1'), HostRow('h1', state='normal'))
        # The write may have been applied, so the next write of this row must first find out.
        assert list(store._unsettled.all()) == [(HostRow, 'h1')]
    finally:
        store.close()
