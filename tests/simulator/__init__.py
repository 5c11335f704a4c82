# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A whole fleet in one process: the real watchers on virtual time. A test controls fleet.py step by step; seeded/ runs by chance.

See docs/contributing/simulator.md.
"""
from __future__ import annotations

import gc
import sys
from pathlib import Path

# pytest gets this path from pyproject.toml; "make simulate" needs it too, to import the collection by its name.
if str(Path(__file__).resolve().parents[2] / '.cache') not in sys.path:
    sys.path.append(str(Path(__file__).resolve().parents[2] / '.cache'))

# Fleets consist of many objects that live long. With the default of 700, the garbage collector takes a fifth of the time.
gc.set_threshold(50000)
