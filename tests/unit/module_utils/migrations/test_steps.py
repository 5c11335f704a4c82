# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The fleet is paused only at a moment without open work, and a person's pause stays."""

from types import SimpleNamespace

import pytest

from ansible_collections.ringfleet.core.plugins.module_utils.errors import ProtocolError, StateRefused, WatcherUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.migrations import steps
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.envelope import METHOD_NOT_FOUND

RESTORE = {"kind": "restore", "subject": "shop", "host": "h2"}


class Watcher:
    """``operations``: those of each answer, or its error. The last repeats."""

    def __init__(self, *operations, reason=""):
        self.operations, self.reasons = list(operations), [reason]

    def call(self, method, **params):
        if method == "fleet.pause":
            return self.reasons.append(params["reason"])
        if method != "operation.info":
            return {"pause": {"reason": self.reasons[-1]}, "moves": [{"name": "web"}]}
        found = self.operations.pop(0) if len(self.operations) > 1 else self.operations[0]
        if isinstance(found, Exception):
            raise found
        return {"operations": found, "is_complete": True}


@pytest.fixture(autouse=True)
def clock(monkeypatch):
    slept = []
    monkeypatch.setattr(steps, "time", SimpleNamespace(monotonic=lambda: sum(slept), sleep=slept.append))


def test_failovers_work_while_it_waits_also_for_work_that_begins_with_the_pause():
    watcher = Watcher([RESTORE], WatcherUnavailable("silent"), [], [RESTORE], [RESTORE], [])
    assert steps.pause(watcher, "root", [], 60)
    assert watcher.reasons == ["", steps.PAUSE, "", steps.PAUSE]
    assert (steps.resume(watcher), steps.resume(watcher), watcher.reasons[-1]) == (True, False, "")


@pytest.mark.parametrize(("found", "text"), [([RESTORE], "restore of shop"), (ProtocolError("No method", "", METHOD_NOT_FOUND), "move of web")])
def test_work_that_does_not_end_is_named_unless_it_waits_for_the_upgrade(found, text):
    watcher = Watcher(found)
    with pytest.raises(StateRefused, match=text):
        steps.pause(watcher, "root", [], 60)
    assert watcher.reasons == [""]
    assert steps.pause(watcher, "root", ["h2"], 60)


def test_the_pause_of_a_person_stays():
    watcher = Watcher([], reason="a new switch")
    assert (steps.pause(watcher, "root", [], 60), steps.resume(watcher), watcher.reasons) == (False, False, ["a new switch"])
