# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command ``ringfleet`` on the socket of a simulated watcher: its output and its exit codes."""
from __future__ import annotations

import argparse
import io
import json

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main, seconds
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.detector.probes import Probe
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.server import Server
from ansible_collections.ringfleet.core.plugins.module_utils.version import VERSION
from simulator.fake_images import image_of
from simulator.fleet import Fleet


@pytest.fixture
def fleet():
    made = Fleet()
    for host in made.hosts.values():
        host.engine.add_image(image_of('web:1'))
    made['h1'].engine.run('web', 'web:1', {'ringfleet.managed': 'true'})
    made.run(30)
    return made


@pytest.fixture
def ask(fleet, tmp_path):
    path = str(tmp_path / 's.sock')
    server = Server(path, fleet['h1'].watcher.api, pytest.fail)
    server.start()

    def command(*argv):
        out, err = io.StringIO(), io.StringIO()
        code = main(['--socket', path, *argv], out, err)
        return code, out.getvalue() + err.getvalue()

    yield command
    server.stop()


@pytest.mark.parametrize('question, words', [
    (['status'], 'Seen by h1, version %s: 1 application here' % VERSION), (['hosts'], 'HOST  STATE   LIVENESS'),
    (['hosts', '-o', 'wide'], 'UTC)          BY  LIVENESS'),
    (['ps'], 'web          h1    running'), (['ps', '-o', 'wide'], 'web          h1    running  1'), (['moves', '--all'], 'WAITS FOR'), (['events'], 'adopted'),
    (['top'], 'web          h1    0.10'), (['plan', 'h1'], 'h1    yes          web on h2'), (['move', 'web', '--dry-run'], 'would move from h1 to h2'),
    (['drain', 'h1', '--dry-run'], 'web          h1    h2'),
    (['containers', '--all'], 'web          h1    running'), (['log'], 'adopted'),
    (['why', 'web'], 'Application web runs on h1.')])
def test_each_command_shows_a_healthy_fleet(ask, question, words):
    code, text = ask(*question)
    assert code == 0
    assert words in text


def test_json_output_is_the_unchanged_answer(ask):
    assert ask('hosts', '--json') == ask('--json', 'hosts')
    code, text = ask('--json', 'hosts')
    assert code == 0
    assert [each['host'] for each in json.loads(text)['hosts']] == ['h1', 'h2', 'h3']


def test_why_shows_the_decision_and_its_candidates(fleet, ask):
    fleet['h2'].call('move.ask', name='web', by='test')
    fleet.run_until(lambda: fleet.row('web').epoch == 2 and not fleet.open_moves())
    fleet.run(10)
    code, text = ask('why', 'web', '-o', 'wide')
    assert code == 0
    assert 'is the best of 2' in text
    assert 'free CPU 0.00' not in text
    assert 'it is there already' in text
    assert 'from h1 to h2: done' in text


def test_the_status_shows_how_many_hosts_can_be_lost(fleet, ask):
    assert ask('status') == (
        0, 'All is well: 1 application on 3 hosts.\nCan tolerate the loss of 1 more host.\n'
        "A failure of an application's host would now cost:\n"
        '  web: no writes and about 10 s of downtime\nSeen by h1, version %s: 1 application here\n' % VERSION)
    assert json.loads(ask('--json', 'status')[1])['tolerance']['hosts'] == 1
    fleet['h3'].alive = False
    fleet.run(60)
    code, text = ask('status')
    assert (code, 'Cannot tolerate the loss of another host.' in text) == (1, True)
    assert '  - if another host is lost, no failover is possible: with 2 ring nodes down, some data may have no quorum (3 copies)' in text


def test_the_status_names_a_container_that_would_stay_down_after_a_loss(fleet, ask):
    fleet['h2'].engine.run('pinned', 'web:1', {'ringfleet.managed': 'true'}, Privileged=True)
    fleet.run(20)
    code, text = ask('status')
    assert code == 1
    assert 'Can tolerate the loss of 1 more host, but not of h2.' in text
    assert 'PROBLEM: if host h2 is lost, application pinned stays down: it cannot run elsewhere (' in text
    assert "ringfleet status --accept 'pinned'\n" in text
    plan = {each['host']: each['can_be_lost'] for each in fleet['h1'].call('failover.plan')['hosts']}
    assert plan == {'h1': True, 'h2': False, 'h3': True}


def test_accepted_containers_are_not_a_problem(fleet, ask):
    for name in ('pinned', 'backup-1'):
        fleet['h2'].engine.run(name, 'web:1', {'ringfleet.managed': 'true'}, Privileged=True)
    fleet.run(20)
    assert ask('status', '--accept', 'pinned')[0] == 1
    code, text = ask('status', '--accept', 'pinned', '--accept', 'back*')
    assert (code, 'PROBLEM' in text, 'Can tolerate the loss of 1 more host.' in text) == (0, False, True)


def test_many_containers_that_would_stay_down_are_summarised(fleet, ask):
    for number in range(6):
        fleet['h2'].engine.run('pinned-%d' % number, 'web:1', {'ringfleet.managed': 'true', 'simulator.cores': '0.01'}, Privileged=True)
    fleet.run(20)
    text = ask('status')[1]
    assert text.count('PROBLEM: ') == 4
    assert 'PROBLEM: if host h2 is lost, 3 more applications stay down: pinned-3, pinned-4, pinned-5' in text


def test_if_no_failover_is_possible_the_status_shows_only_that(fleet, ask):
    fleet['h1'].engine.run('pinned', 'web:1', {'ringfleet.managed': 'true'}, Privileged=True)
    fleet.run(20)
    fleet['h2'].call('fleet.pause', reason='new switches')
    code, text = ask('status')
    assert (code, 'application pinned' in text, text.count('PROBLEM: ')) == (1, False, 1)
    assert 'downtime until the host returns' in text and 's of downtime' not in text
    assert 'Cannot tolerate the loss of another host.' in text


def test_a_host_that_was_marked_down_is_shown_as_down_everywhere(fleet, ask):
    fleet['h3'].alive = False
    for _minute in range(3):
        fleet.run(60)
        assert fleet.tables.rows[HostRow]['h3'].state == 'down'
        text = ask('status')[1]
        assert 'PROBLEM: host h3: down' in text
        assert 'watcher down' not in text
        (line,) = [each for each in ask('hosts')[1].splitlines() if each.startswith('h3')]
        assert ('down' in line, 'watcher down' in line) == (True, False)


def test_the_last_report_of_a_dead_host_is_not_shown_as_current(fleet, ask):
    fleet['h3'].engine.run('pinned', 'web:1', {'ringfleet.managed': 'true'}, Privileged=True)
    fleet.run(20)
    assert 'On h3 it is running' in ask('why', 'pinned')[1]
    fleet['h3'].alive = False
    fleet.run(120)
    text = ask('why', 'pinned')[1]
    assert 'On h3 it is running' not in text
    assert 'The last report of h3 is 2 min old: pinned was running.' in text
    code, text = ask('ps')
    assert (code, 'host h3: down' in text) == (1, True)
    (line,) = [each for each in ask('hosts')[1].splitlines() if each.startswith('h3')]
    assert '%' not in line


def test_the_last_report_of_a_host_without_a_watcher_is_shown_with_its_age(fleet, ask):
    fleet['h3'].engine.run('api', 'web:1', {'ringfleet.managed': 'true'})
    fleet.run(20)
    fleet['h3'].up = False
    fleet.run(90)
    assert 'The last report of h3 is 90 s old: api was running' in ask('why', 'api')[1]


def test_every_host_shows_containers_that_wait_for_a_failover(fleet, ask):
    fleet['h3'].engine.run('pinned', 'web:1', {'ringfleet.managed': 'true'}, Privileged=True)
    fleet.run(20)
    fleet['h3'].alive = False
    fleet.run(60)
    coordinator = fleet['h1'].call('fleet.info')['failover']['pending'][0]['coordinator']
    assert '  - pending: pinned (it cannot run elsewhere (' in ask('status')[1]
    other = {'h1': 'h2', 'h2': 'h1'}[coordinator]
    assert fleet[other].watcher.failover.pending == {}
    assert fleet[other].call('fleet.info')['failover']['pending'] == fleet[coordinator].call('fleet.info')['failover']['pending']


def test_removed_containers_are_shown_only_with_all(fleet, ask):
    fleet['h1'].engine.run('old', 'web:1', {'ringfleet.managed': 'true'})
    fleet.run(10)
    assert 'old ' in ask('ps')[1]
    fleet['h1'].engine.remove_running('old')
    fleet.run_until(lambda: not fleet.row('old').owner)
    short, whole = ask('ps')[1], ask('ps', '--all')[1]
    assert ('\nold ' in short, '1 removed application not shown, see --all' in short) == (False, True)
    assert ('\nold  ' in whole, '--all' in whole) == (True, False)


def test_a_priority_is_shown(fleet, ask):
    assert 'priority' not in ask('ps')[1]
    fleet['h1'].engine.run('shop', 'web:1', {'ringfleet.managed': 'true', 'ringfleet.priority': '-7'})
    fleet.run(10)
    assert 'priority -7' in ask('ps')[1]


def test_a_lock_is_shown_with_its_owner_reason_and_remaining_time(fleet, ask):
    fleet['h2'].call('lock.take', name='web', by='ada', reason='nightly backup', for_s=3600)
    code, text = ask('ps')
    assert (code, 'locked by ada (nightly backup) until 2025-' in text, '60 min left' in text) == (0, True, True)
    assert 'It is locked by ada (nightly backup) until 2025-' in ask('why', 'web')[1]
    fleet['h2'].call('lock.release', name='web', by='ada')
    assert 'locked by ada' not in ask('ps')[1] + ask('why', 'web')[1]


def test_a_silent_host_and_a_missing_container_are_problems(fleet, ask):
    fleet['h3'].up = False
    # Without an event: a removal by a person is no problem.
    fleet['h1'].engine.boxes.clear()
    fleet['h1'].watcher.last_pass.look_again()
    fleet.run(10)
    code, text = ask('status')
    assert code == 1
    assert 'PROBLEM: host h3: watcher down' in text
    assert 'PROBLEM: application web is missing here' in text
    assert ask('hosts')[0] == ask('ps')[0] == 1


def test_a_dead_guard_is_a_problem_even_if_its_host_is_alive(fleet, ask):
    real = fleet.probe
    for host in fleet.hosts.values():
        host.watcher.routes._send_probe = lambda address, port: Probe(error='timed out') if address == '10.0.0.3' else real(address, port)
    fleet.run(30)
    code, text = ask('status')
    assert (code, 'PROBLEM: host h3: unreachable' in text) == (1, True)
    code, text = ask('hosts')
    assert (code, 'unreachable' in text) == (1, True)


def test_a_suspended_failure_detector_is_a_problem(fleet, ask):
    fleet.time.pass_(7.0)
    code, text = ask('status')
    assert (code, 'PROBLEM: failure detection on this host is suspended: the watcher paused for ' in text) == (1, True)
    assert ask('hosts')[0] == 1


def test_a_clock_that_is_off_is_a_problem(fleet, ask):
    fleet['h3'].clock.jump(-60000)
    fleet.run(30)
    code, text = ask('status')
    assert (code, 'PROBLEM: the clock of host h3 is at least ' in text, "s behind this host's" in text) == (1, True, True)
    assert ask('hosts')[0] == 1


def test_an_open_move_without_progress_is_stuck_and_a_problem(fleet, ask):
    fleet['h2'].engine.run('api', 'web:1', {'ringfleet.managed': 'true'})
    fleet.run(15)
    ident = fleet['h3'].call('move.ask', name='api', target='h1', by='test')['id']
    fleet.run_until(lambda: fleet.row('api').epoch == 2)
    # The host that has to clean up has no watcher, but it is not down.
    fleet['h2'].up = False
    fleet.run(60)
    assert ask('moves')[0] == 0
    fleet.run(240)
    code, text = ask('moves')
    assert (code, 'stuck for 4 min, waits for: the source to clean up' in text) == (1, True)
    assert '  - move %s of application api has been stuck for 4 min, waits for: the source to clean up' % ident in ask('status')[1]
    # Hosts without a part in the move show the same.
    assert fleet['h3'].call('move.info', id=ident)['moves'][0]['stuck_s'] > 240
    assert [each['stuck_s'] > 240 for each in json.loads(ask('--json', 'moves')[1])['moves']] == [True]


def test_why_shows_the_part_of_a_host_s_decision_that_concerns_the_container(fleet, ask):
    fleet['h1'].cgroups.cores = 0.5
    fleet.run_until(lambda: any(each.name == '' for each in fleet.tables.decisions.values()))
    text = ask('why', 'web')[1]
    assert 'nothing moved, because web: ' in text
    assert '    stayed: web: it would have to stop for the move' in text


def test_maintenance_is_started_and_ended_by_command(fleet, ask):
    assert ask('away', '--for', '10m')[1].startswith('h1 is in maintenance until 2025-')
    code, text = ask('hosts')
    assert (code, 'alive, in maintenance for 600 s more' in text) == (0, True)
    assert ask('back') == (0, 'h1 is no longer in maintenance\n')
    fleet['h2'].call('maintenance.start')
    assert ask('back', 'h2') == (0, 'h2 is no longer in maintenance\n')
    assert 'in maintenance' not in ask('hosts')[1]
    assert ask('away')[0] == 0
    assert 599 <= fleet['h1'].call('host.info', name='h1')['hosts'][0]['maintenance_s'] <= 600


def test_the_status_shows_how_long_a_host_is_in_maintenance(fleet, ask):
    fleet['h3'].call('maintenance.start', for_s=120)
    fleet['h3'].alive = False
    fleet.run(30)
    code, text = ask('status')
    assert (code, 'PROBLEM: host h3: in maintenance for 9' in text) == (1, True)
    assert 'in maintenance for 9' in ask('hosts')[1]


@pytest.mark.parametrize('text, expected', [('90', 90), ('90s', 90), ('10m', 600), ('2h', 7200), ('10 min', 600), ('1h30m', 5400)])
def test_durations_are_parsed(text, expected):
    assert seconds(text) == expected


@pytest.mark.parametrize('text', ['', 'm', '0', '-5m', '1.5h', 'soon'])
def test_invalid_durations_are_refused(text):
    with pytest.raises(argparse.ArgumentTypeError, match='write 90, 90s, 10m or 2h'):
        seconds(text)


def test_an_unknown_container_and_a_missing_watcher_have_their_own_exit_codes(ask, tmp_path):
    code, text = ask('why', 'nobody')
    assert (code, 'No application nobody is managed' in text) == (2, True)
    err = io.StringIO()
    assert main(['--socket', str(tmp_path / 'none'), 'status'], io.StringIO(), err) == 3
    assert 'journalctl -u ringfleet-watcher' in err.getvalue()


def test_the_status_waits_for_an_application_that_was_just_deployed(fleet, ask, monkeypatch):
    inspector = fleet['h1'].watcher.inspector
    with monkeypatch.context() as slow:
        slow.setattr(inspector, 'of', lambda *_workload: None)
        fleet['h1'].engine.run('new', 'web:1', {'ringfleet.managed': 'true'})
        fleet.run(1)
        code, text = ask('status', '--wait', '2s')
    assert (code, 'UNDER WAY: the new application new is being adopted' in text) == (1, True)
    fleet['h1'].watcher.last_pass.look_again()
    fleet.run(20)
    assert ask('status', '--wait', '2s')[1].startswith('All is well: 2 applications')


def test_the_page_names_an_address_for_ssh(ask):
    assert ask('page')[1].endswith('ssh -L 9044:localhost:9044 USER@10.0.0.1\n')
