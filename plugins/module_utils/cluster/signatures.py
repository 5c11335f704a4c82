# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who deploys an application, and which commit.

Docker cannot tell who has created a container. So a command signs for as long as it runs, and the
containers that are created meanwhile count as its own.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from ..from_dict import FromDict
from ..store.interface import Store
from ..store.retry import tried
from ..store.values import change_value, value_at

_KEY = 'signatures of '
_MOST = 8


@dataclass(frozen=True)
class Signature(FromDict):
    """``author``: who, and from where. The times are wall-clock milliseconds."""

    author: str = ''
    commit: str = ''
    began_at: int = 0
    until: int = 0


@dataclass(frozen=True)
class _Signatures(FromDict):
    """``commands``: {id: Signature as a dictionary} of the last ones."""

    commands: Mapping[str, dict[str, Any]] = field(default_factory=dict)


def sign(store: Store, name: str, command: str, signature: Signature) -> None:
    """Add the Signature of a command, or change its end. Raises as the store does."""
    def change(found: _Signatures) -> _Signatures:
        own = {**found.commands.get(command, signature.to_dict()), 'until': signature.until}
        commands = sorted({**found.commands, command: own}.items(),
                          key=lambda each: each[1]['until'])
        return _Signatures(dict(commands[-_MOST:]))

    tried(lambda: change_value(store, _KEY + name, _Signatures, change))


def signature_at(store: Store, name: str, at: int) -> Signature:
    """That of the command that ran at a moment, or an empty one. Later ones wait for the first."""
    found = map(Signature.from_dict, value_at(store, _KEY + name, _Signatures).commands.values())
    return min((each for each in found if each.began_at <= at <= each.until),
               key=lambda each: each.began_at, default=Signature())
