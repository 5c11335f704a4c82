# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Keeps requests away from a Docker that stops or has stopped. They would start it again."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import Any

from ...errors import EngineUnavailable

_SOCKETS = ('unix:///var/run/docker.sock', 'unix:///run/docker.sock')
_UNITS = (
    'etc/systemd/system/docker.service',
    'usr/lib/systemd/system/docker.service',
    'lib/systemd/system/docker.service',
)
# dockerd creates this folder when it starts, and leaves it behind.
_STARTED = 'run/docker'
_PID_FILE = 'run/docker.pid'
# systemd keeps this link while the service is active, and dockerd that file while it runs.
_RUNNING = ('run/systemd/units/invocation:docker.service', _PID_FILE)
# The flags of a listening socket in /proc/net/unix.
_LISTENING = '00010000'
_UP = ('starting', 'running', 'degraded')


def check_not_stopped(url: str, root: str = '/') -> None:
    """Check that Docker was not stopped on purpose. systemd would start it for the next connection.

    :raises EngineUnavailable: "systemctl stop docker" has ended it, and its socket still listens.
    """

    def exists(path: str) -> bool:
        return os.path.lexists(os.path.join(root, path))

    if url not in _SOCKETS or any(map(exists, _RUNNING)):
        return
    # After a boot, the first connection may have to start Docker.
    if exists(_STARTED) and any(map(exists, _UNITS)):
        raise EngineUnavailable(
            'The Docker engine is stopped on this host', 'Run "systemctl start docker".'
        )


def is_host_stopping() -> bool:
    """Whether systemd may be stopping units. Those of users stop containers while Docker runs."""
    try:
        return subprocess.run(('systemctl', 'is-system-running'), capture_output=True, text=True,
                              timeout=5, check=False).stdout.strip() not in _UP
    except (OSError, subprocess.SubprocessError):
        return True


class Listener:
    """Notices a shutdown of dockerd, which closes its listening socket before it stops containers.

    systemd would keep a new connection waiting, and then start Docker again for it.
    """

    def __init__(self, url: str, root: str = '/') -> None:
        self._url = url
        self._root = Path(root)
        # (link to the daemon's working folder, which vanishes when it ends,
        # {link of each file descriptor on which it listens: its target})
        self._known: tuple[str, dict[str, str]] = ('', {})

    @property
    def is_known(self) -> bool:
        """Whether a shutdown of this daemon would be noticed."""
        return bool(self._known[1])

    def check(self) -> None:
        """Call it before each request. :raises EngineUnavailable: Docker stops or is stopped."""
        check_not_stopped(self._url, str(self._root))
        process, links = self._known
        if links and all(_target(link) != name for link, name in links.items()):
            if _target(process):
                raise EngineUnavailable('The Docker engine is shutting down')
            # Another process may get its id.
            self._known = ('', {})

    def until_shutdown(self, events: Iterable[Any]) -> Iterator[Any]:
        """The events of a daemon that has just answered, without the stops of its own shutdown.
        Raises as ``check`` does."""
        self._known = self._find()
        for each in events:
            self.check()
            yield each

    def _find(self) -> tuple[str, dict[str, str]]:
        try:
            process = self._root / 'proc' / str(int((self._root / _PID_FILE).read_text('ascii')))
            rows = map(str.split, (process / 'net/unix').read_text('latin-1').splitlines())
            names = {'socket:[%s]' % row[6] for row in rows if len(row) == 8
                     if row[3] == _LISTENING and {self._url, 'unix://' + row[7]} <= set(_SOCKETS)}
            links = {str(each): _target(str(each)) for each in (process / 'fd').iterdir()}
        except (OSError, ValueError):
            # Such a Docker is always asked, and its shutdown shows when its events end.
            return '', {}
        return str(process / 'cwd'), {link: name for link, name in links.items() if name in names}


def _target(link: str) -> str:
    """'' for a link that is gone."""
    try:
        return os.readlink(link)
    except OSError:
        return ''
