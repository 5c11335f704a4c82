# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers the mesh: a published port answers on every host."""
from __future__ import annotations

from ..hints.message import WORKLOADS
from .api import PortApi
from .claims import Claims
from .controller import Mesh


def install(core):
    """Adds ``mesh``."""
    claims = Claims(core.store, core.reconciler, core.workloads, core.clock, core.surroundings.is_recorded, lambda: core.hints.broadcast(WORKLOADS))
    core.mesh = Mesh(core, core.netfilter)
    core.loop.after('workloads', 'published ports', claims.run)
    core.loop.apart('mesh', core.mesh.run)
    core.own_problems.watch(claims.problems)
    core.loop.status(core.mesh.conflicts)
    core.api.register(PortApi(core.mesh, core.netfilter, core.host))
