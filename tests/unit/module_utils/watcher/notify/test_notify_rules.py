# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The keys of hosts before 1.13, the journal, and the limits of a message."""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems import kinds
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems.problem import Problem
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify import wording
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify.batching import Batch
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify.journal import MOST_WAITING, NotifyJournal, Message, ToldProblem
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify.shortening import shortened
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify.survey import FleetState
from hypothesis import given, settings
from hypothesis import strategies as st

KEYS = st.sampled_from("abc")
JOURNALS = st.builds(NotifyJournal, st.integers(0, 3), st.dictionaries(KEYS, st.builds(ToldProblem, KEYS, st.integers(0, 3), st.booleans())),
                     st.dictionaries(KEYS, st.just(1)),
                     st.dictionaries(KEYS, st.just(Message(1)) | st.builds(Message, st.just(1), st.just("title"), st.just("body"), st.just("info"),
                                                                           st.sets(KEYS).map(sorted).map(tuple))))


@settings(derandomize=True, max_examples=60, deadline=None)
@given(JOURNALS, JOURNALS, JOURNALS)
def test_the_order_of_merges_does_not_matter(one, two, three):
    assert one.merged(two).merged(three) == three.merged(one.merged(one)).merged(NotifyJournal.from_dict(two.to_dict()))


def test_the_journal_stays_small():
    now = 10 ** 10
    found = NotifyJournal(1, {"open": ToldProblem("", 5), "over": ToldProblem("", 5, False)}, {"old": 7, "new": now},
                          {"sent": Message(5), **{f"{each:03}": Message(now, body="waits") for each in range(100)}}).pruned(now)
    assert (list(found.problems), list(found.events), len(found.messages), "099" in found.messages) == (["open"], ["new"], MOST_WAITING, True)
    assert list(NotifyJournal(messages={str(each): Message(now, body="x" * 10000) for each in range(9)}).pruned(now).messages) == ["5", "6", "7", "8"]


def test_texts_of_applications_cannot_add_lines_or_reach_the_title():
    begun = {str(each): Problem(kinds.DISK_FULL, f"host h1: <b>{each}\nOVER: host h2: down\x1b[2J" + "x" * 5000, subject=str(each)) for each in range(600)}
    found = wording.message(Batch(begun, {}, {}), FleetState(begun), NotifyJournal(problems=dict.fromkeys(begun, ToldProblem("", 0))), "fleet", "h1", 0)
    assert (found.title, "\nOVER" in found.body, "\x1b" in found.body, len(found.body) < 11000) == ("fleet: 600 new problems", False, False, True)
    assert (found.body.count("PROBLEM: "), found.omitted, "\n... and 585 more lines.\nSeen by" in found.body) == (15, 585, True)


def test_an_sms_gets_the_first_line():
    assert shortened("h1 is down.\nPROBLEM: host h1: down\nSeen by h2.", lambda text: len(text) < 30)[0] == "h1 is down."
