# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Small operations on the data of applications that is no longer in use."""

from __future__ import annotations

import os
import stat
import subprocess
from collections.abc import Iterator
from typing import BinaryIO

from ...errors import FilesError
from . import archive as archives
from . import tree
from .changes import changed_here_since
from .creation import created_ns, restored_file
from .deletion import delete
from .folders import make_parents
from .mount_table import descriptor, is_in_memory
from .moved_note import LONGEST
from .source_digest import source_digest

# Folders of a container whose content nobody misses.
_TEMPORARY = ('run', 'tmp', 'var/run', 'var/tmp')


class DataFiles:
    """What workloads.host_files.HostFiles does for old data."""

    as_tar = staticmethod(tree.as_tar)
    changed_here_since = staticmethod(changed_here_since)
    contents = staticmethod(archives.contents)
    packed_digests = staticmethod(archives.digests)
    packed_permissions = staticmethod(archives.permissions)
    created_ns = staticmethod(created_ns)
    delete = staticmethod(delete)
    entries = staticmethod(tree.entries)
    exists = staticmethod(os.path.lexists)
    is_in_memory = staticmethod(is_in_memory)
    overlaid = staticmethod(archives.overlaid)
    restored_file = staticmethod(restored_file)
    roots = staticmethod(archives.roots)
    source_digest = staticmethod(source_digest)
    untar = staticmethod(tree.untar)
    whole_digest = staticmethod(archives.digest_of)

    @staticmethod
    def begins_with(path: str, start: bytes) -> bool:
        """Whether a file does, apart from white space. False for a link, and if it is gone."""
        try:
            with open(path, 'rb',
                      opener=lambda name, flags: os.open(name, flags | os.O_NOFOLLOW)) as stream:
                return stream.read(LONGEST).lstrip().startswith(start)
        except OSError:
            return False

    @staticmethod
    def read_text(path: str) -> str:
        """The content of a small text file; '' if there is none."""
        try:
            if not os.path.isfile(path) or os.path.getsize(path) > LONGEST:
                return ''
            with open(path, encoding='utf-8', errors='replace') as stream:
                return stream.read()
        except OSError:
            return ''

    @staticmethod
    def write_private(path: str, text: str) -> None:
        """Write a text file in a folder that only root can read. Raises FilesError."""
        try:
            os.makedirs(os.path.dirname(path), mode=0o700, exist_ok=True)
            with open(path, 'w', encoding='utf-8') as stream:
                stream.write(text)
        except OSError as exc:
            raise FilesError('%s cannot be written: %s' % (path, exc)) from exc

    @staticmethod
    def duplicate(path: str, new: str) -> None:
        """Copy a folder, file or link with all its attributes. Raises FilesError."""
        # A failover waits for this, and rsync takes several times as long for a local copy.
        done = subprocess.run(['cp', '-a', '--reflink=auto', '-T', '--', path, new],
                              capture_output=True, text=True, errors='replace', check=False)
        if done.returncode:
            raise FilesError('%s cannot be written: %s' % (new, done.stderr.partition('\n')[0]))

    @staticmethod
    def copy_permissions(path: str, other: str) -> None:
        """Give the folder ``other`` the owner and mode of ``path``. Raises FilesError."""
        try:
            found = os.stat(path)
            os.chown(other, found.st_uid, found.st_gid)
            os.chmod(other, stat.S_IMODE(found.st_mode))
        except OSError as exc:
            raise FilesError('The owner of %s cannot be set: %s' % (other, exc)) from exc

    @staticmethod
    def make_private(folder: str) -> bool:
        """Let only its owner enter a folder. Returns whether that worked. Raises FilesError."""
        try:
            os.chmod(folder, 0o700)
            return not os.stat(folder).st_mode & 0o077
        except PermissionError:
            # Some file systems, such as FAT, have no modes.
            return False
        except OSError as exc:
            raise FilesError('The mode of %s cannot be set: %s' % (folder, exc)) from exc

    @staticmethod
    def sync_folders(*paths: str) -> None:
        """Write the folders that contain these paths to their disks. Raises FilesError."""
        try:
            for path in filter(os.path.isdir, set(map(os.path.dirname, paths))):
                with descriptor(path, os.O_RDONLY) as folder:
                    os.fsync(folder)
        except OSError as exc:
            raise FilesError('%s cannot be written to its disk: %s' % (path, exc)) from exc

    @staticmethod
    def opened(path: str) -> BinaryIO:
        """A file, opened for reading. Raises FilesError."""
        try:
            return open(path, 'rb')
        except OSError as exc:
            raise FilesError('%s cannot be read: %s' % (path, exc)) from exc

    @staticmethod
    def extract(archive: bytes, folder: str) -> None:
        """Write the files of an archive of the fleet into a new folder. Raises FilesError."""
        try:
            with archives.opened(archive) as members:
                members.extraction_filter = lambda member, _path: member
                os.makedirs(folder, mode=0o700)
                for member in members:
                    path = os.path.join(folder, member.name)
                    # A packed link to a folder may lead to the real files of this host.
                    parent = os.path.realpath(os.path.dirname(path)) + '/'
                    if parent.startswith(os.path.realpath(folder) + '/'):
                        make_parents(path)
                        if os.path.islink(path):
                            os.unlink(path)
                        members.extract(member, folder, numeric_owner=True)
        except OSError as exc:
            raise FilesError('%s cannot be written: %s' % (folder, exc)) from exc

    @staticmethod
    def was_changed(path: str, at_ns: int) -> bool:
        """Whether anything in data that was put aside changed after a time in nanoseconds since the
        epoch. Renaming the data itself is no change.
        """
        if os.lstat(path).st_mtime_ns > at_ns:
            return True
        for folder, folders, files in os.walk(path):
            for name in folders + files:
                found = os.lstat(os.path.join(folder, name))
                if max(found.st_mtime_ns, found.st_ctime_ns) > at_ns:
                    return True
        return False

    @staticmethod
    def keep_layer(path: str, new: str) -> bool:
        """Give all files in the writable layer of a container a second name below ``new``, which
        takes no space. Returns False, and creates nothing, if there is nothing of value.

        :raises FilesError: that is not possible, for example because it would need another disk.
        """
        if os.path.isdir(new):
            return True
        if not any(_has_content(path)):
            return False
        delete(new + '.part')
        os.makedirs(os.path.dirname(new), exist_ok=True)
        done = subprocess.run(
            ['cp', '--archive', '--link', '--', path, new + '.part'],
            capture_output=True,
            text=True,
            check=False,
        )
        if done.returncode:
            delete(new + '.part')
            raise FilesError('%s cannot be kept: %s' % (path, done.stderr.partition('\n')[0]))
        os.rename(new + '.part', new)
        return True

    @staticmethod
    def write_new(path: str, text: str) -> None:
        """Write a text file, unless there is something at the path or no folder for it.

        :raises FilesError: that is not possible.
        """
        try:
            with open(path, 'x', encoding='utf-8') as stream:
                stream.write(text)
            # Everybody may read it, whatever the umask of this process is.
            os.chmod(path, 0o644)
        except (FileExistsError, FileNotFoundError, NotADirectoryError):
            return
        except OSError as exc:
            raise FilesError('%s cannot be written: %s' % (path, exc)) from exc


def _has_content(layer: str) -> Iterator[bool]:
    """True for each file in a writable layer that a container has written. Docker creates empty
    files for its mounts.
    """
    for folder, folders, files in os.walk(layer):
        paths = {name: os.path.relpath(os.path.join(folder, name), layer) for name in folders}
        folders[:] = [name for name in folders if paths[name] not in _TEMPORARY]
        for name in files:
            found = os.lstat(os.path.join(folder, name))
            yield stat.S_ISREG(found.st_mode) and found.st_size > 0
