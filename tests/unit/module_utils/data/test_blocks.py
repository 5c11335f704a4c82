# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The arithmetic of changed blocks, against plain sets."""

from __future__ import annotations

import random

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.blocks import scrub
from ansible_collections.ringfleet.core.plugins.module_utils.data.blocks.chunks import CHUNK, Chunks
from ansible_collections.ringfleet.core.plugins.module_utils.data.blocks.events import Events
from ansible_collections.ringfleet.core.plugins.module_utils.data.blocks.extents import Extent, holes, remapped
from ansible_collections.ringfleet.core.plugins.module_utils.data.blocks.patch import PART, Note, outside
from ansible_collections.ringfleet.core.plugins.module_utils.data.blocks.patched import PatchedFiles
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError


def chunks_in(ranges):
    return {each for start, length in ranges for each in range(start // CHUNK, -(-(start + length) // CHUNK))}


@pytest.mark.parametrize("seed", range(5))
def test_no_change_is_forgotten_and_recent_ones_are_exact(seed):
    chance, size = random.Random(seed), 2000 * CHUNK - 7
    chunks, last = Chunks([], size), {}
    for number in range(1, 700):
        written = chance.randrange(size - 40_000), chance.randrange(1, 40_000)
        chunks.mark(*written)
        last.update(dict.fromkeys(chunks_in([written]), number))
        assert chunks.end_look() == number
        since = chance.randint(1, number)
        found, expected = chunks_in(chunks.since(since, size)), {each for each, at in last.items() if at > since}
        assert found == expected if number - since < 120 else expected <= found <= set(last)


@pytest.mark.parametrize(("now", "changed"), [
    ([Extent(0, 100, 4), Extent(4, 104, 6)], []), ([Extent(0, 100, 12)], [(10, 2)]), ([Extent(0, 100, 10), Extent(15, 0, 2)], [(15, 2)]),
    ([Extent(0, 100, 3), Extent(5, 105, 5)], [(3, 17)]), ([Extent(0, 100, 3), Extent(3, 50, 7)], [(3, 17)])],
    ids=["split", "grown", "new", "punched", "moved"])
def test_a_new_map_shows_changes(now, changed):
    new, gone = remapped([Extent(0, 100, 10)], now, 20)
    assert new + [(gone, 20 - gone)] * (gone < 20) == changed


def test_holes_end_with_the_file():
    assert holes([Extent(2, 0, 3), Extent(5, 9, 1), Extent(30, 20, 5)], 20) == [(0, 2), (6, 14)]


@pytest.mark.parametrize("seed", range(50))
def test_only_whole_chunks_in_holes_are_left_out(seed):
    chance = random.Random(seed)

    def ranges(unit):
        edges = sorted(chance.sample(range(40 * CHUNK // unit), 12))
        return [(start * unit, (end - start) * unit) for start, end in zip(edges[::2], edges[1::2], strict=True)]

    wanted, empty = ranges(CHUNK), ranges(4096)
    assert chunks_in(outside(wanted, empty)) == {each for each in chunks_in(wanted) if not any(
        start <= each * CHUNK <= start + length - CHUNK for start, length in empty)}


@pytest.mark.parametrize("period_s", [10, 900, 15_000, 50_000, 200_000])
@pytest.mark.parametrize("cursor", [0, 37 * CHUNK])
@pytest.mark.parametrize("size", [PART // 2 + 5, 3 * PART, 100 * PART + 5])
def test_the_scrub_compares_everything_in_about_a_day_and_then_rests(period_s, cursor, size):
    note, seen, now = Note("a", 1, size, 0, 0, 0, 0, size, cursor), set(), 0
    while now < 1.1 * 86400 + period_s:
        now += period_s
        ranges, note = scrub.due(note, now)
        assert all(start % CHUNK == 0 and start + length <= size for start, length in ranges)
        seen |= chunks_in(ranges)
    assert seen == chunks_in([(0, size)])
    assert scrub.due(note, now + 86400) == ([], note)


def test_the_end_of_a_split_write_stands_for_all_of_it():
    events, whole = Events(100, True), {(0, 64 * 512)}
    assert events.add(b"block_bio_queue: 253,0 WS 100 + 64 [mariadbd]\nblock_bio_comp", 0) == events.under_way() == whole
    assert events.add(b"lete: 253,0 WS 156 + 8 [0]\n", 1) == whole and not events.under_way()
    events.add(b"block_bio_queue: 253,0 WS 100 + 64 [mariadbd]\n", 2)
    assert events.add(b"", 31) == set() and events.under_way() == whole
    assert events.add(b"", 33) == events.under_way() == set()


def test_a_patch_stays_in_its_folder(tmp_path):
    with pytest.raises(FilesError, match="must be below"):
        PatchedFiles().answer(str(tmp_path), {"verb": "adopt", "names": ["../other"], "notes": [{}]}, b"")
