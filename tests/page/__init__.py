# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A real browser for the live page, and the pictures of the manual."""

import sys
from pathlib import Path

# Makes the collection importable by its full name, as pyproject.toml does for pytest.
sys.path.append(str(Path(__file__).resolve().parents[2] / ".cache"))
