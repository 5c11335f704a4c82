# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``docker compose config`` for Compose files that are written as JSON."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError


def config(files: Any, arguments: Sequence[str]) -> str:
    """As compose_config.run_compose."""
    path = next(each.removeprefix("--file=") for each in arguments if each.startswith("--file="))
    if not files.content[path].startswith("{"):
        raise FilesError('"docker compose config" fails for root, or is not installed')
    return str(files.content[path])
