# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of a PostgreSQL on a simulated host: its control file, its lock file, and a log with one record for each row."""

from __future__ import annotations

import re

from ansible_collections.ringfleet.core.plugins.module_utils.cluster.streams import Stream
from ansible_collections.ringfleet.core.plugins.module_utils.data.wal.layout import CONTROL, HEADER, IN_PRODUCTION, PAGE, Control, origin

from simulator.fake_disk import FakeDisk

SEGMENT = 4 * PAGE
ROWS_IN_A_PAGE = 4
ROWS_IN_A_SEGMENT = 4 * ROWS_IN_A_PAGE
_RECORD = 2040
_NAMES = Stream(timeline=1, segment_size=SEGMENT)
_ROW = re.compile(r'<row (\d+) ([^>]*)>')


def commits_in(files, folder):
    """[(wall-clock millisecond, row)] in a pg_wal, or in a folder that was fetched."""
    return [(int(at), row) for path in files.children(folder) for at, row in _ROW.findall(files.read_text(path))]


def rows_in(files, folder):
    """The same without times."""
    return [row for _at, row in commits_in(files, folder)]


class FakePostgres:
    """All its state is in the files. :param folder: its data directory on the host."""

    def __init__(self, host, folder):
        self._clock, self._files, self._disk = host.clock, host.host_files, FakeDisk(host.host_files)
        self.folder, self.wal = folder, folder + '/pg_wal'

    def start(self):
        """Create the database if there is none, and begin a run."""
        if not self._files.exists(self.folder + '/PG_VERSION'):
            self._files.write(self.folder + '/PG_VERSION', '15\n')
            self._disk.write(self.folder + '/global/pg_control', 0, CONTROL.pack(self._clock.wall(), IN_PRODUCTION, SEGMENT + 40, 1, 1, PAGE, SEGMENT))
            self._write(SEGMENT, HEADER.pack(0, 1, SEGMENT, 0))
        self.stop()
        self._files.write(self.folder + '/postmaster.pid', '1\n/data\n%d\n5432\n/run\n*\n0\nready   \n' % self._clock.wall())
        self._files.write(self.folder + '/postmaster.opts', 'postgres\n')

    def stop(self):
        """A clean shutdown."""
        self._files.delete(self.folder + '/postmaster.pid')

    def control(self, **fields):
        """Change the control file."""
        before = Control(*CONTROL.unpack(self._disk.read(self.folder, 'global/pg_control', 0, CONTROL.size)))
        self._disk.write(self.folder + '/global/pg_control', 0, CONTROL.pack(*before._replace(**fields)))

    def commit(self, *rows):
        """Append records to the log."""
        for row in rows:
            position = self._end()
            header = b'' if position % PAGE else HEADER.pack(0, 1, position, 0)
            left = PAGE - position % PAGE
            size = left if left < 2 * _RECORD else _RECORD
            self._write(position, header + (size.to_bytes(4, 'little') + b'<row %d %s>' % (self._clock.wall(), row.encode())).ljust(size, b'.'))

    def checkpoint(self):
        """Move all segments but the last out of the log, into the folder ``base``."""
        self.control(redo=self._end() - 1)
        for name in self._disk.names(self.wal)[:-1]:
            self._files.rename(self.wal + '/' + name, self.folder + '/base/' + name)

    def rows(self):
        """All rows of the database."""
        return rows_in(self._files, self.folder + '/base') + rows_in(self._files, self.wal)

    def _end(self):
        last = self._disk.read(self.wal, self._disk.names(self.wal)[-1], 0, SEGMENT)
        return origin(last)[1] + max(HEADER.size, len(last.rstrip(b'\0')))

    def _write(self, position, data):
        self._disk.write(self.wal + '/' + _NAMES.segment_name(position), position % SEGMENT, data.ljust(SEGMENT - position % SEGMENT, b'\0'))
