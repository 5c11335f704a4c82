# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The version of the program on the hosts. The roles read this file as well, to compare it with the installed version."""
from __future__ import annotations

VERSION = '1.18.0'
