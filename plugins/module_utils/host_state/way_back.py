# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""The way back from the switch to a new program: copies of what the switch replaces.

The switch goes back by itself if the new watcher does not come up. It must not wait for the
playbook: that may be gone, and the guard stops exclusive containers soon after the last watcher.
"""

from __future__ import annotations

import contextlib
import filecmp
import json
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Collection, Iterator, Mapping
from pathlib import Path
from typing import Any

from ..errors import RingfleetError, WatcherUnavailable
from ..rpc.client import Client
from ..version import PROTOCOL
from . import units
from .archives import FORMER
from .files import point
from .host import LOCK, Host, HostError, lock, run

FOLDER = '/etc/ringfleet/former'
# The protocol of the fleet, as the watcher has last read it (cluster/protocol.py).
RECORD = '/var/lib/ringfleet/protocol.json'
WATCHER = 'ringfleet-watcher.service'
_KEPT, _CAME_UP = 'kept.json', 'came-up'
_START_S, _POLL_S = 60.0, 0.1


@contextlib.contextmanager
def switching(wanted: Mapping[str, Any]) -> Iterator[None]:
    """Wrap the changes of host_state. :raises HostError: the former watcher runs again."""
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    _keep(wanted)
    failing = _status().get('failures', {})
    Path(FOLDER, _CAME_UP).unlink(missing_ok=True)
    try:
        yield
        _wait_for_watcher(failing)
    except (RingfleetError, OSError) as exc:
        until = '@%f' % time.time()
        _go_back()
        log = subprocess.run(
            ['journalctl', '--unit', WATCHER, '--until', until, '--lines', '12', '--output', 'cat'],
            capture_output=True, text=True, errors='replace', check=False).stdout
        raise HostError('The new watcher did not come up: %s Its log: %s' % (exc, log)) from exc
    _write(os.path.join(FOLDER, _CAME_UP), '')


def take_back(host: Host, only_if_interrupted: bool) -> None:
    """Put back what was kept, if anything, and restart what has changed. It can be repeated.

    :param only_if_interrupted: if a switch has neither ended nor gone back, as in a power failure.
    """
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    # The switch of a run that was killed may still be at work.
    with lock(LOCK):
        has_ended = os.path.exists(os.path.join(FOLDER, _CAME_UP))
        kept = _read(os.path.join(FOLDER, _KEPT))
        # Once the fleet is migrated, the former program must never run again.
        is_possible = kept and (_is_open(kept) or not kept['migrates'])
        if is_possible and not (only_if_interrupted and has_ended):
            host.change('go back to the former program', _go_back)


def forget(host: Host) -> None:
    """End the way back."""
    if os.path.isdir(FOLDER):
        host.change('remove %s' % FOLDER, _forget)


def _keep(wanted: Mapping[str, Any]) -> None:
    # In an open upgrade, the copies are still those of the fleet's program.
    if _is_open(_read(os.path.join(FOLDER, _KEPT))):
        return
    forget(Host())
    links = {each['link']: os.readlink(each['link']) for each in wanted['archives']}
    names = [each['name'] for each in wanted['units']]
    paths = [*(each['path'] for each in wanted['files']), *map(_unit_file, names)]
    partial = FOLDER + '.partial'
    shutil.rmtree(partial, ignore_errors=True)
    os.mkdir(partial, 0o700)
    for number, path in enumerate(paths):
        if os.path.exists(path):
            shutil.copy2(path, os.path.join(partial, str(number)))
    for link, target in links.items():
        point(link + FORMER, target)
    kept = {'links': links, 'paths': paths, 'units': names, 'protocol': PROTOCOL}
    _write(os.path.join(partial, _KEPT), json.dumps(dict(kept, migrates=_is_open(kept))))
    os.rename(partial, FOLDER)


def _is_open(kept: Mapping[str, Any]) -> bool:
    """Whether the fleet does not have the protocol of that switch yet."""
    return bool(_read(RECORD).get('number', 0) < kept.get('protocol', 0))


def _read(path: str) -> dict[str, Any]:
    try:
        return dict(json.loads(Path(path).read_text('utf-8')))
    except FileNotFoundError:
        return {}


def _go_back() -> None:
    Path(FOLDER, _CAME_UP).unlink(missing_ok=True)
    kept = _read(os.path.join(FOLDER, _KEPT))
    copies = {path: os.path.join(FOLDER, str(number)) for number, path in enumerate(kept['paths'])}
    old = [name for name in kept['units'] if os.path.exists(copies[_unit_file(name)])]
    # While the link still leads to the program that stops them.
    units.ensure_stopped(Host(), [name for name in kept['units'] if name not in old])
    for link, target in kept['links'].items():
        point(link, target)
    for path, copy in copies.items():
        if not os.path.exists(copy):
            Path(path).unlink(missing_ok=True)
        elif not os.path.exists(path) or not filecmp.cmp(copy, path, shallow=False):
            shutil.copy2(copy, path + '.new')
            _sync(path + '.new')
            os.replace(path + '.new', path)
    run('systemctl', 'daemon-reload')
    # The units of 5ba68c0 do not tell with which program they were started.
    units.restart(WATCHER)
    units.ensure_units(Host(), [{'name': name, 'content': None, 'start': True} for name in old])
    _forget()


def _forget() -> None:
    # In one step: a part of the copies would look like files that the former program never had.
    shutil.rmtree(FOLDER + '.partial', ignore_errors=True)
    os.rename(FOLDER, FOLDER + '.partial')
    shutil.rmtree(FOLDER + '.partial')


def _status() -> dict[str, Any]:
    try:
        return dict(Client(timeout_s=5.0).call('watcher.status'))
    except WatcherUnavailable as exc:
        return {'message': exc.message}


def _wait_for_watcher(failing: Collection[str]) -> None:
    """Until it is a member, has compared the containers with their rows, and no new task fails."""
    deadline, process = time.monotonic() + _START_S, units.process_of(WATCHER)
    while True:
        status = _status()
        if status.get('has_checked') and status['registered'] and set(status['failures']) <= set(
                failing):
            return
        if not process or units.process_of(WATCHER) != process:
            raise HostError('It has ended.')
        if time.monotonic() > deadline:
            raise HostError('After %d s: %s.' % (_START_S, status['message']))
        time.sleep(_POLL_S)


def _unit_file(name: str) -> str:
    return os.path.join(units.FOLDER, name)


def _write(path: str, text: str) -> None:
    Path(path).write_text(text, 'utf-8')
    folder = os.path.dirname(path)
    _sync(folder, *(os.path.join(folder, name) for name in os.listdir(folder)))


def _sync(*paths: str) -> None:
    """Only these: the whole file system of a busy database would take long."""
    run('sync', *paths)
