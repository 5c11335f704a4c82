# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Starts an application at the request of a person while the ring does not answer.

Without the ring nobody knows whether an exclusive application runs elsewhere, so the guard stops
each copy. After the loss of the whole ring, only a person can end that.
"""

from __future__ import annotations

from typing import Any

from ..errors import MoveRefused, StoreError, UnknownWorkload
from ..model import HostRow
from ..rpc.registry import method
from .fencing import Fencing
from .start_gate import GUARD


class StartAlone:
    """The API method ``workload.start_alone``.

    :param core: watcher.core.Core.
    """

    def __init__(self, core: Any, fencing: Fencing) -> None:
        self._core = core
        self._fencing = fencing

    @method('workload.start_alone')
    def start_alone(self, name: str) -> dict[str, Any]:
        """Start the containers of an application with the data on this host, without the ring.

        ``waits``: what it still waits for, '' if it has been started; then ask again. :raises
        MoveRefused: the ring answers, or the data is gone. :raises UnknownWorkload: it is not here.
        """
        core = self._core
        try:
            core.store.read(HostRow, core.host)
        except StoreError:
            pass
        else:
            raise MoveRefused(
                'The ring answers, so the fleet starts %s by itself' % name,
                '"ringfleet why %s" shows what it waits for.' % name,
            )
        if not core.settings.docker_url:
            raise UnknownWorkload('Host %s is a witness, which runs no applications' % core.host,
                                  'Run this on the host that has %s.' % name)
        found = next((each for each in core.workloads.list() if each.name == name), None)
        if found is None:
            raise UnknownWorkload(
                'There is no application %s on %s' % (name, core.host),
                'Deploy it here. "docker ps --all" shows what there is.',
            )
        data = core.workloads.data
        gone = data.places.damaged(name, found.id) + data.storage.unmounted(name)
        if gone:
            raise MoveRefused(
                'Application %s would start without its data: %s' % (name, '; '.join(gone)),
                'Bring the data back.',
            )
        released = [self._fencing.release(each.id) for each in found.containers]
        if not all(released):
            return {'name': name, 'host': core.host, 'waits': GUARD}
        core.log.warning('application %s: a person starts it without the ring', name)
        core.workloads.start(found.id)
        return {'name': name, 'host': core.host, 'waits': ''}
