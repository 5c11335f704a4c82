# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads resource figures from control group files. That costs a few file reads and no call to the engine.

Works with v1, v2 and hybrid systems (v1 controllers beside the unified tree). The groups of a process are in ``/proc/PID/cgroup``, their mount
points in ``/proc/self/mountinfo``, which is right within a cgroup namespace too.
"""
from __future__ import annotations

import os
from dataclasses import dataclass

from ...errors import SampleError
from .pressure import pressures

_NS = 1e9
_US = 1e6
# v1 shows "no limit" as the largest multiple of the page size, which differs by platform.
_UNLIMITED = 1 << 60


@dataclass(frozen=True)
class Counters:
    """Raw figures of one control group: CPU in seconds since its start, memory in bytes, pressure in percent or -1.

    ``oom_kills``: kills at the group's own limit. The kernel's count also has those for lack of memory elsewhere.
    """
    cpu_s: float = 0.0
    cpu_limit: float = 0.0
    periods: int = 0
    throttled: int = 0
    memory: int = 0
    memory_limit: int = 0
    oom_kills: int = 0
    cpu_pressure: float = -1.0
    memory_pressure: float = -1.0
    io_pressure: float = -1.0
    cpu_some60: float = -1.0
    memory_full60: float = -1.0
    io_full60: float = -1.0


def read_text(path):
    """The text of a small file, or None without the file. Which files exist depends on the kernel."""
    try:
        with open(path, encoding='ascii', errors='replace') as stream:
            return stream.read()
    except (FileNotFoundError, NotADirectoryError, ProcessLookupError):
        return None
    except OSError as exc:
        # ENODEV or EOPNOTSUPP: a pressure file exists, but this kernel has no PSI for the group.
        if exc.errno in (19, 95):
            return None
        raise SampleError('%s cannot be read: %s' % (path, exc.strerror)) from exc


def _number(path, scale=1.0):
    text = read_text(path)
    word = text.split(None, 1)[0] if text and text.split() else ''
    return int(word) / scale if word.lstrip('-').isdigit() else None


def _pairs(path):
    text = read_text(path) or ''
    return {key: int(value) for key, _space, value in (line.partition(' ') for line in text.splitlines())
            if value.strip().isdigit()}


def mounts(text):
    """{controller: mount point} from the text of /proc/self/mountinfo. The unified tree has the name ''."""
    found = {}
    for line in text.splitlines():
        left, _dash, right = line.partition(' - ')
        parts, kind = left.split(), right.split()
        if len(parts) < 5 or len(kind) < 3:
            continue
        if kind[0] == 'cgroup2':
            found.setdefault('', parts[4])
        elif kind[0] == 'cgroup':
            for name in kind[2].split(','):
                found.setdefault(name, parts[4])
    return found


def groups(text):
    """{controller: path} from the text of /proc/PID/cgroup. The unified tree has the name ''."""
    found = {}
    for line in text.splitlines():
        _number_, _colon, rest = line.partition(':')
        names, _colon, path = rest.partition(':')
        for name in names.split(','):
            found[name] = path
    return found


class Cgroups:
    """Reads the control groups of this host.

    :param root: prefix of ``/proc`` and of all mount points, for tests.
    """

    def __init__(self, root=''):
        self._root = root
        self._mounts = mounts(read_text(root + '/proc/self/mountinfo') or '')
        if not self._mounts:
            raise SampleError('No control groups are mounted', 'The watcher needs cgroup v1 or v2 under /sys/fs/cgroup.')

    def of_process(self, pid):
        """{controller: folder} of the groups of a process, or None when the process has ended."""
        text = read_text('%s/proc/%d/cgroup' % (self._root, pid))
        if text is None:
            return None
        # systemd in a container moves itself into this subgroup, and its services into others.
        return {name: os.path.normpath('%s%s/%s' % (self._root, self._mounts[name], path.removesuffix('/init.scope').lstrip('/')))
                for name, path in groups(text).items() if name in self._mounts}

    def top(self):
        """{controller: folder} of the host's top groups, which have the limits of a host that is itself a container."""
        return {name: self._root + point for name, point in self._mounts.items()}

    text = staticmethod(read_text)

    @staticmethod
    def read(folders):
        """The Counters of the groups in ``folders``. Figures that the kernel does not have keep their default."""
        unified = folders.get('')
        if unified is not None and 'memory' not in folders:
            return _read_v2(unified)
        return _read_v1(folders, unified)


def _read_v2(folder):
    stat = _pairs(folder + '/cpu.stat')
    quota, _space, period = (read_text(folder + '/cpu.max') or 'max 100000').strip().partition(' ')
    limit = _number(folder + '/memory.max')
    usage = _number(folder + '/memory.current') or 0
    events = _pairs(folder + '/memory.events')
    return Counters(
        cpu_s=stat.get('usage_usec', 0) / _US,
        cpu_limit=int(quota) / int(period) if quota.isdigit() else 0.0,
        periods=stat.get('nr_periods', 0), throttled=stat.get('nr_throttled', 0),
        memory=_working_set(usage, _pairs(folder + '/memory.stat').get('inactive_file', 0)),
        memory_limit=int(limit) if limit and limit < _UNLIMITED else 0,
        oom_kills=_own_kills(events.get('oom_kill', 0), events.get('oom')), **_pressures(folder))


def _read_v1(folders, unified):
    cpu, cpuacct = folders.get('cpu', ''), folders.get('cpuacct', '')
    memory = folders.get('memory', '')
    stat = _pairs(cpu + '/cpu.stat')
    quota, period = _number(cpu + '/cpu.cfs_quota_us'), _number(cpu + '/cpu.cfs_period_us')
    limit = _number(memory + '/memory.limit_in_bytes')
    usage = _number(memory + '/memory.usage_in_bytes') or 0
    return Counters(
        cpu_s=_number(cpuacct + '/cpuacct.usage', _NS) or 0.0,
        cpu_limit=quota / period if quota and quota > 0 and period else 0.0,
        periods=stat.get('nr_periods', 0), throttled=stat.get('nr_throttled', 0),
        memory=_working_set(usage, _pairs(memory + '/memory.stat').get('total_inactive_file', 0)),
        memory_limit=int(limit) if limit and limit < _UNLIMITED else 0,
        oom_kills=_own_kills(_pairs(memory + '/memory.oom_control').get('oom_kill', 0), _number(memory + '/memory.failcnt')),
        **(_pressures(unified) if unified is not None else {}))


def _working_set(usage, inactive_file):
    """The memory that cannot be reclaimed at once: usage without the inactive file cache, as in cAdvisor."""
    return max(0, int(usage) - int(inactive_file))


def _own_kills(kills, limit_met):
    """Kills at a group's own limit, which it has reached ``limit_met`` times (None if the kernel does not count that)."""
    return kills if limit_met is None else min(kills, int(limit_met))


def _pressures(folder):
    return pressures(lambda name: read_text('%s/%s.pressure' % (folder, name)))
