# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What waits while an upgrade is open (cluster/protocol.py).

An upgrade may stay open for hours, so a host goes on with all that it does for its own containers.
That meets programs of another protocol, and must keep its formats.
"""
WAITING = frozenset((
    # Decisions about other hosts, and their preparation.
    'failover', 'leases', 'power fencing', 'fence agents', 'tolerance', 'pending workloads',
    'early plans', 'prepared containers', 'rehearsal', 'images', 'lost data', 'dead Docker',
    'drain', 'balance', 'drill', 'renewed files', 'sender', 'notifications',
    # Copies, logs and history, which other hosts store or a migration converts.
    'standby copies', 'old standby copies', 'streams', 'log shipping', 'arrived logs',
    'stored logs', 'versions', 'branches', 'restore points', 'places of points', 'offsite',
    'offsite checks', 'trials', 'restored files', 'staging copies',
    # Deployments and restores, and all that deletes data.
    'operations', 'deployments', 'supervision', 'traffic switch', 'moved data', 'old data'))
# The routes of the former watcher stay as they are for longer than a switch takes, unless a reboot
# has taken them. Then they follow restarts and reboots again, which change addresses and keys.
ROUTES = frozenset((
    'mesh', 'tunnel', 'shared networks', 'changed endpoints', 'replicas', 'firewall and units',
    'surroundings', 'eligibility for the virtual address', 'published ports'))
ROUTES_STAY_S = 120.0
# Besides those that only read: what running jobs call, and what people need to end an upgrade.
METHODS = ('job.', 'lock.', 'compose.place', 'compose.key', 'workload.logs', 'logs.hosts',
           'logs.follow', 'logs.read', 'page.url', 'maintenance.', 'fleet.pause', 'host.join',
           'drain.cancel', 'workload.start_alone')


def runs(task: str, has_rebooted: bool, uptime_s: float) -> bool:
    """Whether a task of the loop runs. :param uptime_s: that of this watcher."""
    if task in ROUTES:
        return has_rebooted or uptime_s >= ROUTES_STAY_S
    # Lanes have numbers.
    return task.rstrip('0123456789 ') not in WAITING
