# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The page about the fleet: its data, its first line, and who may read it."""
from __future__ import annotations

import json

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.registry import Registry
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.server import application
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import cut_off
from simulator.fixtures.everything import fleet_with_everything
from simulator.fleet import Fleet

MANAGED = {'ringfleet.managed': 'true'}


@pytest.fixture
def fleet():
    made = Fleet()
    for host in made.hosts.values():
        host.engine.add_image(image_of('web:1'))
    made['h1'].engine.run('web', 'web:1', MANAGED)
    made.run(30)
    return made


def get(host, path, has_token=True, **environ):
    """(status, headers, body) of a request to the page of a host."""
    seen = []
    watcher = host.watcher
    call = application(watcher.page, watcher.metrics.application())
    name, _question, text = path.partition('?')
    text += '&token=%s' % watcher.page.token if has_token else ''
    request = {'PATH_INFO': name, 'QUERY_STRING': text, 'REQUEST_METHOD': 'GET', 'REMOTE_ADDR': '127.0.0.1', 'HTTP_HOST': 'localhost:9044', **environ}
    body = b''.join(call(request, lambda status, headers: seen.extend((status, dict(headers)))))
    return seen[0], seen[1], body.decode('utf-8')


def headline(fleet, host='h2'):
    return fleet[host].call('fleet.status')['headline']


def test_the_first_line_says_what_is_down_and_what_is_done(fleet):
    assert headline(fleet) == 'All is well: 1 application on 3 hosts.'
    fleet['h1'].engine.run('pinned', 'web:1', MANAGED, Privileged=True)
    fleet.run(20)
    fleet['h1'].alive = False
    fleet.run_until(lambda: 'h1 is down.' in headline(fleet))
    fleet.run_until(lambda: 'Now starting on other hosts: web.' in headline(fleet))
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and not fleet.row('web').move)
    fleet.run(10)
    assert headline(fleet).startswith('h1 is down. Still down: pinned (it cannot run elsewhere')


def test_without_the_ring_the_page_says_that_applications_keep_running(fleet):
    cut_off(fleet['h2'], alone=False)
    fleet.run(5)
    assert 'the state of the fleet is unknown. Applications keep running.' in get(fleet['h2'], '/')[2]


def test_the_page_contains_its_data_and_refreshes_it(fleet):
    status, headers, text = get(fleet['h2'], '/')
    assert (status, headers['Content-Type'], '@DATA@' in text) == ('200 OK', 'text/html; charset=utf-8', False)
    data = json.loads(get(fleet['h2'], '/fleet.json')[2])
    assert ([each['host'] for each in data['hosts']['hosts']], data['status']['host']) == (['h1', 'h2', 'h3'], 'h2')
    assert 'ringfleet_watcher_info{host="h2"' in get(fleet['h2'], '/metrics')[2]
    assert get(fleet['h2'], '/etc/passwd')[0] == '404 Not Found'


def test_the_page_shows_the_moves_of_the_last_day_without_reading_older_ones(fleet, monkeypatch):
    def moves():
        return [(each['name'], each['outcome']) for each in json.loads(get(fleet['h2'], '/fleet.json')[2])['moves']['moves']]

    monkeypatch.setattr(fleet['h2'].store, 'moves', None)
    fleet['h3'].call('move.ask', name='web', target='h3')
    fleet.run(2)
    assert moves() == [('web', 'committed')]
    fleet.run_until(lambda: fleet.row('web').owner == 'h3' and not fleet.open_moves())
    assert moves() == [('web', 'done')]
    fleet.time.pass_(2 * 86400)
    fleet.run(2)
    assert moves() == []


def test_texts_of_users_cannot_end_the_script():
    text = get(fleet_with_everything()['h3'], '/')[2]
    assert "\\u003cscript>alert('x')\\u003c/script>" in text
    assert text.count('</script>') == 2


@pytest.mark.parametrize('environ', [{}, {'REMOTE_ADDR': '::1', 'HTTP_HOST': '[::1]:9044'}, {'REMOTE_ADDR': '10.0.0.9'}])
def test_the_page_asks_everybody_for_its_token(fleet, environ):
    for path in ('/', '/fleet.json', '/load.json?name=web'):
        status, _headers, text = get(fleet['h2'], path, False, **environ)
        assert (status, '10.0.0.1' in text) == ('403 Forbidden', False)
        assert get(fleet['h2'], path, **environ)[0] == '200 OK'
    assert get(fleet['h2'], '/metrics', False, **environ)[0] == '200 OK'


def test_the_token_of_one_host_opens_the_page_on_all(fleet):
    fleet['h1'].settings = {'metrics_address': '0.0.0.0'}
    fleet['h1'].boot()
    url = fleet['h1'].call('page.url')
    assert (url['local'], url['url'].partition('?')[0]) == (False, 'http://10.0.0.1:9044/')
    question = url['url'].partition('?')[2]
    assert get(fleet['h2'], '/fleet.json?' + question, False, REMOTE_ADDR='10.0.0.9', HTTP_HOST='10.0.0.2:9044')[0] == '200 OK'
    assert get(fleet['h2'], '/fleet.json?token=0', False, REMOTE_ADDR='10.0.0.9')[0] == '403 Forbidden'
    assert fleet['h2'].call('page.url') == {'url': 'http://127.0.0.1:9044/?' + question, 'local': True}


def test_the_page_and_its_status_share_their_answers(fleet, monkeypatch):
    asked, call = [], Registry.call

    def counted(registry, name, /, **params):
        asked.append(name)
        return call(registry, name, **params)

    monkeypatch.setattr(Registry, 'call', counted)
    get(fleet['h2'], '/')
    assert [asked.count(name) for name in ('host.info', 'workload.info', 'fleet.info', 'standby.info')] == [1, 1, 1, 1]


def test_a_page_that_takes_long_is_computed_less_often(fleet, monkeypatch):
    """In a fleet of 50 hosts it takes more than a second. Its viewers must not keep the watcher busy."""
    page, computed = fleet['h2'].watcher.page, []

    def slow():
        computed.append(fleet.time.now)
        fleet.time.now += 2
        return {}

    monkeypatch.setattr(page, '_data', slow)
    for _second in range(30):
        page.json()
        fleet.time.now += 1
    assert len(computed) == 3
