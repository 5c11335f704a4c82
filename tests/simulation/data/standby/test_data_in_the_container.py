# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An application without volumes writes into its container, and has the label ringfleet.standby=5m.

docs/data.md: "the fleet copies volumes, data folders and everything else that the containers have written". No copy is ever made, and nothing says so.
If the host fails, the application starts elsewhere at once, without anything that it wrote.
"""

from __future__ import annotations

from simulator.fake_images import image_of
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.standby import copies
from simulator.fleet import Fleet

LAYER = '/var/lib/docker/overlay2/of-db/diff'


def test_what_a_container_has_written_is_copied_too():
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.engine.add_image(image_of('app:1'))
    h1 = fleet['h1']
    ident = h1.engine.run('app', 'app:1', {'ringfleet.managed': 'true', 'ringfleet.standby': '5m'})
    h1.engine.boxes[ident]['GraphDriver'] = {'Name': 'overlay2', 'Data': {'UpperDir': LAYER}}
    h1.host_files.write(LAYER + '/data/rows', 'all customers')
    h1.engine.write('app', '/data/rows')
    fleet.run(900)
    found, problems = copies(fleet), h1.call('standby.info')['problems']
    power_off(h1)
    fleet.run(300)
    assert found or problems or fleet.row('app').owner == 'h1'
