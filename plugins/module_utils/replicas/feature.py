# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers the replicas: applications that run on several hosts."""

from __future__ import annotations

from collections.abc import Iterator
from functools import partial
from typing import Any

from ..notation import ALL
from ..observability.prometheus import Gauge
from . import relocation
from .api import ReplicaApi
from .controller import Replicas
from .replica_set import ReplicaSet


def install(core: Any) -> None:
    """Adds ``replicas``."""
    replicas = core.replicas = Replicas(core)
    core.migrations.relocate = partial(relocation.advance, core.move_context, replicas.sets)
    core.loop.every(replicas.period_s, 'replicas', core.members.only(replicas.run))
    core.own_problems.watch(replicas.problems)
    core.metrics.watch(lambda: _gauges(replicas))
    core.api.register(ReplicaApi(core, replicas))


def _wanted(found: ReplicaSet, normal: frozenset[str]) -> int:
    """With "all", hosts that refuse a replica count too, but not those that labels exclude."""
    hosts = found.replicas.keys() | normal.intersection(found.refused)
    return len(hosts) if found.wanted == ALL else found.wanted


def _gauges(replicas: Replicas) -> Iterator[Gauge]:
    found = replicas.describe()
    normal = replicas.hosts().normal if found else frozenset()
    counts = {name: {
        'wanted': _wanted(replicas.sets.known[name], normal),
        'healthy': each['healthy'], 'updated': sum(one['updated'] for one in each['replicas']),
    } for name, each in found.items()}
    yield Gauge('ringfleet_replicas', 'Replicas of an application: wanted, healthy and updated.',
                ('workload', 'kind'), tuple(((name, kind), count) for name, each in counts.items()
                                            for kind, count in each.items()))
