# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks the container engine each question only once, for a task that has many similar ones."""
from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ...errors import EngineError

_QUESTIONS = frozenset(('about', 'containers', 'image', 'inspect', 'matching', 'networks',
                        'volume'))


class RememberingEngine:
    """The questions of engine.interface.Engine, with remembered answers. Cannot change anything.

    Use it for a few seconds at most, because the answers become outdated.
    """

    def __init__(self, engine: Any) -> None:
        self._engine = engine
        self._answers: dict[tuple[Any, ...], tuple[Any, EngineError | None]] = {}

    def __getattr__(self, name: str) -> Callable[..., Any]:
        if name not in _QUESTIONS:
            raise AttributeError('%s is no question' % name)
        return lambda *arguments: self._ask(name, arguments)

    def _ask(self, name: str, arguments: tuple[Any, ...]) -> Any:
        key = (name, *arguments)
        if key not in self._answers:
            try:
                self._answers[key] = (getattr(self._engine, name)(*arguments), None)
            except EngineError as exc:
                self._answers[key] = (None, exc)
        answer, error = self._answers[key]
        if error is not None:
            raise error
        return answer
