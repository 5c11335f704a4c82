# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Registers what "ringfleet compose" needs of the watchers."""

from __future__ import annotations

from typing import Any

from .api import ComposeApi
from .files import ProjectFiles
from .renewed import RenewedFiles

_RENEWED_S = 30.0


def install(core: Any) -> None:
    """Adds ``compose``."""
    files = ProjectFiles(core)
    renewed = RenewedFiles(core, files)
    core.compose = ComposeApi(core, files, renewed)
    core.loop.every(_RENEWED_S, 'renewed files', renewed.check, core.pool('renewed files', 1))
    core.own_problems.watch(renewed.problems)
    core.api.register(renewed)
    core.api.register(core.compose)
    core.peer_api.register(files)
