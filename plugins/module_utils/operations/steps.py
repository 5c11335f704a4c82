# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the generator of an operation yields and returns. Pure."""

from __future__ import annotations

from collections.abc import Generator, Mapping
from dataclasses import dataclass, field
from typing import Any, TypeVar, Union

from ..from_dict import FromDict
from ..rpc.operation_record import DONE

_T = TypeVar('_T')


class Cancelled(Exception):
    """Raised in a generator that a person has cancelled. Its text says what remains.

    It is not a RingfleetError, so that no handler treats it as a failure and tries another way.
    """


@dataclass
class Meter:
    """The bytes of a transfer. Other threads read them while the transfer blocks."""

    total: int = 0
    done: int = 0
    is_cancelled: bool = False

    def update(self, done: int) -> None:
        """Note the bytes so far. :raises Cancelled: the transfer must end."""
        if self.is_cancelled:
            raise Cancelled
        self.done = done


@dataclass(frozen=True)
class Progress:
    """The operation begins a step, and goes on at once.

    After a step with ``can_cancel``, yield one without it before changing what cannot be undone.
    """

    # In the user's words, such as "reading its data from h2".
    step: str
    can_cancel: bool = False
    meter: Meter | None = None


@dataclass(frozen=True)
class Wait:
    """The operation stays in its step, and gives up its thread until a later pass."""

    # Completes "waiting for", if the step does not say it.
    what: str = ''
    seconds: float = 0.0


@dataclass(frozen=True)
class Ending(FromDict):
    """An operation returns this if a message is not enough. The fields are those of Operation."""

    message: str
    outcome: str = DONE
    result: Mapping[str, Any] = field(default_factory=dict)


Steps = Generator[Union[Progress, Wait], None, _T]
