# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a deployment can go wrong. Pure."""

from __future__ import annotations

from dataclasses import dataclass, field
from enum import Enum

from ...from_dict import FromDict
from ...rpc import deployment as protocol

NOT_STARTED, NOT_LISTENING, NOT_HEALTHY = 'not started', 'not listening', 'not healthy'
CRASHED, TURNED_UNHEALTHY = 'crashed', 'turned unhealthy'
# Somebody has stopped or removed the container, which says nothing about its version.
SUPERSEDED = 'superseded'
_TEXTS = {
    NOT_STARTED: '{service} was not started',
    NOT_LISTENING: '{service} did not accept connections within {limit_s} s',
    NOT_HEALTHY: '{service} did not become healthy within {limit_s} s',
    CRASHED: '{service} has crashed',
    TURNED_UNHEALTHY: '{service} has become unhealthy',
    SUPERSEDED: '{service} was stopped or replaced meanwhile',
}


class ComposeEnd(Enum):
    """How Compose has ended."""

    SUCCEEDED = protocol.SUCCEEDED
    # It has given up.
    FAILED = protocol.FAILED
    # The command or its host was killed, or a person pressed Ctrl-C.
    INTERRUPTED = protocol.INTERRUPTED


@dataclass(frozen=True)
class Failure(FromDict):
    """Why a version is bad. ``log``: the last lines of the container, which may have secrets."""

    service: str
    kind: str
    log: str = field(default='', repr=False)
    limit_s: int = 0
    exit_code: int = 0

    def __str__(self) -> str:
        text = _TEXTS[self.kind].format(service=self.service, limit_s=self.limit_s)
        return '%s with exit code %d' % (text, self.exit_code) if self.exit_code else text
