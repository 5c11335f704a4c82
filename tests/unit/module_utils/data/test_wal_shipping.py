# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Races and crashes between the files of a database and the disk of a backup host, and what is deleted there."""

from __future__ import annotations

import copy
import threading
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.streams import Span, Stream, continuation
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal import tail
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.database import Database, Folder, run_in
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.layout import HEADER, PAGE
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.retention import Segment, to_delete
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.shipper import Shipper, Source
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.stored import Note, StoredLogs
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_disk import FakeDisk
from simulator.fake_host_files import FakeHostFiles
from simulator.fake_postgres import SEGMENT, FakePostgres, rows_in

STREAM = Stream('a', timeline=1, segment_size=SEGMENT, position=SEGMENT + PAGE, at=5)
ROWS = [str(each) for each in range(20)]


class Pair:
    """A database and its backup host."""

    def __init__(self):
        self.time = VirtualTime()
        self.clock = VirtualClock(self.time)
        self.host_files = FakeHostFiles(self.clock)
        self.disk, self.server = FakeDisk(self.host_files), FakePostgres(self, '/pg')
        self.server.start()
        data = Folder(self.disk, '/pg', '')
        self.source = Source('db', Database(STREAM, data, Folder(self.disk, '/pg', 'pg_wal'), run_in(data)), 60, 0)
        self.boot()
        self.ship()

    def boot(self):
        self.stored = StoredLogs(clock=self.clock, disk=self.disk, engine=SimpleNamespace(about=lambda: {'root': '/d'}), host='h2', lock=threading.Lock(),
                                 owner_of=lambda _name: 'h1', records=self.host_files, spare=lambda: 1)

    def ask(self, request, data=b''):
        return self.stored.answer('h1', request, data)

    def ship(self):
        """Returns the stored rows."""
        for _round in range(4):
            self.time.pass_(3)
            Shipper('h2', self, self.clock).run([self.source])
        return rows_in(self.host_files, self.host_files.children(self.stored.root + '/db')[0])


def test_the_log_of_a_second_start_with_the_same_lock_file_is_not_shipped():
    pair = Pair()
    pair.server.commit('first run')
    assert pair.ship() == ['first run']
    pair.host_files.write('/pg/postmaster.opts', 'postgres\n')
    pair.server.commit('second run')
    assert pair.ship() == ['first run']


@pytest.mark.parametrize(('starts_again', 'shipped'), [(False, ['row']), (True, [])])
def test_after_a_shutdown_only_the_log_of_the_same_run_is_shipped(starts_again, shipped):
    pair = Pair()
    if starts_again:
        pair.server.start()
    pair.server.commit('row')
    pair.server.stop()
    Shipper('h2', pair, pair.clock).run([pair.source])
    assert pair.ship() == shipped


def test_a_watched_log_is_read_when_it_is_written_and_confirmed_when_it_is_idle():
    pair, calls = Pair(), []

    def wait(limit_s):
        calls.append(limit_s)
        pair.server.commit(f'row {len(calls)}')

    pair.disk.watch = lambda _folders: SimpleNamespace(is_watching=True, wait=wait, close=lambda: calls.append('closed'))
    shipper = Shipper('h2', pair, pair.clock)
    pair.server.commit('before the watch')
    assert (shipper.run([pair.source]), calls) == (0.02, [])
    pair.time.pass_(0.25)
    assert (shipper.run([pair.source]), calls) == (0.02, [pytest.approx(0.15)])
    assert rows_in(pair.host_files, pair.host_files.children(pair.stored.root + '/db')[0]) == ['before the watch', 'row 1']
    pair.source.flaw = 'diverged'
    assert (shipper.run([pair.source]), calls[1:]) == (0.1, ['closed'])


def test_a_small_correction_of_the_clock_only_delays_the_log():
    pair = Pair()
    shipper = Shipper('h2', pair, pair.clock)
    pair.server.commit('first')
    shipper.run([pair.source])
    pair.clock.jump(-50)
    pair.server.commit('second')
    shipper.run([pair.source])
    assert (pair.ship(), pair.source.flaw) == (['first', 'second'], '')


def test_a_clock_that_is_set_back_ends_the_stream_to_a_dead_host():
    pair = Pair()
    pair.source.progress['h2'].note = None
    pair.clock.jump(-3600_000)
    Shipper('h2', SimpleNamespace(ask=Mock(side_effect=FilesError('no answer'))), pair.clock).run([pair.source])
    assert 'set back' in pair.source.flaw


def test_a_log_that_cannot_be_watched_is_read_ten_times_a_second():
    pair = Pair()
    shipper = Shipper('h2', pair, pair.clock)
    assert [shipper.run([pair.source]) for _round in range(2)] == [0.1, 0.1]


def test_a_page_that_is_read_while_it_is_written_is_not_final():
    pair = Pair()
    pair.server.commit(*ROWS[:6])
    read = pair.disk.read

    def torn(*arguments):
        found = read(*arguments)
        if len(found) > PAGE:
            pair.disk.read = read
            return found[:100] + b'?' * (PAGE - 100) + found[PAGE:]
        return found

    pair.disk.read = torn
    assert pair.ship() == ROWS[:6]


def test_a_page_beyond_the_end_of_the_log_is_ignored():
    pair = Pair()
    pair.disk.write('/pg/pg_wal/' + STREAM.segment_name(SEGMENT), PAGE, HEADER.pack(0, 1, SEGMENT + PAGE, 0))
    assert tail.end_of_log(pair.source.database) == SEGMENT + PAGE


@pytest.mark.parametrize('failing', range(2))
def test_a_backup_host_continues_after_a_crash_at_any_write(failing):
    pair = Pair()
    write, numbers = pair.disk.write, iter(range(99))

    def crashing(*arguments):
        write(*arguments)
        if next(numbers) == failing:
            raise FilesError('crash')

    pair.disk.write = crashing
    pair.server.commit(*ROWS)
    assert pair.ship() == ROWS and not pair.source.flaw


def test_only_flushed_pages_count_after_a_crash_and_no_reply_waits_for_the_disk():
    pair = Pair()
    pair.stored.flush()
    flushed, synced = pair.stored.spans('db'), []
    pair.disk.sync = synced.append
    pair.server.commit(*ROWS)
    assert pair.ship() == ROWS and not synced
    pair.boot()
    assert pair.stored.spans('db') == flushed
    pair.ship()
    pair.stored.flush()
    pair.boot()
    assert synced and pair.stored.spans('db')[0].end == tail.end_of_log(pair.source.database)


def test_a_refused_database_does_not_delay_the_next():
    pair = Pair()
    pair.time.pass_(1)
    refused = Source('no name', pair.source.database, 60, 0)
    Shipper('h2', pair, pair.clock).run([refused, pair.source])
    assert refused.progress['h2'].error and pair.source.progress['h2'].complete_at == pair.clock.wall()


def test_a_host_that_returns_from_a_snapshot_does_not_overwrite_the_log():
    pair = Pair()
    memory, files = copy.deepcopy(pair.source.progress), {path: text for path, text in pair.host_files.content.items() if path.startswith('/pg/')}
    pair.server.commit('first')
    pair.ship()
    pair.source.progress = memory
    pair.host_files.content.update(files)
    pair.server.commit('other')
    assert pair.ship() == ['first'] and 'set back' in pair.source.flaw


@pytest.mark.parametrize('ranges, ends', [([(1, 3), (2, 5)], [3, 5]), ([(1, 3), (3, 5)], [3]), ([(2, 5)], []), ([(1, 2), (0, 4)], [4])])
def test_only_spans_that_overlap_are_joined(ranges, ends):
    spans = [Span('h2', 'a', first * SEGMENT, end * SEGMENT, 9) for first, end in ranges] + [Span('h2', 'other', 0, 9 * SEGMENT, 9)]
    assert [each.end // SEGMENT for each in continuation(STREAM, spans)] == ends


@pytest.mark.parametrize('hours, room, lacking, is_replaceable, count', [
    ((26, 24, 1), 30, 0, True, 1), ((99, 99, 99), 30, 0, True, 2), ((1, 99, 1), 30, 0, True, 0), ((3, 2, 1), 20, 0, True, 1), ((3, 2, 1), 0, 20, True, 2),
    ((3, 2, 1), 0, 25, True, 3), ((3, 2, 1), 0, 25, False, 2), ((3, 2, 1), 0, 31, True, 2)])
def test_a_needed_segment_is_deleted_only_if_that_saves_the_disk_and_loses_nothing(hours, room, lacking, is_replaceable, count):
    now = 10 ** 12
    segments = [Segment('db/a/%d' % number, Note(end=10, stored_at=now - age * 3600_000, keep_s=86400), number == 2, is_replaceable, 10)
                for number, age in enumerate(hours)]
    assert to_delete(segments, now, room, lacking) == segments[:count]
