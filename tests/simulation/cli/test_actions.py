# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that change the fleet. Each runs on h1 while the fleet goes on."""
from __future__ import annotations

import io
import json

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import act
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from simulator.fake_images import image_of
from simulator.fleet import Fleet
from simulator.live_fleet import LiveFleet


@pytest.fixture
def fleet():
    made = Fleet()
    for host in made.hosts.values():
        host.engine.add_image(image_of('web:1'))
    for name in ('web', 'shop'):
        made['h2'].engine.run(name, 'web:1', {'ringfleet.managed': 'true'})
    made.run(30)
    return made


@pytest.fixture
def do(fleet, tmp_path):
    """Runs the command on h1. Returns its exit status and its output."""
    live = LiveFleet(fleet, tmp_path)

    def command(*argv):
        out, err = io.StringIO(), io.StringIO()
        code = main(['--socket', str(tmp_path / 'h1.sock'), *argv], out, err)
        return code, err.getvalue() + out.getvalue()

    yield command
    live.close()


def test_an_application_moves_to_a_host(fleet, do):
    code, text = do('move', 'web', 'h3')
    assert (code, text.splitlines()[0], text.splitlines()[-1]) == (0, 'Moving web from h2 to h3.', 'Application web runs on h3.')
    assert fleet.row('web').owner == 'h3'
    assert do('move', 'web', 'h3') == (0, 'Application web is on h3 already.\n')


def test_a_move_that_fails_says_why(fleet, do):
    fleet['h3'].engine.refuses_start.add('web')
    code, text = do('move', 'web', 'h3')
    assert (code, 'Application web stays on h2' in text) == (1, True)
    assert do('move', 'nobody')[0] == 2


def test_a_host_is_drained_and_used_again(fleet, do):
    code, text = do('drain', 'h2')
    assert (code, text.splitlines()[-1]) == (0, 'h2 is drained.')
    assert {fleet.row(name).owner for name in ('web', 'shop')} <= {'h1', 'h3'}
    assert do('resume', 'h2') == (0, 'h2 is used again.\n')
    assert fleet['h1'].call('host.info', name='h2')['hosts'][0]['state'] == 'normal'
    assert do('resume', 'h2') == (0, 'h2 is used again.\n')


@pytest.mark.usefixtures('do')
def test_an_interrupted_drain_is_no_success(fleet, tmp_path):
    """A script must not go on: "ringfleet drain h2 && ssh h2 poweroff"."""
    class Terminal(io.StringIO):
        """The user reads why an application stays, and presses Ctrl-C."""

        def write(self, text):
            super().write(text)
            if ' stays: ' in text:
                raise KeyboardInterrupt

    fleet['h2'].engine.run('pinned', 'web:1', {'ringfleet.managed': 'true'}, Privileged=True)
    terminal = Terminal()
    code = main(['--socket', str(tmp_path / 'h1.sock'), 'drain', 'h2'], terminal, terminal)
    assert (code, fleet.row('pinned').owner) == (130, 'h2')
    assert '  pinned stays: it cannot move (' in terminal.getvalue()
    assert terminal.getvalue().splitlines()[-3:] == [
        'h2 is not empty yet. The drain goes on. To end it: ringfleet undrain h2',
        'The drain of h2 was not cancelled. To wait for it again: ringfleet operations --wait drain:h2', 'To cancel it: ringfleet operations --cancel drain:h2']


def test_a_drain_that_has_not_ended_is_no_success(fleet, do, monkeypatch):
    fleet['h2'].engine.run('pinned', 'web:1', {'ringfleet.managed': 'true'}, Privileged=True)
    monkeypatch.setattr(act, '_MOVE_S', 1)
    monkeypatch.setattr(act, '_MORE_S', 0)
    code, text = do('drain', 'h2')
    assert (code, fleet.row('pinned').owner) == (1, 'h2')
    assert text.splitlines()[-1].startswith('h2 is not empty yet: ')


def test_the_fleet_is_paused_and_resumed(fleet, do):
    assert do('pause', 'new switches')[0] == 0
    code, text = do('status')
    assert (code, 'new switches' in text) == (1, True)
    assert do('resume')[0] == 0
    assert do('status')[0] == 0


def test_an_application_is_locked_and_unlocked(fleet, do):
    code, text = do('lock', 'web', 'nightly backup', '--for', '10m')
    assert (code, text.startswith('Application web is locked until 2025-')) == (0, True)
    assert do('move', 'web')[0] == 2
    assert do('unlock', 'web') == (0, 'Application web is no longer locked.\n')
    assert do('unlock', 'web') == (0, 'Application web was not locked.\n')


def test_logs_are_shown_from_any_host(fleet, do):
    box = next(each for each in fleet['h2'].engine.boxes.values() if each['Name'] == '/web')
    box['log'] = [(1750000000 * 10 ** 9 + number, 'line %d' % number) for number in range(200)]
    code, text = do('logs', 'web', '-n', '2')
    assert (code, text) == (0, '2025-06-15 15:06:40 UTC line 198\n2025-06-15 15:06:40 UTC line 199\n')


def test_output_can_be_json_or_wide(fleet, do):
    assert json.loads(do('-o', 'json', 'ps')[1])['observer'] == json.loads(do('ps', '-o', 'json')[1])['observer'] == 'h1'
    narrow, wide = (do('ps', *options)[1].splitlines()[0] for options in ((), ('-o', 'wide')))
    assert ('EPOCH' in narrow, 'EPOCH' in wide) == (False, True)


def test_an_application_is_released(fleet, do):
    assert do('release', 'web') == (0, 'The fleet has forgotten web.\n')
    assert fleet.row('web').owner == ''
    assert [each.state for each in fleet['h2'].engine.containers() if each.name == 'web'] == ['running']
    assert do('release', 'nobody')[0] == 2


def test_an_application_is_scaled(fleet, do):
    assert do('scale', 'web', '3', '--dry-run') == (0, 'The number of replicas of web is 1 and would be 3.\n')
    assert do('scale', 'web', 'many')[0] == 2
    code, text = do('scale', 'web', '3')
    assert (code, text.splitlines()[-4:-2]) == (0, ['Application web: 3 of 3 replicas are healthy.', '    web@h1: healthy'])
    assert 'web@h3: healthy' in do('why', 'web')[1]
    # Until its host has reported its load, a replica is shown as new.
    fleet.run(6)
    assert 'runs on h3' in do('why', 'web@h3')[1]
    assert do('ps')[1].splitlines()[-1] == 'web: 3 of 3 replicas are healthy'
    assert do('scale', 'web', '4')[0] == 1
    assert do('scale', 'web', '1')[1].endswith('Application web: it runs once.\n')
