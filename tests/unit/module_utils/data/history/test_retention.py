# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which points stay."""

from __future__ import annotations

import random
from collections import Counter
from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history import retention
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.points import (
    BEFORE_DEPLOYMENT,
    BEFORE_RUN,
    CONTINUED,
    FRESH,
    HEALTHY,
    LAST_COPY,
    MANUAL,
    NEVER_HEALTHY,
    PERIODIC,
    RECOVERED,
    REMOVAL,
    VERSION,
    Point,
    point_in,
    tags_of,
)
from ansible_collections.ringfleet.core.plugins.module_utils.engine.history_label import UNCLEAR, rule_of
from ansible_collections.ringfleet.core.plugins.module_utils.names import USER_LABELS

HOUR, DAY = 3600_000, 86400_000
# A Sunday, at 23:30.
NOW = 20002 * DAY + DAY - HOUR // 2


def point(age, why=PERIODIC, release="a", name="shop", policy="24 hourly 7 daily 4 weekly"):
    return Point(f"{name} {why} {age}", name, why, NOW - age, release=release, policy=policy)


def test_by_default_a_day_a_week_and_a_month_stay():
    points = [point(hours * HOUR) for hours in range(24 * 60)]
    kept = retention.wanted(points, NOW)
    days = [(NOW - each.taken_at) // DAY for each in points if each.id in kept]
    assert (Counter(days)[0], days[24:30], len(days)) == (24, [1, 2, 3, 4, 5, 6], 33)


@pytest.mark.parametrize("now, days", [(NOW, [0, 13]), (NOW + 999 * DAY, [0, 13]), (NOW - 999 * DAY, [0, 13, 15])])
def test_points_before_a_change_stay_for_14_days_whatever_the_clock_says(now, days):
    points = [point(0), point(13 * DAY, BEFORE_DEPLOYMENT), point(15 * DAY, MANUAL)]
    assert [(NOW - each.taken_at) // DAY for each in points if each.id in retention.wanted(points, now)] == days


@pytest.mark.parametrize("why", [MANUAL, BEFORE_DEPLOYMENT, LAST_COPY])
def test_the_only_point_of_some_data_stays_as_long_as_an_hourly_one_would(why):
    only, later = replace(point(21 * DAY, why), generation=2), [replace(point(days * DAY), generation=100 - days) for days in range(60)]
    assert retention.expired([only, *later[:2]], (), NOW) == set()
    assert only.id in retention.expired([only, replace(point(21 * DAY), generation=2), *later[:2]], (), NOW)
    oldest = replace(point(99 * DAY, why), generation=1)
    assert oldest.id in retention.expired([oldest, *later], (), NOW)


def test_the_former_version_stays_however_old_it_is():
    points = [point(days * DAY, VERSION, release) for days, release in ((400, "a"), (300, "b"), (200, "c"))] + [point(0, release="c")]
    assert retention.expired(points, (), NOW) == {points[0].id}


def test_a_former_backup_host_keeps_only_its_last_point():
    own, others = [point(days * DAY) for days in (100, 101, 102)], [point(hours * HOUR) for hours in range(24 * 30)]
    assert (retention.expired(own, (), NOW), retention.expired(own, others, NOW)) == (set(), {own[1].id, own[2].id})


def test_a_policy_of_a_newer_version_keeps_everything():
    points = [point(hours * HOUR, policy="9 quarterly") for hours in range(99)]
    assert retention.expired(points, (), NOW) == set()


@pytest.mark.parametrize("seed", range(20))
def test_nothing_removes_the_last_point_with_data(seed):
    chance = random.Random(seed)
    points = [point(age * HOUR, chance.choice([PERIODIC, PERIODIC, MANUAL, VERSION, REMOVAL]), chance.choice("ab"), chance.choice(["shop", "wiki"]),
                    chance.choice(["1 hourly", "off", "2 weekly"])) for age in chance.sample(range(9000), 40)]
    own, others = points[:20], points[20:]
    last = {max((each for each in own if each.name == name and each.has_data), key=lambda each: each.taken_at).id
            for name in {each.name for each in own if each.has_data}}
    assert last.isdisjoint(retention.expired(own, others, NOW + chance.randrange(-999, 999) * DAY) | retention.evicted(own, {}, 1))


def test_tags_have_the_whole_point():
    found = Point("9d41c07e", "shop", MANUAL, NOW, "h1", "a", "db:1, web:2", ("k1", "k2"), 5, "1 daily", True)
    assert (point_in({**tags_of(found), "newer": "x"}), point_in({"image": "k1"})) == (found, None)


def test_the_tags_of_an_older_version_are_a_point():
    tags = {"id": "shop hourly 0", "name": "shop", "why": "hourly", "taken_at": str(NOW), "host": "", "release": "a", "version": "", "images": "",
            "size": "0", "policy": "24 hourly 7 daily 4 weekly", "needs_data": "False"}
    assert point_in(tags) == point(0)


@pytest.mark.parametrize("containers", [
    [{"ringfleet.history": "18 montly"}], [{"ringfleet.histroy": "18 monthly"}], [{"ringflet.history": "18 monthly"}],
    [{"ringfleet.history: 18 monthly": ""}], [{"ringfleet.history": "1 hourly"}, {"ringfleet.history": "18 monthly"}]])
def test_an_unclear_rule_keeps_everything_also_after_a_restore(containers):
    points = [point(hours * HOUR, policy=rule_of(containers)) for hours in range(1, 99)]
    assert retention.expired(points, (), NOW) == retention.expired([*points, point(0)], (), NOW) == set()


def test_other_labels_are_no_typing_errors():
    assert rule_of([dict.fromkeys(USER_LABELS, "")]) == ""


def test_a_rule_outlives_its_points_in_each_repository():
    points, version = [point(999 * DAY, policy="3 monthly")], point(998 * DAY, VERSION, policy="3 monthly")
    for days in range(400, -1, -1):
        points.append(point(days * DAY, policy="1 hourly"))
        gone = retention.expired(points, [version] * (days > 200), NOW)
        points = [each for each in points if each.id not in gone]
    assert [(NOW - each.taken_at) // DAY for each in points] == [999, 36, 6, 0]


def test_a_typing_error_that_fills_the_repository_does_not_cost_the_oldest_points():
    old = [point(months * 31 * DAY, policy="12 monthly") for months in range(1, 9)]
    new = [point(hours * HOUR, policy=UNCLEAR) for hours in range(99)]
    assert retention.evicted(old + new, {each.id: 1 for each in old + new}, 50) < {each.id for each in new}


@pytest.mark.parametrize("why", [PERIODIC, MANUAL])
def test_expired_points_that_pile_up_while_a_host_is_down_make_room_first(why):
    monthly = [point(months * 31 * DAY, policy="12 monthly") for months in range(9)]
    piled = [point(31 * DAY + hours * HOUR, why, policy="12 monthly") for hours in range(1, 9)]
    assert retention.evicted(monthly + piled, {each.id: 1 for each in monthly + piled}, 5) < {each.id for each in piled}


def on_branch(branch, points, **fields):
    return [replace(each, branch=branch, step=number, **fields) for number, each in enumerate(points, 1)]


@pytest.mark.parametrize("origin", [FRESH, RECOVERED, CONTINUED])
def test_neither_an_empty_database_nor_a_trial_displaces_real_points(origin):
    real = on_branch("a", [point(hours * HOUR, policy="2 hourly") for hours in (9, 8)])
    other = on_branch("b", [point(hours * HOUR, policy="2 hourly") for hours in (2, 1)], origin=origin, parent="a")
    assert retention.expired(real + other, (), NOW) == {each.id for each in real if origin == CONTINUED}


@pytest.mark.parametrize("wrong", [400 * DAY, -400 * DAY])
@pytest.mark.parametrize("why", [PERIODIC, MANUAL])
def test_a_wrong_clock_costs_no_point(wrong, why):
    points = on_branch("a", [point(age, why if age == wrong else PERIODIC, policy="3 daily") for age in (2 * DAY, DAY, wrong, HOUR, 0)])
    assert retention.expired(points, (), NOW) == {points[3].id}


def test_the_last_healthy_version_stays_however_many_have_failed():
    points = [replace(each, deployment=each.step, health=HEALTHY if each.step <= 2 else NEVER_HEALTHY)
              for each in on_branch("a", [point(days * DAY, VERSION, str(days)) for days in (500, 400, 300, 200, 100)])]
    assert retention.expired(points, (), NOW) == {points[0].id}


@pytest.mark.parametrize("age, deployed_after, stays", [(DAY // 2, DAY // 4, True), (3 * DAY, HOUR // 2, True), (3 * DAY, 2 * HOUR, False)])
def test_the_point_before_a_run_stays_long_only_if_a_deployment_has_followed(age, deployed_after, stays):
    run = replace(point(age, BEFORE_RUN), ran_at=NOW - age, deployment=1)
    later = [replace(point(age - deployed_after, VERSION, "b"), deployment=2), replace(point(0, release="b"), deployment=2)]
    assert (run.id in retention.wanted([run, replace(point(age - 1), deployment=1), *later], NOW)) == stays
