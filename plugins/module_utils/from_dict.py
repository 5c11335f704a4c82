# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Data classes that other hosts and the store send as dictionaries."""

from __future__ import annotations

from dataclasses import asdict, fields
from functools import lru_cache
from typing import Any, TypeVar

_Self = TypeVar('_Self', bound='FromDict')


@lru_cache(maxsize=None)
def _names(kind: Any) -> frozenset[str]:
    return frozenset(each.name for each in fields(kind))


class FromDict:
    """Conversion from and to dictionaries. Ignores unknown keys, because another host may run a
    newer version."""

    @classmethod
    def from_dict(cls: type[_Self], data: dict[str, Any]) -> _Self:
        """The object with these fields. Lists become tuples, and None the default."""
        known = _names(cls)  # type: ignore[arg-type]
        return cls(**{key: tuple(value) if isinstance(value, list) else value
                      for key, value in data.items() if key in known and value is not None})

    def to_dict(self) -> dict[str, Any]:
        """All fields, also those of the data classes in it."""
        return asdict(self)  # type: ignore[call-overload]
