# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Freezes containers by their control groups, and makes sure that they thaw.

After "docker pause", a container is unhealthy until its next check, and proxies drop it. Docker
does not notice this freeze. The watcher notes each freeze in a file first. The guard reads it, and
thaws at the deadline and before it sends a signal, so that a dead watcher leaves nothing frozen.
"""

from __future__ import annotations

import contextlib
import json
import os
import pwd
import time
from collections.abc import Mapping
from typing import Any

from .orders import write_json

# {file that controls a group: (what freezes, what thaws, file with the state, its line if frozen)}
_VERSIONS = {'freezer.state': ('FROZEN', 'THAWED', 'freezer.state', 'FROZEN'),
             'cgroup.freeze': ('1', '0', 'cgroup.events', 'frozen 1')}
# A process that waits for a slow disk freezes only after that.
_FREEZE_S, _POLL_S = 10.0, 0.005


def _now() -> float:
    return time.clock_gettime(time.CLOCK_BOOTTIME)


class Freezer:
    """One freeze at a time. Methods raise OSError.

    :param orders_path: the guard's orders, beside which the freeze is noted.
    :param user: that of the guard. It gets the files that thaw, and no other privilege.
    """

    def __init__(self, orders_path: str, boot_id: str, user: str = '') -> None:
        self._path = '%s.frozen' % orders_path
        self._boot_id = boot_id
        self._user = user
        # {control file: the processes of its group when it was frozen}
        self._processes: dict[str, set[str]] = {}
        self._thawed: dict[str, Any] = {}

    @staticmethod
    def control_of(ident: str, folders: Mapping[str, str]) -> str:
        """The file that freezes a container, or ''.

        :param folders: {controller: folder} of its first process, which may be in a subgroup.
        """
        version = 'freezer.state' if 'freezer' in folders else 'cgroup.freeze'
        above, found, below = folders.get('freezer', folders.get('', '')).partition(ident)
        path = os.path.join(above + found + below.partition('/')[0], version)
        return path if found and os.path.exists(path) else ''

    def freeze(self, controls: Mapping[str, str], limit_s: float) -> None:
        """Freeze containers for at most so many seconds. Call ``end`` even if this fails.

        :param controls: {id of a container: the result of ``control_of``}.
        """
        self._processes = {}
        for path in controls.values():
            os.chown(path, pwd.getpwnam(self._user).pw_uid if self._user else -1, -1)
        write_json(self._path,
                   {'boot_id': self._boot_id, 'until': _now() + limit_s, 'files': dict(controls)})
        ends_at = _now() + min(limit_s, _FREEZE_S)
        while left := [path for path in controls.values() if not _is_frozen(path)]:
            if _now() > ends_at:
                raise TimeoutError('its processes do not freeze')
            # With cgroup v1, a process that forks meanwhile needs another try.
            for path in left:
                _write(path, _VERSIONS[os.path.basename(path)][0])
            time.sleep(_POLL_S)
        self._processes = {path: _processes(path) for path in controls.values()}

    def has_held(self) -> bool:
        """Whether the processes of the last freeze are still frozen."""
        try:
            return all(_is_frozen(path) and before <= _processes(path)
                       for path, before in self._processes.items())
        except FileNotFoundError:
            return False

    def thaw(self) -> None:
        """Thaw early, from any thread. The note stays, because ``freeze`` may still be at work."""
        self._thaw(self._noted())

    def end(self) -> None:
        """End the noted freeze after ``freeze`` has returned, also that of an earlier watcher."""
        self.thaw()
        with contextlib.suppress(FileNotFoundError):
            os.unlink(self._path)

    def thaw_if_late(self, now: float) -> None:
        """For the guard. :param now: a second of CLOCK_BOOTTIME."""
        noted = self._noted()
        # Only once: later, the container may be paused by its user.
        if noted and noted != self._thawed and now >= noted['until']:
            self._thaw(noted)
            self._thawed = noted

    def thaw_container(self, ident: str) -> None:
        """For the guard: a frozen process handles no signal."""
        path = self._noted().get('files', {}).get(ident)
        self._thaw({'files': {ident: path} if path else {}})

    @staticmethod
    def _thaw(noted: Mapping[str, Any]) -> None:
        for path in noted.get('files', {}).values():
            # The group ends with its container.
            with contextlib.suppress(FileNotFoundError):
                _write(path, _VERSIONS[os.path.basename(path)][1])

    def _noted(self) -> dict[str, Any]:
        try:
            with open(self._path, encoding='utf-8') as stream:
                found: dict[str, Any] = json.load(stream)
        except (FileNotFoundError, ValueError):
            # Only a power failure leaves half a file.
            return {}
        return found if found['boot_id'] == self._boot_id else {}


def _write(path: str, text: str) -> None:
    descriptor = os.open(path, os.O_WRONLY)
    try:
        os.write(descriptor, text.encode('ascii'))
    finally:
        os.close(descriptor)


def _lines(folder: str, name: str) -> list[str]:
    with open(os.path.join(folder, name), encoding='ascii') as stream:
        return stream.read().splitlines()


def _is_frozen(path: str) -> bool:
    folder, name = os.path.split(path)
    return _VERSIONS[name][3] in _lines(folder, _VERSIONS[name][2])


def _processes(path: str) -> set[str]:
    return {each for folder, _below, _files in os.walk(os.path.dirname(path))
            for each in _lines(folder, 'cgroup.procs')}
