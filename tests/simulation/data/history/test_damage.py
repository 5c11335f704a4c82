# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The repository outside is read, and mended."""

from __future__ import annotations

from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import HistoryError
from simulator.fixtures.history import OUTSIDE, fleet_with_history, new_fleet, points, problems, restore, skip, stored

DAY_S = 86400


@pytest.fixture
def fleet():
    made = fleet_with_history(fleet=new_fleet(offsite=True))
    made.run(50)
    # As every hour.
    made["h1"].watcher.offsite.relist()
    made.run(25)
    return made


def ids(repository, why):
    return [ident for ident, (tags, _files) in repository.snapshots.items() if tags.get("why", "image") == why]


def said(fleet):
    return " ".join(problems(fleet))


def fire(fleet):
    return fleet["h3"].call("history.info")["at_risk"]


def tried_after(fleet, days):
    skip(fleet, days * DAY_S)
    for host in fleet.hosts.values():
        host.watcher.hurry("trials")
    fleet.run(60)
    return fleet["h1"].call("history.info")["applications"][0]["trial"]


def test_trials_take_turns_and_each_week_another_share_is_checked(fleet):
    trials = [tried_after(fleet, 8) for _week in range(3)]
    assert [(each["outcome"], each["place"]) for each in trials] == [("passed", each) for each in ("h2", "(offsite)", "h3")]
    assert (fleet.repositories[OUTSIDE].shares, problems(fleet)) == ([(1, 12), (2, 12), (3, 12)], [])


def test_a_trial_finds_a_damaged_image_that_docker_has_and_the_hosts_mend_it(fleet):
    tried_after(fleet, 2)
    outside = fleet.repositories[OUTSIDE]
    outside.damaged.update(ids(outside, "image"))
    assert "its image db:1" in tried_after(fleet, 8)["reason"]
    fleet.run_until(lambda: "is complete again" in said(fleet), 900)
    assert restore(fleet, asked="h2", is_trial=True).endswith("passed.")
    assert (len(ids(outside, "image")), outside.damaged) == (1, set())


@pytest.mark.parametrize("kind", ["append_only", "shared"])
def test_nothing_is_deleted_where_that_is_not_up_to_the_fleet(fleet, kind):
    outside = fleet.repositories[OUTSIDE]
    if kind == "shared":
        outside.snapshots["f" * 64] = ({}, {"laptop": "of a person"})
    else:
        fleet["h1"].offsite = replace(fleet["h1"].offsite, is_append_only=True)
        fleet["h1"].boot()
    before = set(outside.snapshots)
    outside.damaged.update(ids(outside, "hourly"))
    skip(fleet, 2 * DAY_S)
    assert ("is damaged: ciphertext" in said(fleet), "is damaged" in fire(fleet), outside.dropped) == (True, True, set())
    assert before <= set(outside.snapshots)
    # A person runs "restic repair packs".
    outside.dropped.update(outside.damaged)
    skip(fleet, 2 * DAY_S)
    fleet.run_until(lambda: "is complete again" in said(fleet))
    assert (outside.damaged, before <= set(outside.snapshots), "f" * 64 in outside.snapshots) == (set(), kind != "shared", kind == "shared")


def test_a_damaged_point_that_no_host_has_stays_and_is_named(fleet):
    outside = fleet.repositories[OUTSIDE]
    outside.snapshots["0" * 64] = (dict(outside.snapshots[ids(outside, "hourly")[0]][0], id="0badc0de", name="former"), {"rows": "old"})
    outside.damaged.add("0" * 64)
    skip(fleet, 2 * DAY_S)
    assert ("0badc0de cannot be restored from there" in said(fleet), "0" * 64 in outside.snapshots) == (True, True)


@pytest.mark.parametrize("why, lost", [("hourly", "all of shop"), pytest.param("image", "the images of shop", marks=pytest.mark.extended)])
def test_a_snapshot_that_leaves_the_listing_is_missed_and_sent_again(fleet, why, lost):
    assert fire(fleet).startswith("If all hosts burnt now, you would lose the changes to shop in the last ")
    outside = fleet.repositories[OUTSIDE]
    del outside.snapshots[ids(outside, why)[0]]
    fleet["h1"].restic.copy, copy = lambda *_given: None, fleet["h1"].restic.copy
    tasks = {name: fleet[name].replace_task("offsite", lambda: None) for name in ("h2", "h3")}
    fleet["h1"].boot()
    fleet.run_until(lambda: "has lost" in said(fleet), 60)
    assert lost in fire(fleet)
    fleet["h1"].restic.copy = copy
    for name, task in tasks.items():
        fleet[name].replace_task("offsite", task)
    fleet.run_until(lambda: "is complete again" in said(fleet))
    assert ("offsite" in points(fleet)[0]["places"], lost in fire(fleet), len(ids(stored(fleet["h2"]), why))) == (True, False, 1)


def test_append_only_is_tested_and_no_answer_changes_no_verdict(fleet):
    def locked(*_given):
        raise HistoryError("restic forget failed: repository is already locked")

    def verdict(seconds):
        skip(fleet, seconds)
        return "lets hosts delete" in said(fleet), "cannot be tested" in said(fleet)

    outside, host = fleet.repositories[OUTSIDE], fleet["h1"]
    outside.snapshots["f" * 64] = ({**host.watcher.offsite.repository.tags, "kind": "lineage", "lineage": "sealed"}, {})
    before = set(outside.snapshots)
    host.offsite = replace(host.offsite, is_append_only=True)
    host.boot()
    fleet.run_until(lambda: "lets hosts delete" in said(fleet), 120)
    host.restic.deletes, outside.is_append_only = locked, True
    assert [verdict(7200), verdict(DAY_S)] == [(True, False), (True, True)]
    del host.restic.deletes
    fleet.run_until(lambda: not problems(fleet), 300)
    outside.is_append_only = False
    assert [verdict(7200), verdict(DAY_S)] == [(False, False), (True, False)]
    assert before <= set(outside.snapshots)
