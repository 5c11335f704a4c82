# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""If two hosts are otherwise equal, a container moves to the one with the faster link."""
from __future__ import annotations

import pathlib

import pytest
from lab import hosts

PROGRAM = pathlib.Path(hosts.__file__).parent / 'files' / 'slow_link.py'
SLOWER_MS = 25


@pytest.fixture
def slow(fleet):
    """A function that slows down the link from one host to another until the test ends."""
    started = []

    def start(source, target):
        address = next(each['address'] for each in source.call('host.info')['hosts'] if each['host'] == target.name)
        source.sh('tee', '/tmp/slow_link.py', text=PROGRAM.read_text())
        started.append((source, source.sh('sh', '-c', 'python3 /tmp/slow_link.py %s %d >/tmp/slow_link.log 2>&1 & echo $!' % (address, SLOWER_MS)).strip()))
    yield start
    for source, pid in started:
        source.sh('kill', pid)


def test_a_container_does_not_move_over_a_slow_link(fleet, name, slow):
    fleet[1].run(name)
    fleet.wait_for_adoption(name)

    def placement():
        answer = fleet[1].call('target.info', name=name)
        return answer if answer['target'] and not any('never measured' in str(each['excluded']) for each in fleet.candidates(answer)) else None

    best = fleet.until(placement, 'every route to be measured')['target']
    chosen = next(host for host in fleet.hosts if host.name == best)
    slow(fleet[1], chosen)

    def placement_with_slow_link():
        answer = fleet[1].call('target.info', name=name)
        return answer if next(each['T'] for each in answer['candidates'] if each['host'] == best) > SLOWER_MS / 2 else None

    answer = fleet.until(placement_with_slow_link, 'the route to %s to be slower' % best)
    other = next(each for each in fleet.candidates(answer) if each['host'] not in (best, fleet[1].name))
    assert answer['target'] == other['host']
    moved = fleet[2].module('migrate', name=name, host='best')
    assert not moved['failed'], moved['output']
    assert moved['target'] == other['host']
    assert fleet.row(name)['owner'] == other['host']
    decision = fleet[3].module('decision_info', name=name)['decisions'][0]
    times = {each['host']: each['T'] for each in decision['candidates']}
    # The difference depends on the load of this machine.
    assert times[best] > times[other['host']]
