# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draws the events that concern only workloads with data. Arguments as in random_scenario.py."""
from __future__ import annotations

from simulator.seeded.scenario import OWNER, Event


def _disk_lost(chance, at, _hosts, names, left):
    """The owner of a container fails, and returns with an empty disk for Docker."""
    return [Event(at, 'loss', OWNER, chance.choice(names), min(chance.uniform(4, 40), left), value='empty')]


def _prune(chance, at, hosts, _names, _left):
    """A user runs "docker system prune --volumes" on some hosts."""
    return [Event(at + chance.uniform(0, 3), 'user prunes', host) for host in chance.sample(hosts, chance.choice((1, 2, len(hosts))))]


def _restore(chance, at, _hosts, names, _left):
    """A user puts an old backup in place of the data, shortly before or after somebody moves the workload."""
    name = chance.choice(names)
    return [Event(at + chance.uniform(-2, 4), 'user restores', name=name), Event(at, 'migrate', '', name)]


def _around_move(chance, at, names, what, host='', seconds=0.0):
    """Something happens to a workload shortly before, during or after its move."""
    name = chance.choice(names)
    return [Event(at + chance.uniform(-2, 7), what, host, name, seconds), Event(at, 'migrate', '', name)]


def _job(chance, at, _hosts, names, _left):
    return _around_move(chance, at, names, chance.choice(('user runs job', 'user restarts')))


def _job_on_target(chance, at, _hosts, names, _left):
    name = chance.choice(names)
    return [*(Event(at + chance.uniform(0, 4), 'user overwrites copy', name=name) for _try in range(30)), Event(at, 'migrate', '', name)]


def _neighbour(chance, at, _hosts, names, _left):
    return _around_move(chance, at, names, 'user shares')


def _down(chance, at, _hosts, names, _left):
    return _around_move(chance, at, names, chance.choice(('user deletes', 'user removes', 'user recreates')), seconds=chance.uniform(0.1, 8))


def _up(chance, at, hosts, names, _left):
    return _around_move(chance, at, names, 'user duplicates', chance.choice(hosts))


def _namesake(chance, at, hosts, names, _left):
    return _around_move(chance, at, names, 'user deploys namesake', chance.choice(hosts))


def _late_disk(chance, at, _hosts, names, left):
    return _around_move(chance, at, names, 'late disk', OWNER, min(chance.uniform(5, 40), left))


ABOUT_DATA = (_disk_lost, _prune, _restore, _job, _job_on_target, _neighbour, _down, _up, _namesake, _late_disk)
