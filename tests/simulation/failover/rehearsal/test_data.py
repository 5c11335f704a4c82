# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts with a copy of a database check whether they could start it."""
from __future__ import annotations

from typing import Any

from simulator.fixtures.forecast import would_wait
from simulator.fixtures.standby import VOLUME, fail_over, fleet_with, read, write
from simulator.fleet import Fleet


def volume(host: Any, text: str = '') -> None:
    """``docker volume create rows``, perhaps with a file."""
    host.engine.create_volume({'Name': 'rows', 'Driver': 'local', 'DriverOpts': {}, 'Labels': {}})
    if text:
        write(host, text)


def fleet_with_volumes(text: str = '') -> Fleet:
    """A fleet whose database has copies on h2 and h3, which have a volume of its name too."""
    fleet = fleet_with()
    for name in ('h2', 'h3'):
        volume(fleet[name], text)
    fleet.run(90)
    return fleet


def test_an_empty_volume_of_the_same_name_is_in_nobodys_way() -> None:
    fleet = fleet_with_volumes()
    assert would_wait(fleet) == ''
    fleet['h1'].alive = False
    assert read(fail_over(fleet)) == 'row 1'


def test_the_former_host_can_take_the_database_back() -> None:
    fleet = fleet_with()
    fleet['h1'].call('move.ask', name='db', target='h2')
    fleet.run_until(lambda: fleet.row('db').owner == 'h2' and not fleet.row('db').move)
    fleet.run_until(lambda: 'rows' in fleet['h1'].engine.volumes, 120)
    # A deployment by habit has failed, because the volume is a placeholder.
    options = {'Binds': ['rows:/var/lib/db'], 'NetworkMode': 'default', 'RestartPolicy': {}}
    fleet['h1'].engine._make('db', {'Image': 'db:1', 'Labels': {}}, options)
    fleet.run(200)
    assert fleet['h3'].call('workload.info', name='db')['workloads'][0]['refused'] == {}
    fleet['h3'].engine.images.clear()
    fleet['h2'].alive = False
    fleet.run_until(lambda: fleet.row('db').owner == 'h1', 200)


def test_data_of_the_same_name_is_shown_and_never_replaced() -> None:
    fleet = fleet_with_volumes('of somebody else')
    assert 'volume rows exists on h2 already: if nothing needs it, remove it there' in would_wait(fleet)
    fleet['h1'].alive = False
    fleet.run(200)
    assert fleet.row('db').owner == 'h1'
    assert 'volume rows exists on h2 already' in fleet['h2'].call('fleet.status')['headline']
    assert [read(fleet[name]) for name in ('h2', 'h3')] == ['of somebody else'] * 2
    del fleet['h3'].host_files.content[VOLUME]
    fleet['h3'].engine.remove_volume('rows')
    fleet.run_until(lambda: fleet.row('db').owner == 'h3', 15)


def test_a_restart_of_the_watchers_hides_no_reason() -> None:
    fleet = fleet_with_volumes('of somebody else')
    for name in ('h2', 'h3'):
        fleet[name].boot()
    for _second in range(30):
        fleet.run(1)
        assert 'volume rows exists on h2 already' in would_wait(fleet)
