# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which points are the bases of exact restores, and what the ledger says about a replay."""

from __future__ import annotations

from dataclasses import replace
from datetime import UTC

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.streams import Span, Stream
from ansible_collections.ringfleet.core.plugins.module_utils.data.entries import Entry, Replay
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.points import Point, is_due, point_in, streams_text, tags_of
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.retention import evicted, wanted
from ansible_collections.ringfleet.core.plugins.module_utils.errors import HistoryError
from ansible_collections.ringfleet.core.plugins.module_utils.runner.restore.exact import choose, ranges

MINUTE = 60_000


def point(minute, stream="a"):
    """Its log has a segment for each minute."""
    streams = [Stream(stream, segment_size=100, position=minute * 100 + 1, at=minute * MINUTE)]
    return Point(f"at {minute}", "shop", taken_at=minute * MINUTE, policy="1 hourly", streams=streams_text(streams), log_keep_s=900)


def span(first, last, stream="a"):
    return Span("h2", stream, first * 100, last * 100, last * MINUTE)


POINTS, SPANS = [point(1), point(10), point(20), point(40, "b")], [span(5, 30), span(39, 50, "b")]


def test_a_range_begins_with_a_point_whose_log_is_still_there():
    assert ranges(POINTS, SPANS) == [(10 * MINUTE, 30 * MINUTE), (40 * MINUTE, 50 * MINUTE)]


@pytest.mark.parametrize(("to", "base", "until"), [
    ("00:10:00", 10, 10 * MINUTE + 999), ("00:19:59", 10, 20 * MINUTE - 1), ("00:30:00", 20, 30 * MINUTE), ("latest", 40, 50 * MINUTE)])
def test_the_newest_point_before_a_time_is_its_base(to, base, until):
    found, at = choose("shop", POINTS, SPANS, to, 60 * MINUTE, UTC)
    assert (found.id, at) == (f"at {base}", until)


@pytest.mark.parametrize(("to", "spans", "cause"), [
    ("00:09:59", SPANS, "begins at .* 00:10:00"), ("00:30:01", SPANS, "gap between .* 00:30:00 UTC and .* 00:40:00"),
    ("00:50:01", SPANS, "ends at .* 00:50:00"),
    ("9d41c07e", SPANS, "needs a time"), ("copy", SPANS, "needs a time"), ("latest", [], "needs the label")])
def test_other_requests_are_refused(to, spans, cause):
    with pytest.raises(HistoryError, match=cause):
        choose("shop", POINTS, spans, to, 60 * MINUTE, UTC)


@pytest.mark.parametrize(("stream", "spans", "expected"), [
    ("a", [span(5, 30)], False), ("b", [], True), ("a", [span(5, 12), span(19, 30)], True), ("a", [span(19, 30)], False)])
def test_a_new_stream_or_a_gap_gets_a_point_within_the_hour(stream, spans, expected):
    assert is_due(point(20, stream), [point(10)], 30 * MINUTE, spans) is expected


def test_bases_stay_as_long_as_their_log():
    assert wanted([point_in(tags_of(each)) for each in POINTS], 40 * MINUTE) == {"at 20", "at 40"}


@pytest.mark.parametrize("log_keep_s", [0, 7 * 86400])
def test_bases_do_not_displace_old_points_from_a_full_repository(log_keep_s):
    points = [replace(point(days * 1440), policy="2 monthly", log_keep_s=log_keep_s) for days in (1, 40, 41)]
    assert evicted(points, {each.id: 1 for each in points}, 1) == {points[1].id}


def test_a_replay_does_not_hide_an_earlier_loss_on_that_host():
    replays = {"h1": Replay(copied_at=20, reached_at=30).to_dict()}
    assert [Entry(forks={"h1": at}, replays=replays).replayed_to("h1") for at in (10, 20)] == [10, 30]
