# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hooks: one host runs the command once for each event. The last tests run a real command."""
from __future__ import annotations

import logging
import os
import select
import sys

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ConfigError, OutcomeUnknown
from ansible_collections.ringfleet.core.plugins.module_utils.lib.observability.hooks import Hooks, run_command
from ansible_collections.ringfleet.core.plugins.module_utils.settings import from_dict
from ansible_collections.ringfleet.core.plugins.module_utils.watcher import main
from simulator.fixtures.host_down import coordinator_of, die, fleet_of, recover, runs

COMMAND = ['/usr/local/bin/tell-us', '--channel', 'fleet']


@pytest.fixture
def fleet():
    made = fleet_of(4)
    for host in made.hosts.values():
        host.settings = {'hook_command': COMMAND}
        host.boot()
    made.run(15)
    return made


def hook_runs(fleet, *kinds):
    """[(host that ran the hook, event, host, container, target)] of all hosts, optionally only for some events."""
    return [(host.name, *(event[key] for key in ('event', 'host', 'container', 'target'))) for host in fleet.hosts.values()
            for _argv, event, _environment in host.hook.runs if not kinds or event['event'] in kinds]


def test_a_quiet_fleet_runs_no_hook(fleet):
    fleet.run(30)
    assert hook_runs(fleet) == []


def test_a_loss_its_failover_and_the_return_run_the_hook_once_each(fleet):
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    fleet.run(30)
    by, owner = coordinator_of(fleet, 'h1').name, fleet.row('web').owner
    assert [each for each in hook_runs(fleet) if each[0] == by] == [(by, 'host_down', 'h1', '', ''), (by, 'failover_done', 'h1', 'web', owner)]
    assert [each[1] for each in hook_runs(fleet) if each[0] != by] == ['problem_began'] * 2
    argv, event, environment = fleet[by].hook.runs[0]
    assert argv == tuple(COMMAND)
    assert event['reason'].startswith('h1 is down: no heartbeat, ')
    assert environment['RINGFLEET_REASON'] == event['reason']
    assert (environment['RINGFLEET_EVENT'], environment['RINGFLEET_TOLD_BY'], event['told_by']) == ('host_down', by, by)
    assert environment['RINGFLEET_TOLD_AT'] == str(event['told_at'])
    recover(fleet, 'h1')
    fleet.run(30)
    assert hook_runs(fleet, 'host_returned') == [('h1', 'host_returned', 'h1', '', '')]


def test_without_a_command_nothing_runs():
    fleet = fleet_of(3)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    fleet.run(5)
    assert hook_runs(fleet) == []


def test_a_restart_of_a_watcher_is_not_a_return(fleet):
    fleet['h1'].boot()
    fleet.run(20)
    assert hook_runs(fleet) == []


def test_a_new_coordinator_does_not_report_the_loss_again():
    fleet = fleet_of(5)
    for host in fleet.hosts.values():
        host.settings = {'hook_command': COMMAND}
        host.boot()
    fleet.run(15)
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').move)
    first = coordinator_of(fleet, 'h1').name
    die(fleet, first)
    fleet.run_until(lambda: fleet.row('web').owner not in ('h1', first) and runs(fleet, 'web'))
    assert coordinator_of(fleet, 'h1').name != first
    assert sorted(each[2] for each in hook_runs(fleet, 'host_down')) == sorted(['h1', first])


def test_a_waiting_container_runs_the_hook_once_for_each_reason():
    fleet = fleet_of(3)
    for host in fleet.hosts.values():
        host.settings = {'hook_command': COMMAND}
        host.boot()
        host.cgroups.host_mib = 505
    fleet.run(15)
    die(fleet, 'h1')
    fleet.run_until(lambda: hook_runs(fleet, 'failover_pending'))
    # The failover is tried again every 30 s. The numbers change, but the reason is the same.
    fleet['h3'].cgroups.host_mib = 506
    fleet.run(100)
    by = coordinator_of(fleet, 'h1').name
    assert hook_runs(fleet, 'failover_pending') == [(by, 'failover_pending', 'h1', 'web', '')]
    assert 'no host can take it' in fleet[by].hook.runs[-1][1]['reason']
    fleet['h2'].call('fleet.pause', reason='new switches')
    fleet.run(20)
    assert [run[1]['reason'] for run in fleet[by].hook.runs][-1] == 'the fleet is paused (new switches)'
    fleet['h2'].call('fleet.pause', reason='')
    fleet.run(60)
    assert len(hook_runs(fleet, 'failover_pending')) == 3


def test_a_failing_hook_is_logged_and_has_no_other_effect(fleet, caplog):
    for host in fleet.hosts.values():
        host.hook.says = 'exited with status 3: no such channel'
    die(fleet, 'h1')
    fleet.run_until(lambda: fleet.row('web').owner != 'h1' and runs(fleet, 'web'))
    assert 'the hook for host_down of h1 exited with status 3: no such channel' in caplog.text
    text = coordinator_of(fleet, 'h1').watcher.metrics.text()
    assert 'ringfleet_hook_runs_total{event="host_down",outcome="failed"} 1.0' in text


class HeldJobs:
    """Workers that are all busy: they keep one job per key."""

    def __init__(self):
        self.kept = {}

    def start(self, key, call):
        return self.kept.setdefault(key, call) is call


def test_hooks_of_one_event_run_one_at_a_time_and_a_long_queue_is_cut(fleet, caplog):
    jobs, runs_of = HeldJobs(), []
    hook = Hooks(['/bin/x'], 'h1', fleet['h1'].clock, jobs, lambda argv, text, environment, timeout_s: runs_of.append(environment) or '',
                 lambda event, outcome: None, logging.getLogger('hook'))
    for number in range(120):
        hook.tell('host_down', 'h%d' % number)
        hook.run()
    hook.tell('host_returned', 'h7')
    hook.run()
    assert sorted(jobs.kept) == ['hook host_down', 'hook host_returned']
    for call in jobs.kept.values():
        call()
    assert [each['RINGFLEET_HOST'] for each in runs_of] == ['h%d' % number for number in range(100)] + ['h7']
    assert 'the hook is not run for host_down of h119' in caplog.text


# -- a real command ---------------------------------------------------------------------------------------------------

def python(code):
    return [sys.executable, '-c', code]


def test_a_command_gets_the_event_and_a_minimal_environment(tmp_path, monkeypatch):
    monkeypatch.setenv('NOTIFY_SOCKET', '/run/systemd/notify')
    path = tmp_path / 'output'
    code = 'import os, sys; open(%r, "w").write(sys.stdin.read() + os.environ["RINGFLEET_EVENT"] + str("NOTIFY_SOCKET" in os.environ))' % str(path)
    assert run_command(python(code), '{"a": 1}\n', {'RINGFLEET_EVENT': 'host_down'}, 30) == ''
    assert path.read_text() == '{"a": 1}\nhost_downFalse'


def test_the_failure_of_a_command_has_a_reason():
    assert run_command(python('import sys; sys.exit("first\\nlast words")'), '', {}, 30) == 'exited with status 1: last words'
    assert run_command(['/nonexistent'], '', {}, 30) == 'cannot be started: No such file or directory'


def test_a_command_that_hangs_is_killed_with_its_children(tmp_path):
    path = str(tmp_path / 'held')
    os.mkfifo(path)
    reader = os.open(path, os.O_RDONLY | os.O_NONBLOCK)
    try:
        assert run_command(['/bin/sh', '-c', 'exec 3> %s; sleep 600 & wait' % path], '', {}, 3) == 'took over 3 s and was killed'
        # The pipe closes when the last process that has it open exits. A surviving child would keep it open for minutes.
        assert select.select([reader], [], [], 60)[0] == [reader]
        assert os.read(reader, 1) == b''
    finally:
        os.close(reader)


@pytest.mark.parametrize('mode, wrong', [(0o755, False), (0o644, True), (None, True)])
def test_the_configuration_check_requires_an_executable_file(tmp_path, mode, wrong):
    for name in ('ca.pem', 'key', 'secret.json'):
        (tmp_path / name).write_text('{"store_user": "u", "store_password": "p", "seal_key": "%s="}' % ('a' * 43))
        (tmp_path / name).chmod(0o600)
    path = tmp_path / 'tell-us'
    if mode is not None:
        path.write_text('#!/bin/sh\n')
        path.chmod(mode)
    settings = from_dict({'host': 'h1', 'address': '10.0.0.1', 'contact_points': ['10.0.0.1'], 'state_dir': str(tmp_path),
                          'ca_file': str(tmp_path / 'ca.pem'), 'ssh_key_file': str(tmp_path / 'key'),
                          'secret_file': str(tmp_path / 'secret.json'), 'hook_command': [str(path)]})
    if wrong:
        with pytest.raises(ConfigError, match='tell-us is not an executable file'):
            main.check(settings)
    else:
        assert main.check(settings).store_user == 'u'


@pytest.mark.parametrize('write', ['swap', 'put_event'])
def test_a_loss_is_told_although_the_ring_did_not_answer(fleet, monkeypatch, write):
    for host in fleet.hosts.values():
        def unanswered(*args, real=getattr(host.store, write)):
            written = real(*args)
            if 'down' in (getattr(args[-1], 'state', ''), getattr(args[-1], 'kind', '')):
                raise OutcomeUnknown('timeout')
            return written
        monkeypatch.setattr(host.store, write, unanswered)
    die(fleet, 'h1')
    fleet.run(40)
    assert hook_runs(fleet, 'host_down') == [(coordinator_of(fleet, 'h1').name, 'host_down', 'h1', '', '')]
    assert [each.kind for each in fleet.tables.events.values()].count('down') == 1
