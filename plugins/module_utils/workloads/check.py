# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells what a fleet could do for the applications of a host: move them, and start them elsewhere if the host fails. Changes nothing."""
from __future__ import annotations

from ..engine.failover_label import MANUAL, choose
from ..engine.labels import parse
from ..errors import LabelError
from ..lib.clock import SystemClock
from ..names import is_one_off
from .host_files import HostFiles
from .workloads import Workloads

MOVES, WITH_DATA, STAYS = 'moves', 'moves with its data', 'stays'


def workloads_of(engine, files=None):
    """The Workloads of a host that is not a member of a fleet. They may only be read.

    :param engine: as engine.interface.Engine, or engine.reader.EngineReader. :param files: HostFiles.
    """
    return Workloads(engine, files or HostFiles('/nonexistent'), None, SystemClock(), 'this host')


def examine(workloads, surroundings=lambda name: ((), ())):
    """What a fleet could do for each workload: [{name, containers, result, reasons, text}], sorted by name.

    ``result``: MOVES, WITH_DATA or STAYS. ``reasons``: why it stays. ``text``: everything in a line for people.

    :param surroundings: (name) to (why it stays, other texts) about what it takes from its host.
    """
    return [_examine(workloads, each, *surroundings(each.name)) for each in sorted(workloads.list(), key=lambda each: each.name)
            if not any(is_one_off(container.labels) for container in each.containers)]


def _examine(workloads, workload, pins, notes):
    containers = workloads.inspect(workload.id)
    mounts, reasons = workloads.mounts(containers), [*workloads.blocking_reasons(workload, containers), *pins]
    try:
        parse(workload.labels)
        failover = _failover(mounts, choose(workload.labels, ', '.join(mounts.shared)), workloads.layer_databases(containers))
    except LabelError as exc:
        failover = ''
        reasons.append(str(exc))
    result = STAYS if reasons else WITH_DATA if mounts.data else MOVES
    text = 'stays on its host: %s' % '; '.join(reasons) if reasons else '%s. If its host fails, %s' % (result, failover)
    return {'name': workload.name, 'containers': [each.name for each in workload.containers], 'result': result, 'reasons': reasons,
            'text': '. Note: '.join(['%s: %s' % (workload.name, text), *notes])}


def _failover(mounts, choice, databases):
    """What happens to a movable workload if its host fails."""
    if databases and not mounts.data:
        return 'it waits for that host, because %s' % '; '.join(databases)
    if mounts.data and not choice.mode:
        return 'it waits for that host, which alone has %s. With the label ringfleet.standby=15m, it starts elsewhere with a copy of its data' % (
            ', '.join(str(each) for each in mounts.data))
    if mounts.data and choice.mode == MANUAL:
        return 'it waits for that host, or for "ringfleet use-copy"'
    if mounts.shared and not choice.has_lease:
        return 'it waits for that host, which may still write to %s. With the label ringfleet.exclusive=true, it starts elsewhere' % ', '.join(mounts.shared)
    return 'it starts on another one'
