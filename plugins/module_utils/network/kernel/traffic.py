# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the connections to an application with replicas go."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass


@dataclass(frozen=True)
class Traffic:
    """``serving``: {host whose replica gets new connections: its published ports, as ``80/tcp``}.

    ``failing``: hosts whose replica fails its health check while others serve.
    """

    serving: Mapping[str, tuple[str, ...]]
    failing: frozenset[str] = frozenset()
