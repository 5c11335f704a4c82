# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The configuration files of a simulated host, in memory. Passes the same contract tests as the files of a real host."""
from __future__ import annotations

import hashlib
import io
import json
import zlib

from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.archive import Content
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.databases import DISPOSABLE, SERVER_FILES, SQLITE
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.disk import Room
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.source_digest import IGNORED
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.tree import Entry
from ansible_collections.ringfleet.core.plugins.module_utils.names import ASIDE
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.moved_note import is_note
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.file_versions import PERSONAL, after_unpacking, counted, hidden, is_below
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import FILE, FOLDER, LARGE, LIMIT, MISSING

_NS = 10 ** 6


class FakeHostFiles:
    """``content``: {path of a file: its text}. A folder exists if it contains a file. ``has_reflinks``: whether its disk can take snapshots."""

    def __init__(self, clock):
        self._clock = clock
        self._changed = {}
        # {path of a file: when it was created}, and the paths of those that were created with an older time
        self._created, self._restored = {}, set()
        self._remembered = {}
        self._records = {}
        self.content = {}
        # {path of a file that others cannot read: the id of its owner}
        self.private = {}
        self.has_reflinks, self.has_one_mount = False, True
        # Folders that stay after ``move_content``.
        self._emptied = set()
        self.disk = Room(1, 100 << 30, 200 << 30)
        # {folder: number of its creation}
        self._made = {}
        self._folders = 0
        # Folders that were created without a file. Only their identity shows them.
        self._empty = set()
        # {owner: (process, path)} of the mounts that are watched, and the owners of those that were written to
        self._watched, self._written = {}, set()
        # Processes that have started before a disk was mounted over their folders.
        self.covered = set()
        # {path: the network storage that is mounted there}, and paths that are mounted on first use
        self.storage, self.automounts = {}, set()

    def write(self, path, text):
        """A container writes a file if it can, otherwise a user does."""
        self.edit(path, text)
        self._written.update(owner for owner, (_process, folder) in self._watched.items() if (path + '/').startswith(folder + '/'))

    def watch_writes(self, pid, _mounted_at, path, owner):
        self._watched[owner] = (pid, path)
        return True

    def written(self):
        found, self._written = self._written, set()
        return found

    def forget_watches(self):
        """The watcher of the host has ended."""
        self._watched, self._written = {}, set()

    def has_other_folder(self, pid, _mounted_at, _path):
        return pid in self.covered

    def has_database(self, path):
        return any(self.content[each].startswith(SQLITE.decode()) for each in self._below(path))

    def database_in(self, folder, since_ns):
        return next(self.databases_in(folder, since_ns), '')

    def databases_in(self, folder, _since_ns):
        return (each for each in self._below(folder) if DISPOSABLE.isdisjoint(each[len(folder):].split('/'))
                if each.endswith(SERVER_FILES) or self.has_database(each))

    def edit(self, path, text):
        """A user writes a file."""
        for folder in _parents(path):
            self._make(folder)
            self._empty.discard(folder)
        self._changed[path] = self._clock.wall() * _NS
        if path not in self.content:
            self._created[path] = self._changed[path]
        self.content[path] = text
        self._restored.discard(path)

    def _make(self, folder):
        if folder not in self._empty and not any(each.startswith(folder + '/') for each in self.content):
            self._folders += 1
            self._made[folder] = self._folders

    def restore(self, path, text):
        """A user unpacks a file from a backup, with its original time."""
        self.edit(path, text)
        self._created[path] = self._changed[path]
        self._restored.add(path)

    def created_ns(self, path):
        return min((self._created.get(each, 0) for each in self._below(path)), default=0)

    def modified_ns(self, path):
        return self._changed[path] if path in self.content else 0

    def restored_file(self, path, from_ns, to_ns):
        return next((each for each in self._below(path) if each in self._restored and from_ns < self._created[each] < to_ns), '')

    def _below(self, path):
        return [each for each in sorted(self.content) if each == path or each.startswith(path + '/') and (ASIDE in path or ASIDE not in each)]

    @staticmethod
    def real(path):
        return path

    locally_real = real

    @staticmethod
    def mounted_below(_path):
        return []

    def network_storage(self, path):
        return next((each for point, each in self.storage.items() if is_below(path, (point,))), '')

    def storage_below(self, path):
        return sorted(each for each in self.storage if each.startswith(path + '/'))

    def automount(self, path):
        """Tests mount their storage themselves."""

    def is_automount(self, path):
        return path in self.automounts

    def has_local_folder(self, pid, _mounted_at):
        return pid in self.covered

    @staticmethod
    def is_in_memory(path):
        return is_below(path, ('/dev/shm', '/run'))

    @staticmethod
    def is_mount_point(_path):
        """The simulated host has a single disk."""
        return False

    def kind(self, path):
        return FILE if path in self.content else FOLDER if self._below(path) or any(is_below(each, (path,)) for each in self._emptied) else MISSING

    def identity(self, path):
        kind = self.kind(path)
        return str(self._made.get(path, 0)) if kind == FOLDER or kind == MISSING and path in self._empty else kind

    def room(self, _path):
        return self.disk

    def size(self, path):
        return sum(len(self.content[each]) for each in self._below(path))

    def disk_usage(self, path):
        return self.size(path)

    def sync(self):
        """Files in memory need no disk."""

    def has_late_times(self, _path):
        return False

    def changed_since(self, path, at_ns):
        return any(self._changed[each] > at_ns for each in self._below(path))

    def changed_here_since(self, path, at_ns, most=None):
        return any(at_ns < self._changed[each] <= (self._clock.wall() + 1000) * _NS for each in self._below(path)[:most])

    def source_digest(self, paths, is_read=bool):
        found = [each for path in sorted(paths) for each in self._below(path) if not set(IGNORED) & set(each.split('/')) and is_read(each)]
        return hashlib.sha256(json.dumps([(each, self.content[each]) for each in found]).encode()).hexdigest()

    def entries(self, path, is_wanted):
        if self.kind(path) != MISSING:
            yield Entry(path, path not in self.content, len(self.content.get(path, '')), zlib.crc32(self.content.get(path, '').encode()))
        for each in filter(is_wanted, self.children(path)):
            yield from self.entries(each, is_wanted)

    def begins_with(self, path, start):
        return self.content.get(path, '').lstrip().startswith(start.decode())

    def whole_digest(self, path):
        return hashlib.sha256(self.content[path].encode()).hexdigest() if self.digest(path) == LARGE else self.digest(path)

    def as_tar(self, folder, paths):
        yield json.dumps({each: self.content[f'{folder}/{each}'] for each in paths if f'{folder}/{each}' in self.content}).encode()

    def untar(self, path, folder):
        for name, text in json.loads(self.content[path]).items():
            self.edit(f'{folder}/{name}', text)

    def children(self, folder):
        return sorted({'/'.join(each.split('/')[:folder.count('/') + 2]) for each in self._below(folder) if each != folder})

    def put_aside_in(self, folder):
        names = {each[len(folder) + 1:].partition('/')[0] for each in self.content if each.startswith(folder + '/')}
        return sorted('%s/%s' % (folder, name) for name in names if name.startswith('.') and ASIDE in name)

    def read_record(self, name):
        return json.loads(self._records.get(name, '{}'))

    def write_record(self, name, content):
        self._records[name] = json.dumps(content)

    def create_empty(self, path, kind):
        if kind == FILE and path not in self.content:
            self.write(path, '')
        elif self.kind(path) == MISSING:
            self._make(path)
            self._empty.add(path)

    @staticmethod
    def permissions(folders):
        return {each: [0, 0, 0o755] for each in folders}

    def create_folders(self, wanted):
        """A folder appears with its first file."""

    def can_snapshot(self, _path, _folder):
        return self.has_reflinks

    def snapshot(self, path, new):
        if self.has_reflinks:
            for each in self._below(path):
                self.write(new + each[len(path):], self.content[each])
        return self.has_reflinks

    def read_text(self, path):
        return self.content.get(path, '')

    write_private = edit

    def exists(self, path):
        return self.kind(path) != MISSING

    @staticmethod
    def roots(archive):
        packed = json.loads(zlib.decompress(archive))
        return sorted(path for path in packed if not is_below(path, set(packed) - {path}))

    @staticmethod
    def contents(archive):
        return {path: Content(text.encode()) for files in json.loads(zlib.decompress(archive)).values() for path, text in files.items()}

    @staticmethod
    def overlaid(base, top, gone):
        below, above = (json.loads(zlib.decompress(each)) if each else {} for each in (base, top))
        kept = {root: {path: text for path, text in files.items() if not is_below(path, (*gone, *above))} for root, files in below.items()}
        return zlib.compress(json.dumps({**kept, **above}, sort_keys=True).encode())

    def packed_digests(self, archive):
        return {path: each.data.decode() for path, each in self.contents(archive).items()}

    def packed_permissions(self, archive):
        """Files in memory have no owner."""
        return {}

    def copy_permissions(self, path, other):
        """Files in memory have no owner."""

    def make_private(self, folder):
        """Files in memory have no mode."""
        return True

    def sync_folders(self, *paths):
        """Files in memory need no disk."""

    def opened(self, path):
        if path not in self.content:
            raise FilesError('%s cannot be read' % path)
        return io.BytesIO(self.content[path].encode())

    def extract(self, archive, folder):
        for files in json.loads(zlib.decompress(archive)).values():
            for path, text in files.items():
                self.edit(folder + path, text)

    def was_changed(self, path, at_ns):
        return self.changed_since(path, at_ns)

    def keep_layer(self, path, new):
        for each in self._below(path):
            self.write(new + each[len(path):], self.content[each])
        return bool(self._below(path))

    def write_new(self, path, text):
        if self.kind(path) == MISSING and not any(each in self.content for each in _parents(path)):
            self.write(path, text)

    def rename(self, path, new):
        found, made = self._below(path), self._made.get(path, 0)
        if not found:
            raise FilesError('%s cannot be renamed to %s: it does not exist' % (path, new))
        for each in found:
            at, created = self._changed[each], self._created.get(each, 0)
            self.write(new + each[len(path):], self.content.pop(each))
            self._changed[new + each[len(path):]], self._created[new + each[len(path):]] = at, created
        self._made[new] = made

    def is_on_one_mount(self, _path, _other):
        return self.has_one_mount

    def move_content(self, folder, new):
        for each in self.children(folder):
            if not self._below(new + each[len(folder):]):
                self.rename(each, new + each[len(folder):])
        self._emptied = (self._emptied - {new}) | {folder}
        return True

    def replace(self, path, files):
        """Give a folder this content, {path below it: text}, as rsync does: it stays the same folder."""
        for name, text in files.items():
            self.write(path + name, text)
            self._restored.add(path + name)
        for each in self._below(path):
            if each[len(path):] not in files:
                del self.content[each]

    def delete(self, path):
        self._emptied = {each for each in self._emptied if not is_below(each, (path,))}
        self._empty = {each for each in self._empty if not is_below(each, (path,))}
        for each in self._below(path):
            del self.content[each]

    def pack(self, paths):
        return zlib.compress(json.dumps({path: {each: self.content[each] for each in self._below(path)} for path in paths}, sort_keys=True).encode())

    def differing(self, archive):
        return [path for files in json.loads(zlib.decompress(archive)).values() for path, text in files.items()
                if self._is_users(path, text) and '/.git/' not in path]

    def conflicts(self, archive, needed=None, spare=()):
        return counted([path for path in self.differing(archive) if not is_below(path, spare)], json.loads(zlib.decompress(archive)), needed)

    def _is_users(self, path, text, personal=()):
        """Whether a user has changed a file since it was packed or unpacked here."""
        return self.content.get(path, text) not in (text, None if path in personal else self._remembered.get(path)) and not is_note(self.content[path])

    def unpack(self, archive, personal=(), aside='', spare=(), may_go=bool):
        packed = json.loads(zlib.decompress(archive))
        texts = {path: text for files in packed.values() for path, text in files.items() if not is_below(path, spare)}
        stay = {path for path, text in texts.items() if self._is_users(path, text, personal)}
        changed = tuple(path.partition('.git/')[0] + '.git/' for path in stay if '/.git/' in path)
        for path, text in texts.items():
            if path not in stay and not path.startswith(changed):
                self.write(path, text)
        for path in [each for root in packed for each in self._below(root) if not is_below(each, (*spare, *self.storage)) and may_go(each)]:
            if path not in texts and path in self.content and self._remembered.get(path) == self.content[path] and not path.startswith(changed):
                if aside and '/.git/' not in path:
                    self.write(hidden(path, aside), self.content[path])
                del self.content[path]
        self.note(after_unpacking(texts, self._remembered, stay, personal))

    def texts(self, paths):
        return {each: self.content[each] for path in paths for each in self._below(path) if '/.git/' not in each}

    def private_owners(self, paths):
        return {owner for path, owner in self.private.items() if is_below(path, paths)}

    def is_remembered(self, path):
        return all(self._remembered.get(each) == self.content[each] for each in self._below(path))

    def remember(self, archive):
        for files in json.loads(zlib.decompress(archive)).values():
            self.note({path: text for path, text in files.items() if self._remembered.get(path) != PERSONAL})

    def note(self, digests, gone=()):
        self._remembered.update(digests)
        for path in gone:
            self._remembered.pop(path, None)

    def noted(self, paths):
        return {path: text for path, text in self._remembered.items() if is_below(path, paths) and '/.git/' not in path}

    def digest(self, path):
        text = self.content.get(path, '')
        return 'folder' if self.kind(path) == FOLDER else LARGE if len(text) > LIMIT else '' if is_note(text) else text

    def digests(self, paths):
        found = {each: self.digest(each) for path in paths for each in self._below(path) if '/.git/' not in each}
        return {path: digest for path, digest in found.items() if digest}


def _parents(path):
    """The folders above a path."""
    parts = path.split('/')
    return ['/'.join(parts[:count]) for count in range(2, len(parts))]
