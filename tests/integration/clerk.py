# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A workload that writes a numbered row ten times a second, so that a lost row is noticed."""
from __future__ import annotations

# Appends a numbered row ten times a second.
CLERK = ('trap "exit 0" TERM; n=$(busybox tail -n 1 /rows/all 2>/dev/null || echo 0); '
         'while :; do n=$((n + 1)); echo $n >> /rows/all; busybox usleep 100000; done')


def start(fleet, name, volume):
    """Start the clerk on the first host, and wait until the fleet manages it."""
    fleet[1].run(name, '--restart', 'unless-stopped', '-v', '%s:/rows' % volume, command=('sh', '-c', CLERK))
    fleet.wait_for_adoption(name)


def owner_of(fleet, name):
    owner = fleet.row(name)['owner']
    return next(host for host in fleet.hosts if host.name == owner)


def rows_of(host, name):
    return [int(each) for each in host.docker('exec', name, 'cat', '/rows/all').split()]
