# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The result of one try to send a message."""

from __future__ import annotations

from enum import IntEnum
from typing import NamedTuple


class Fate(IntEnum):
    """What became of the message. The values are the exit statuses of send.py."""

    SENT = 0
    # The service takes no message at present.
    UNREACHABLE = 1
    # The service may take other messages.
    REFUSED = 3
    # The service may have the message.
    UNCONFIRMED = 4
    # Some recipients have the message, and would get it again with each further try.
    PARTLY_SENT = 5


class SendResult(NamedTuple):
    """``reason``: cause and remedy, without secrets. Empty after SENT."""

    fate: Fate = Fate.SENT
    reason: str = ''
