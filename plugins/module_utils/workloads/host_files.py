# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of workloads on this host: their configuration, which is packed into archives, and their data, which is only renamed and deleted here.

An archive is a compressed tar file with absolute paths. It is part of the stored specification of a workload, so that every host can create the files,
also after the loss of the host that had them.
"""
from __future__ import annotations

import contextlib
import json
import os
import stat
import threading
from fnmatch import fnmatch

from ..errors import FilesError
from ..names import NOT_DATA
from ..lib.files import archive as archives, container_view, mount_table
from ..lib.files.archive import digest_of
from ..lib.files.changes import has_changes
from ..lib.files.databases import database_in, databases_in, has_database
from ..lib.files.data_files import DataFiles
from ..lib.files.disk import room, sync
from ..lib.files.folders import create_folders, make_parents, permissions
from ..lib.files.identity import identity
from ..lib.files.text import text_of
from .file_versions import PERSONAL, after_unpacking, counted, hidden, is_below, repository_of
from .snapshot import can_snapshot, snapshot

# Largest size of the files of a workload, in bytes and before compression.
LIMIT = 4 << 20
_MOST_FILES = 2000
# Name of the record of configuration files.
_WRITTEN = 'files'

FILE, FOLDER, SPECIAL, MISSING = 'file', 'folder', 'special', ''
LARGE = 'large'


class HostFiles(DataFiles):
    """The files of this host.

    :param folder: folder for the records of this host. One of them names the configuration files that it wrote, and those that left with their
        workload. Only such files are overwritten.
    :param writes: lib.files.write_watch.WriteWatch, or None to watch nothing.
    """

    def __init__(self, folder, writes=None):
        self._folder = folder
        self._writes = writes
        self._lock = threading.Lock()

    def kind(self, path):
        """FILE, FOLDER, SPECIAL (a socket, a device or a pipe), or MISSING."""
        try:
            mode = os.stat(path).st_mode
        except OSError:
            return MISSING
        return FOLDER if stat.S_ISDIR(mode) else FILE if stat.S_ISREG(mode) else SPECIAL

    @staticmethod
    def real(path):
        """The path to which symbolic links lead."""
        return os.path.realpath(path)

    def size(self, path):
        """Size of a file or of all files in a folder, in bytes. Stops counting above LIMIT."""
        total = 0
        for found in _stats(os.path.realpath(path)):
            total += found.st_size
            if total > LIMIT:
                break
        return total

    @staticmethod
    def disk_usage(path):
        """Bytes that a file or folder occupies."""
        return sum(found.st_blocks * 512 for found in _stats(path))

    def changed_since(self, path, at_ns):
        """Whether anything in a file or folder has changed since a time, in nanoseconds since the epoch."""
        path = os.path.realpath(path)
        for number, found in enumerate(_stats(path)):
            if max(found.st_mtime_ns, found.st_ctime_ns) > at_ns:
                return True
            if number > _MOST_FILES:
                return has_changes(path, at_ns)
        return False

    @staticmethod
    def modified_ns(path):
        """When a file was last written, in nanoseconds since the epoch; 0 if it is missing."""
        try:
            return os.stat(path).st_mtime_ns
        except FileNotFoundError:
            return 0

    def has_database(self, path):
        """Whether a file is a database, or a folder contains one."""
        return has_database(each for each in _walk(os.path.realpath(path))
                            if not (os.path.islink(each) and self.network_storage(each)) and os.path.isfile(each))

    def watch_writes(self, pid, mounted_at, path, owner):
        """Watch a mount of a container. Arguments and result as lib.files.write_watch.WriteWatch.add."""
        return self._writes is not None and self._writes.add(pid, mounted_at, path, owner)

    def written(self):
        """Owners of the mounts to which containers have written since the last call."""
        return self._writes.written() if self._writes is not None else set()

    def children(self, folder):
        """Paths directly in a folder, except NOT_DATA, sorted; empty if it does not exist."""
        return sorted(each.path for each in os.scandir(folder) if _is_data(each.name)) if os.path.isdir(folder) else []

    @staticmethod
    def put_aside_in(folder):
        """The paths directly in a folder that have the hidden names of the fleet, sorted."""
        return sorted(each.path for each in os.scandir(folder) if fnmatch(each.name, NOT_DATA[0])) if os.path.isdir(folder) else []

    def pack(self, paths):
        """An archive of files and folders. Equal files give equal archives. Symbolic links are packed with the files that they lead to.

        :raises FilesError: they cannot be read, or have more than LIMIT bytes in all.
        """
        if sum(self.size(path) for path in paths) > LIMIT:
            raise FilesError('The files of the project have more than %d MiB, and a move does not copy data' % (LIMIT >> 20))
        try:
            return archives.pack(each for path in paths for found in (path, os.path.realpath(path)) for each in _walk(found))
        except OSError as exc:
            raise FilesError('The files of the project cannot be read: %s' % exc) from exc

    @staticmethod
    def packed_digests(archive):
        """{path: digest} of the files in an archive."""
        return archives.digests(archive)

    def differing(self, archive):
        """The files of an archive that have other content on this host. Content that this host remembers does not count, nor does a Git repository."""
        own, digests = self._remembered(), archives.digests(archive)
        return [path for path in digests if not repository_of(path) and digest_of(path) not in ('', digests[path], own.get(path))]

    def conflicts(self, archive, needed=None, spare=()):
        """{packed path: number of ``differing`` files below it}.

        :param needed: only the files in these paths count, and each is named. :param spare: as for ``unpack``.
        """
        return counted([path for path in self.differing(archive) if not is_below(path, spare)], archives.roots(archive), needed)

    def unpack(self, archive, personal=(), aside='', spare=(), may_go=bool):
        """Write the files of an archive, with their owners and permissions. Content that a user of this host has changed stays.

        :param personal: files that the packing host keeps as its own. They replace none.
        :param aside: with this suffix, files that the archive no longer has are renamed instead of deleted. :param spare: paths in which nothing changes.
        :param may_go: tells whether a file may be deleted or renamed.
        :raises FilesError: they cannot be written.
        """
        own, digests, roots = self._remembered(), archives.digests(archive), archives.roots(archive)
        own, digests = ({path: digest for path, digest in each.items() if not is_below(path, spare)} for each in (own, digests))
        stay = {path for path in digests if digest_of(path) not in ('', digests[path], None if path in personal else own.get(path))}
        # Of two versions of a repository, a mixture would be damaged.
        changed = set(map(repository_of, stay)) - {''}
        try:
            with archives.opened(archive) as members:
                # The archive comes from a member of the fleet and contains absolute paths on purpose.
                members.extraction_filter = lambda member, _path: member
                for member in members:
                    path = '/' + member.name
                    if repository_of(path) not in changed and path not in stay and not is_below(path, spare):
                        make_parents(path)
                        members.extract(member, '/', set_attrs=not (member.isdir() and os.path.isdir(path)), numeric_owner=True)
            for path, digest in own.items():
                # Without this, a file that was deleted on another host would apply again here.
                if path not in digests and any(path.startswith(root + '/') for root in roots) and digest_of(path) == digest \
                        and repository_of(path) not in changed and not self.network_storage(path) and may_go(path):
                    _retire(path, aside)
        except OSError as exc:
            raise FilesError('The files of the project cannot be written: %s' % exc, 'Check the path and the space on its disk.') from exc
        self.note(after_unpacking(digests, own, stay, personal))

    def remember(self, archive):
        """Note that the present files of an archive may be overwritten by a later version of it. :raises FilesError: the note cannot be written."""
        own = self._remembered()
        self.note({path: digest for path, digest in archives.digests(archive).items() if own.get(path) != PERSONAL})

    def note(self, digests, gone=()):
        """The same for the digests of files. :param gone: paths to forget."""
        with self._lock:
            before = self._remembered()
            known = {path: digest for path, digest in dict(before, **digests).items() if path not in gone}
            if known == before:
                return
            self.write_record(_WRITTEN, known)

    def noted(self, paths):
        """{path: digest} of the files in these paths that may be overwritten. Some may not exist any more."""
        return {path: digest for path, digest in self._remembered().items() if is_below(path, paths) and not repository_of(path)}

    def digest(self, path):
        """The digest of the content of a file, '' if there is none or a placeholder, or another text for what cannot be configuration."""
        return SPECIAL if self.kind(path) == SPECIAL else LARGE if self.size(path) > LIMIT else digest_of(path)

    def digests(self, paths):
        """{path: digest of its content} of the files in these paths, without placeholders, sockets, devices and Git repositories.

        :raises FilesError: they cannot be read.
        """
        try:
            found = {each: self.digest(each) for path in paths for each in _walk(path) if not repository_of(each) and _has_content(each)}
        except OSError as exc:
            raise FilesError('The files of the project cannot be read: %s' % exc) from exc
        return {path: digest for path, digest in found.items() if digest}

    @staticmethod
    def texts(paths):
        """{path: content} of the small text files in these paths, without Git repositories."""
        return {each: text for path in paths for each in _walk(os.path.realpath(path) if os.path.isdir(path) else path)
                if not repository_of(each) and (each == path or not os.path.islink(each)) and (text := text_of(each))}

    @staticmethod
    def private_owners(paths):
        """Ids of the users who own files or folders in these paths that others cannot read."""
        return {each.st_uid for path in paths for each in _stats(path) if not each.st_mode & stat.S_IROTH}

    def is_remembered(self, path):
        """Whether there are only such files in a folder, or whether a file is one of them."""
        own = self._remembered()
        return all(os.path.isdir(each) and not os.path.islink(each) or digest_of(each) == own.get(each) for each in _walk(path))

    def _remembered(self):
        return self.read_record(_WRITTEN)

    def read_record(self, name):
        """The dictionary that was last written under this name; {} if there is none."""
        try:
            with open(os.path.join(self._folder, name + '.json'), encoding='utf-8') as stream:
                return json.load(stream)
        except FileNotFoundError:
            return {}

    def write_record(self, name, content):
        """Replace a record, which survives a crash of this host. :raises FilesError: it cannot be written."""
        path = os.path.join(self._folder, name + '.json')
        try:
            with open(path + '.new', 'w', encoding='utf-8') as stream:
                # json.dump does not use the encoder that is written in C.
                stream.write(json.dumps(content))
                stream.flush()
                os.fsync(stream.fileno())
            os.replace(path + '.new', path)
            # Otherwise a power failure can bring the old record back.
            folder = os.open(self._folder, os.O_RDONLY)
            try:
                os.fsync(folder)
            finally:
                os.close(folder)
        except OSError as exc:
            raise FilesError('The record %s cannot be written: %s' % (path, exc), 'Check the space on its disk.') from exc

    def create_empty(self, path, kind):
        """Create an empty FILE or FOLDER for data that will be copied, unless there is one. :raises FilesError: that is not possible."""
        try:
            if not os.path.exists(path):
                make_parents(path)
                if kind == FOLDER:
                    os.mkdir(path)
                else:
                    open(path, 'xb').close()
        except OSError as exc:
            raise FilesError('%s cannot be created: %s' % (path, exc), 'Check the path and the space on its disk.') from exc

    database_in = staticmethod(database_in)
    databases_in = staticmethod(databases_in)
    can_snapshot = staticmethod(can_snapshot)
    snapshot = staticmethod(snapshot)
    identity = staticmethod(identity)
    has_other_folder = staticmethod(container_view.has_other_folder)
    has_local_folder = staticmethod(container_view.has_local_folder)
    permissions = staticmethod(permissions)
    create_folders = staticmethod(create_folders)
    sync = staticmethod(sync)
    has_late_times = staticmethod(mount_table.has_late_times)
    automount = staticmethod(mount_table.automount)
    room = staticmethod(room)
    network_storage = staticmethod(mount_table.network_storage)
    storage_below = staticmethod(mount_table.storage_below)
    is_automount = staticmethod(mount_table.is_automount)
    is_mount_point = staticmethod(mount_table.is_mount_point)
    is_on_one_mount = staticmethod(mount_table.is_on_one_mount)
    mounted_below = staticmethod(mount_table.mounted_below)
    locally_real = staticmethod(mount_table.locally_real)

    def rename(self, path, new):
        """Rename data within its disk and create missing parents of the new path. Of a mount point, the content is moved into or out of a folder in it.

        :raises FilesError: that is not possible.
        """
        try:
            make_parents(new)
            if self.is_mount_point(path):
                # The folder gets its name when it is complete.
                self._move_content(path, new + '.part')
                os.rename(new + '.part', new)
            elif self.is_mount_point(new):
                self._move_content(path, new)
                os.rmdir(path)
            else:
                os.rename(path, new)
        except OSError as exc:
            raise FilesError('%s cannot be renamed to %s: %s' % (path, new, exc)) from exc

    def move_content(self, folder, new):
        """Rename all that is in a folder into another, unless that has the name. Returns False if the file system refuses that, as between two quotas.

        :raises FilesError: it has failed halfway.
        """
        try:
            self._move_content(folder, new, replaces=False)
        except OSError as exc:
            if self.children(new):
                raise FilesError('The content of %s cannot be renamed into %s: %s' % (folder, new, exc)) from exc
            return False
        return True

    def _move_content(self, folder, new, replaces=True):
        os.makedirs(new, exist_ok=True)
        for each in self.children(folder):
            place = os.path.join(new, os.path.basename(each))
            if replaces or not os.path.lexists(place):
                os.rename(each, place)


def _is_data(name):
    return not any(fnmatch(name, pattern) for pattern in NOT_DATA)


def _retire(path, aside):
    if aside and not repository_of(path):
        os.rename(path, hidden(path, aside))
    else:
        os.unlink(path)


def _has_content(path):
    mode = os.lstat(path).st_mode
    return stat.S_ISREG(mode) or stat.S_ISLNK(mode)


def _walk(path):
    """A path and everything below it, except NOT_DATA. Does not follow symbolic links."""
    if os.path.lexists(path):
        yield path
    # os.walk looks at the targets of links, which blocks if they are on a server that hangs. Like it, skip files and folders that have vanished.
    folders = [] if os.path.islink(path) else [path]
    while folders:
        with contextlib.suppress(OSError), os.scandir(folders.pop()) as entries:
            for each in (entry for entry in entries if _is_data(entry.name)):
                folders.extend([each.path] if each.is_dir(follow_symlinks=False) else ())
                yield each.path


def _stats(path):
    """The status of a path and of everything below it. Skips files that a running container deletes meanwhile."""
    for each in _walk(path):
        with contextlib.suppress(FileNotFoundError):
            yield os.lstat(each)
