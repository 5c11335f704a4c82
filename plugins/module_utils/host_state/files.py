# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Users, folders, links, text files and SSH keys."""
from __future__ import annotations

import glob
import json
import os
import pwd
import shutil
import tempfile
from pathlib import Path

from .host import has_access, run, set_access


def ensure_user(host, wanted):
    """Create a system user without a password, with a group of the same name. wanted: name, home and shell."""
    try:
        found = pwd.getpwnam(wanted['name'])
    except KeyError:
        # With "!" in place of the password, which is useradd's default, sshd would refuse the user's keys as well.
        host.change('create user %s' % wanted['name'], run, 'useradd', '--system', '--user-group', '--no-create-home', '--password', '*',
                    '--home-dir', wanted['home'], '--shell', wanted['shell'], wanted['name'])
        return
    if (found.pw_dir, found.pw_shell) != (wanted['home'], wanted['shell']):
        host.change('change user %s' % wanted['name'], run, 'usermod', '--home', wanted['home'], '--shell', wanted['shell'], wanted['name'])


def ensure_folder(host, wanted):
    """Create a folder, or correct its owner, group and mode."""
    access = (wanted['owner'], wanted['group'], wanted['mode'])
    if not os.path.isdir(wanted['path']):
        host.change('create folder %s' % wanted['path'], _make_folder, wanted['path'], access)
    elif not has_access(wanted['path'], *access):
        host.change('change access to %s' % wanted['path'], set_access, wanted['path'], *access)


def _make_folder(path, access):
    os.makedirs(path, exist_ok=True)
    set_access(path, *access)


def ensure_link(host, wanted):
    """Create or change a symbolic link. A target with wildcards must match exactly one file next to the link."""
    path, target = wanted['path'], wanted['target']
    if '*' in target:
        found = glob.glob(os.path.join(os.path.dirname(path), target))
        # In check mode the folder may not exist yet.
        target = os.path.basename(found[0]) if len(found) == 1 else target
    if not os.path.islink(path) or os.readlink(path) != target:
        host.change('link %s to %s' % (path, target), point, path, target)


def point(path, target):
    """Let a symbolic link point to a target, without a moment in which the link is missing."""
    partial = path + '.new'
    Path(partial).unlink(missing_ok=True)
    os.symlink(target, partial)
    os.replace(partial, path)


def ensure_file(host, wanted):
    """Write a text file unless it has this content, or correct its owner, group and mode. Returns whether the content changed.

    wanted: path, owner, group, mode, ``content`` or ``secret``, and ``validate``, a command that must accept the new file (%s) before it
    replaces the old one."""
    path, access = wanted['path'], (wanted['owner'], wanted['group'], wanted['mode'])
    content = wanted['content'] if wanted['secret'] is None else wanted['secret']
    before = _read(path)
    if before == content:
        if not has_access(path, *access):
            host.change('change access to %s' % path, set_access, path, *access)
        return False
    if wanted['secret'] is None:
        host.show(path, before or '', content)
    host.change('write %s' % path, _write, path, content, access, wanted['validate'])
    return True


def _read(path):
    try:
        return Path(path).read_bytes().decode('utf-8', 'surrogateescape')
    except FileNotFoundError:
        return None


def _write(path, content, access, validate):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    handle, partial = tempfile.mkstemp(dir=os.path.dirname(path), prefix='.ringfleet-')
    try:
        with os.fdopen(handle, 'w', encoding='utf-8', newline='') as stream:
            stream.write(content)
            # Otherwise a power failure could leave an empty file under the final name.
            stream.flush()
            os.fsync(handle)
        set_access(partial, *access)
        if validate:
            run(*[partial if word == '%s' else word for word in validate])
        os.replace(partial, path)
    finally:
        Path(partial).unlink(missing_ok=True)


def ensure_absent(host, path):
    """Remove a file or folder. A mount point is only emptied. Returns whether there was something to remove."""
    found = _removable(path, _mount_points()) if os.path.lexists(path) else []
    for each in found:
        host.change('remove %s' % each, shutil.rmtree if _is_folder(each) else os.unlink, each)
    return bool(found)


def _mount_points():
    """Bind mounts too, which os.path.ismount does not see."""
    return [each['target'] for each in json.loads(run('findmnt', '--json', '--list', '--output', 'TARGET'))['filesystems']]


def _removable(path, mounted):
    """The path, or all in it but mount points and the folders above them."""
    if _is_folder(path) and any((each + '/').startswith(os.path.realpath(path) + '/') for each in mounted):
        return [one for each in sorted(os.listdir(path)) for one in _removable(os.path.join(path, each), mounted)]
    return [path]


def _is_folder(path):
    return os.path.isdir(path) and not os.path.islink(path)


def ensure_ssh_key(host, wanted):
    """Generate an Ed25519 key pair without a passphrase, unless there is one."""
    if not os.path.exists(wanted['path']):
        host.change('generate %s' % wanted['path'], run, 'ssh-keygen', '-q', '-t', 'ed25519', '-N', '', '-C', wanted['comment'], '-f', wanted['path'])
