# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The reasons and the order of a recovery."""

from __future__ import annotations

import itertools
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import HistoryError
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import recovery

ABSENT = {"name": "shop", "exists": False, "is_removed": False, "can_be_restored": True, "doubt": ""}


@pytest.mark.parametrize("state, named, outcome, words", [
    ({"is_removed": True}, [], "left out", "had been removed"), ({}, ["wiki"], "left out", "not named"),
    ({"exists": True}, [], "present", "restore shop --to"), ({"exists": True, "doubt": "It began empty."}, ["shop"], "in doubt", "It began empty.")])
def test_each_exception_has_its_own_reason(state, named, outcome, words):
    found = recovery.exception_of({**ABSENT, **state}, named)
    assert (found.outcome, words in found.reason) == (outcome, True)


def test_a_removed_application_returns_if_it_is_named():
    assert recovery.exception_of({**ABSENT, "is_removed": True}, ["shop"]) is None


def test_applications_that_need_a_later_one_end_as_restored(monkeypatch):
    """agent cannot be created without db, api is unhealthy without it, and piped is deployed meanwhile."""
    present = {"piped"}

    def plan(_client, name, _check, to):
        if name == "forked":
            raise HistoryError(f"Two points could be {to}")
        return {"name": name, "host": "h1", "former_host": "h1", "version": "", "point": {"id": "1"}}

    def restore(_client, found, check):
        if not check and (found["name"] != "agent" or "db" in present):
            present.add(found["name"])
        return {"outcome": "done" if "db" in present else "failed", "message": ""}

    def call(method, name, **_more):
        if method == "history.find_host":
            return ""
        return {"applications": [{"exists": name in present}]} if method == "history.info" else [name] * (name == "broken")

    monkeypatch.setattr(recovery, "history", Mock(patient=lambda client: client, plan=plan, restore=restore, effects=lambda _plan: []))
    monkeypatch.setattr(recovery, "time", Mock(monotonic=itertools.count().__next__))
    wanted = {"agent": "restored", "api": "restored", "broken": "unhealthy", "db": "restored", "forked": "failed", "piped": "in doubt"}
    found = recovery.Recovery(Mock(call=call), "latest", False).run([dict(ABSENT, name=name) for name in wanted], ())
    assert ({each.name: each.outcome for each in found}, "Two points" in found[4].reason) == (wanted, True)
