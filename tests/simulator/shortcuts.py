# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Remembers results that all simulations of a process would compute again and again."""

from __future__ import annotations

import functools

from ansible_collections.ringfleet.core.plugins.module_utils.cluster.hints import message
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.load import host


def install():
    """Put caches in front of two functions of the product."""
    # Every fleet starts at the same virtual time with the same key, so it signs the same messages.
    message._code = functools.lru_cache(maxsize=1 << 16)(message._code)
    read = host._machine_memory
    of_this_machine = functools.cache(lambda: read(""))
    # Simulated hosts have a memory limit, so the use of the real machine does not count.
    host._machine_memory = lambda root: read(root) if root else of_this_machine()
