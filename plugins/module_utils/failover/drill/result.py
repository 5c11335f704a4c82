# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The running or last drill of the fleet, as one value of the table ``fleet``. Pure."""

from __future__ import annotations

from collections.abc import Generator
from dataclasses import dataclass
from typing import Any, TypeVar, Union

from ...from_dict import FromDict
from ...operations.steps import Progress, Wait

KEY = 'drill'
PASSED, FAILED, SKIPPED, RUNNING, INTERRUPTED = (
    'passed', 'failed', 'skipped', 'running', 'interrupted')
# What a step tries.
PREPARE, START, MOVE, PORT, NETWORK, COPY, FAILOVER, CLEAN_UP = (
    'prepare', 'start', 'move', 'published port', 'shared network', 'standby copy',
    'start from the copy', 'clean up')


@dataclass(frozen=True)
class Step(FromDict):
    """``name``: what was tried on ``host``. ``outcome``: PASSED, FAILED or SKIPPED.

    ``reason``: what was seen, why it failed, or why it was skipped.
    """

    name: str = ''
    host: str = ''
    outcome: str = ''
    reason: str = ''
    remedy: str = ''


_T = TypeVar('_T')
# As the steps of any operation, and each Step of the drill when it has ended.
DrillSteps = Generator[Union[Step, Progress, Wait], None, _T]


@dataclass(frozen=True)
class Drill(FromDict):
    """``id`` is '' before the first drill. ``coordinator``: the host whose watcher takes the steps.

    ``hosts``: those that were asked for; empty for all. ``began_at``, ``ended_at``: wall-clock
    milliseconds, 0 before the end.
    """

    id: str = ''
    coordinator: str = ''
    by: str = ''
    hosts: tuple[str, ...] = ()
    began_at: int = 0
    ended_at: int = 0
    is_interrupted: bool = False
    steps: tuple[Step, ...] = ()

    @classmethod
    def from_dict(cls, data: dict[str, Any]) -> Drill:
        """The Drill in a dictionary."""
        steps = [Step.from_dict(each) for each in data.get('steps') or ()]
        return super().from_dict(dict(data, steps=steps))

    @property
    def is_open(self) -> bool:
        """Whether it has begun and not ended."""
        return bool(self.id) and not self.ended_at

    @property
    def outcome(self) -> str:
        """One of the outcomes above; SKIPPED if its application never ran, '' without a drill."""
        if not self.ended_at:
            return RUNNING if self.id else ''
        if any(each.outcome == FAILED for each in self.steps):
            return FAILED
        if self.is_interrupted:
            return INTERRUPTED
        has_run = any((each.name, each.outcome) == (START, PASSED) for each in self.steps)
        return PASSED if has_run else SKIPPED
