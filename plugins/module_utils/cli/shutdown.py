# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Starts maintenance of this host when it shuts down or reboots, so that the planned shutdown does not trigger failover.

The unit ``ringfleet-away.service`` runs this when it stops. If only the unit is stopped, as during an upgrade, this does nothing.

Exit status: 0 maintenance started or not needed, 1 it could not be started, so the other hosts will mark this host down.
"""
from __future__ import annotations

import argparse
import subprocess
import sys

from ..errors import RingfleetError
from ..rpc.client import SOCKET, Client

# One for each kind of shutdown, see systemd.special(7). A soft reboot stops every unit too.
TARGETS = frozenset(('shutdown.target', 'reboot.target', 'poweroff.target', 'halt.target', 'kexec.target', 'soft-reboot.target'))
_WATCHER_TIMEOUT_S = 10.0
_SYSTEMCTL_TIMEOUT_S = 5


def ask_systemd(*arguments):
    """Returns the output of systemctl. Its exit status is ignored: it is not 0 whenever the system is not 'running'."""
    return subprocess.run(('systemctl',) + arguments, capture_output=True, text=True, timeout=_SYSTEMCTL_TIMEOUT_S, check=False).stdout


def going_down(ask=ask_systemd):
    """Whether the machine is shutting down or rebooting, or has a job for that queued."""
    if ask('is-system-running').strip() == 'stopping':
        return True
    jobs = (line.split() for line in ask('list-jobs', '--no-legend', '--plain').splitlines())
    return any(len(job) > 2 and job[1] in TARGETS and job[2] == 'start' for job in jobs)


def main(argv=None, ask=ask_systemd, err=sys.stderr):
    """Entry point. Returns the exit status."""
    parser = argparse.ArgumentParser(prog='ringfleet-away', description=__doc__.split('\n', 1)[0])
    parser.add_argument('--socket', default=SOCKET)
    arguments = parser.parse_args(argv)
    try:
        if going_down(ask):
            Client(arguments.socket, _WATCHER_TIMEOUT_S).poll(lambda _answer: True, 'maintenance.start', timeout_s=_WATCHER_TIMEOUT_S)
    except (RingfleetError, OSError, subprocess.TimeoutExpired) as exc:
        err.write('Cannot start maintenance of this host, so its shutdown may trigger failover: %s\n' % exc)
        return 1
    return 0


if __name__ == '__main__':
    raise SystemExit(main())
