# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The written ranges of one block device, from the kernel's tracepoints."""

from __future__ import annotations

import contextlib
import mmap
import os
import re
import time
from collections.abc import Collection, Iterator
from pathlib import Path

from ...lib.files.mount_table import descriptor
from .events import Events
from .extents import Range, Unsuitable, extents_of, flush

# A frozen process may have asynchronous writes under way, so their ends are traced too. Disks
# report requests, and the devices of LVM, LUKS and md report bios.
_BEGUN, _ENDED = ('block_bio_queue',), ('block_rq_complete', 'block_bio_complete')
# They move data without a write. Two of them may leave the map as it was.
_SHIFTS = ('ext4_collapse_range', 'ext4_insert_range')
_LOST = re.compile(r'^(?:overrun|commit overrun|dropped events): (\d+)', re.MULTILINE)
# For each CPU. A megabyte holds about 15,000 events.
_BUFFER_KB = min(8192, max(1024, 32768 // (os.cpu_count() or 1)))
# Who cannot catch up with the events in so many reads gives up.
MOST_READS = 64
_PAGE = mmap.PAGESIZE


class Trace:
    """For one thread at a time. Methods raise OSError.

    :param instance: a new folder in ``instances`` of tracefs. :param device: as in ``st_dev``.
    """

    def __init__(self, instance: Path, device: int) -> None:
        disk, start, is_stacked = _disk_of(device)
        self._instance, self._lost = instance, 0
        self.events = Events(start, is_stacked)
        self._switches = ['tracing_on', *map(_switch, (*_BEGUN, *_ENDED, *_SHIFTS))]
        with contextlib.ExitStack() as opened:
            instance.mkdir()
            opened.callback(instance.rmdir)
            for name, value in (('buffer_size_kb', _BUFFER_KB), ('options/context-info', 0),
                                ('options/disable_on_free', 1)):
                (instance / name).write_text(str(value))
            # When this process ends, the kernel stops tracing and frees the buffer.
            opened.enter_context(descriptor(str(instance / 'free_buffer'), os.O_WRONLY))
            for name in (*_BEGUN, *_ENDED):
                # Only a leading R means a read. Later it means "read ahead" or nothing.
                (instance / 'events/block' / name / 'filter').write_text(
                    'dev == %d && nr_sector > 0 && !(rwbs ~ "R*")' % disk)
            for name in _SHIFTS:
                (instance / 'events/ext4' / name / 'filter').write_text(
                    'dev == %d' % (os.major(device) << 20 | os.minor(device)))
                (instance / _switch(name)).write_text('1')
            self._pipe = opened.enter_context(
                descriptor(str(instance / 'trace_pipe'), os.O_RDONLY | os.O_NONBLOCK))
            self.close = opened.pop_all().close

    def start(self, folder: int) -> None:
        """Show that each kind of write to a file is seen in its place, then trace all writes.

        :param folder: an open folder on the device. :raises Unsuitable: one is not.
        """
        flags = os.O_TMPFILE | os.O_RDWR
        with descriptor('/proc/self/fd/%d/.' % folder, flags) as file:
            os.write(file, bytes(8 * _PAGE))
            os.fsync(file)
            for events in (_BEGUN, _ENDED):
                self._enable(events)
                for page, write in ((1, _write_buffered), (3, _write_mapped), (5, _write_direct)):
                    # Earlier events of that place must not count.
                    for _range in self._backlog():
                        continue
                    write(file, page * _PAGE)
                    self._expect(file, page * _PAGE)
        self._enable((*_BEGUN, *_ENDED))

    def _enable(self, events: Collection[str]) -> None:
        for name in (*_BEGUN, *_ENDED):
            (self._instance / _switch(name)).write_text(str(int(name in events)))

    def _expect(self, file: int, offset: int) -> None:
        flush(file)
        places = [each.place + offset - each.start for each in extents_of(file)
                  if each.start <= offset < each.start + each.length]
        if not any(start <= place <= start + length - _PAGE
                   for start, length in self._backlog() for place in places):
            raise Unsuitable('the kernel did not report a test write')

    def _backlog(self) -> Iterator[Range]:
        for _read in range(MOST_READS):
            ranges, has_more = self.read()
            yield from ranges
            if not has_more:
                return

    def read(self) -> tuple[set[Range], bool]:
        """Some written ranges, and whether the kernel may have more."""
        parts, has_more = [], True
        try:
            # The kernel returns a page at a time.
            for _part in range(256):
                parts.append(os.read(self._pipe, 1 << 16))
        except BlockingIOError:
            has_more = False
        return self.events.add(b''.join(parts), time.monotonic()), has_more

    def has_lost(self) -> bool:
        """Whether events have been dropped since the last call. :raises Unsuitable: all are."""
        if any((self._instance / name).read_text().strip() != '1' for name in self._switches):
            raise Unsuitable('somebody has switched its tracing off')
        before, self._lost = self._lost, sum(
            int(count) for each in self._instance.glob('per_cpu/*/stats')
            for count in _LOST.findall(each.read_text()))
        return self._lost != before


def _switch(event: str) -> str:
    return 'events/%s/%s/enable' % (event.partition('_')[0], event)


def _disk_of(device: int) -> tuple[int, int, bool]:
    """The kernel's own number of the whole disk, and the arguments of Events."""
    folder, start = Path('/sys/dev/block/%d:%d' % (os.major(device), os.minor(device))), 0
    if (folder / 'partition').exists():
        folder, start = folder.resolve().parent, int((folder / 'start').read_text())
    major, minor = map(int, (folder / 'dev').read_text().split(':'))
    return major << 20 | minor, start, not (folder / 'mq').exists()


def _write_buffered(file: int, offset: int) -> None:
    os.pwrite(file, os.urandom(_PAGE), offset)


def _write_mapped(file: int, offset: int) -> None:
    with mmap.mmap(file, _PAGE, offset=offset) as page:
        page.write(os.urandom(_PAGE))


def _write_direct(file: int, offset: int) -> None:
    with mmap.mmap(-1, _PAGE) as page, descriptor(
            '/proc/self/fd/%d' % file, os.O_WRONLY | os.O_DIRECT) as direct:
        page.write(os.urandom(_PAGE))
        os.pwrite(direct, page, offset)
