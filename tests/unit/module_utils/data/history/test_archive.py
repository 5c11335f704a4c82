# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Large listings of the repository outside, and the files of images."""

from __future__ import annotations

import io
import json
import tarfile

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history import archive, restic, retention
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.points import VERSION, Point, tags_of
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.saved_image import checked, missing_parts
from ansible_collections.ringfleet.core.plugins.module_utils.engine.history_label import UNCLEAR
from ansible_collections.ringfleet.core.plugins.module_utils.errors import HistoryError
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_host_files import FakeHostFiles
from simulator.fake_restic import FakeRestic, Stored

HOUR = 3600_000
NOW = 10_000 * HOUR


@pytest.mark.parametrize("policy", ["", "3 monthly", UNCLEAR])
def test_a_partial_listing_removes_what_a_whole_one_would(monkeypatch, policy):
    monkeypatch.setattr(archive, "SPARE", 20)
    points = [Point(f"{number:08x}", "shop", "hourly" if number % 10 else VERSION, 8 * number * HOUR, release=str(number // 10),
                    images=(f"image{number // 10}",), policy=policy) for number in range(400)]
    stored = Stored("password", {key: ({"fleet": "a", **(tags_of(each) if key == each.id else {"image": key})}, {})
                                 for each in points for key in (each.id, *each.images)})
    found = archive.Archive(FakeRestic(FakeHostFiles(VirtualClock(VirtualTime())), {"s3:x": stored}),
                            lambda: restic.Location("s3:x", "password", ""), "a", points[3].id.__eq__, lambda: NOW)
    found.refresh()
    assert (len(found.points()) < 100, len(found.points()) + found.unlisted, found.has(points[3].id)) == (True, 400, True)
    assert all(found.has(key) for each in found.points() for key in each.images)
    found.expire()
    expired = retention.expired(points, (), NOW)
    assert set(stored.snapshots) == {key for each in points if each.id not in expired for key in (each.id, *each.images)}


@pytest.mark.parametrize("count", [0, 1, 40])
def test_a_listing_is_read_in_parts_and_must_be_complete(count):
    items = [{"paths": ['}, {"ü' * 300 * number], "summary": {"n": number}} for number in range(count)]
    assert list(restic._items(io.StringIO(json.dumps(items) + "\n"))) == items
    with pytest.raises(HistoryError, match="incomplete"):
        list(restic._items(io.StringIO(json.dumps(items)[:-2])))


def test_a_layer_that_docker_has_left_out_is_noticed():
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w") as saved:
        for name, content in {"manifest.json": b'[{"Config": "c", "Layers": ["blobs/a", "blobs/b"]}]', "c": b"{}", "blobs/a": b"a"}.items():
            member = tarfile.TarInfo(name)
            member.size = len(content)
            saved.addfile(member, io.BytesIO(content))
    assert missing_parts(io.BytesIO(stream.getvalue())) == ["blobs/b"]
    with pytest.raises(HistoryError, match="left layers out"):
        list(checked([stream.getvalue()]))
    whole = [stream.getvalue().replace(b"blobs/b", b"blobs/a"), bytes(3 << 20)]
    assert list(checked(whole)) == whole
