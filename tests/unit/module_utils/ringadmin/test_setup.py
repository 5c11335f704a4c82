# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The creation of a ring waits for all nodes, repeats what a busy ring refuses, and continues an interrupted run. Molecule tests it on a real ring."""

from __future__ import annotations

import contextlib
import pathlib
import types

import pytest
from cassandra import ReadTimeout

from ansible_collections.ringfleet.core.plugins.module_utils.ringadmin import setup, status
from ansible_collections.ringfleet.core.plugins.module_utils.ringadmin.config import Config, RingAdminError
from ansible_collections.ringfleet.core.plugins.module_utils.ringadmin.session import ADMIN, DEFAULT, Refused, Unreachable

CONFIG = Config("10.0.0.1", "a", "b", contact_points=("10.0.0.2", "10.0.0.3"), timeout=5)
UPDATED = {"changed": True, "repair": False, "more": False, "members": [], "factor": 3}


@pytest.fixture(autouse=True)
def _lock(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(setup, "LOCK", str(tmp_path / "lock"))


class NewRing:
    """Three nodes that become ready one query after the other. ``users``: who can log in."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, ready: int, users: set[str]) -> None:
        self.ready, self.users, self.created = ready, users, []
        for module in (setup, status):
            monkeypatch.setattr(module, "connect", self.connect)
            monkeypatch.setattr(module.time, "sleep", lambda seconds: None)
        monkeypatch.setattr(setup.replication, "create", lambda session, datacenter, nodes: self.created.append(nodes))
        monkeypatch.setattr(setup, "update", lambda config: dict(UPDATED))
        self.forgotten = []
        monkeypatch.setattr(setup.auth, "forget_default", lambda config: self.forgotten.append(config.address))

    @contextlib.contextmanager
    def connect(self, config: Config, user: str, password: str, address: str = ""):
        if user not in self.users:
            raise Refused(f"{user} is refused")
        yield types.SimpleNamespace(execute=lambda query: self.execute(query, address or config.address))

    def execute(self, query: str, address: str) -> object:
        if query == status.GOSSIP:
            self.ready += 1
            return [{"address": f"10.0.0.{number}", "status_with_port": "NORMAL,1"} for number in range(1, min(self.ready, 3) + 1)]
        if query.startswith("CREATE ROLE"):
            self.users = {ADMIN}
        return types.SimpleNamespace(one=lambda: {"host_id": f"id-{address}"})


def test_a_new_ring_is_set_up_once_all_nodes_are_up(monkeypatch: pytest.MonkeyPatch) -> None:
    ring = NewRing(monkeypatch, 0, {DEFAULT})
    answer = setup.create(CONFIG)
    assert (ring.created, answer["repair"], sorted(ring.forgotten)) == ([3], False, ["10.0.0.1", "10.0.0.2", "10.0.0.3"])
    assert answer["host_ids"] == {f"10.0.0.{number}": f"id-10.0.0.{number}" for number in (1, 2, 3)}


def test_a_second_run_creates_nothing_again_and_repairs_the_ring(monkeypatch: pytest.MonkeyPatch) -> None:
    ring = NewRing(monkeypatch, 3, {ADMIN})
    assert (setup.create(CONFIG)["repair"], ring.created) == (True, [])


def test_the_error_names_the_nodes_that_did_not_join(monkeypatch: pytest.MonkeyPatch) -> None:
    NewRing(monkeypatch, -1000, {DEFAULT})
    with pytest.raises(RingAdminError, match="not ready after 0 s: 10.0.0.1, 10.0.0.2, 10.0.0.3 did not join, as 10.0.0.1 sees it"):
        setup.create(Config("10.0.0.1", "a", "b", contact_points=("10.0.0.2", "10.0.0.3"), timeout=0))


def test_a_step_that_times_out_is_repeated(monkeypatch: pytest.MonkeyPatch) -> None:
    answers = [ReadTimeout("busy"), Unreachable("starting"), {"changed": False}]

    def ensure(config: Config) -> dict:
        answer = answers.pop(0)
        if isinstance(answer, Exception):
            raise answer
        return answer

    monkeypatch.setattr(setup.time, "sleep", lambda seconds: None)
    monkeypatch.setattr(setup.auth, "ensure", ensure)
    monkeypatch.setattr(setup.replication, "ensure", lambda config: dict(UPDATED, changed=False))
    monkeypatch.setattr(setup.schema, "ensure", lambda config: {"changed": False, "protocol": 7})
    assert (setup.update(CONFIG)["changed"], answers) == (False, [])


@pytest.mark.parametrize(("ring", "now", "message"), [
    ("ringfleet", 0, ""), ("other", 0, "belongs to the ring 'other', not to 'ringfleet'"), ("ringfleet", 9, "clock of this host differs by"),
])
def test_a_host_joins_only_its_own_ring_and_with_the_right_time(monkeypatch: pytest.MonkeyPatch, ring: str, now: float, message: str) -> None:
    def execute(query: str) -> object:
        if query == status.GOSSIP:
            return [{"address": "10.0.0.1", "status_with_port": "NORMAL,1"}]
        return types.SimpleNamespace(one=lambda: {"cluster_name": ring, "now": (status.time.time() + now) * 1000})

    monkeypatch.setattr(status, "connect", lambda *given: contextlib.nullcontext(types.SimpleNamespace(execute=execute)))
    if not message:
        assert status.find(CONFIG) == {"changed": False, "alive": ["10.0.0.2", "10.0.0.3"], "replaces": True}
        return
    with pytest.raises(RingAdminError, match=message):
        status.find(CONFIG)


def test_a_host_does_not_create_a_second_ring_while_no_member_answers(monkeypatch: pytest.MonkeyPatch) -> None:
    def unreachable(*given: object) -> None:
        raise Unreachable("the ring node 10.0.0.2 does not answer")

    monkeypatch.setattr(status, "connect", unreachable)
    with pytest.raises(RingAdminError, match="No member of the ring answers, and a new ring needs all hosts"):
        status.find(CONFIG)
