# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies of data on other hosts are complete and consistent, whatever happens while they are made."""
from __future__ import annotations

import pytest
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.standby import copies, fail_over, fleet_with, new_fleet, read, state, write


@pytest.fixture
def fleet():
    return fleet_with()


def test_the_workload_is_paused_only_for_what_changed_during_the_copy(fleet):
    transfer, seen = fleet['h1'].transfer, []
    copied = transfer.copy

    def copy(row, *args, **limit):
        sent = copied(row, *args, **limit)
        seen.append((row.host, state(fleet['h1'])))
        if state(fleet['h1']) == 'running':
            write(fleet['h1'], 'row %d' % (10 + len(seen)))
        return sent

    transfer.copy = copy
    write(fleet['h1'], 'row 2')
    fleet.run(310)
    assert [status for host, status in seen if host == 'h2'][-1] == 'paused'
    assert state(fleet['h1']) == 'running'
    transfer.copy = copied
    fleet.run(310)
    power_off(fleet['h1'])
    assert read(fail_over(fleet)) == read(fleet['h1'])


def test_with_snapshots_the_workload_is_not_paused_while_its_data_is_sent(fleet):
    transfer, seen = fleet['h1'].transfer, []
    copied = transfer.copy

    def copy(row, move, number, path, *args, **limit):
        seen.append((state(fleet['h1']), '/snapshots/db/' in path))
        write(fleet['h1'], 'row %d' % (2 + len(seen)))
        return copied(row, move, number, path, *args, **limit)

    transfer.copy, fleet['h1'].host_files.has_reflinks = copy, True
    write(fleet['h1'], 'row 2')
    fleet.run(310)
    assert set(seen) == {('running', False), ('running', True)}
    assert not [each for each in fleet['h1'].host_files.content if 'snapshots' in each]
    power_off(fleet['h1'])
    # Row 4 was written before the pause, rows 5 and 6 after it.
    assert (read(fleet['h1']), read(fail_over(fleet))) == ('row 6', 'row 4')


def test_commands_of_the_user_run_before_and_after_a_copy():
    fleet = new_fleet(**{'ringfleet.standby.before': 'dump', 'ringfleet.standby.after': 'clean'})
    engine = fleet['h1'].engine
    engine.commands['clean'] = lambda: write(fleet['h1'], 'row 1')
    fleet.run(30)
    message, path = fleet['h1'].watcher.loop.message, '/var/lib/docker/ringfleet/output/db.before'
    assert 'ringfleet.standby.before of container db ended with status 127' in message
    assert path in message and 'not found' not in message + str(fleet['h2'].call('fleet.status'))
    assert fleet['h1'].host_files.content[path] == 'sh: 1: dump: not found\n'
    assert copies(fleet) == []
    engine.commands['dump'] = lambda: write(fleet['h1'], 'dump')
    fleet.run_until(lambda: len(copies(fleet)) == 2)
    assert read(fleet['h1']) == 'row 1' and path not in fleet['h1'].host_files.content
    power_off(fleet['h1'])
    assert read(fail_over(fleet)) == 'dump'


def test_unchanged_data_is_not_copied_again(fleet):
    fleet.run(310)
    fleet['h1'].transfer.copy = None
    fleet.run(310)
    assert fleet['h1'].call('standby.info')['problems'] == []
    assert all(each['age_s'] < 310 and each['usable'] and each['pause_ms'] == 0 for each in copies(fleet))


@pytest.mark.parametrize('calls', [('freeze', 'copy', 'end'), ('pause', 'unpause')])
def test_a_crash_never_leaves_the_workload_paused(calls):
    def copied(at=None):
        fleet = fleet_with()
        fleet['h1'].freezer.works = 'freeze' in calls
        write(fleet['h1'], 'row 2')
        fleet['h1'].fuse.at = at
        fleet.run(330)
        assert state(fleet['h1']) == 'running'
        return fleet

    crashes = 0
    for call in calls:
        for when in ('before', 'after'):
            fleet = copied((call, when))
            crashes += fleet['h1'].crashes
            fleet.run(60)
            power_off(fleet['h1'])
            assert read(fail_over(fleet)) == 'row 2'
    assert crashes == 2 * len(calls)


def test_a_backup_that_fails_in_the_middle_of_a_copy_keeps_the_last_complete_one():
    fleet, log = fleet_with('log:/var/log'), '/var/lib/docker/volumes/log/_data/log'
    copied = fleet['h1'].transfer.copy

    def change(text):
        write(fleet['h1'], text)
        fleet['h1'].host_files.write(log, text)

    def copy(row, move, number, *args, **limit):
        if number:
            power_off(fleet['h2'])
        return copied(row, move, number, *args, **limit)

    fleet['h1'].watcher.detector.backups = lambda: {'h1': ('h2',)}
    change('row 2')
    fleet.run(310)
    change('row 3')
    fleet['h1'].transfer.copy = copy
    fleet.run(310)
    assert not fleet['h2'].alive
    power_on(fleet['h2'])
    fleet['h1'].transfer.refuses = True
    fleet.run(30)
    fleet['h3'].engine.refuses_start.add('db')
    power_off(fleet['h1'])
    # A coordinator that has just booted waits up to ten minutes for the lost host.
    fleet.run(300)
    owner = fail_over(fleet)
    assert (owner.name, read(owner), owner.host_files.content[log]) == ('h2', 'row 2', 'row 2')


def test_without_space_on_a_backup_its_last_copy_stays(fleet):
    fleet['h2'].settings = {'disk_reserve': 1 << 20}
    fleet['h2'].boot()
    fleet['h2'].disk = 0
    write(fleet['h1'], 'row 2')
    fleet.run(310)
    assert 'could not be copied to h2: The disk of h2 has 0 MiB' in fleet['h1'].watcher.loop.message
    assert sorted((each['host'], each['age_s'] > 300, each['usable']) for each in copies(fleet)) == [('h2', True, True), ('h3', False, True)]


@pytest.mark.parametrize('hours', [-24, 24])
def test_a_clock_that_jumps_neither_stops_the_copies_nor_confuses_their_order(fleet, hours):
    write(fleet['h1'], 'row 2')
    fleet['h1'].clock.jump(hours * 3600 * 1000)
    fleet.run(310)
    write(fleet['h1'], 'row 3')
    fleet.run(310)
    power_off(fleet['h1'])
    assert read(fail_over(fleet)) == 'row 3'


def test_the_cleanup_forgets_only_the_copies_of_a_workload_without_the_label():
    fleet = fleet_with()
    for host in fleet.hosts.values():
        host.watcher.standby.clean()
    assert len(copies(fleet)) == 2
    fleet['h1'].engine.remove_running('db')
    fleet['h1'].engine.run('db', 'db:1', {'ringfleet.managed': 'true'}, Binds=['rows:/var/lib/db'])
    fleet.run(10)
    fleet['h1'].watcher.standby.clean()
    assert copies(fleet) == []


def test_a_folder_is_compared_by_content_with_all_that_has_changed_since_its_own_last_copy(fleet):
    """Two folders take turns, and rsync would miss a file whose size and time are the same as two copies ago."""
    transfer, seen = fleet['h1'].transfer, []
    copied = transfer.copy

    def copy(row, move, number, path, since_ns=0, **limit):
        seen.extend([since_ns] if row.host == 'h2' else [])
        return copied(row, move, number, path, since_ns, **limit)

    write(fleet['h1'], 'row 2')
    written_ns = fleet['h1'].clock.wall() * 10 ** 6
    fleet.run(310)
    fleet['h1'].boot()
    transfer.copy = copy
    write(fleet['h1'], 'row 3')
    fleet.run(310)
    assert 1 < seen[0] <= written_ns


def test_each_folder_is_compared_once_outside_the_pause():
    fleet, compared = new_fleet(), []
    copied = fleet['h1'].transfer.copy

    def copy(row, move, number, path, since_ns=0, **limit):
        compared.extend([state(fleet['h1'])] if (row.host, since_ns) == ('h2', 1) else [])
        return copied(row, move, number, path, since_ns, **limit)

    fleet['h1'].transfer.refuses = True
    fleet.run(20)
    fleet['h1'].transfer.copy, fleet['h1'].transfer.refuses = copy, False
    fleet.run_until(lambda: len(copies(fleet)) == 2)
    assert compared == ['running']
    for row in ('row 2', 'row 3'):
        write(fleet['h1'], row)
        fleet.run(310)
        assert compared == ['running'] * 2
