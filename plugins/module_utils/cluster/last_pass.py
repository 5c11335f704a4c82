# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the reconciler has last found, for all parts that act on it."""

from __future__ import annotations

from collections.abc import Callable

from .snapshot import Snapshot


class LastPass:
    """Only the reconciler writes ``view`` and ``last_run_at``, the monotonic second at which the
    pass began. Any part may set ``dirty`` to ask for another pass in the next cycle.

    :param wake: starts the next cycle of the loop at once.
    """

    def __init__(self, wake: Callable[[], None]) -> None:
        self._wake = wake
        self.view = Snapshot()
        self.last_run_at: float | None = None
        self.dirty = True

    def look_again(self) -> None:
        """Ask for a pass at once."""
        self.dirty = True
        self._wake()
