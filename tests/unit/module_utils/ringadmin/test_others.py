# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A ring node is restarted only while all other nodes are up."""

from __future__ import annotations

import contextlib
import types

import pytest
from cassandra import ConsistencyLevel, Unavailable

from ansible_collections.ringfleet.core.plugins.module_utils.ringadmin import others
from ansible_collections.ringfleet.core.plugins.module_utils.ringadmin.config import Config, RingAdminError
from ansible_collections.ringfleet.core.plugins.module_utils.ringadmin.session import Refused, Unreachable

ME, A, B = "10.0.0.1", "10.0.0.2", "10.0.0.3"
CONFIG = Config(ME, "secret", "secret", timeout=0.0)


@pytest.fixture
def ring(monkeypatch):
    """``down``: addresses that do not answer; ``split``: those that take another node for dead; ``asked``: every address that was connected to, in order."""
    asked, down, split = [], set(), set()

    @contextlib.contextmanager
    def connect(config, _user, _password, address=None):
        address = address or config.address
        asked.append(address)
        if address in down:
            raise Unreachable("timed out")

        def execute(query):
            if address in split and getattr(query, "consistency_level", None) == ConsistencyLevel.ALL:
                raise Unavailable("Cannot achieve consistency level ALL")
            return [{"peer": A}, {"peer": B}]

        yield types.SimpleNamespace(execute=execute)

    monkeypatch.setattr(others, "connect", connect)
    monkeypatch.setattr(others, "POLL_S", 0.0)
    return types.SimpleNamespace(down=down, asked=asked, split=split)


def test_every_other_node_is_checked(ring) -> None:
    assert others.ensure_up(CONFIG) == {"changed": False}
    assert sorted(ring.asked) == [ME, A, B]


def test_a_node_that_is_down_prevents_the_restart_and_the_error_names_the_remedy(ring) -> None:
    ring.down.add(B)
    with pytest.raises(RingAdminError, match=r"not restarted while other nodes are down.*10\.0\.0\.3: timed out.*playbook exit"):
        others.ensure_up(CONFIG)


def test_nodes_that_take_each_other_for_dead_prevent_the_restart(ring) -> None:
    ring.split.add(B)
    with pytest.raises(RingAdminError, match=r"10\.0\.0\.3: it does not reach all other nodes"):
        others.ensure_up(CONFIG)


def test_a_node_that_comes_back_before_the_timeout_is_waited_for(ring, monkeypatch) -> None:
    ring.down.add(B)
    monkeypatch.setattr(others.time, "sleep", lambda _seconds: ring.down.clear())
    assert others.ensure_up(Config(ME, "secret", "secret", timeout=60.0)) == {"changed": False}
    assert ring.asked.count(B) == 2


def test_a_node_that_is_itself_down_may_be_started(ring) -> None:
    ring.down.update((ME, B))
    assert others.ensure_up(CONFIG) == {"changed": False}
    assert ring.asked == [ME]


def test_a_node_that_answers_but_refuses_logins_is_not_restarted(monkeypatch) -> None:
    def connect(*_given):
        raise Refused("Unable to perform authentication: Cannot achieve consistency level QUORUM")

    monkeypatch.setattr(others, "connect", connect)
    with pytest.raises(RingAdminError, match=r"10\.0\.0\.1: Unable to perform authentication"):
        others.ensure_up(CONFIG)


@pytest.mark.parametrize(("split", "down", "restarts"), [((), (), False), ((ME,), (), True), ((B,), (), True), ((ME, A), (B,), False)])
def test_a_split_asks_for_a_second_restart_only_while_all_nodes_run(ring, split, down, restarts) -> None:
    ring.split.update(split)
    ring.down.update(down)
    assert others.stays_split(CONFIG) == {"changed": False, "split": restarts}


def test_a_split_that_the_watchers_end_needs_no_second_restart(ring, monkeypatch) -> None:
    ring.split.add(ME)
    monkeypatch.setattr(others.time, "sleep", lambda _seconds: ring.split.clear())
    assert not others.stays_split(Config(ME, "secret", "secret", timeout=60.0))["split"]
