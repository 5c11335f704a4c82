# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Records what differs from the wanted state of a host, and changes it unless Ansible runs in check mode."""
from __future__ import annotations

import contextlib
import fcntl
import grp
import os
import pwd
import subprocess

from ..errors import RingfleetError

LOCK = '/run/lock/ringfleet-host-state'


class HostError(RingfleetError):
    """A host cannot be brought to its wanted state."""


class Host:
    """The host of this process.

    ``changes``: one text per change. ``diff``: Ansible's diffs of text files.
    """

    def __init__(self, check_mode=False):
        self.check_mode = check_mode
        self.changes = []
        self.diff = []

    def change(self, text, do, *args):
        """Record a change and make it by calling ``do(*args)``, but not in check mode."""
        self.changes.append(text)
        if not self.check_mode:
            do(*args)

    def show(self, path, before, after):
        """Add the diff of a text file."""
        self.diff.append({'before_header': path, 'after_header': path, 'before': before, 'after': after})


@contextlib.contextmanager
def lock(path):
    """Wait until no other run of Ansible changes this host."""
    with open(path, 'w', encoding='utf-8') as stream:
        fcntl.flock(stream, fcntl.LOCK_EX)
        yield


def run(*argv, remedy=''):
    """Run a command and return its output. :raises HostError: with this remedy, if the command fails or does not exist."""
    try:
        done = subprocess.run(argv, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, universal_newlines=True, check=False)
    except OSError as exc:
        raise HostError('Cannot run %s: %s' % (argv[0], exc.strerror)) from exc
    if done.returncode:
        raise HostError('"%s" failed with exit status %d: %s' % (' '.join(argv), done.returncode, done.stdout.strip()[-2000:]), remedy)
    return done.stdout


def ids(owner, group):
    """(user ID, group ID) of two names. None in place of an ID if there is no such name, as in check mode on a new host."""
    try:
        user = pwd.getpwnam(owner).pw_uid
    except KeyError:
        user = None
    try:
        return user, grp.getgrnam(group).gr_gid
    except KeyError:
        return user, None


def set_access(path, owner, group, mode):
    """Set owner, group and mode (such as "0644") of a path."""
    user, group_id = ids(owner, group)
    if user is None or group_id is None:
        raise HostError('%s cannot belong to %s:%s, because this user or group does not exist' % (path, owner, group))
    os.chown(path, user, group_id)
    # After chown, which clears the set-ID bits.
    os.chmod(path, int(mode, 8))


def has_access(path, owner, group, mode):
    """Whether a path has this owner, group and mode."""
    found = os.stat(path)
    return (found.st_uid, found.st_gid) == ids(owner, group) and found.st_mode & 0o7777 == int(mode, 8)
