# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepares a version in a job of its own, so that a long download does not delay health reports."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from ...errors import EngineUnavailable, RingfleetError, ScaleRefused, StoreError

# A result is valid for this long. Files, ports and images may change meanwhile.
_VALID_S = 15.0


class Preparation:
    """:param prepare: as containers.Containers.prepare. :param start: runs a call as a
    job, unless the last one still runs. :param clock: ``monotonic()`` seconds.
    :param on_result: called when a job has a result.
    """

    def __init__(self, prepare: Callable[[str, str], bool],
                 start: Callable[[Callable[[], None]], object], clock: Any,
                 on_result: Callable[[], object]) -> None:
        self._prepare = prepare
        self._start = start
        self._clock = clock
        self._on_result = on_result
        # (version, until when, why it cannot run here or '')
        self._result = ('', 0.0, '')

    def is_ready(self, version: str, source: str) -> bool:
        """Whether a version can start now. :raises ScaleRefused: it cannot run on this host."""
        prepared, until, reason = self._result
        is_valid = prepared == version and self._clock.monotonic() < until
        if not is_valid:
            self._start(lambda: self._run(version, source))
        elif reason:
            raise ScaleRefused(reason)
        return is_valid

    def _run(self, version: str, source: str) -> None:
        reason = ''
        try:
            if not self._prepare(version, source):
                return
        except (StoreError, EngineUnavailable):
            # Other tasks report this. The next call of is_ready starts another job.
            return
        except RingfleetError as exc:
            reason = str(exc)
        self._result = (version, self._clock.monotonic() + _VALID_S, reason)
        self._on_result()
