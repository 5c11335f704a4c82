# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers the surroundings of applications: what they take from their host besides Docker."""

from __future__ import annotations

from typing import Any

from .controller import Surroundings

_LOOK_S = 20.0


def install(core: Any) -> None:
    """Adds ``surroundings``."""
    core.surroundings = Surroundings(core, core.local_host)
    core.loop.after('workloads', 'surroundings', core.surroundings.run)
    core.loop.every(_LOOK_S, 'firewall and units', core.surroundings.look,
                    core.pool('surroundings', 1))
