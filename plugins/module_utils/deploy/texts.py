# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a deployment tells the person before it changes anything. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ..lib.texts import listed
from ..rpc.deployment import Service
from .plan import Obstacle, Plan, Running


def announcement(name: str, services: Mapping[str, Service], running: Mapping[str, Running],
                 plan: Plan, refused: Mapping[str, tuple[Obstacle, str]]) -> Iterator[str]:
    """The lines for the result of plan.plan."""
    for each in plan.stopping:
        if services[each].image not in ('', running[each].image):
            yield '%s: %s changes from %s to %s.' % (
                name, each, running[each].image, services[each].image)
    for each, (obstacle, detail) in refused.items():
        yield '%s stops first, because %s.' % (each, obstacle.value.format(detail))
    for each, needed in plan.needs.items():
        if each not in refused and (called := sorted(set(needed) & set(plan.twins))):
            yield 'Connections to %s will wait, because it needs %s.' % (each, listed(called))
