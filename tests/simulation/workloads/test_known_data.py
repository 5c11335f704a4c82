# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host knows about the data of its workloads: whose it is, who can change it, and whether it is still the same."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.files.moved_note import note
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.data import LOG, VOLUME, Data
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import FILE, FOLDER

ROWS = '/var/lib/docker/volumes/db/_data'
DB, UPLOADS, FILMS = Data(VOLUME, '/data', 'web', 'db'), Data(FOLDER, '/srv/uploads'), Data(FOLDER, '/srv/films', read_only=True)
RESTORED = 'files were restored while it was stopped, such as %s/old' % ROWS


class Web:
    """A container that a move has brought, with a database in a volume and a folder. Its data has the lineage "first"."""

    def __init__(self, host):
        self.host, self.files = host, host.host_files
        for path in (ROWS + '/PG_VERSION', ROWS + '/stays', UPLOADS.path + '/a.png'):
            self.files.edit(path, '1')
        self.run()
        host.data.record_places('web', self.id, [DB, UPLOADS], self.containers, 'first')

    def run(self):
        self.id = self.host.run('web', 'db:/data', UPLOADS.path + ':/uploads')

    @property
    def containers(self):
        return self.host.find('web')[1]

    def settle(self, copied='first'):
        """:param copied: the lineage of the copies on other hosts, None if there are none."""
        return self.host.data.settle_places('web', self.id, self.containers, copied, False)

    def replace_uploads(self):
        self.files.delete(UPLOADS.path)
        self.files.edit(UPLOADS.path + '/b.png', '2')

    def restore(self):
        """``docker rm -f``, unpack a backup, ``docker run``."""
        for step in (lambda: self.host.engine.remove_running('web'), lambda: self.files.restore(ROWS + '/old', '0'), self.run):
            self.host.time.pass_(5)
            step()
        for event in self.host.engine.events(0):
            self.host.data.event(event)


@pytest.fixture
def web(here):
    return Web(here)


def test_only_writable_folders_of_a_new_copy_count_as_written(here, web):
    here.data.record_places('web', web.id, [DB, UPLOADS, FILMS], web.containers, '')
    assert here.data.written.by_containers() == [UPLOADS.path]
    assert [here.data.places.lineage_of('web', each) for each in (web.id, 'another copy')] == [web.id, '']


def test_other_data_has_no_lineage_until_a_person_accepts_it(here, web):
    assert (here.data.lineage('web', [DB, UPLOADS], web.containers), here.data.places.replaced('web')) == ('first', [])
    web.replace_uploads()
    assert (here.data.lineage('web', [DB, UPLOADS], web.containers), here.data.places.replaced('web')) == ('', [UPLOADS.path])
    assert web.settle() == 'other data than before is in folder /srv/uploads'
    here.data.accept('web', web.id, web.containers, 'first')
    assert (here.data.lineage('web', [DB, UPLOADS], web.containers), web.settle()) == ('first', '')


def test_a_folder_that_is_gone_is_reported_although_it_is_no_data_any_more(here, web):
    web.files.delete(UPLOADS.path)
    assert (web.settle(), here.data.places.replaced('web')) == ('folder /srv/uploads is gone', [])


def test_a_new_copy_would_miss_data_that_is_replaced_or_gone_or_a_placeholder(here, web):
    assert here.data.lost('web', [DB, UPLOADS]) == []
    web.replace_uploads()
    assert (here.data.lost('web', [DB, UPLOADS]), here.data.lost('web', [DB])) == (['folder /srv/uploads has other data than before'], [])
    web.files.delete(UPLOADS.path)
    assert here.data.lost('never recorded', [DB, UPLOADS]) == ['folder /srv/uploads is gone']
    web.files.edit(UPLOADS.path, note('web has moved'))
    assert here.data.lost('web', [DB, UPLOADS]) == ['folder /srv/uploads is gone']


def test_emptied_data_descends_from_nothing_and_accepting_it_does_not_change_that(here, web):
    here.data.ancestry.record('web', 'first', ['m1'])
    here.data.note_arrival('web')
    assert here.data.seals('web', 'first') == ('m1',)
    web.files.delete(ROWS + '/PG_VERSION')
    assert (here.data.emptied('web'), here.data.seals('web', 'first')) == (ROWS + '/PG_VERSION is gone', ())
    here.data.accept('web', web.id, web.containers, 'first')
    assert (here.data.emptied('web'), here.data.seals('web', 'first')) == ('', ())


def test_a_restore_is_reported_until_a_move_brings_other_data(here, web):
    web.restore()
    assert [web.settle(), web.settle()] == [RESTORED, RESTORED]
    here.data.record_places('web', web.id, [DB, UPLOADS], web.containers, 'first')
    assert web.settle() == ''


def test_without_copies_a_restore_only_keeps_the_old_data_of_former_hosts(here, web):
    here.data.ancestry.record('web', 'first', ['m1'])
    assert (web.settle(copied=None), here.data.seals('web', 'first')) == ('', ('m1',))
    web.restore()
    assert (web.settle(copied=None), here.data.seals('web', 'first')) == ('', ())
    assert web.settle() == ''


def test_the_runs_of_all_containers_that_mount_the_data_are_listed(here, web):
    here.run('reader', 'db:/data:ro', '/:/host', '/srv/backups:/backups')
    here.engine.stop(here.run('importer', 'db:/data'), 0)
    here.run('unrelated', 'other:/data')
    runs = here.data.runs([DB], web.containers)
    assert {name: is_up for name, (is_up, _started) in runs.items()} == {'web': True, 'reader': True, 'importer': False}
    assert set(here.data.runs([DB], web.containers, with_readers=False)) == {'web', 'importer'}
    assert set(here.data.runs([], web.containers)) == {'web'}


def test_a_change_at_the_very_moment_counts(here, web):
    written_ns = here.clock.wall() * 10**6
    assert [here.data.has_changed(DB, ROWS, each) for each in (written_ns, written_ns + 1)] == [True, False]


@pytest.mark.parametrize('kind, content, has_changed', [
    (LOG, {'/a': ''}, False), (LOG, {'/a': '1'}, True), (FILE, {'/a': ''}, True), (FOLDER, {'/a/b': ''}, True), (FOLDER, {}, False),
])
def test_before_the_first_copy_everything_but_an_empty_log_or_folder_is_a_change(here, kind, content, has_changed):
    here.host_files.content.update(content)
    assert here.data.has_changed(Data(kind, '/a'), '/a', 0) == has_changed


def test_a_flush_writes_the_pages_of_the_host(here):
    here.host_files.sync = Mock()
    here.data.flush()
    here.host_files.sync.assert_called_once_with()


def test_a_read_only_folder_that_has_left_can_be_updated_also_after_a_failed_move(here):
    def change():
        here.time.pass_(5)
        here.host_files.edit(FILMS.path + '/a.mkv', 'x' * (5 << 20))

    change()
    here.run('web', FILMS.path + ':/films:ro')
    request = here.request('web')
    here.engine.stop('web', 0)
    here.workloads.remove(here.find('web')[0].id)
    assert not list(here.data.conflicts([FILMS]))
    failed = here.workloads.create(request, 'm1')
    change()
    here.workloads.remove(failed)
    assert here.host_files.children(FILMS.path)
    assert not list(here.data.conflicts([FILMS]))
    change()
    assert list(here.data.conflicts([FILMS])) == ['folder /srv/films exists on h1 already: if nothing needs it, rename it there']
