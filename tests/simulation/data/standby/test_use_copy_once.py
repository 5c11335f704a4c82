# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command "ringfleet use-copy" is consent for one failover. It must not switch ringfleet.standby.max_age off for the next one.

The copies of a busy database keep failing (standby_pause_s, full disks). Its host dies, the copies are too old, and a person runs "use-copy".
On the new host the copies fail for the same reason. Hours later that host fails too. The database should wait for it, as it did the first time,
and "ringfleet status" on any host should have warned.
"""

from __future__ import annotations

from simulator.fixtures.exclusive import power_off
from simulator.fixtures.standby import LABELS, copies, fail_over, read, write
from simulator.fake_images import image_of
from simulator.fleet import Fleet


def test_the_second_failover_does_not_start_an_old_copy_unasked():
    fleet = Fleet(5)
    for host in fleet.hosts.values():
        host.engine.add_image(image_of('db:1'))
    write(fleet['h1'], 'January')
    fleet['h1'].engine.run('db', 'db:1', dict(LABELS, **{'ringfleet.standby': '1m'}), Binds=['rows:/var/lib/db'])
    fleet.run_until(lambda: len(copies(fleet)) == 2)
    for host in fleet.hosts.values():
        host.transfer.refuses = True
    write(fleet['h1'], 'February')
    fleet.run(600)
    power_off(fleet['h1'])
    fleet.run(300)
    assert fleet.row('db').owner == 'h1'
    fleet['h2'].call('standby.use', name='db')
    second = fail_over(fleet)
    write(second, 'January, and all of March')
    # max_age is 4 min.
    fleet.run(3600)
    other = next(host for host in fleet.hosts.values() if host.alive and host is not second)
    shown = [(each['host'], each['age_s'], each['usable']) for each in other.call('standby.info')['copies']]
    problems = other.call('fleet.status')['problems']
    power_off(second)
    fleet.run(900)
    owner = fleet[fleet.row('db').owner]
    assert owner is second, 'it runs on %s with %r; before, (host, age in s, usable): %s; problems: %s' % (owner.name, read(owner), shown, problems)
