# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decodes what hosts before 1.13 send only as text. No other file may read a sentence. Pure.

The patterns describe released versions, so they do not follow a change of wording.
"""

from __future__ import annotations
