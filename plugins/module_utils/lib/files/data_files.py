# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Small operations on the data of applications that is no longer in use."""

from __future__ import annotations

import os
import stat
import subprocess
from collections.abc import Iterator

from ...errors import FilesError
from .changes import changed_here_since
from .creation import created_ns, restored_file
from .deletion import delete
from .mount_table import is_in_memory
from .moved_note import LONGEST
from .source_digest import source_digest

# Folders of a container whose content nobody misses.
_TEMPORARY = ('run', 'tmp', 'var/run', 'var/tmp')


class DataFiles:
    """What workloads.host_files.HostFiles does for old data."""

    changed_here_since = staticmethod(changed_here_since)
    created_ns = staticmethod(created_ns)
    delete = staticmethod(delete)
    is_in_memory = staticmethod(is_in_memory)
    restored_file = staticmethod(restored_file)
    source_digest = staticmethod(source_digest)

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
