# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The contract of the configuration files of a host: the same tests run on the simulator's files and on real ones."""
from __future__ import annotations

import os
import tempfile
import time

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.moved_note import note
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import FILE, FOLDER, LARGE, LIMIT, MISSING, HostFiles
from contract.file_hosts import FakeFiles, RealFiles
from lab.disks import mounted_xfs


@pytest.fixture(params=[FakeFiles, RealFiles])
def host(request, tmp_path):
    return request.param(tmp_path)


@pytest.fixture(params=[FakeFiles, pytest.param(RealFiles, marks=pytest.mark.lab)])
def disk(request, tmp_path):
    """Files on a disk with reflinks, and the path of its root: a new XFS in a file."""
    host = request.param(tmp_path)
    if isinstance(host, FakeFiles):
        host.files.has_reflinks = True
        yield host, '/disk'
        return
    with mounted_xfs(tmp_path) as folder:
        yield host, str(folder)


@pytest.fixture
def folder(host, tmp_path):
    """A project folder with two files."""
    host.write('%s/shop/compose.yaml' % tmp_path, 'services: web')
    host.write('%s/shop/conf/app.conf' % tmp_path, 'a = 1')
    return '%s/shop' % tmp_path


def test_files_are_told_from_folders(host, folder):
    assert [host.files.kind(folder + path) for path in ('/compose.yaml', '/conf', '/gone')] == [FILE, FOLDER, MISSING]
    assert host.files.children(folder) == [folder + '/compose.yaml', folder + '/conf']
    assert host.files.size(folder + '/conf/app.conf') == 5


def test_an_archive_brings_the_files_back(host, folder):
    archive = host.files.pack([folder])
    assert archive == host.files.pack([folder])
    host.remove(folder + '/conf/app.conf')
    assert archive != host.files.pack([folder])
    assert host.files.conflicts(archive) == {}
    host.files.unpack(archive)
    assert host.read(folder + '/conf/app.conf') == 'a = 1'
    assert archive == host.files.pack([folder])


def test_unpacking_keeps_what_a_user_changed_and_removes_what_was_deleted_elsewhere(host, folder):
    host.write(folder + '/override.yaml', 'old')
    host.files.remember(host.files.pack([folder]))
    host.remove(folder + '/override.yaml')
    without = host.files.pack([folder])
    host.write(folder + '/override.yaml', 'old')
    host.write(folder + '/conf/app.conf', 'a = 2')
    host.files.unpack(without)
    assert host.read(folder + '/conf/app.conf') == 'a = 2'
    assert host.files.kind(folder + '/override.yaml') == MISSING


def test_a_file_that_was_deleted_elsewhere_can_be_put_aside(host, folder):
    without = host.files.pack([folder])
    host.write(folder + '/override.yaml', 'old')
    host.files.remember(host.files.pack([folder]))
    host.files.unpack(without, (), 'x')
    assert (host.files.kind(folder + '/override.yaml'), host.read(folder + '/.override.yaml.ringfleet-x')) == (MISSING, 'old')


def test_settings_that_a_host_had_before_stay_its_own(host, folder):
    host.write(folder + '/.env', 'theirs')
    theirs = host.files.pack([folder])
    host.write(folder + '/.env', 'ours')
    for _visit in range(2):
        host.files.unpack(theirs)
        host.files.remember(host.files.pack([folder]))
        assert host.read(folder + '/.env') == 'ours'


def test_the_own_settings_of_another_host_replace_none(host, folder):
    host.write(folder + '/.env', 'theirs')
    theirs = host.files.pack([folder])
    host.write(folder + '/.env', 'common')
    host.files.remember(host.files.pack([folder]))
    host.files.unpack(theirs, [folder + '/.env'])
    assert host.read(folder + '/.env') == 'common'
    host.files.unpack(theirs)
    assert host.read(folder + '/.env') == 'theirs'


def test_conflicts_can_be_limited_to_needed_files(host, folder):
    archive = host.files.pack([folder])
    for path in ('/compose.yaml', '/conf/app.conf'):
        host.write(folder + path, 'edited')
    assert host.files.conflicts(archive, [folder + '/conf']) == {folder + '/conf/app.conf': 1}


def test_only_files_that_a_user_changed_conflict(host, folder):
    archive = host.files.pack([folder])
    host.write(folder + '/compose.yaml', 'services: db')
    newer = host.files.pack([folder])
    assert host.files.conflicts(archive) == {folder: 1}
    host.files.remember(newer)
    assert host.files.conflicts(archive) == {}


def test_a_repository_of_the_host_stays_as_a_whole_if_it_has_changed(host, folder):
    paths = [folder + '/.git/config', folder + '/.git/index']

    def archive_of(text):
        before = [host.read(each) for each in paths]
        for each in paths:
            host.write(each, text)
        packed = host.files.pack([folder])
        for each, earlier in zip(paths, before, strict=True):
            host.write(each, earlier)
        return packed

    for each in paths:
        host.write(each, '1')
    host.files.remember(host.files.pack([folder]))
    host.files.unpack(archive_of('2'))
    assert [host.read(each) for each in paths] == ['2', '2']
    host.write(paths[1], 'own')
    newer = archive_of('3')
    assert host.files.conflicts(newer) == {}
    host.files.unpack(newer)
    assert [host.read(each) for each in paths] == ['2', 'own']


def test_the_digests_of_files_tell_versions_apart(host, folder):
    conf, compose = folder + '/conf/app.conf', folder + '/compose.yaml'
    host.write(folder + '/.git/config', '1')
    host.write(folder + '/data', note('It has moved'))
    before = host.files.digests([folder])
    assert sorted(before) == [compose, conf]
    assert before[conf] == host.files.digest(conf) != before[compose]
    assert [host.files.digest(each) for each in (folder + '/gone', folder + '/data')] == ['', '']
    assert host.files.digest(folder + '/conf') not in ('', before[conf])
    host.write(conf, 'a = 2')
    assert host.files.digest(conf) != before[conf]
    host.write(conf, 'a' * (LIMIT + 1))
    assert host.files.digest(conf) == LARGE


def test_versions_that_may_be_overwritten_are_noted(host, folder):
    conf, compose = folder + '/conf/app.conf', folder + '/compose.yaml'
    host.files.note(host.files.digests([folder]))
    assert host.files.noted([folder + '/conf']) == {conf: host.files.digest(conf)}
    host.files.note({}, [conf])
    assert set(host.files.noted([folder])) == {compose}


def test_a_change_after_a_moment_is_seen(host, folder):
    moment = host.files._clock.wall() * 10 ** 6 if isinstance(host, FakeFiles) else time.time_ns()
    assert not host.files.changed_since(folder, moment)
    if not isinstance(host, FakeFiles):
        # The kernel's time stamps are a few milliseconds coarse.
        while time.time_ns() - moment < 20 * 10 ** 6:
            pass
    host.write(folder + '/conf/app.conf', 'a = 2')
    assert host.files.changed_since(folder, moment)


def test_a_record_is_kept(host):
    assert host.files.read_record('aside') == {}
    host.files.write_record('aside', {'id': ['/srv']})
    assert host.files.read_record('aside') == {'id': ['/srv']}


def test_data_is_renamed_and_deleted_with_all_that_is_below_it(host, folder, tmp_path):
    host.files.rename(folder + '/conf', '%s/new/parent/conf' % tmp_path)
    assert host.files.kind(folder + '/conf') == MISSING
    assert host.read('%s/new/parent/conf/app.conf' % tmp_path) == 'a = 1'
    for _again in range(2):
        host.files.delete('%s/new' % tmp_path)
    assert host.files.kind('%s/new' % tmp_path) == MISSING
    with pytest.raises(FilesError):
        host.files.rename(folder + '/conf', '%s/other' % tmp_path)


def test_the_content_of_a_folder_is_renamed_into_another(host, folder, tmp_path):
    new = '%s/new' % tmp_path
    host.files.create_empty(new, FOLDER)
    assert host.files.is_on_one_mount(folder, new) and host.files.move_content(folder, new)
    assert host.files.kind(folder) == FOLDER
    assert (host.files.children(folder), host.read(new + '/conf/app.conf')) == ([], 'a = 1')


def test_a_renaming_that_is_finished_later_replaces_nothing(host, folder, tmp_path):
    host.write(folder + '/rows', 'old')
    host.write('%s/new/rows' % tmp_path, 'newer')
    assert host.files.move_content(folder, '%s/new' % tmp_path)
    assert (host.read(folder + '/rows'), host.read('%s/new/rows' % tmp_path)) == ('old', 'newer')


def test_an_empty_file_is_created_unless_there_is_one(host, folder):
    host.files.create_empty(folder + '/conf/app.conf', FILE)
    host.files.create_empty(folder + '/conf/new/data.db', FILE)
    assert (host.read(folder + '/conf/app.conf'), host.read(folder + '/conf/new/data.db')) == ('a = 1', '')


def test_data_that_was_put_aside_in_a_folder_is_not_part_of_it(host, folder):
    archive = host.files.pack([folder])
    host.write(folder + '/.uploads.ringfleet-1/a.png', 'large')
    assert host.files.pack([folder]) == archive
    assert host.files.children(folder) == [folder + '/compose.yaml', folder + '/conf']


def test_a_snapshot_keeps_the_content_of_its_moment(disk):
    host, folder = disk
    host.write(folder + '/data/rows', 'row 1')
    assert host.files.can_snapshot(folder + '/data', folder + '/snapshots')
    assert host.files.snapshot(folder + '/data', folder + '/snapshots/1/data')
    host.write(folder + '/data/rows', 'row 2')
    assert (host.read(folder + '/snapshots/1/data/rows'), host.read(folder + '/data/rows')) == ('row 1', 'row 2')


def test_a_disk_without_reflinks_takes_no_snapshots(tmp_path):
    # /dev/shm is a tmpfs on every Linux.
    with tempfile.TemporaryDirectory(dir='/dev/shm', prefix='rflab-') as folder:
        host = RealFiles(tmp_path)
        host.write(folder + '/data/rows', 'row 1')
        assert not host.files.can_snapshot(folder + '/data', folder + '/snapshots')
        assert not host.files.snapshot(folder + '/data', folder + '/snapshots/1/data')
        assert host.files.children(folder + '/snapshots/1') == []


def test_a_restored_file_has_older_content_than_its_creation(host, folder):
    def now_ns():
        # The kernel's clock for files advances only every few milliseconds.
        time.sleep(0.02)
        host.write(folder + '/clock-%d' % len(host.files.children(folder)), '')
        time.sleep(0.02)
        return host.files.created_ns(folder + '/clock-%d' % (len(host.files.children(folder)) - 1))

    host.restore(folder + '/conf/before', 'old')
    from_ns = now_ns()
    host.write(folder + '/conf/new', 'new')
    host.write(folder + '/conf/app.conf', 'edited')
    unrestored_ns = now_ns()
    host.restore(folder + '/conf/a b ü', 'old')
    to_ns = now_ns()
    host.restore(folder + '/conf/after', 'old')
    assert host.files.restored_file(folder, from_ns, unrestored_ns) == ''
    assert host.files.restored_file(folder, from_ns, to_ns) == folder + '/conf/a b ü'
    assert (host.files.restored_file(folder + '/gone', from_ns, to_ns), host.files.created_ns(folder + '/gone')) == ('', 0)


def test_a_copy_with_a_time_from_a_fast_clock_has_not_changed_here(tmp_path):
    files, path = HostFiles(str(tmp_path)), tmp_path / 'copy' / 'file'
    path.parent.mkdir()
    path.write_text('copied')
    os.utime(path, (time.time() + 3600,) * 2)
    arrived_ns = path.stat().st_ctime_ns
    assert not files.changed_here_since(str(path.parent), arrived_ns)
    time.sleep(0.02)
    path.chmod(0o600)
    assert [files.changed_here_since(str(each), arrived_ns) for each in (path, path.parent)] == [True, True]


def test_a_ram_disk_is_told_from_other_disks(host):
    assert [host.files.is_in_memory(each) for each in ('/dev/shm/cache', '/usr')] == [True, False]


def test_a_project_with_a_link_that_is_not_utf8_can_be_packed(tmp_path):
    (tmp_path / 'project').mkdir()
    os.symlink(b'/nowhere/\xff', os.fsencode(tmp_path / 'project' / 'link'))
    files = HostFiles(str(tmp_path))
    archive, digest = files.pack([str(tmp_path / 'project')]), files.source_digest([str(tmp_path / 'project')])
    files.remember(archive)
    (tmp_path / 'project' / 'link').unlink()
    files.unpack(archive)
    assert (os.readlink(os.fsencode(tmp_path / 'project' / 'link')), files.source_digest([str(tmp_path / 'project')])) == (b'/nowhere/\xff', digest)


@pytest.mark.parametrize(('name', 'text', 'is_same'), [
    ('src/app.py', 'old', True), ('.git/HEAD', 'main', True), ('.env', 'A=1', True), ('src/app.py', 'new', False), ('src/empty', '', False)])
def test_only_names_and_content_of_the_source_change_its_digest(host, tmp_path, name, text, is_same):
    folder = str(tmp_path / 'project')
    host.write(folder + '/src/app.py', 'old')
    before = host.files.source_digest([folder, folder + '/gone'])
    host.restore(folder + '/' + name, text)
    assert (host.files.source_digest([folder]) == before) is is_same


def test_a_file_has_the_time_of_its_last_write(host, folder):
    assert host.files.modified_ns(folder + '/gone') == 0
    at_ns = host.files.modified_ns(folder + '/compose.yaml')
    assert (host.files.changed_since(folder + '/compose.yaml', at_ns - 1), host.files.changed_since(folder + '/compose.yaml', at_ns + 10 ** 9)) == (True, False)
