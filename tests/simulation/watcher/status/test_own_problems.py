# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host finds wrong with itself is shown by ``ringfleet status`` on every host."""
from __future__ import annotations

import json
from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.model import Heartbeat, HostLoad
from ansible_collections.ringfleet.core.plugins.module_utils.lib.observability.own_problems import OwnProblems
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems import kinds
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems.problem import Problem
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems.heartbeat import MOST_CHARACTERS, MOST_TEXTS, decoded, encoded
from simulator.fixtures.exclusive import cut_off
from simulator.fixtures.host_down import fleet_of


def of(texts):
    return [Problem(kinds.DISK_FULL, text) for text in texts]


def shown(fleet, host):
    return fleet[host].call('fleet.status')['problems']


@pytest.fixture
def fleet():
    """A fleet whose host h1 finds something wrong with its disk."""
    made = fleet_of(3)
    made.found = ['the disk is broken']
    made['h1'].watcher.own_problems.watch(lambda: of(made.found))
    made.run(5)
    return made


def test_every_host_shows_the_problem_until_it_ends(fleet):
    assert [shown(fleet, host) for host in fleet.hosts] == [['host h1: the disk is broken']] * 3
    fleet.found = []
    fleet.run(5)
    assert [shown(fleet, host) for host in fleet.hosts] == [[]] * 3


def test_the_host_itself_shows_it_without_the_ring(fleet):
    cut_off(fleet['h1'], alone=False)
    fleet.found = ['the disk is full']
    fleet.run(5)
    assert 'host h1: the disk is full' in shown(fleet, 'h1')


def test_the_last_problems_of_a_host_that_is_down_are_not_shown(fleet):
    fleet['h1'].alive = False
    fleet.run(60)
    assert 'host h1: down' in shown(fleet, 'h2')
    assert 'host h1: the disk is broken' not in shown(fleet, 'h2')


def test_a_heartbeat_of_a_version_without_the_field_is_read(fleet):
    """And the other way round: a version that does not know a key ignores it."""
    heartbeat = fleet.tables.heartbeats['h1']
    old = json.loads(json.dumps(heartbeat.to_dict()))
    assert old['load'].pop('problems') == ['the disk is broken']
    assert Heartbeat.from_dict(old) == replace(heartbeat, load=replace(heartbeat.load, problems=()))
    assert HostLoad.from_dict({'unknown': 1}) == HostLoad()


def test_heartbeats_stay_small():
    problems = OwnProblems(float)
    problems.watch(lambda: of('%03d %s' % (number, 'x' * 1000) for number in reversed(range(100))))
    problems.update()
    sent, _fields = encoded(problems.all())
    assert len(problems.texts()) == 100
    assert (len(sent), max(map(len, sent))) == (MOST_TEXTS, MOST_CHARACTERS)
    assert [text[:4] for text in sent[:2]] == ['000 ', '001 ']
    assert sent[-1] == '%d more problems: run "ringfleet status" on this host' % (101 - MOST_TEXTS)


def test_a_heartbeat_keeps_the_worst_problems_and_their_remedies():
    worst = Problem(kinds.WRONG_DATA, 'volume db is gone', 'Bring it back. Or not', 'shop', 'db', peers=('h2',))
    sent = encoded([*of(map(str, range(50))), worst, replace(worst, text='x' * 1000), Problem(kinds.REPLACEMENT_UNDER_WAY, 'soon')])
    first, second, *_others, last = decoded(*json.loads(json.dumps(sent)))
    assert (first, second.remedy, len(str(second)), last.kind) == (worst, worst.remedy, MOST_CHARACTERS, kinds.MORE_PROBLEMS)


def test_problems_without_fields_or_with_unknown_ones_are_read():
    assert [each.kind for each in decoded(['its disk is odd'], [])] == [kinds.UNCLASSIFIED]
    (found,) = decoded(['it rains'], [{'code': 'rain', 'severity': 'risk', 'remedy_length': 0, 'unknown': 1}])
    assert (found.kind.code, found.is_risk, found.text) == ('rain', True, 'it rains')


def test_a_check_that_fails_does_not_hide_the_others():
    problems, answers = OwnProblems(float), {'first': ['one'], 'second': ['two']}
    problems.watch(lambda: of(answers['first']))
    problems.watch(lambda: of(answers['second']))
    problems.update()
    del answers['first']
    answers['second'] = ['three']
    with pytest.raises(KeyError):
        problems.update()
    assert problems.texts() == ('one', 'three')


def test_work_under_way_becomes_a_problem_when_it_is_overdue(fleet):
    fleet.found = []
    fleet['h1'].watcher.own_problems.watch(lambda: [Problem(kinds.NOT_ADOPTED, 'it waits', grace_s=30)])
    fleet.run(20)
    assert (shown(fleet, 'h1'), shown(fleet, 'h2'), len(fleet['h2'].call('fleet.status')['under_way'])) == ([], [], 1)
    fleet.run(20)
    assert shown(fleet, 'h1') == shown(fleet, 'h2') == ['host h1: it waits']
