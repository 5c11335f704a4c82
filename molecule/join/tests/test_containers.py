# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers of users are adopted, reported by their host, visible on every member, and moved by a module.

The tests run in this order. None of them uses testinfra's ``host`` fixture, because its parameters would reorder them."""

from __future__ import annotations

from typing import Any

from outside import inspect, rows, rows_of_each, wait_for
from testinfra.host import Host

SECRET = "planted-molecule-secret"


def row_of(host: Host, name: str) -> dict[str, Any]:
    """The row of a container, {} if there is none."""
    found = rows(host, f"SELECT * FROM ringfleet.workloads WHERE name = '{name}'")
    return found[0] if found else {}


def module(host: Host, name: str, arguments: str, check: bool = False) -> dict[str, Any]:
    """Run a module of the collection and return its result."""
    result = host.ansible(f"ringfleet.core.{name}", arguments, check=check)
    # The result of a failed module has a message, but testinfra does not always raise.
    assert "msg" not in result, result["msg"]
    return result


def test_only_labelled_containers_are_adopted(first: Host, source: str) -> None:
    found = wait_for("adoption", lambda: {row["name"] for row in rows(first, "SELECT name FROM ringfleet.workloads")} >= {"shop", "wiki"})
    assert found
    assert row_of(first, "private") == {}
    assert row_of(first, "wiki")["owner"] == source


def test_every_member_sees_the_load_reports(members: dict[str, Host], source: str) -> None:
    for host in members.values():
        cql = f"SELECT name FROM ringfleet.loads WHERE host = '{source}'"
        wait_for("the reports of shop and wiki", lambda: {row["name"] for row in rows(host, cql)} >= {"shop", "wiki"})
        assert rows(host, "SELECT name FROM ringfleet.loads WHERE name = 'private' ALLOW FILTERING") == []


def test_migrate_changes_nothing_in_check_mode(first: Host, target: str) -> None:
    before = row_of(first, "shop")
    result = module(first, "migrate", f"name=shop host={target}", check=True)
    assert result["changed"] is True
    assert row_of(first, "shop") == before


def test_a_moved_container_is_unchanged_and_gone_from_its_old_host(members: dict[str, Host], first: Host, source: str, target: str) -> None:
    old, epoch = inspect(members[source], "shop"), row_of(first, "shop")["epoch"]
    assert old is not None
    result = module(first, "migrate", f"name=shop host={target}", check=False)
    assert (result["changed"], result["source"], result["target"], result["move"]["outcome"]) == (True, source, target, "done")

    new = inspect(members[target], "shop")
    assert new is not None and new["State"]["Running"]
    assert inspect(members[source], "shop") is None
    row = row_of(first, "shop")
    assert (row["owner"], row["epoch"], row["instance"], row["move"] or "") == (target, epoch + 1, new["Id"], "")
    for key in ("Env", "Cmd", "Entrypoint", "User", "Image"):
        assert new["Config"][key] == old["Config"][key], key
    for key in ("RestartPolicy", "Memory", "NanoCpus", "PortBindings", "Tmpfs", "LogConfig"):
        assert new["HostConfig"].get(key) == old["HostConfig"].get(key), key
    old_labels, new_labels = ({name: value for name, value in copy["Config"]["Labels"].items() if name != "ringfleet.move"} for copy in (old, new))
    assert new_labels == old_labels


def test_source_and_target_sent_an_event(first: Host, source: str, target: str) -> None:
    sent = {(row["kind"], row["name"], row["host"]) for row in rows(first, "SELECT kind, name, host FROM ringfleet.events")}
    assert {("moved", "shop", source), ("effective", "shop", target)} <= sent


def test_a_move_to_the_current_host_changes_nothing(members: dict[str, Host], target: str, third: str) -> None:
    result = module(members[third], "migrate", f"name=shop host={target}", check=False)
    assert result["changed"] is False


def test_a_third_member_can_request_a_move(members: dict[str, Host], first: Host, source: str, target: str, third: str) -> None:
    result = module(members[third], "migrate", f"name=shop host={source}", check=False)
    assert result["move"]["outcome"] == "done"
    assert inspect(members[target], "shop") is None
    assert row_of(first, "shop")["owner"] == source


def test_no_leftover_copy_remains(members: dict[str, Host]) -> None:
    assert [result for result in (module(host, "cleanup", "", check=True) for host in members.values()) if result["removed"]] == []


def test_no_table_has_a_secret_of_a_container_in_plaintext(first: Host) -> None:
    tables = [row["table_name"] for row in rows(first, "SELECT table_name FROM system_schema.tables WHERE keyspace_name = 'ringfleet'")]
    content = dict(zip(tables, rows_of_each(first, *(f"SELECT * FROM ringfleet.{table}" for table in tables)), strict=True))
    assert [table for table, found in content.items() if SECRET in str(found) or SECRET.encode().hex() in str(found)] == []
    # The encrypted creation request of the moved container is there, so the tables were really read.
    assert {row["name"] for row in content["specs"]} >= {"shop"}


def test_no_log_and_no_module_result_has_a_secret_of_a_container(members: dict[str, Host]) -> None:
    for name, host in members.items():
        assert SECRET not in host.check_output("journalctl --no-pager -u ringfleet-watcher -u ringfleet-node"), name
        assert SECRET not in str(module(host, "workload_info", "")), name
