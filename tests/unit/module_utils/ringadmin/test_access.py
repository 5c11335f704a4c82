# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts join, are upgraded and leave, and any run may be interrupted. A member can always log in; a host that has left cannot, as soon as no run is open."""

from __future__ import annotations

import contextlib
import dataclasses
import re
import types
import typing

import pytest
from hypothesis import example, given, settings
from hypothesis import strategies as st

from ansible_collections.ringfleet.core.plugins.module_utils.migrations import main as migrations
from ansible_collections.ringfleet.core.plugins.module_utils.ringadmin import access, main
from ansible_collections.ringfleet.core.plugins.module_utils.ringadmin.config import Config, RingAdminError
from ansible_collections.ringfleet.core.plugins.module_utils.ringadmin.session import Unreachable
from ansible_collections.ringfleet.core.plugins.module_utils.version import PROTOCOL, VERSION

SHARED = "ringfleet_watcher"
STATEMENTS = {
    r'CREATE ROLE IF NOT EXISTS "(.+)" WITH LOGIN = true AND PASSWORD = \'(.+)\'': "create",
    r'ALTER ROLE "(.+)" WITH LOGIN = true AND PASSWORD = \'(.+)\'': "alter",
    r'DROP ROLE IF EXISTS "?([^"]+)"?': "drop",
    r'GRANT (.+) TO "(.+)"': "grant",
    r'LIST ALL PERMISSIONS OF "(.+)"': "permissions",
    r"DELETE FROM system_views\.(\w+) .*": "forget",
    r"INSERT INTO ringfleet\.fleet .* IF NOT EXISTS": "insert",
    r"DELETE FROM ringfleet\.fleet WHERE key = %s IF EXISTS": "delete",
}


class Cut(Exception):
    """The run is interrupted."""


class Ring:
    """What the ring stores about access. ``hosts``: {name: address} of the ring nodes. ``cut``: the statements until the run is interrupted."""

    def __init__(self, hosts: dict[str, str], shared: bool) -> None:
        self.hosts = dict(hosts)
        self.roles = {SHARED: "old"} if shared else {}
        self.granted: dict[str, set[str]] = {}
        self.fleet: dict[str, str] = {}
        self.rows: list[dict] = []
        self.heartbeats: list[dict] = []
        self.cached: dict[str, set[str]] = {address: set() for address in hosts.values()}
        self.cut: int | None = None
        self.down: set[str] = set()
        # Roles whose password the present command has set. Cassandra refuses to do that twice in five seconds.
        self.new: set[str] = set()

    @contextlib.contextmanager
    def connect(self, config: Config, _user: str, _password: str, address: str = "") -> typing.Iterator[object]:
        """Like session.connect, for the administrator."""
        address = address or config.address
        if address in self.down or address not in self.hosts.values():
            raise Unreachable(address)
        yield types.SimpleNamespace(execute=lambda query, values=(): self.execute(address, getattr(query, "query_string", query), values))

    def execute(self, address: str, query: str, values: tuple) -> typing.Any:
        """Runs a statement on the node at the address."""
        if query.startswith("SELECT"):
            return self.select(address, query)
        if self.cut is not None:
            self.cut -= 1
            if self.cut < 0:
                raise Cut
        (name, found) = next((name, found) for pattern, name in STATEMENTS.items() if (found := re.fullmatch(pattern, query)))
        return getattr(self, "_" + name)(address, found.groups(), values)

    def select(self, address: str, query: str) -> typing.Any:
        """The rows of a query."""
        table = re.search(r"FROM ([\w.]+)", query).group(1)
        names = {each: name for name, each in self.hosts.items()}
        rows = {
            "system_auth.roles": [{"role": each} for each in self.roles],
            "system.local": [{"host_id": "id-" + names[address]}],
            "system.peers_v2": [{"host_id": "id-" + name, "peer": each} for each, name in names.items() if each != address],
            "system_schema.tables": [{"table_name": "fleet"}],
            "ringfleet.fleet": [{"key": each} for each in self.fleet],
            "ringfleet.workloads": [],
            "ringfleet.hosts": self.rows,
            "ringfleet.heartbeats": self.heartbeats,
            "system_views.permissions_cache_keys": [{"role": each, "resource": "data"} for each in self.cached[address]],
        }[table]
        return Rows(rows)

    def _create(self, address: str, found: tuple, values: tuple) -> None:
        if found[0] not in self.roles:
            self._alter(address, found, values)

    def _alter(self, _address: str, found: tuple, _values: tuple) -> None:
        assert found[0] not in self.new
        self.new.add(found[0])
        self.roles[found[0]] = found[1]

    def _drop(self, _address: str, found: tuple, _values: tuple) -> None:
        self.roles.pop(found[0], None)
        self.granted.pop(found[0], None)

    def _grant(self, _address: str, found: tuple, _values: tuple) -> None:
        self.granted.setdefault(found[1], set()).add(found[0])

    def _permissions(self, _address: str, found: tuple, _values: tuple) -> list:
        return [{"permission": each} for each in sorted(self.granted.get(found[0], ()))]

    def _forget(self, address: str, found: tuple, values: tuple) -> None:
        if found[0] == "credentials_cache_keys":
            self.cached[address].discard(values[0])

    def _insert(self, _address: str, _found: tuple, values: tuple) -> Rows:
        applied = values[0] not in self.fleet
        self.fleet.setdefault(*values[:2])
        return Rows([{"[applied]": applied}])

    def _delete(self, _address: str, _found: tuple, values: tuple) -> None:
        self.fleet.pop(values[0], None)


class Rows(list):
    """Rows as the driver returns them."""

    def one(self) -> typing.Any:
        """The first row."""
        return self[0] if self else None


class Hosts:
    """Hosts with the user and password in their secret.json, and the tasks of the playbooks that change them."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, names: str, shared: bool) -> None:
        self.ring = Ring({name: f"10.0.0.{name[1:]}" for name in names.split()}, shared)
        self.secrets = dict.fromkeys(self.ring.hosts, (SHARED, "old") if shared else ("", ""))
        # {host: its secrets when it left}
        self.left: dict[str, tuple] = {}
        monkeypatch.setattr(access, "connect", self.ring.connect)
        monkeypatch.setattr(migrations, "connect", self.ring.connect)
        monkeypatch.setattr(access, "accepted", lambda _config, user, password: self.ring.roles.get(user) == password)
        monkeypatch.setattr(access, "ask_each", lambda ask, addresses: [ask(each) for each in addresses])
        monkeypatch.setattr(access, "_opens", lambda address, _port: address not in self.ring.down)

    def run(self, command: typing.Callable, at: str, **more: object) -> dict:
        """Runs a command on a host."""
        self.ring.new.clear()
        others = tuple(address for name, address in self.ring.hosts.items() if name != at)
        return command(Config(f"10.0.0.{at[1:]}", "admin", "old", contact_points=others, timeout=0.0, **more))

    def join(self, name: str, machine: str = "") -> bool:
        """The tasks of role member, in their order. Returns whether anything changed."""
        changed = name not in self.ring.hosts and self.run(access.readmit, name)["changed"]
        self.ring.hosts[name] = address = f"10.0.0.{name[1:]}"
        self.ring.cached.setdefault(address, set())
        self.left.pop(name, None)
        password = f"{name} {machine}"
        admitted = self.run(access.admit, name, host=name, host_password=password)
        self.secrets[name] = (access.role_of(name), password)
        return changed or admitted["changed"]

    def leave(self, name: str) -> dict:
        """The tasks of role leave, from the removal of the ring node on."""
        self.left.setdefault(name, self.secrets.pop(name, ("", "")))
        address = self.ring.hosts.pop(name, f"10.0.0.{name[1:]}")
        return self.run(access.expel, min(self.ring.hosts), host=name, leaving=address)

    def can_log_in(self, secrets: tuple) -> bool:
        """Whether the ring knows this user and password."""
        return self.ring.roles.get(secrets[0]) == secrets[1]


@pytest.fixture
def old(monkeypatch: pytest.MonkeyPatch) -> Hosts:
    """Hosts that an older version has joined."""
    return Hosts(monkeypatch, "h1 h2 h3", True)


@pytest.fixture
def new(monkeypatch: pytest.MonkeyPatch) -> Hosts:
    """Hosts that have joined with this version."""
    made = Hosts(monkeypatch, "h1 h2 h3", False)
    for name in ("h1", "h2", "h3"):
        made.join(name)
    return made


def test_the_protocol_rises_and_the_shared_role_goes_only_when_all_members_have_the_new_watcher(old: Hosts, monkeypatch: pytest.MonkeyPatch) -> None:
    numbers = [10]
    monkeypatch.setattr(migrations.schema, "number", lambda _session: (numbers[-1], "nonce"))
    monkeypatch.setattr(migrations.schema, "set_number", lambda _session, _known: numbers.append(PROTOCOL))
    monkeypatch.setattr(migrations, "_HEARTBEAT_S", 0.0)
    old.ring.rows = [{"host": "h8", "state": "left", "address": "10.0.0.8"}, {"host": "h9", "state": "left", "address": "10.0.0.3"},
                     {"host": "h1", "state": "normal", "address": "10.0.0.1"}, {"host": "h2", "state": "down", "address": "10.0.0.2"}]
    old.ring.heartbeats = [{"host": "h1", "version": VERSION}, {"host": "h2", "version": "1.16.5"}]
    with pytest.raises(RingAdminError, match="nothing was migrated, because the watcher of h2"):
        old.run(migrations.settle, "h1")
    assert (numbers, SHARED in old.ring.roles, old.ring.fleet) == ([10], True, {})
    old.ring.heartbeats[1]["version"] = VERSION
    assert [old.run(migrations.settle, "h1")["changed"] for _run in range(2)] == [True, False]
    # A host that left long ago can no longer find that out. h3 has the address of h9 now.
    assert (numbers, SHARED in old.ring.roles, list(old.ring.fleet)) == ([10, PROTOCOL], False, ["blocked/10.0.0.8"])


def test_a_host_that_leaves_loses_its_password_and_its_ring_node_is_blocked_until_it_joins_again(new: Hosts) -> None:
    for each in new.ring.cached.values():
        each.add("ringfleet_watcher@h3")
    new.ring.down.add("10.0.0.3")
    assert new.leave("h3") == {"changed": True}
    assert (new.can_log_in(new.left["h3"]), "blocked/10.0.0.3" in new.ring.fleet) == (False, True)
    assert new.ring.cached["10.0.0.1"] == new.ring.cached["10.0.0.2"] == set()
    assert new.leave("h3") == {"changed": False}
    new.ring.down.clear()
    assert new.join("h3")
    assert (new.can_log_in(new.secrets["h3"]), "blocked/10.0.0.3" in new.ring.fleet) == (True, False)
    assert not new.join("h3")


@pytest.mark.parametrize("was_removed", [True, False])
def test_a_lost_machine_does_not_know_the_password_of_its_successor(new: Hosts, was_removed: bool) -> None:
    lost = new.secrets["h3"]
    if was_removed:
        new.leave("h3")
    new.join("h3", "another machine")
    assert (new.can_log_in(lost), new.can_log_in(new.secrets["h3"])) == (False, True)


def test_an_address_that_another_host_has_got_is_not_blocked(new: Hosts) -> None:
    new.leave("h3")
    new.ring.fleet.clear()
    new.ring.hosts["h7"] = "10.0.0.3"
    new.run(access.expel, "h1", host="h3", leaving="10.0.0.3")
    assert new.ring.fleet == {}


def test_a_member_that_keeps_blocking_a_returning_host_is_named(new: Hosts, monkeypatch: pytest.MonkeyPatch) -> None:
    new.leave("h3")
    monkeypatch.setattr(access, "_opens", lambda address, port: (address, port) != ("10.0.0.2", 7000))
    with pytest.raises(RingAdminError, match=r"still blocked by 10\.0\.0\.2, .*systemctl restart ringfleet-watcher"):
        new.join("h3")


STEPS = st.tuples(st.sampled_from(["join", "leave"]), st.integers(1, 4), st.one_of(st.none(), st.integers(0, 14)))


@settings(max_examples=400, deadline=None)
@given(st.lists(STEPS, max_size=10))
@example([("join", 1, None), ("join", 2, None), ("join", 3, 8), ("leave", 3, None)])
def test_members_can_log_in_and_hosts_that_left_cannot(steps: list[tuple[str, int, int | None]]) -> None:
    with pytest.MonkeyPatch.context() as monkeypatch:
        hosts = Hosts(monkeypatch, "h1 h2 h3", False)
        for name in list(hosts.ring.hosts):
            hosts.join(name)
        for what, number, cut in steps:
            name = f"h{number}"
            if what == "leave" and set(hosts.ring.hosts) <= {name}:
                continue
            hosts.ring.cut = cut
            with contextlib.suppress(Cut):
                getattr(hosts, what)(name)
            hosts.ring.cut = None
            # A new host whose first run was interrupted has no password yet.
            members = {each: secrets for each, secrets in hosts.secrets.items() if secrets[0] and each in hosts.ring.hosts}
            assert all(map(hosts.can_log_in, members.values())), hosts.ring.roles
        # The playbooks are run again until they succeed.
        for name in list(hosts.ring.hosts):
            hosts.join(name)
        for name in list(hosts.left):
            hosts.leave(name)
        assert all(map(hosts.can_log_in, hosts.secrets.values()))
        assert not any(map(hosts.can_log_in, hosts.left.values()))
        assert {key for key in hosts.ring.fleet if key.startswith("blocked/")} == {f"blocked/10.0.0.{name[1:]}" for name in hosts.left}


def test_a_busy_ring_does_not_end_a_join(old: Hosts, monkeypatch: pytest.MonkeyPatch) -> None:
    connect, errors = access.connect, [Unreachable("Operation timed out")]

    def busy(*arguments: typing.Any) -> typing.Any:
        if errors:
            raise errors.pop()
        return connect(*arguments)

    monkeypatch.setattr(access, "connect", busy)
    monkeypatch.setattr(access, "admit", lambda config: main.COMMANDS["admit"](dataclasses.replace(config, timeout=600)))
    assert old.join("h1")
    assert (old.can_log_in(old.secrets["h1"]), errors) == (True, [])
