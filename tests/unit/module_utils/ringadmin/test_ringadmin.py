# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The parts of ringadmin that need no ring. Molecule tests the rest on a real one."""

from __future__ import annotations

import contextlib
import io
import json
import re
import types

import pytest
from cassandra.cluster import Cluster
from cassandra.connection import DefaultEndPoint

from ansible_collections.ringfleet.core.plugins.module_utils.ringadmin import auth, config, replication, session, status
from ansible_collections.ringfleet.core.plugins.module_utils.ringadmin import main as cli

GIVEN = {"address": "10.0.0.1", "admin_password": "planted-secret-a", "watcher_password": "planted-secret-b"}
WITH_READER = dict(GIVEN, reader_password="planted-secret-c")


@pytest.mark.parametrize(("nodes", "factor"), [(1, 1), (2, 2), (3, 3), (4, 3), (5, 5), (50, 5)])
def test_the_replication_factor_follows_the_number_of_nodes(nodes: int, factor: int) -> None:
    assert replication.factor(nodes) == factor


SIMPLE = "org.apache.cassandra.locator.SimpleStrategy"
TOPOLOGY = "org.apache.cassandra.locator.NetworkTopologyStrategy"


@pytest.mark.parametrize(("current", "wanted", "raised"), [
    (None, 5, 5),
    ({"class": SIMPLE, "replication_factor": "1"}, 5, 2),
    ({"class": SIMPLE, "replication_factor": "7"}, 5, 5),
    ({"class": TOPOLOGY, "dc1": "2"}, 5, 3),
    ({"class": TOPOLOGY, "dc1": "4"}, 5, 5),
    ({"class": TOPOLOGY, "dc1": "5"}, None, None),
    ({"class": TOPOLOGY, "dc1": "6"}, None, None),
])
def test_copies_are_raised_one_by_one_and_never_lowered(current: dict | None, wanted: int | None, raised: int | None) -> None:
    assert (replication.wanted(current, "dc1", 5), replication.raised(current, "dc1", 5)) == (wanted, raised)


@pytest.mark.parametrize(("current", "wanted"), [
    (None, None),
    ({"class": SIMPLE, "replication_factor": "3"}, None),
    ({"class": TOPOLOGY, "dc1": "2"}, None),
    ({"class": TOPOLOGY, "dc1": "3"}, 2),
    ({"class": TOPOLOGY, "dc1": "5"}, 4),
])
def test_copies_are_lowered_one_by_one_and_never_raised(current: dict, wanted: int) -> None:
    assert replication.lowered(current, "dc1", 2) == wanted


@pytest.mark.parametrize(("text", "message"), [("no json", "not valid JSON"), (json.dumps({"address": "x", "typo": 1}), "typo")])
def test_an_invalid_configuration_is_rejected_with_the_problem(text: str, message: str) -> None:
    with pytest.raises(config.RingAdminError, match=message):
        config.load(io.StringIO(text))


@pytest.mark.parametrize(("error", "message"), [
    (config.RingAdminError("the ring node 10.0.0.1 does not answer"), "the ring node 10.0.0.1 does not answer"),
    (ValueError("near PASSWORD = 'planted-secret-b'"), "ValueError: near PASSWORD = '***'"),
    (ValueError("near PASSWORD = 'planted-secret-c'"), "ValueError: near PASSWORD = '***'"),
])
def test_errors_are_one_line_and_contain_no_secrets(error, message, monkeypatch, capsys) -> None:
    def broken(given: config.Config) -> dict:
        raise error

    monkeypatch.setitem(cli.COMMANDS, "status", broken)
    monkeypatch.setattr("sys.stdin", io.StringIO(json.dumps(WITH_READER)))
    assert cli.main(["status", "--config", "-"]) == 1
    printed = capsys.readouterr().out
    assert json.loads(printed) == {"error": message}
    assert "planted" not in printed


@pytest.mark.parametrize(("theirs", "skew"), [(100.0, 0.0), (100.4, 0.0), (97.0, 3.0), (105.5, 5.0)])
def test_clock_skew_is_never_overestimated(theirs: float, skew: float) -> None:
    assert status.least_skew(100.0, theirs, 100.5) == skew


def test_nodes_that_left_are_not_listed_as_normal() -> None:
    class Session:
        """Answers the gossip query as a node does."""

        def execute(self, query: str) -> list:
            """Three nodes, one of them assassinated."""
            assert "gossip_info" in query
            return [{"address": a, "status_with_port": s} for a, s in (("10.0.0.2", "NORMAL,-1"), ("10.0.0.1", "NORMAL,-2"), ("10.0.0.3", "LEFT,1,2"))]

    assert status.normal(Session()) == ["10.0.0.1", "10.0.0.2"]


def test_waits_until_the_dropped_superuser_can_no_longer_log_in(monkeypatch) -> None:
    seen = [True, session.Unreachable("let in out of memory"), False]
    asked = []

    def accepted(given, user, password):
        asked.append((user, password))
        answer = seen.pop(0)
        if isinstance(answer, Exception):
            raise answer
        return answer

    monkeypatch.setattr(auth, "accepted", accepted)
    monkeypatch.setattr(auth.time, "sleep", lambda seconds: None)
    auth.forget_default(config.load(io.StringIO(json.dumps(GIVEN))))
    assert (seen, asked) == ([], [(session.DEFAULT, session.DEFAULT)] * 3)


def test_a_default_superuser_that_can_still_log_in_is_an_error(monkeypatch) -> None:
    monkeypatch.setattr(auth, "accepted", lambda *given: True)
    monkeypatch.setattr(auth.time, "sleep", lambda seconds: None)
    with pytest.raises(session.Refused, match="still accepts the default superuser"):
        auth.forget_default(config.load(io.StringIO(json.dumps(dict(GIVEN, timeout=0.01)))))


def test_the_driver_does_not_wait_for_a_dead_node_to_agree_on_the_schema() -> None:
    cluster = Cluster(["10.0.0.1"])
    for address in ("10.0.0.1", "10.0.0.2", "10.0.0.3"):
        cluster.add_host(DefaultEndPoint(address), signal=False)
    columns = ["peer", "schema_version"]

    def disagreeing() -> dict | None:
        """The driver's own check after a schema change; None if all nodes agree."""
        peers = types.SimpleNamespace(column_names=columns, parsed_rows=[("10.0.0.2", "new"), ("10.0.0.3", "old")])
        local = types.SimpleNamespace(column_names=["schema_version"], parsed_rows=[("new",)])
        return cluster.control_connection._get_schema_mismatches(peers, local, DefaultEndPoint("10.0.0.1"))

    assert disagreeing() is not None
    session.mark_down(types.SimpleNamespace(cluster=cluster), "10.0.0.3")
    assert disagreeing() is None


class Roles:
    """A session on a ring with these roles and their passwords."""

    def __init__(self, passwords: dict) -> None:
        self.passwords = passwords

    def execute(self, query: str) -> list:
        """Creates a role or changes its password if the query asks for that; returns all roles."""
        found = re.match(r"(?:CREATE ROLE IF NOT EXISTS|ALTER ROLE) (\w+) WITH LOGIN = true AND PASSWORD = '(.+)'", query)
        if found:
            self.passwords[found.group(1)] = found.group(2)
        return [{"role": name} for name in self.passwords]


@pytest.mark.parametrize(("there", "changed"), [
    ({}, True), ({"ringfleet_reader": "old"}, True),
    ({"ringfleet_reader": "planted-secret-c"}, False)])
def test_each_role_gets_the_configured_password(there: dict, changed: bool, monkeypatch) -> None:
    ring = Roles(dict(there, ringfleet_admin="planted-secret-a"))
    monkeypatch.setattr(auth, "connect", lambda *given: contextlib.nullcontext(ring))
    monkeypatch.setattr(auth, "accepted", lambda given, user, password: ring.passwords.get(user) == password)
    assert auth.ensure(config.load(io.StringIO(json.dumps(WITH_READER)))) == {"changed": changed}
    assert ring.passwords == {"ringfleet_admin": "planted-secret-a", "ringfleet_reader": "planted-secret-c"}


def test_waiting_for_schema_agreement_ends_before_the_request_times_out() -> None:
    assert session.AGREEMENT_TIMEOUT * 2 <= session.REQUEST_TIMEOUT
