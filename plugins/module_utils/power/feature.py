# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers power fencing."""

from __future__ import annotations

from typing import Any

from ..observability.prometheus import Gauge
from .agents import Agents
from .controller import PowerFencing

_AGENTS_S = 5.0


def install(core: Any) -> None:
    """Adds ``fence_agents``."""
    agents = core.fence_agents = Agents(core)
    fencing = PowerFencing(core, agents)
    core.loop.every(_AGENTS_S, 'fence agents', core.members.only(agents.run))
    core.loop.every(fencing.period_s, 'power fencing', core.members.only(fencing.run))
    core.own_problems.watch(fencing.problems)
    core.own_problems.watch(lambda: [
        'cannot switch %s off, so check its ringfleet_fence: %s' % each
        for each in agents.results() if each[1]])
    core.metrics.watch(lambda: [Gauge(
        'ringfleet_fence_agent_works', 'Whether the fence agent of a host passed its last test.',
        ('host',), tuple(((host,), not failure) for host, failure in agents.results()))])
