# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The schema command of ringadmin: creates and upgrades the tables, and refuses newer or incompatible ones."""

from __future__ import annotations

import contextlib
import io
import json
import re
import types
import typing

import pytest
from cassandra import ConsistencyLevel

from ansible_collections.ringfleet.core.plugins.module_utils.ringadmin import config, schema
from ansible_collections.ringfleet.core.plugins.module_utils.store.schema import TABLES
from ansible_collections.ringfleet.core.plugins.module_utils.version import PROTOCOL

GIVEN = {"address": "10.0.0.1", "admin_password": "planted-secret-a", "watcher_password": "planted-secret-b"}
WITH_READER = dict(GIVEN, reader_password="planted-secret-c")


class Ring:
    """A session on a ring with the given columns. Records every change."""

    def __init__(self, columns: dict, version: int | None = None) -> None:
        self.columns = columns
        self.changes = []
        self.row = None if version is None else {"value": str(version), "nonce": "seen"}
        self.concurrent = None
        self.graces = {}
        self.cluster = types.SimpleNamespace(max_schema_agreement_wait=10.0, control_connection=types.SimpleNamespace(
            wait_for_schema_agreement=lambda wait_time: self.changes.append("AGREE")))

    def execute(self, query: typing.Any, values: tuple = ()) -> typing.Any:
        """Answers the queries of the schema command; each ALTER adds its column."""
        if not isinstance(query, str):
            return types.SimpleNamespace(one=lambda answer=self.conditional(query, values): answer)
        if "system_schema.columns" in query:
            return [{"table_name": table, "column_name": column, "kind": "regular", "position": -1, "type": kind}
                    for table, columns in self.columns.items() for column, kind in columns.items()]
        if "system_schema.tables" in query:
            return [{"table_name": table, "gc_grace_seconds": seconds} for table, seconds in self.graces.items()]
        if "system_schema.keyspaces" in query:
            return types.SimpleNamespace(one=lambda: {"replication": {"dc1": "3"}})
        if query.startswith("LIST"):
            return []
        self.changes.append(query)
        if found := re.fullmatch(r"ALTER TABLE ringfleet\.(\w+) WITH gc_grace_seconds = (\d+)", query):
            self.graces[found[1]] = int(found[2])
        elif query.startswith("ALTER"):
            table, column, kind = re.fullmatch(r'ALTER TABLE ringfleet\.(\w+) ADD IF NOT EXISTS "(\w+)" (\w+)', query).groups()
            self.columns[table][column] = kind
        return []

    def conditional(self, query: typing.Any, values: tuple) -> dict | None:
        """Reads the row of the version, or writes it if it is unchanged. Another run writes version ``concurrent`` first, if that is set."""
        assert query.serial_consistency_level == (None if query.query_string.startswith("SELECT") else ConsistencyLevel.SERIAL)
        if query.query_string.startswith("SELECT"):
            assert query.consistency_level == ConsistencyLevel.SERIAL
            return self.row
        assert query.query_string.endswith(("IF NOT EXISTS", "IF nonce = %s"))
        self.changes.append(query.query_string)
        if self.concurrent is not None:
            self.row = {"value": str(self.concurrent), "nonce": "another"}
        wanted = (None, *values[1:]) if query.query_string.startswith("INSERT") else (values[3], *values[:2])
        applied = (self.row["nonce"] if self.row else None) == wanted[0]
        if applied:
            self.row = {"value": wanted[1], "nonce": wanted[2]}
        return {"[applied]": applied}


def current_columns() -> dict:
    return {table.name: dict(table.columns) for table in TABLES}


def run_schema(ring: Ring, monkeypatch) -> dict:
    """Runs the schema command on ``ring`` and returns its answer."""
    monkeypatch.setattr(schema, "connect", lambda *given: contextlib.nullcontext(ring))
    return schema.ensure(config.load(io.StringIO(json.dumps(GIVEN))))


def test_an_up_to_date_schema_is_not_changed(monkeypatch) -> None:
    ring = Ring(current_columns(), PROTOCOL)
    assert run_schema(ring, monkeypatch)["changed"] is False
    assert not [query for query in ring.changes if not query.startswith("GRANT")]


def test_missing_columns_are_added_once(monkeypatch) -> None:
    ring = Ring(current_columns())
    for table, column in (("hosts", "facts"), ("workloads", "moved_at"), ("decisions", "rules")):
        del ring.columns[table][column]
    ring.columns["hosts"]["of_a_newer_version"] = "text"
    assert run_schema(ring, monkeypatch)["changed"] is True
    assert [query for query in ring.changes if query.startswith("ALTER")] == [
        'ALTER TABLE ringfleet.workloads ADD IF NOT EXISTS "moved_at" bigint',
        'ALTER TABLE ringfleet.hosts ADD IF NOT EXISTS "facts" text',
        'ALTER TABLE ringfleet.decisions ADD IF NOT EXISTS "rules" text']
    assert not any("DROP" in query for query in ring.changes)
    ring.changes.clear()
    assert run_schema(ring, monkeypatch)["changed"] is False
    assert not any("ALTER" in query for query in ring.changes)


def test_deletions_are_remembered_for_90_days_or_as_long_as_a_user_has_set(monkeypatch) -> None:
    ring = Ring(current_columns(), PROTOCOL)
    ring.graces = {"fleet": 864000, "loads": 864000, "placements": 10**8, "moves_by_host": 86400}
    assert run_schema(ring, monkeypatch)["changed"] is True
    assert ring.graces == {"fleet": 7776000, "loads": 7776000, "placements": 10**8, "moves_by_host": 86400}
    assert run_schema(ring, monkeypatch)["changed"] is False


def test_a_missing_table_is_created_with_all_columns(monkeypatch) -> None:
    ring = Ring({})
    run_schema(ring, monkeypatch)
    assert sum(query.startswith("CREATE TABLE") for query in ring.changes) == len(TABLES)
    assert not any("ALTER" in query for query in ring.changes)


def test_an_incompatible_schema_is_reported_and_not_changed(monkeypatch) -> None:
    ring = Ring(current_columns())
    ring.columns["hosts"]["facts"] = "map<text, text>"
    del ring.columns["loads"]["name"]
    with pytest.raises(config.RingAdminError) as caught:
        run_schema(ring, monkeypatch)
    assert "column facts of table ringfleet.hosts has the type map<text, text> instead of text" in str(caught.value)
    assert "table ringfleet.loads has no column name in its key" in str(caught.value)
    assert ring.changes == []


def test_an_older_fleet_gets_the_columns_and_keeps_its_version(monkeypatch) -> None:
    ring = Ring(current_columns(), 10)
    del ring.columns["workloads"]["failed"]
    assert (run_schema(ring, monkeypatch)["protocol"], ring.row["value"], ring.columns["workloads"]["failed"]) == (10, "10", "text")


def test_a_new_fleet_gets_its_version_once_after_its_columns(monkeypatch) -> None:
    ring = Ring(current_columns())
    del ring.columns["heartbeats"]["repaired_at"]
    answer = run_schema(ring, monkeypatch)
    assert (answer["changed"], answer["protocol"], ring.row["value"]) == (True, PROTOCOL, str(PROTOCOL))
    written = [number for number, query in enumerate(ring.changes) if "ringfleet.fleet " in query and "CREATE" not in query]
    assert len(written) == 1 and written[0] > max(number for number, query in enumerate(ring.changes) if query.startswith("ALTER"))
    ring.changes.clear()
    assert run_schema(ring, monkeypatch)["changed"] is False
    assert all(query.startswith("GRANT") for query in ring.changes)


def test_a_newer_schema_is_refused_and_not_changed(monkeypatch) -> None:
    ring = Ring(current_columns(), PROTOCOL + 1)
    with pytest.raises(config.RingAdminError, match="only knows version .* Nothing was changed. Use the release of the collection that the fleet runs"):
        run_schema(ring, monkeypatch)
    assert ring.changes == []


@pytest.mark.parametrize(("concurrent", "message"), [(PROTOCOL, ""), (PROTOCOL + 1, "but this program only knows version"), (2, "Run this again")])
def test_only_one_of_two_concurrent_runs_writes_the_version(monkeypatch, concurrent: int, message: str) -> None:
    ring = Ring(current_columns())
    ring.concurrent = concurrent
    if not message:
        assert run_schema(ring, monkeypatch)["changed"] is False
        return
    with pytest.raises(config.RingAdminError, match=message):
        run_schema(ring, monkeypatch)


def test_the_reader_may_only_read_the_tables_of_the_fleet(monkeypatch) -> None:
    ring = Ring(current_columns())
    monkeypatch.setattr(schema, "connect", lambda *given: contextlib.nullcontext(ring))
    schema.ensure(config.load(io.StringIO(json.dumps(WITH_READER))))
    assert [query for query in ring.changes if "ringfleet_reader" in query] == ["GRANT SELECT ON KEYSPACE ringfleet TO ringfleet_reader"]
    ring.changes.clear()
    run_schema(ring, monkeypatch)
    assert not any("ringfleet_reader" in query for query in ring.changes)


@pytest.mark.parametrize("there", [True, False])
def test_the_keyspace_is_dropped_only_if_it_exists(there: bool, monkeypatch) -> None:
    asked = []

    class Session:
        """With or without the keyspace."""

        def execute(self, query: str) -> typing.Any:
            """Records the query."""
            asked.append(query)
            return types.SimpleNamespace(one=lambda: {"keyspace_name": "ringfleet"} if there else None)

    monkeypatch.setattr(schema, "connect", lambda *given: contextlib.nullcontext(Session()))
    assert schema.forget(config.load(io.StringIO(json.dumps(GIVEN)))) == {"changed": there}
    assert [query for query in asked if query.startswith("DROP")] == ["DROP KEYSPACE IF EXISTS ringfleet"] * there
