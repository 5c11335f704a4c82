# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Archives of configuration, placeholders, and what is kept of a writable layer."""

from __future__ import annotations

import hashlib
import os
import stat

import time
import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files import archive
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.data_files import DataFiles
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.databases import SQLITE, database_in, has_database
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.moved_note import LONGEST, digest, note


def test_an_archive_has_only_the_named_paths_and_no_pipes(tmp_path):
    for name in ('conf', 'conf/sub', 'conf2'):
        (tmp_path / name).mkdir()
    (tmp_path / 'conf' / 'unnamed').touch()
    os.mkfifo(tmp_path / 'conf' / 'pipe')
    packed = archive.pack(str(tmp_path / each) for each in ('conf2', 'conf/pipe', 'conf/sub', 'conf'))
    with archive.opened(packed) as members:
        assert [os.path.relpath('/' + each.name, tmp_path) for each in members] == ['conf', 'conf/sub', 'conf2']
    assert archive.roots(packed) == [str(tmp_path / 'conf'), str(tmp_path / 'conf2')]


@pytest.mark.parametrize('size', [0, LONGEST - 1, LONGEST, LONGEST + 1, 3 << 19])
def test_files_and_links_have_the_same_digests_in_an_archive_and_on_the_disk(tmp_path, size):
    file, hard, symbolic = paths = [tmp_path / each for each in ('file', 'hard', 'symbolic')]
    file.write_bytes(b'x' * size)
    os.link(file, hard)
    symbolic.symlink_to('file')
    found = archive.digests(archive.pack(map(str, [tmp_path, *paths])))
    assert found == {str(each): archive.digest_of(str(each)) for each in paths}
    assert found[str(file)] == found[str(hard)] == hashlib.sha256(b'x' * size).hexdigest() != found[str(symbolic)]


@pytest.mark.parametrize('size, is_placeholder', [(1999, True), (2000, False)])
def test_a_long_file_is_content_even_if_it_ends_like_a_placeholder(tmp_path, size, is_placeholder):
    text = note('x' * (size - len(note(''))))
    (tmp_path / 'uploads').write_text(text)
    assert archive.digest_of(str(tmp_path / 'uploads')) == digest(text.encode())
    assert (digest(text.encode()) == '') == is_placeholder


def test_a_large_file_is_not_read_as_text(tmp_path):
    for size in (LONGEST, LONGEST + 1):
        (tmp_path / str(size)).write_text('x' * size)
    assert [len(DataFiles.read_text(str(tmp_path / str(size)))) for size in (LONGEST, LONGEST + 1)] == [LONGEST, 0]


def test_everybody_can_read_a_placeholder(tmp_path):
    before = os.umask(0o077)
    try:
        DataFiles.write_new(str(tmp_path / 'uploads'), note('shop has moved'))
    finally:
        os.umask(before)
    assert stat.filemode((tmp_path / 'uploads').stat().st_mode) == '-rw-r--r--'


def test_a_database_is_recognised_by_its_content_also_after_an_unreadable_file(tmp_path):
    (tmp_path / 'notes.db').write_text('SQLite format 3 is described here')
    (tmp_path / 'rows').write_bytes(SQLITE + b'rows')
    paths = [str(tmp_path / each) for each in ('gone', 'notes.db', 'rows')]
    assert has_database(paths) and not has_database(paths[:2])


def test_a_layer_is_kept_afresh_after_a_crash_and_then_stays_as_it_is(tmp_path):
    layer, kept = tmp_path / 'diff', tmp_path / 'kept'
    layer.mkdir()
    (layer / 'link').symlink_to('rows')
    assert not DataFiles.keep_layer(str(layer), str(kept))
    (layer / 'rows').write_text('1')
    (tmp_path / 'kept.part' / 'half').mkdir(parents=True)
    assert DataFiles.keep_layer(str(layer), str(kept))
    (layer / 'rows').unlink()
    assert DataFiles.keep_layer(str(layer), str(kept))
    assert sorted(os.listdir(kept)) == ['link', 'rows']


@pytest.mark.parametrize(('path', 'is_found'), [
    ('app/db', True), ('srv/pg/PG_VERSION', True), ('root/.cache/db', False), ('../db', False)])
def test_a_database_in_a_writable_layer(tmp_path, path, is_found):
    layer = tmp_path / 'layer'
    (layer / path).parent.mkdir(parents=True, exist_ok=True)
    (layer / path).write_bytes(b'18' if 'PG_' in path else SQLITE.ljust(4096))
    (layer / 'link').symlink_to(tmp_path)
    assert database_in(str(layer), 0) == str(layer / path) * is_found
    assert database_in(str(layer), time.time_ns() + 10**9) == '', 'It is as old as its image'


def test_many_files_hide_no_database_in_another_folder(tmp_path):
    for name in (*(f'avatars/{number}.png' for number in range(10_000)), 'instance/metabase.mv.db'):
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text('x')
    assert database_in(str(tmp_path), 0).endswith('.mv.db')


def test_the_log_of_a_database_from_the_image_counts(tmp_path):
    (tmp_path / 'db').write_bytes(SQLITE.ljust(4096))
    os.utime(tmp_path / 'db', (1, 1))
    (tmp_path / 'db-wal').write_bytes(b'commits')
    assert database_in(str(tmp_path), 2 * 10**9).endswith('db-wal')
