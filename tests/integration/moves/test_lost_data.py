# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The data of an application is gone, left behind, or deployed a second time. No empty volume takes the place of a full one."""
from __future__ import annotations

import json
import time

# Writes a row into an empty volume, as the image of a database does, and ends when it is told to.
DATABASE = ('-c', 'test -e /data/rows || echo empty > /data/rows; until test -e /end; do sleep 0.2; done')
REPLACE = ('--label', 'ringfleet.on_conflict=replace')


def start(host, name, *options):
    """Run the database, which only its own test may prune."""
    return host.run(name, '-v', '%s:/data' % name, '--label', 'rflab.of=%s' % name, '--entrypoint', '/bin/sh', *options, command=DATABASE)


def problem_of(host, name):
    return host.call('workload.info', name=name)['problems'].get(name, '')


def test_a_database_does_not_start_without_its_volume(fleet, name, volume):
    start(fleet[1], name)
    fleet.wait_for_adoption(name)
    fleet.until(lambda: fleet.row(name)['spec_hash'], 'its spec to be stored')
    fleet[1].docker('exec', name, 'touch', '/end')
    fleet.until(lambda: fleet[1].inspect(name)['State']['Status'] == 'exited', 'the container to exit')
    fleet[1].docker('container', 'prune', '-f', '--filter', 'label=rflab.of=%s' % name)
    fleet[1].docker('volume', 'rm', volume)
    fleet.until(lambda: 'volume %s is gone' % volume in fleet[1].call('watcher.status')['message'], 'the reason why it is not created')
    assert fleet[1].inspect(name) is None
    # An empty volume of that name is not the data either, until a person says so.
    fleet[1].docker('volume', 'create', volume)
    fleet.until(lambda: 'has other data than before' in fleet[1].call('watcher.status')['message'], 'the new reason')
    assert fleet[1].sh('ringfleet', 'accept-data', name, check=False) == ''
    fleet[1].sh('ringfleet', 'accept-data', name, '--yes')
    fleet.until(lambda: fleet[1].inspect(name), 'the container to be created')
    fleet.until(lambda: fleet.row(name)['instance'] == fleet[1].inspect(name)['Id'], 'its row to name it')


def test_a_new_version_gets_the_data_of_the_one_that_it_replaces(fleet, name, volume):
    start(fleet[1], name, *REPLACE)
    fleet.wait_for_adoption(name)
    fleet[1].docker('exec', name, 'sh', '-c', 'echo full > /data/rows')
    # Two deployments within the same seconds count as a name conflict, because neither host knows of the other one yet.
    time.sleep(5)
    start(fleet[2], name, *REPLACE)
    fleet.until(lambda: fleet.row(name)['owner'] == fleet[2].name and not fleet.row(name)['move'], 'the replacement')
    assert fleet[2].docker('exec', name, 'cat', '/data/rows') == 'full'
    assert fleet[1].inspect(name) is None
    # What the new version wrote before is kept.
    (entry,) = [each for each in json.loads(fleet[2].sh('ringfleet', '--json', 'data')) if each['name'] == name]
    (path,) = [new for old, new in entry['paths'].items() if old.endswith('/_data')]
    assert fleet[2].sh('cat', path + '/rows') == 'empty\n'
    fleet[2].docker('exec', name, 'sh', '-c', 'echo more >> /data/rows')
    fleet[3].sh('ringfleet', 'move', name, '--undo')
    assert fleet.row(name)['owner'] == fleet[1].name
    assert fleet[1].docker('exec', name, 'cat', '/data/rows').split() == ['full', 'more']


def test_what_a_move_leaves_is_deleted_by_a_person(fleet, name, volume):
    start(fleet[1], name)
    fleet.wait_for_adoption(name)
    ident = fleet[3].call('move.ask', name=name, target=fleet[2].name)['id']
    assert fleet.wait_for_move(ident)['outcome'] == 'done'

    def left():
        return [each for each in json.loads(fleet[1].sh('ringfleet', '--json', 'data')) if each['name'] == name]

    (entry,) = fleet.until(left, 'what the move left')
    assert entry['size'] > 0
    (path,) = entry['paths'].values()
    fleet[1].sh('ringfleet', 'delete-data', entry['copy'], check=False)
    assert fleet[1].sh('cat', path + '/rows') == 'empty\n'
    assert 'is deleted' in fleet[1].sh('ringfleet', 'delete-data', entry['copy'], '--yes')
    assert left() == []
    assert fleet[1].sh('ls', path, check=False) == ''
    assert fleet[2].docker('exec', name, 'cat', '/data/rows') == 'empty'
