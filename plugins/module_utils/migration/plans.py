# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the plan of a move from the specification of its workload. Pure."""

from __future__ import annotations

from typing import Any

from ..cluster.spec_store import Spec
from ..engine.create_request import ports_of
from ..engine.health import grace_s
from ..model import FAILOVER, STOP_FIRST, LoadReport, MovePlan, WorkloadRow
from ..scheduler.cooldown import DOWN
from ..workloads.data import data_in, mode_of
from ..workloads.workloads import stop_timeout_s

_OF_A_VERSION = ('spec_hash', 'images', 'containers', 'ports', 'health_grace', 'idle', 'running')


def plan_from(spec: Spec, row: WorkloadRow, used: LoadReport | None, **more: Any) -> MovePlan:
    """Needs only the Spec, so that a host that never ran the workload can plan its failover.

    :param used: the last report of the workload.
    :param more: id, source, target, trigger, running, planned_at; optionally other fields.
    """
    requests, configs = spec.request['containers'], spec.configs
    data = spec.request['data'] + spec.request['shared']
    reserved = sum(config['HostConfig'].get('MemoryReservation') or 0 for config in configs)
    defaults = {'mode': mode_of(spec.labels, data) if more['running'] else STOP_FIRST,
                'containers': {each['name']: '' for each in requests}}
    return MovePlan(
        name=row.name, exclusive=row.exclusive, epoch=row.epoch, instance=row.instance,
        spec_hash=spec.digest, images={name: each.to_dict() for name, each in spec.images.items()},
        stop_timeout=sum(stop_timeout_s({'Config': config}) for config in configs),
        health_grace=sum(grace_s({'Config': config}) for config in configs),
        ports=tuple(port for each in requests for port in ports_of(each)),
        memory=max(reserved, used.memory_used if used else 0), cpu=used.cpu_used if used else 0.0,
        **{**defaults, **more})


def replacement_of(row: WorkloadRow, version: Spec) -> dict[str, Any]:
    """MovePlan.replacement for another version of a workload."""
    found = plan_from(version, row, None, id='', source='', target='', running=True)
    return {each: getattr(found, each) for each in _OF_A_VERSION}


def failover_plan(spec: Spec, row: WorkloadRow, used: LoadReport | None, copy: Any,
                  **more: Any) -> MovePlan:
    """The plan for a workload whose host is down. Arguments as for ``plan_from``.

    :param copy: the StandbyCopy with which it starts, or None.
    """
    return plan_from(spec, row, used, source=row.owner, target='', trigger=DOWN, mode=FAILOVER,
                     running=True, idle=row.stopped, data=tuple(map(str, data_in(spec.request))),
                     data_size=copy.size if copy is not None else 0, **more)
