# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The scenario of a seed, as plain data. random_scenario.py draws it, faults.py and user_actions.py carry it out."""
from __future__ import annotations

from dataclasses import dataclass, field

from simulator.fake_engine import LABEL_LIFE
from simulator.invariants.data import folder_of_volume, volume_of

ALWAYS = {'Name': 'always', 'MaximumRetryCount': 0}
UNLESS_STOPPED = {'Name': 'unless-stopped', 'MaximumRetryCount': 0}
NEVER = {'Name': 'no', 'MaximumRetryCount': 0}
FAILING = {'Test': ['CMD', 'false']}
PASSING = {'Test': ['CMD', 'true']}

# Seconds in which the fleet settles before the first event.
CALM_S = 12.0
# Used instead of the name of a host: the owner of the container at that time.
OWNER = 'its owner'
# Used instead of the name of a host: the owner of an exclusive container at that time.
LEASE_HOST = 'the host with a lease'


@dataclass(frozen=True)
class Kind:
    """How a user runs a workload. ``pinned``: it cannot run on another host. ``services``: of its Compose project; none for a single container.
    ``data``: it writes to a volume, so it moves, but may wait for its host if that is down. ``in_folder``: to a folder of its project instead.
    """
    name: str
    labels: dict = field(default_factory=dict)
    check: dict = None
    restart: dict = field(default_factory=lambda: ALWAYS)
    options: dict = field(default_factory=dict)
    pinned: bool = False
    services: tuple = ()
    data: bool = False
    in_folder: bool = False

    def containers(self, workload):
        """Names of the containers of a workload of this kind, in the order of their start."""
        return ['%s-%s-1' % (workload, service) for service in self.services] or [workload]

    def source(self, workload, home='/srv'):
        """What a workload of this kind mounts, as ``docker run --volume`` names it. :param home: the folder with all projects."""
        return '%s/%s/%s' % (home, workload, volume_of(workload)) if self.in_folder else volume_of(workload)

    def folder(self, workload, home='/srv'):
        """The folder with the data of a workload of this kind."""
        return self.source(workload, home) if self.in_folder else folder_of_volume(workload)


# The last one ignores SIGTERM.
KINDS = {each.name: each for each in (
    Kind('start-first', {'ringfleet.mode': 'start-first'}),
    Kind('checked', {'ringfleet.mode': 'start-first'}, PASSING),
    Kind('stop-first', {}, restart=UNLESS_STOPPED),
    Kind('unattended', {}, restart=NEVER),
    Kind('sick', {}, FAILING),
    Kind('crashing', {LABEL_LIFE: '4'}),
    Kind('pinned', {}, options={'Privileged': True}, pinned=True),
    Kind('project', {}, PASSING, services=('db', 'web')),
    Kind('exclusive project', {'ringfleet.exclusive': 'true'}, services=('db', 'web')),
    Kind('exclusive', {'ringfleet.exclusive': 'true'}, PASSING),
    Kind('exclusive deaf', {'ringfleet.exclusive': 'true', 'simulator.term': 'ignore'}, restart=NEVER),
    Kind('database', {}, PASSING, data=True),
    Kind('exclusive database', {'ringfleet.exclusive': 'true'}, PASSING, data=True),
    Kind('exclusive database with copies', {'ringfleet.exclusive': 'true', 'ringfleet.standby': '1m'}, PASSING, data=True),
    Kind('project with a volume', {}, PASSING, services=('db', 'web'), data=True),
    Kind('project with a folder', {}, PASSING, services=('db', 'web'), data=True, in_folder=True),
    Kind('exclusive project with copies', {'ringfleet.exclusive': 'true', 'ringfleet.standby': '1m'}, PASSING, services=('db', 'web'), data=True,
         in_folder=True))}


@dataclass(frozen=True)
class Container:
    """A container, and the host on which its user runs it first."""
    name: str
    host: str
    kind: str


@dataclass(frozen=True)
class Event:
    """An event at ``at`` seconds after the settling time. ``what`` names a method of faults.Faults or user_actions.Users; ``seconds`` is the duration."""
    at: float
    what: str
    host: str = ''
    name: str = ''
    seconds: float = 0.0
    value: object = None

    def __str__(self):
        """As a line of the trace."""
        return ' '.join(str(each) for each in (self.what, self.host, self.name, '%.1f s' % self.seconds if self.seconds else '',
                                               self.value if self.value is not None else '') if each != '')


@dataclass(frozen=True)
class Scenario:
    """All decisions of a seed before its run. ``seconds``: when all faults end."""
    seed: int
    size: int
    containers: tuple
    images: dict
    events: tuple
    seconds: float
