# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command in ringfleet.standby.before must run before each copy, also when no file has changed.

Redis, or any program that keeps its state in memory, writes it to disk only when it is told to: ringfleet.standby.before=redis-cli save.
docs/data.md: the fleet runs it "before and after each copy". So a failover should lose at most one period, and a copy that is shown as
some minutes old should not have data that is an hour old.

The fleet has two hosts and a witness. With two backup hosts the fault is hidden, because the dump for one counts as a change for the other.
"""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.watcher.witness import AbsentEngine
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.standby import fail_over, new_fleet, read, write


def test_a_copy_has_the_dump_of_its_time():
    fleet = new_fleet(**{'ringfleet.standby.before': 'save'})
    h1, memory, runs = fleet['h1'], ['state of minute 0'], []
    fleet['h3'].docker, fleet['h3'].settings = AbsentEngine(), {'docker_url': ''}
    fleet['h3'].boot()

    def save():
        runs.append(fleet.time.now)
        write(h1, memory[0])
        # Otherwise dump and pause would be in the same virtual millisecond.
        fleet.time.pass_(0.05)

    def copies():
        return h1.call('standby.info')['copies']

    h1.engine.commands['save'] = save
    fleet.run_until(copies)
    for minute in range(5, 65, 5):
        memory[0] = 'state of minute %d' % minute
        fleet.run(300)
    shown = [(each['host'], each['age_s'], each['usable']) for each in copies()]
    headline = h1.call('fleet.status')['headline']
    power_off(h1)
    assert read(fail_over(fleet)) in ('state of minute 55', 'state of minute 60'), (
        'the command ran %d times in an hour; (host, age in s, usable): %s; %s' % (len(runs), shown, headline))
