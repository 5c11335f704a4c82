# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the module prune removes, also among forged snapshots."""

from __future__ import annotations

import random
from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history import arrivals, pruning, retention
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.points import REMOVAL, VERSION, Point, tags_of
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.restic import Location, Snapshot
from ansible_collections.ringfleet.core.plugins.module_utils.errors import HistoryError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.timestamps import day_of
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_host_files import FakeHostFiles
from simulator.fake_restic import FakeRestic, Stored

DAY = 86400_000
NOW, AGE = 20_000 * DAY, 30 * DAY
# The application "idle" has had no point for 100 days.
POINTS = [Point(f"{name}{day}", name, "hourly" if day % 8 else VERSION, NOW - (first - day) * DAY, release=str(day // 8), images=(f"{name}-{day // 8}",),
                policy="2 daily 2 monthly", needs_data=True) for name, first in (("shop", 96), ("idle", 196)) for day in range(0, 96, 2)]
REAL = [*(Snapshot(each.id, tags_of(each)) for each in POINTS), *(Snapshot(key, {"image": key}) for key in sorted({each.images[0] for each in POINTS}))]
FIRST = arrivals.Arrivals()
KNOWN = FIRST.after([each.id for each in REAL], NOW - DAY)


def plan(snapshots, before=FIRST, now=NOW):
    return pruning.plan_of(snapshots, before.after([each.id for each in snapshots], now), now, AGE)


def removed(snapshots, before=FIRST, now=NOW):
    found = plan(snapshots, before, now)
    return {each.id for each in (*found.points, *found.images) if pruning.line_of(each)}


def forged(seed):
    choose = random.Random(seed).choice
    for number in range(choose([3, 40])):
        like = choose(POINTS)
        yield Snapshot(f"forged{number}", tags_of(replace(
            like, id=choose([like.id, choose(POINTS).id, str(number)]), why=choose(["hourly", VERSION, REMOVAL]), images=choose([(), like.images]),
            taken_at=choose([0, like.taken_at + 1, NOW - AGE - 1, NOW, 10 ** 30]), policy=choose(["1 hourly", "1 monthly"]), sets_policy=choose([True, False]),
            release=choose([like.release, "other"]), step=choose([0, number]), branch=choose(["", "b"]), origin="continued")))
        yield Snapshot(f"image{number}", {"image": like.images[0]})


def test_only_expired_points_go_with_the_images_that_nothing_else_needs():
    gone = removed(REAL)
    assert {"shop2", "shop-0", "idle2"} <= gone
    assert gone & {each.id for each in POINTS} < retention.expired(POINTS, (), NOW)
    assert {each.id for each in REAL} - gone == {key for each in POINTS if each.id not in gone for key in (each.id, *each.images)}


@pytest.mark.parametrize("seed", range(15))
def test_the_guarantees_hold_among_forged_snapshots(seed):
    snapshots = [*REAL, *forged(seed)]
    gone = removed(snapshots)
    assert not gone & {"shop64", *(each.id for each in POINTS if each.taken_at >= NOW - AGE)}
    assert not gone & {each.images[0] for each in POINTS if each.id not in gone}
    assert not removed([each for each in snapshots if each.id not in gone])
    assert removed(snapshots, KNOWN) <= removed(REAL)


def test_a_backdated_point_is_named_and_counts_only_after_the_minimum_age():
    late = Snapshot("late", tags_of(replace(POINTS[-1], id="late", taken_at=POINTS[-1].taken_at + 1)))
    seen = KNOWN.after([each.id for each in (*REAL, late)], NOW)
    assert plan([*REAL, late], seen, NOW + DAY).suspicious == [late]
    assert [POINTS[-1].id in removed([*REAL, late], seen, NOW + AGE + more) for more in (0, 1)] == [False, True]


def test_a_point_does_not_expire_with_another_of_the_same_id():
    assert POINTS[-1].id not in removed([*REAL, Snapshot("twin", tags_of(replace(POINTS[-1], taken_at=0)))])


def test_a_young_point_keeps_its_old_version():
    young = Snapshot("young", tags_of(replace(POINTS[1], id="young", taken_at=NOW - 21 * DAY)))
    assert removed(REAL) - removed([*REAL, young]) == {"shop0", "shop-0"}


def test_lineages_young_images_and_unreadable_points_stay():
    others = [Snapshot("lineage", {"lineage": "sealed", "image": "a"}), Snapshot("probe", {"kind": "probe"}),
              Snapshot("early", {"image": "b"}, day=day_of(NOW - AGE)), Snapshot("unreadable", {**REAL[0].tags, "size": "9" * 5000})]
    assert removed([*REAL, *others]) == removed(REAL) - {"shop-0"}


def test_damage_prevents_it_and_a_point_that_arrives_meanwhile_keeps_its_image():
    stored = Stored("password", {each.id: ({"fleet": "a", **each.tags}, {}) for each in REAL}, {"shop94"})
    given = FakeRestic(FakeHostFiles(VirtualClock(VirtualTime())), {"s3:x": stored}), Location("s3:x", "password", ""), "a", plan(REAL), True
    with pytest.raises(HistoryError, match="is damaged"):
        pruning.carry_out(*given)
    assert len(stored.snapshots) == len(REAL)
    stored.damaged.clear()
    stored.snapshots["new"] = stored.snapshots["shop0"]
    pruning.carry_out(*given)
    assert {each.id for each in REAL} - set(stored.snapshots) == removed(REAL) - {"shop-0"}


def test_a_damaged_record_is_not_taken_for_a_missing_one(tmp_path):
    path = tmp_path / "folder" / "record"
    assert arrivals.load(str(path)) == FIRST
    arrivals.save(str(path), KNOWN)
    assert arrivals.load(str(path)) == KNOWN
    path.write_text("{}", encoding="utf-8")
    with pytest.raises(HistoryError, match="is damaged"):
        arrivals.load(str(path))


def test_a_first_listing_that_is_not_believed_removes_nothing():
    believed, doubted = (pruning.plan_of(REAL, FIRST.after([each.id for each in REAL], NOW, believes), NOW, 30 * DAY) for believes in (True, False))
    assert believed.points and doubted == pruning.Plan([], [], [])
