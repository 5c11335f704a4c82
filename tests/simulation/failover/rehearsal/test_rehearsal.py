# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What would stop a failover is shown while all hosts are well, and the failover proves it right."""
from __future__ import annotations

from collections import Counter
from collections.abc import Callable
from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.failover import obstacles
from simulator.fake_images import image_of
from simulator.fixtures.forecast import would_wait
from simulator.fixtures.host_down import ALWAYS, coordinator_of, die, runs
from simulator.fleet import Fleet

MANAGED = {'ringfleet.managed': 'true'}
PORTS = {'PortBindings': {'80/tcp': [{'HostIp': '', 'HostPort': '8080'}]}}


def fleet_of(size: int = 3, **options: Any) -> Fleet:
    """A fleet whose host h1 runs ``app``."""
    fleet = Fleet(size)
    # Some waits are shorter than the period of the checks, so their rhythm must not shift.
    fleet.pace.may_rest = False
    for host in fleet.hosts.values():
        host.engine.add_image(image_of('web:1'))
    fleet['h1'].engine.run('app', 'web:1', MANAGED, None, ALWAYS, **options)
    fleet.run(30)
    return fleet


def take_port(host: Any) -> Callable[[], None]:
    host.netfilter.programs.add('8080/tcp')
    return lambda: host.netfilter.programs.discard('8080/tcp')


def take_name(host: Any) -> Callable[[], None]:
    ident = host.engine.run('app', 'web:1')

    def free() -> None:
        host.engine.stop(ident, 1)
        host.engine.remove(ident)
    return free


def lose_image(host: Any) -> Callable[[], None]:
    host.engine.images.clear()
    return lambda: host.engine.add_image(image_of('web:1'))


STORE_CALLS = ('read', 'scan', 'spec', '_cas', 'placements', 'loads', 'heartbeats', 'move')
CAUSES = [(take_port, 'port 8080/tcp is taken on h2 by another program'),
          (take_name, 'a container named app already exists here'),
          (lose_image, 'image web:1 is not on h2, and no registry has it')]


@pytest.mark.parametrize(('cause', 'text'), CAUSES)
def test_a_reason_is_shown_proves_true_and_its_end_starts_the_application(
        cause: Callable[[Any], Callable[[], None]], text: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(obstacles, '_OVERDUE_S', 120)
    fleet = fleet_of(**PORTS)
    assert would_wait(fleet) == ''
    undo = [cause(fleet[name]) for name in ('h2', 'h3')]
    fleet.run(130)
    assert text in would_wait(fleet)
    assert any(text in each for each in fleet['h1'].call('fleet.status')['problems'])
    die(fleet, 'h1')
    fleet.run(300)
    assert fleet.row('app').owner == 'h1'
    assert text in coordinator_of(fleet, 'h1').watcher.failover.pending['app']
    assert text in fleet['h3'].call('fleet.status')['headline']
    undo[1]()
    fleet.run_until(lambda: fleet.row('app').owner == 'h3', 10)


def test_a_reason_disappears_within_seconds() -> None:
    # Not a port: the mesh reads those of other programs only every 20 s.
    fleet = fleet_of(**PORTS)
    undo = [take_name(fleet[name]) for name in ('h2', 'h3')]
    fleet.run_until(lambda: would_wait(fleet) != '', 90)
    undo[0]()
    fleet.run_until(lambda: would_wait(fleet) == '', 10)


def test_one_host_that_can_take_it_is_enough() -> None:
    fleet = fleet_of(**PORTS)
    take_port(fleet['h2'])
    fleet.run(90)
    assert would_wait(fleet) == ''
    die(fleet, 'h1')
    fleet.run_until(lambda: runs(fleet, 'app', 'h3'), 60)


def test_in_a_large_fleet_others_check_what_both_backups_refuse() -> None:
    fleet = fleet_of(6, **PORTS)
    backups = fleet['h3'].watcher.detector.backups()['h1']
    others = sorted({'h2', 'h3', 'h4', 'h5', 'h6'} - set(backups))
    for name in ('h2', 'h3', 'h4', 'h5', 'h6'):
        take_port(fleet[name])
    fleet.run(100)
    assert 'taken on %s' % others[0] in would_wait(fleet)
    fleet[others[0]].netfilter.programs.discard('8080/tcp')
    fleet.run_until(lambda: would_wait(fleet) == '', 15)
    die(fleet, 'h1')
    fleet.run_until(lambda: runs(fleet, 'app', others[0]), 60)


def test_a_host_whose_docker_is_dead_is_no_target() -> None:
    fleet = fleet_of()
    for name in ('h2', 'h3'):
        fleet[name].watcher.engine_watch.failed()
        fleet[name].watcher.engine_watch.answered = lambda: None
    fleet.run(10)
    assert 'h2: Docker does not answer there' in would_wait(fleet)


def test_a_quiet_fleet_reads_and_writes_nothing_for_it() -> None:
    fleet = fleet_of()
    take_port(fleet['h2'])
    fleet.run(120)
    calls: Counter[str] = Counter()
    host = fleet['h3']
    run = host.watcher.rehearsal.run

    def counted() -> None:
        inner = {name: getattr(host.store, name) for name in STORE_CALLS}
        for name in STORE_CALLS:
            setattr(host.store, name, lambda *arguments, _name=name:
                    (calls.update([_name]), inner[_name](*arguments))[1])
        run()
        for name in STORE_CALLS:
            setattr(host.store, name, inner[name])
        calls.update(['run'])

    host.replace_task('rehearsal', counted)
    fleet.run(300)
    assert calls['run'] >= 90
    assert set(calls) == {'run'}


def test_alerts_find_the_reason_of_each_host_in_its_metrics() -> None:
    fleet = fleet_of(**PORTS)
    undo = take_port(fleet['h2'])
    fleet.run(90)
    sample = 'ringfleet_failover_refused{reason="port 8080/tcp is taken on h2 by another program",target="h2",workload="app"} 1'
    assert sample in fleet['h2'].watcher.metrics.text()
    undo()
    fleet.run_until(lambda: sample not in fleet['h2'].watcher.metrics.text(), 15)
