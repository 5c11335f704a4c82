# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which host has a published port, in the rows and in the rulesets, before, during and after a move. No packets are sent."""
from __future__ import annotations

from dataclasses import replace

import pytest
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.variants import variants
from simulator.fleet import Fleet

PORTS = {'80/tcp': [{'HostIp': '', 'HostPort': '8080'}]}


@pytest.fixture
def fleet():
    made = Fleet()
    for host in made.hosts.values():
        host.engine.add_image(image_of('web:1'))
    made.run(2)
    return made


def run(fleet, host, name, managed='true', **labels):
    fleet[host].engine.run(name, 'web:1', {'ringfleet.managed': managed, **labels}, PortBindings=PORTS)
    fleet.run(15)


def route(fleet, host):
    """The host to which another one passes connections to port 8080 on, or ''."""
    text = fleet[host].netfilter.loaded
    return next((other.name for other in fleet.hosts.values() if 'tcp . 8080 : %s ' % other.address in text), '')


def test_all_other_hosts_pass_connections_on(fleet):
    run(fleet, 'h1', 'web')
    assert fleet.row('web').ports == ('8080/tcp',)
    assert [route(fleet, host) for host in ('h1', 'h2', 'h3')] == ['', 'h1', 'h1']


def test_a_label_keeps_a_workload_out(fleet):
    run(fleet, 'h1', 'web', **{'ringfleet.mesh': 'false'})
    assert (fleet.row('web').ports, route(fleet, 'h2')) == ((), '')


@variants('mode', ['start-first', 'stop-first'], regular=(1,))
def test_after_a_move_the_new_host_has_the_port(fleet, mode):
    run(fleet, 'h1', 'web', **{'ringfleet.mode': mode})
    held, load = [], fleet['h1'].netfilter.load

    def seen(ruleset):
        held.append(('timeout 30s' in ruleset, fleet['h1'].engine.inspect('web')['State']['Status']))
        load(ruleset)

    fleet['h1'].netfilter.load = seen
    fleet['h3'].call('move.ask', name='web', target='h2')
    fleet.run_until(lambda: fleet.row('web').owner == 'h2' and not fleet.row('web').move)
    # Connections wait from before the stop.
    assert ((True, 'running') in held) == (mode == 'stop-first')
    fleet.run(15)
    assert [route(fleet, host) for host in ('h1', 'h2', 'h3')] == ['h2', '', 'h2']
    assert 'timeout 30s' not in fleet['h2'].netfilter.loaded


def test_the_first_of_two_workloads_keeps_its_port(fleet):
    run(fleet, 'h2', 'shop')
    run(fleet, 'h1', 'blog')
    assert [route(fleet, host) for host in ('h1', 'h2', 'h3')] == ['', '', 'h2']
    assert 'port 8080/tcp of shop on h2 does not answer here: application blog uses it' in fleet['h1'].call('watcher.status')['message']
    fleet.pace.may_rest = False
    fleet['h2'].engine.remove_running('shop')
    fleet.run(60)
    assert [route(fleet, host) for host in ('h1', 'h2', 'h3')] == ['', 'h1', 'h1']


def test_a_program_and_an_unmanaged_container_keep_their_port(fleet):
    fleet['h2'].netfilter.programs.add('8080/tcp')
    # Its name does not make it a copy of the workload.
    run(fleet, 'h3', 'web', managed='false')
    run(fleet, 'h1', 'web')
    assert [route(fleet, host) for host in ('h2', 'h3')] == ['', '']
    shown = fleet['h3'].call('port.info')['ports']
    assert [(each['port'], each['name'], each['host'], each['problem']) for each in shown] == [('8080/tcp', 'web', 'h1', 'container web uses it on h3')]


def test_all_hosts_follow_a_late_failover():
    """It waits for an image, and the event that ends it comes much later than the start of the workload."""
    fleet = Fleet(4)
    for host in fleet.hosts.values():
        host.settings['settle_s'] = 30
        host.boot()
    fleet['h1'].engine.add_image(image_of('web:1'))
    fleet.run(2)
    run(fleet, 'h1', 'web')
    power_off(fleet['h1'])
    fleet.run(20)
    for host in fleet.hosts.values():
        host.engine.add_image(image_of('web:1'))
    fleet.run_until(lambda: fleet.row('web').owner != 'h1')
    fleet.run(3)
    new = fleet.row('web').owner
    assert {route(fleet, host) for host in {'h2', 'h3', 'h4'} - {new}} == {new}


def test_a_workload_that_did_not_stop_gets_its_connections_again(fleet):
    """Its move was about to stop it when the ring went out of reach."""
    run(fleet, 'h1', 'web')
    fleet['h1'].watcher.mesh.hold(fleet.row('web'))
    assert 'timeout 30s' in fleet['h1'].netfilter.loaded
    fleet.run(20)
    assert 'timeout 30s' not in fleet['h1'].netfilter.loaded


def test_a_restarted_watcher_keeps_the_routes_until_it_has_read_the_workloads(fleet):
    run(fleet, 'h1', 'web')
    loaded = []
    fleet['h2'].netfilter.load = loaded.append
    fleet['h2'].boot()
    fleet.run(5)
    assert loaded and all('tcp . 8080 : 10.0.0.1' in each for each in loaded)


def test_connections_wait_while_a_workload_starts_elsewhere():
    fleet = Fleet()
    fleet['h1'].engine.add_image(image_of('web:1'))
    fleet.run(2)
    run(fleet, 'h1', 'web')
    power_off(fleet['h1'])

    def held():
        return ['timeout 30s' in fleet[host].netfilter.loaded for host in ('h2', 'h3')]

    fleet.run_until(lambda: all(held()))
    assert fleet.row('web').owner == 'h1'
    for host in ('h2', 'h3'):
        fleet[host].engine.add_image(image_of('web:1'))
    fleet.run_until(lambda: fleet.row('web').owner != 'h1')
    fleet.run(5)
    assert held() == [False, False]


def test_a_refused_move_never_lets_clients_wait(fleet):
    """Even if the host itself cannot connect to the container, for example because of its firewall."""
    fleet['h2'].engine.run('web', 'web:1')
    run(fleet, 'h1', 'web')
    h1, loaded = fleet['h1'], []
    h1.watcher.mesh._endpoints = lambda ident: {'8080/tcp': ('172.17.0.2', 80)}
    h1.netfilter.accepts, h1.netfilter.load = lambda *endpoint: False, loaded.append
    ident = fleet['h3'].call('move.ask', name='web', target='h2')['id']
    fleet.run(20)
    assert 'declined by h2' in fleet.tables.moves[ident].source_note
    assert not any('timeout 30s' in each for each in loaded)


@pytest.mark.parametrize('accepts', [True, False])
def test_connections_go_on_with_the_start_if_the_workload_accepts_them(fleet, accepts):
    run(fleet, 'h1', 'web')
    h2, held = fleet['h2'], []
    mesh, started = h2.watcher.mesh, h2.watcher.mesh.started
    mesh._endpoints = lambda ident: {'8080/tcp': ('172.17.0.2', 80)} if h2.engine.inspect(ident)['State']['Status'] == 'running' else {}
    h2.netfilter.accepts = lambda *endpoint: accepts

    def watched(name):
        held.append('timeout 30s' in h2.netfilter.loaded)
        started(name)
        held.append('timeout 30s' in h2.netfilter.loaded)

    mesh.started = watched
    fleet['h3'].call('move.ask', name='web', target='h2')
    fleet.run(10)
    assert held == [True, not accepts]


@pytest.mark.parametrize(('after_s', 'searches'), [(2, 0), (70, 1)])
def test_connections_to_a_lost_host_are_searched_again_only_if_new_ones_went_there(after_s, searches):
    """They wait during the first minute."""
    fleet, ended = Fleet(), []
    fleet['h1'].engine.add_image(image_of('web:1'))
    fleet.run(2)
    run(fleet, 'h1', 'web')
    fleet['h2'].netfilter.end_connections = ended.append
    power_off(fleet['h1'])
    fleet.run_until(lambda: 'timeout 30s' in fleet['h2'].netfilter.loaded)
    assert set(ended) == {fleet['h1'].address}
    fleet.run(after_s)
    ended.clear()
    fleet['h2'].watcher.mesh.update(replace(fleet.row('web'), owner='h3'))
    assert (route(fleet, 'h2'), len(ended)) == ('h3', searches)


def test_a_failover_does_not_wait_for_the_routes_and_its_first_change_holds_the_other_ports():
    fleet = Fleet()
    fleet['h1'].engine.add_image(image_of('web:1'))
    fleet.run(2)
    run(fleet, 'h1', 'web')
    h2, row = fleet['h2'], fleet.row('web')
    hosts = [replace(each, state='down') if each.host == 'h1' else each for each in h2.watcher.members.hosts()]
    h2.watcher.members.hosts, h2.netfilter.loaded = lambda: hosts, ''
    h2.watcher.mesh.update(replace(row, move='m', move_to='h2'))
    assert not h2.netfilter.loaded
    h2.watcher.mesh.update(replace(row, name='wiki', owner='h3', ports=('81/tcp',)))
    assert 'timeout 30s' in h2.netfilter.loaded


def test_the_port_of_a_container_that_starts_slowly_is_not_that_of_another_program(fleet):
    run(fleet, 'h1', 'web')
    fleet['h1'].engine.stop('web', 1)
    # Docker listens already, and does not list the container as running yet.
    fleet['h1'].netfilter.programs.add('8080/tcp')
    fleet.run(30)
    assert [each['problem'] for each in fleet['h1'].call('port.info')['ports']] == ['']
