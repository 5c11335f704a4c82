# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host knows about the data of its workloads: whose it is, who can change it, and whether it is still the same."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import StandbyCopies, StandbyCopy, change_copies
from ansible_collections.ringfleet.core.plugins.module_utils.data import texts
from ansible_collections.ringfleet.core.plugins.module_utils.data.entries import Holding
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.moved_note import note
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow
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
        self.arrive()

    def arrive(self):
        """Record the data as the move m1 does."""
        ledger = self.host.ledger
        self.host.data.written.record([UPLOADS.path])
        ledger.arrive('web', Holding('first', self.id, ledger.observer.places([DB, UPLOADS], self.containers), 'm1', history=('m1',)))

    def run(self):
        self.id = self.host.run('web', 'db:/data', UPLOADS.path + ':/uploads')
        self.host.tables.rows[WorkloadRow]['web'] = WorkloadRow('web', 'h1', 1, self.id)

    @property
    def containers(self):
        return self.host.find('web')[1]

    def settle(self, copied='first'):
        """What is wrong with the data, or ''. :param copied: the lineage of the copies on other hosts, None if there are none."""
        change_copies(self.host.store, 'web', lambda _before: StandbyCopies({'h2': StandbyCopy(lineage=copied)} if copied else {}))
        return texts.reason(self.host.ledger.settle('web', self.id, self.containers))

    def verdict(self):
        return self.host.ledger.check_content('web', self.id, self.containers)

    def lost(self, data, name='web'):
        return texts.reason(self.host.ledger.check_remains(name, data))

    def replace_uploads(self):
        self.files.delete(UPLOADS.path)
        self.files.edit(UPLOADS.path + '/b.png', '2')

    def restore(self):
        """``docker rm -f``, unpack a backup, ``docker run``."""
        for step in (lambda: self.host.engine.remove_running('web'), lambda: self.files.restore(ROWS + '/old', '0'), self.run):
            self.host.time.pass_(5)
            step()
        for event in self.host.engine.events(0):
            self.host.ledger.observer.event(event)


@pytest.fixture
def web(here):
    return Web(here)


def test_other_data_has_no_identity_until_a_person_accepts_it(here, web):
    assert (web.verdict().identity, here.ledger.observer.is_replaced(UPLOADS.path)) == ('first', False)
    web.replace_uploads()
    assert (web.verdict().identity, here.ledger.observer.is_replaced(UPLOADS.path)) == ('', True)
    assert web.settle() == 'folder /srv/uploads has other data than before'
    here.ledger.accept('web', web.id, web.containers)
    assert (web.verdict().identity, web.settle()) == ('first', '')


def test_a_folder_that_is_gone_is_reported_although_it_is_no_data_any_more(web):
    web.files.delete(UPLOADS.path)
    assert (web.settle(), web.verdict().replaced) == ('folder /srv/uploads is gone', ())


def test_a_new_copy_would_miss_data_that_is_replaced_or_gone_or_a_placeholder(web):
    assert web.lost([DB, UPLOADS]) == ''
    web.replace_uploads()
    assert (web.lost([DB, UPLOADS]), web.lost([DB])) == ('folder /srv/uploads has other data than before', '')
    web.files.delete(UPLOADS.path)
    assert web.lost([DB, UPLOADS], 'never recorded') == 'folder /srv/uploads is gone'
    web.files.edit(UPLOADS.path, note('web has moved'))
    assert web.lost([DB, UPLOADS]) == 'folder /srv/uploads is gone'


def test_emptied_data_descends_from_nothing_and_accepting_it_does_not_change_that(here, web):
    here.ledger.observer.note_content('web')
    assert (web.verdict().is_suspect, web.verdict().history) == (False, ('m1',))
    web.files.delete(ROWS + '/PG_VERSION')
    assert (web.verdict().is_suspect, web.verdict().history) == (True, ())
    here.ledger.accept('web', web.id, web.containers)
    assert (web.verdict().is_suspect, web.verdict().history) == (False, ())


def test_a_restore_is_reported_until_a_move_brings_other_data(web):
    web.restore()
    assert [web.settle(), web.settle()] == [RESTORED, RESTORED]
    web.arrive()
    assert web.settle() == ''


def test_without_copies_a_restore_only_keeps_the_old_data_of_former_hosts(web):
    assert (web.settle(copied=None), web.verdict().history) == ('', ('m1',))
    web.restore()
    assert (web.settle(copied=None), web.verdict().history) == ('', ())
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
