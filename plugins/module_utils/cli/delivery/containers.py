# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The containers of a delivered project: what they are, and whether new ones keep running."""

from __future__ import annotations

import time
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ...errors import EngineError
from ...names import LABEL_CONFIG_HASH, LABEL_PROJECT, LABEL_SERVICE, UP, is_one_off
from ...rpc.delivery import Manifest
from .programs import Programs

Container = Mapping[str, Any]
# A crash at the start comes sooner. A health check may ask for more than the limit.
_STABLE_S, _LIMIT_S, _LONGEST_S, _POLL_S = 3.0, 60.0, 3600.0, 0.5


def containers_of(programs: Programs, name: str) -> list[Container]:
    """The inspected containers of a project's services, running or not."""
    idents = programs.docker('ps', '--all', '--quiet',
                             '--filter=label=%s=%s' % (LABEL_PROJECT, name)).split()
    return [each for each in programs.inspected('container', *idents)
            if not is_one_off(each['Config']['Labels'])]


def service_of(container: Container) -> str:
    """Its service."""
    return str(container['Config']['Labels'].get(LABEL_SERVICE, ''))


def is_up(container: Container) -> bool:
    """Whether it has processes."""
    return container['State']['Status'] in UP


def has_failed(container: Container) -> bool:
    """Whether it has ended with an error."""
    return bool(container['State']['ExitCode'])


def run_of(container: Container) -> tuple[str, str]:
    """A value that changes with each start."""
    return container['Id'], container['State']['StartedAt']


def writable_mounts(containers: Sequence[Container]) -> dict[str, dict[str, str]]:
    """{service: {path in its container: the volume or the path on the host}}."""
    return {service_of(each): {
        mount['Destination']: mount.get('Name') or mount['Source'] for mount in each['Mounts']
        if mount['RW'] and mount['Type'] in ('bind', 'volume')} for each in containers}


def hashes_of(manifest: Manifest, containers: Sequence[Container]) -> dict[str, str]:
    """{service: a salted mark of the options with which Compose has created it}."""
    return {service_of(each): manifest.mark(each['Config']['Labels'].get(LABEL_CONFIG_HASH))
            for each in containers}


def await_start(programs: Programs, name: str, before: Sequence[Container],
                services: Collection[str]) -> None:
    """Compose also succeeds if a container crashes at once.

    :param before: containers that count as proven. :raises EngineError: with the log.
    """
    began, seen = time.monotonic(), dict[tuple[str, str], float]()
    while True:
        now, waiting = time.monotonic(), False
        for each in containers_of(programs, name):
            if run_of(each) in map(run_of, before) or service_of(each) not in services:
                continue
            flaw, limit_s = _flaw(each, now - seen.setdefault(run_of(each), now))
            if flaw and now >= began + limit_s:
                log = programs.run('docker', 'logs', '--tail=20', each['Id'])
                raise EngineError('%s %s. Its last lines:\n%s' % (
                    service_of(each), flaw, (log.stdout + log.stderr).rstrip()))
            waiting |= bool(flaw)
        if not waiting:
            return
        time.sleep(_POLL_S)


def _flaw(container: Container, age_s: float) -> tuple[str, float]:
    """(why it is not ready or '', the seconds after which that is a failure)."""
    state = container['State']
    health = (state.get('Health') or {}).get('Status', '')
    if state['Status'] == 'exited':
        return 'has ended with the status %d' % state['ExitCode'] if state['ExitCode'] else '', 0.0
    if state['Status'] not in ('running', 'paused'):
        return 'keeps crashing' if is_up(container) else 'was not started', _LIMIT_S
    if health == 'starting' and not container['RestartCount']:
        return 'did not become healthy', _LONGEST_S
    if health not in ('', 'healthy'):
        return 'did not become healthy', _LIMIT_S
    return 'keeps crashing' if not health and age_s < _STABLE_S else '', _LIMIT_S
