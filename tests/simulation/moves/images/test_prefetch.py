# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Images are copied ahead to both backups of their host. No registry can be reached, except in one test."""
from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StoreUnavailable, UnknownMove
from ansible_collections.ringfleet.core.plugins.module_utils.moves.images import prefetch_protocol
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.peers import is_move
from simulator.fake_images import image_of
from simulator.fixtures.host_down import die, runs
from simulator.fixtures.image_copies import MANAGED, backups_of, fleet_with, has, prefetched_on, prefetched
from simulator.fleet import TICK_S, Fleet

SIZE = 1 << 20


def message(fleet, host='h1'):
    return fleet[host].watcher.loop.message


def pending_copies(fleet, host='h1'):
    lines = fleet[host].watcher.metrics.text().splitlines()
    return {line.partition('"')[2].partition('"')[0]: float(line.split()[-1]) for line in lines if line.startswith('ringfleet_images_to_prefetch{')}


def test_only_the_two_backups_get_the_image():
    fleet = fleet_with()
    fleet.run_until(lambda: prefetched(fleet))
    fleet.run(130)
    assert {name for name in fleet.hosts if has(fleet, name)} == {'h1', *backups_of(fleet)}
    assert all(fleet[host].engine.image('web:1')['Id'] == image_of('web:1')['Id'] for host in backups_of(fleet))
    assert prefetched_on(fleet) == prefetched_on(fleet, by='h4') == sorted(backups_of(fleet))
    assert message(fleet) == '1 application here'
    assert pending_copies(fleet) == {host: 0 for host in backups_of(fleet)}
    assert fleet.files == {}
    assert fleet.open_moves() == []


def test_images_that_are_being_copied_are_shown(monkeypatch):
    monkeypatch.setattr('simulator.pace.Pace.rests', lambda self: False)
    fleet = fleet_with()
    fleet.run_until(lambda: 'images to copy to backups: 2' in message(fleet))
    fleet.run(1)
    assert pending_copies(fleet) == {host: 1 for host in backups_of(fleet)}
    assert prefetched_on(fleet) == []


def test_anomaly_detection_is_suspended_while_an_image_is_copied():
    fleet = fleet_with(3)
    seen = []
    for name, transfer, method in (('h1', fleet['h1'].transfer, 'send'), ('h2', fleet['h2'].transfer, 'receive')):
        def during(*args, kept=getattr(transfer, method), quiet=fleet[name].watcher.load._quiet):
            seen.append((quiet.message(), len(args)))
            return kept(*args)

        setattr(transfer, method, during)
    fleet.run_until(lambda: prefetched(fleet))
    assert {words for words, _args in seen} == {'no verdict: a transfer of images runs here'}
    assert {count for _words, count in seen} == {2, 3}
    assert not any(host.watcher.images.streams for host in fleet.hosts.values())


def test_a_failover_then_needs_neither_the_dead_host_nor_a_registry():
    fleet = fleet_with(3)
    fleet.run_until(lambda: prefetched(fleet))
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('c0').owner != 'h1' and runs(fleet, 'c0'))
    assert fleet.row('c0').owner in ('h2', 'h3')


def test_without_prefetching_a_failover_waits_for_the_image():
    fleet = fleet_with(3, prefetch_s=0)
    fleet.run(300)
    assert all(is_move(ident) for ident in fleet.tables.moves)
    die(fleet, 'h1')
    fleet.run(60)
    assert fleet.row('c0').owner == 'h1'


def test_a_backup_receives_one_image_at_a_time():
    fleet = fleet_with(3, ('a:1', 'b:1'))
    for number, name in enumerate(('c:1', 'd:1')):
        fleet['h3'].engine.add_image(image_of(name))
        fleet['h3'].engine.run('d%d' % number, name, MANAGED)
    most = 0
    while not all(has(fleet, 'h2', name) for name in ('a:1', 'b:1', 'c:1', 'd:1')):
        fleet.run(TICK_S)
        rows = [move for ident, move in fleet.tables.moves.items() if not is_move(ident)]
        most = max(most, sum(1 for move in rows if move.id.endswith(' h2') and prefetch_protocol.replied(move).wants))
        assert fleet.time.now < 2000
    assert most == 1


def test_an_image_that_is_in_a_registry_is_pulled(monkeypatch):
    fleet = Fleet(3)
    image = dict(image_of('web:1'), RepoDigests=['registry.example/web@sha256:' + 'd' * 64])
    for host in fleet.hosts.values():
        host.settings = {'prefetch_s': 60}
        host.boot()
        host.transfer.refuses = True
        monkeypatch.setattr(host.engine, 'pull', lambda reference, engine=host.engine: engine.images.update({reference: image}))
    fleet['h1'].engine.add_image(image)
    fleet['h1'].engine.run('c0', 'web:1', MANAGED)
    fleet.run(10)
    fleet.run_until(lambda: prefetched(fleet))
    fleet.run(70)
    assert fleet['h2'].engine.image('web:1')['Id'] == image['Id']
    assert prefetched_on(fleet) == ['h2', 'h3']


def test_the_disk_reserve_of_a_backup_stays_free():
    fleet = fleet_with(3, disk_reserve=SIZE)
    fleet['h2'].disk = 3 * SIZE - 1
    fleet.run_until(lambda: has(fleet, 'h3'))
    fleet.run(200)
    assert not has(fleet, 'h2')
    assert 'image web:1 is not on backup h2: the disk has no room for 2 x 1 MiB above its reserve' in message(fleet)
    assert pending_copies(fleet) == {'h2': 1, 'h3': 0}
    fleet['h2'].disk = 3 * SIZE
    fleet.run_until(lambda: has(fleet, 'h2'))


def test_an_image_for_another_architecture_is_not_copied():
    fleet = fleet_with(3, ())
    fleet['h1'].engine.add_image(dict(image_of('web:1'), Architecture='arm64'))
    fleet['h1'].engine.run('c0', 'web:1', MANAGED)
    fleet.run(200)
    assert 'image web:1 is not on backup h2: it is for arm64, this host is amd64' in message(fleet)
    assert not has(fleet, 'h2')


@pytest.mark.parametrize('busy', ['h1', 'h2'])
def test_no_image_is_copied_while_a_move_is_open_on_either_side(busy):
    fleet = fleet_with(3)
    mover = fleet[busy].watcher.migrations
    kind = type(mover)
    fleet[busy].watcher.migrations.__class__ = type('Moving', (kind,), {'active': property(lambda self: ('a move',))})
    fleet.run(300)
    assert not has(fleet, 'h2')
    # No transfer has started.
    assert [target for target, _turn in fleet.files if target == 'h2'] == []
    mover.__class__ = kind
    fleet.run_until(lambda: has(fleet, 'h2'))


def test_new_backups_get_the_image_when_the_old_ones_are_gone():
    fleet = fleet_with(5)
    fleet.run_until(lambda: prefetched(fleet))
    first = set(backups_of(fleet))
    gone = sorted(first - {'h2'})[0]
    die(fleet, gone)
    fleet.run_until(lambda: gone not in backups_of(fleet))
    (new,) = set(backups_of(fleet)) - first
    assert not has(fleet, new)
    fleet.run_until(lambda: prefetched(fleet))
    fleet.run(70)
    assert prefetched_on(fleet) == sorted(backups_of(fleet))


def test_a_new_owner_copies_the_image_to_its_own_backups():
    fleet = fleet_with(5)
    fleet.run_until(lambda: prefetched(fleet))
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('c0').owner != 'h1' and runs(fleet, 'c0'))
    fleet.run_until(lambda: all(has(fleet, host) for host in fleet[fleet.row('c0').owner].watcher.detector.backups()[fleet.row('c0').owner]))


def test_the_copy_does_not_take_over_a_name_that_the_backup_uses_for_another_image():
    fleet = fleet_with(3)
    other = dict(image_of('other:1'), RepoTags=['web:1'])
    fleet['h2'].engine.add_image(other)
    fleet.run_until(lambda: has(fleet, 'h2') and has(fleet, 'h3'))
    fleet.run(70)
    assert fleet['h2'].engine.image('web:1')['Id'] == other['Id']
    assert prefetched_on(fleet) == ['h2', 'h3']
    sent = [name for name, image in fleet['h2'].engine.images.items() if image['Id'] == image_of('web:1')['Id']]
    assert sent == [image_of('web:1')['Id']]


def test_a_name_that_now_belongs_to_a_newer_image_is_not_copied():
    fleet = fleet_with(3)
    newer = dict(image_of('newer:1'), RepoTags=['web:1'])
    engine = fleet['h1'].engine
    # The user has built a new image. The container still runs on the old one.
    engine.images[image_of('web:1')['Id']] = engine.images['web:1']
    engine.add_image(newer)
    fleet.run_until(lambda: prefetched(fleet))
    fleet.run(70)
    assert not any(image['Id'] == newer['Id'] for host in ('h2', 'h3') for image in fleet[host].engine.images.values())


def test_a_removed_image_is_copied_again():
    fleet = fleet_with(3)
    fleet.run_until(lambda: prefetched(fleet))
    fleet.run(70)
    fleet['h2'].engine.images.clear()
    fleet.run_until(lambda: prefetched_on(fleet) == ['h3'])
    fleet.run_until(lambda: prefetched(fleet))


def test_images_of_containers_that_would_not_be_failed_over_are_not_copied():
    fleet = fleet_with(3, ())
    for name, labels, options in (('pinned', MANAGED, {'Privileged': True}), ('free', {}, {}), ('stopped', MANAGED, {})):
        fleet['h1'].engine.add_image(image_of(name + ':1'))
        fleet['h1'].engine.run(name, name + ':1', labels, **options)
    fleet.run(10)
    fleet['h1'].engine.stop('stopped', 1)
    fleet.run(400)
    assert fleet['h2'].engine.images == fleet['h3'].engine.images == {}


def test_a_failed_transfer_is_shown_and_tried_again_later():
    fleet = fleet_with(3)
    fleet['h1'].transfer.refuses = True
    fleet.run_until(lambda: 'image web:1 is not on backup h2: The image could not be sent to h2' in message(fleet))
    sends = []
    fleet['h1'].transfer.send = lambda *args, kept=fleet['h1'].transfer.send: sends.append(args) or kept(*args)
    fleet.run(300)
    assert sends == []
    fleet['h1'].transfer.refuses = False
    fleet.run_until(lambda: prefetched(fleet), 900)
    fleet.run(70)
    assert 'is not on backup' not in message(fleet)


def test_a_different_image_that_arrives_is_reported():
    fleet = fleet_with(3)
    fleet['h1'].engine.save = lambda ref: iter([b'[{"Id": "sha256:no", "RepoTags": [], "RootFS": {"Layers": ["x"]}}]'])
    fleet.run_until(lambda: 'image web:1 is not on backup h2: A different image arrived' in message(fleet))
    assert fleet.files == {}


def test_a_transfer_that_never_arrives_is_abandoned():
    fleet = fleet_with(3, transfer_s=100)
    send = fleet['h1'].transfer.send

    def hang(*args):
        raise StoreUnavailable('as if it were still under way')

    fleet['h1'].transfer.send = hang
    fleet.run_until(lambda: 'image web:1 is not on backup h2: it did not arrive within 100 s' in message(fleet))
    fleet['h1'].transfer.send = send
    fleet.run_until(lambda: prefetched(fleet), 900)


def test_a_transfer_may_take_any_time_while_its_stream_is_open():
    fleet = fleet_with(3, transfer_s=20)
    send = fleet['h1'].transfer.send

    def slow(*args):
        raise StoreUnavailable('as if it were still under way')

    fleet['h1'].transfer.send = slow
    fleet['h2'].transfer.is_arriving = fleet['h3'].transfer.is_arriving = lambda turn: True
    fleet.run(200)
    fleet['h1'].transfer.send = send
    fleet.run_until(lambda: prefetched(fleet), 130)


def test_a_target_tells_the_source_of_a_move_that_it_has_just_taken_its_step():
    fleet = fleet_with(3)
    fleet['h2'].watcher.store.put_move('m', target_step='image ready')
    row = fleet['h1'].watcher.members.row('h2')
    assert [fleet['h1'].transfer.call(row, 'move.makes_progress', move='m', step=step) for step in ('image wanted', 'image ready')] == [True, False]


def test_an_owner_that_dies_during_a_transfer_does_not_block_others():
    fleet = fleet_with(3)

    def dies(*args):
        die(fleet, 'h1')
        raise StoreUnavailable('it is dead')

    fleet['h1'].transfer.send = dies
    fleet['h3'].engine.add_image(image_of('db:1'))
    fleet['h3'].engine.run('db', 'db:1', MANAGED)
    fleet.run_until(lambda: not fleet['h1'].alive)
    fleet.run(5)
    assert prefetch_protocol.replied(fleet.tables.moves[prefetch_protocol.channel('h1', 'h2')]).wants
    fleet.run_until(lambda: has(fleet, 'h2', 'db:1'))


def test_a_prefetch_channel_is_not_a_move():
    fleet = fleet_with(3)
    fleet.run_until(lambda: prefetched(fleet))
    assert fleet['h1'].call('move.info')['moves'] == []
    with pytest.raises(UnknownMove):
        fleet['h1'].call('move.info', id=prefetch_protocol.channel('h1', 'h2'))


def test_messages_of_another_version_are_ignored():
    fleet = fleet_with(3)
    fleet.run_until(lambda: prefetched(fleet))
    fleet.run(70)
    for host in ('h2', 'h3'):
        ident = prefetch_protocol.channel('h1', host)
        fleet['h1'].store.put_move(ident, request='{"jsonrpc": "2.0", "ringfleet": 99}', target_note='?')
    assert prefetched_on(fleet) == []
    fleet.run(130)
    assert prefetched_on(fleet) == ['h2', 'h3']
