# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The time zone of this host."""

from __future__ import annotations

import struct
from datetime import timezone, tzinfo


def host_zone(path: str = '/etc/localtime') -> tzinfo:
    """The zone as it is set now. Without a valid file it is UTC, as for ``date``."""
    # The check of a host also runs on Python 3.8, which lacks this module.
    from zoneinfo import ZoneInfo
    try:
        with open(path, 'rb') as stream:
            return ZoneInfo.from_file(stream)
    except (OSError, ValueError, struct.error):
        return timezone.utc
