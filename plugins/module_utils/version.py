# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The version of the program on the hosts, and its protocol. The roles read this file as well."""
from __future__ import annotations

VERSION = '2.4.0'
# Rises with each change of a table, a stored format, or what watchers say to each other. Watchers work together only if they have the same.
PROTOCOL = 15
