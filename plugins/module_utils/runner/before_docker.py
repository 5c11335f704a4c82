# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps Docker from starting an application at boot while the disk with its data is missing.

ringfleet-disks.service runs this before Docker. A dependency of Docker on the mount would keep all
other applications down too. The watcher starts the application when its data is back.
"""

from __future__ import annotations

import json
import logging
import os
import threading
import time
from collections.abc import Callable
from pathlib import Path

from ..data.holdings import Holdings
from ..errors import FilesError
from ..lib.clock import SystemClock
from ..names import workload_of
from ..workloads.host_files import FILE, HostFiles
from ..workloads.mounts import is_temporary
from ..workloads.tracking.network_storage import NetworkStorage
from .stops import Stops

# At its own start, Docker follows the restart policy only of containers that have this flag. It
# sets the flag again when it starts one (restore and containerStart in moby's package "daemon").
_STARTED = 'HasBeenStartedBefore'
# An application whose disk is only late should not have to wait for the ring.
_WAIT_S = 10
_LOG = logging.getLogger('ringfleet-disks')


def hold_back(files: HostFiles, docker_root: Path,
              sleep: Callable[[float], None] = time.sleep, limit_s: float = 2 * _WAIT_S) -> None:
    """Docker must not run."""
    stops, paths = Stops(files, SystemClock(), dict, _LOG), dict[str, list[Path]]()
    for path in sorted(docker_root.glob('containers/*/config.v2.json')):
        # The watcher starts no others.
        if stops.ran(path.parent.name):
            try:
                config = json.loads(path.read_bytes())
            except ValueError as exc:
                _LOG.warning('%s is damaged, so Docker cannot start it either: %s', path, exc)
                continue
            name = workload_of(config['Name'].lstrip('/'), config['Config'].get('Labels') or {})
            paths.setdefault(name, []).append(path)
    # A mount that hangs must not cost the other applications their check.
    checks = [threading.Thread(target=_check, args=(files, stops, name, each, sleep), daemon=True)
              for name, each in paths.items()]
    until = time.monotonic() + limit_s
    for each in checks:
        each.start()
    for each in checks:
        each.join(max(0.0, until - time.monotonic()))


def _check(files: HostFiles, stops: Stops, name: str, paths: list[Path],
           sleep: Callable[[float], None]) -> None:
    for _second in range(_WAIT_S):
        if not _missing(files, name):
            return
        sleep(1)
    if missing := _missing(files, name):
        _LOG.warning('application %s waits for its data: %s', name, '; '.join(missing))
        # The watcher must start them after the next boot too, because Docker no longer does.
        try:
            stops.interrupt([path.parent.name for path in paths if stops.was_running(
                {'State': {}, **json.loads(path.read_bytes()), 'Id': path.parent.name})])
        except FilesError as exc:
            _LOG.warning('%s may need "docker start" after the next boot: %s', name, exc)
        for path in paths:
            _clear_flag(path)


def _missing(files: HostFiles, name: str) -> list[str]:
    """A folder with other content does not count: a person may have copied the data there."""
    holding = Holdings(files).of(name)
    return NetworkStorage(files).unmounted(name) + [
        '%s is gone' % each.path for each in (holding.places.values() if holding else ())
        if each.is_used and not is_temporary(each.path, files)
        if files.identity(each.path) != each.folder
        if files.kind(each.path) != FILE and not files.children(each.path)]


def _clear_flag(path: Path) -> None:
    config, new = json.loads(path.read_bytes()), path.with_name('config.ringfleet')
    # The file has the container's secrets, and Docker loses the container if it is incomplete.
    new.touch(0o600)
    with new.open('w', encoding='ascii') as stream:
        json.dump({**config, _STARTED: False}, stream)
        stream.flush()
        os.fsync(stream.fileno())
    new.replace(path)


def _docker_root() -> Path:
    path = Path('/etc/docker/daemon.json')
    settings = json.loads(path.read_bytes().strip() or '{}') if path.exists() else {}
    return Path(settings.get('data-root') or '/var/lib/docker')


# The installation starts the service too, while Docker runs.
if __name__ == '__main__' and not os.path.exists('/run/docker.pid'):
    hold_back(HostFiles('/var/lib/ringfleet'), _docker_root())
