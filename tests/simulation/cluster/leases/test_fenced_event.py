# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The hook ``fenced``: the host itself runs it once for each container that its guard stopped, even without the store."""
from __future__ import annotations

import pytest
from simulator.fixtures.exclusive import CheckedFleet, cut_off, reconnect

COMMAND = ['/usr/local/bin/tell-us']


@pytest.fixture(params=['ends at SIGTERM', 'has to be killed'])
def fleet(request):
    made = CheckedFleet(3, {'simulator.term': 'ignore'} if request.param == 'has to be killed' else {})
    for host in made.hosts.values():
        host.settings = {'hook_command': COMMAND}
        host.boot()
    made.run(15)
    assert made.settled('h1')
    return made


def hook_runs(fleet):
    return [(host.name, event['host'], event['container'], event['reason']) for host in fleet.hosts.values()
            for _argv, event, _environment in host.hook.runs if event['event'] == 'fenced']


FENCED = ('h1', 'h1', 'db', "this host's lease was not renewed in time")


def test_a_host_that_is_cut_off_runs_the_hook_at_once(fleet):
    cut_off(fleet['h1'])
    fleet.run_until(lambda: fleet.running() == [])
    fleet.run(5)
    assert hook_runs(fleet) == [FENCED]
    fleet.run_until(lambda: fleet.row('db').owner != 'h1' and fleet.running() == [fleet.row('db').owner])
    reconnect(fleet['h1'])
    fleet.run(60)
    assert hook_runs(fleet) == [FENCED]


def test_a_watcher_that_was_down_runs_the_hook_for_containers_that_are_still_stopped(fleet):
    fleet['h1'].up = False
    fleet.run_until(lambda: fleet.running() == [])
    fleet['h1'].boot()
    fleet['h1'].up = True
    fleet.run(5)
    assert hook_runs(fleet) == [FENCED]


def test_the_hook_runs_once_for_each_fencing_and_not_after_a_watcher_restart(fleet):
    fleet['h2'].call('fleet.pause', reason='nobody takes over')
    for times in (1, 2):
        cut_off(fleet['h1'])
        fleet.run_until(lambda: fleet.running() == [])
        fleet.run(3)
        reconnect(fleet['h1'])
        fleet.run_until(lambda: fleet.running() == ['h1'])
        fleet.run(10)
        assert hook_runs(fleet) == [FENCED] * times
    fleet['h1'].boot()
    fleet.run(10)
    assert hook_runs(fleet) == [FENCED] * 2


def test_a_move_does_not_run_the_hook(fleet):
    fleet['h1'].call('move.ask', name='db', target='h2')
    fleet.run_until(lambda: fleet.settled('h2'))
    fleet.run(30)
    assert hook_runs(fleet) == []


def test_a_pass_between_sigterm_and_sigkill_does_not_run_the_hook_twice(fleet):
    host = fleet['h1']
    fleet['h2'].call('fleet.pause', reason='nobody takes over')
    host.up = False
    fleet.run_until(lambda: host.guard.files.receipt().fenced)
    host.up = True
    fleet.run(1)
    host.watcher.last_pass.look_again()
    fleet.run(10)
    assert hook_runs(fleet) == [FENCED]
