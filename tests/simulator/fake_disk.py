# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parts of the files of a simulated host. Their texts hold one byte in each character."""

from __future__ import annotations

import posixpath
from types import SimpleNamespace


class FakeDisk:
    """Like data.wal.disk.Disk, on FakeHostFiles."""

    def __init__(self, files):
        self._files = files

    def watch(self, _folders):
        """As on a host that has no inotify left. A simulated thread cannot wait in the kernel."""
        return SimpleNamespace(is_watching=False, wait=lambda _limit_s: None, close=lambda: None)

    def read(self, root, path, offset, size):
        return self._files.read_text(posixpath.join(root, path))[offset:offset + size].encode('latin-1')

    def names(self, root, path=''):
        return [posixpath.basename(each) for each in self._files.children(posixpath.join(root, path).rstrip('/'))]

    def link(self, _root, _path):
        return ''

    def inode(self, root, path):
        return self._files.created_ns(posixpath.join(root, path))

    def modified_ns(self, root, path):
        return self._files.modified_ns(posixpath.join(root, path))

    def sync(self, path):
        """Files in memory need no disk."""

    def write(self, path, offset, data):
        text = self._files.read_text(path).ljust(offset, '\0')
        self._files.edit(path, text[:offset] + data.decode('latin-1') + text[offset + len(data):])
