# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a watcher does while an upgrade is open (cluster/protocol.py). Anything else waits.

All of it meets programs of another protocol, so it must keep its formats.
"""

from __future__ import annotations

TASKS = frozenset((
    # Signs of life.
    'heartbeats', 'direct heartbeats', 'members', 'routes', 'ring', 'sample', 'own problems',
    'metrics', 'hook',
    # The lease and the guard.
    'lease', 'failsafe', 'exclusive', 'new exclusive containers', 'fenced',
    # What the rows name runs, and only on its owner.
    'workloads', 'starts', 'running containers', 'record of containers', 'duplicates',
    'jobs', 'hosts of jobs', 'followed logs',
    # keepalived moves the address by itself.
    'peers of keepalived', 'virtual address'))
# The routes of the former watcher stay as they are for longer than a switch takes, unless a reboot
# has taken them. Then they follow restarts and reboots again, which change addresses and keys.
ROUTES = frozenset((
    'mesh', 'tunnel', 'shared networks', 'changed endpoints', 'replicas', 'firewall and units',
    'surroundings', 'eligibility for the virtual address'))
ROUTES_STAY_S = 120.0
# Besides those that only read: what running jobs call, and what people need to end an upgrade.
METHODS = ('job.', 'lock.', 'compose.place', 'compose.key', 'workload.logs', 'logs.hosts',
           'logs.follow', 'page.url', 'maintenance.', 'fleet.pause', 'host.join',
           'drain.cancel', 'workload.start_alone')


def runs(task: str, has_rebooted: bool, uptime_s: float) -> bool:
    """Whether a task of the loop runs. :param uptime_s: that of this watcher."""
    return task in TASKS or task in ROUTES and (has_rebooted or uptime_s >= ROUTES_STAY_S)
