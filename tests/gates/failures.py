# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The slow parts that have failed on this machine, and have not passed since. Kept outside the checkout, because CI clones it again."""

from __future__ import annotations

import os
from pathlib import Path


def _folder() -> Path:
    return Path(os.environ.get("XDG_STATE_HOME") or Path.home() / ".local" / "state") / "ringfleet" / "failed-parts"


def names() -> set[str]:
    """The names of these parts."""
    return {each.name for each in _folder().glob("*")}


def note(name: str, has_passed: bool) -> None:
    """Record the result of a part."""
    _folder().mkdir(parents=True, exist_ok=True)
    if has_passed:
        (_folder() / name).unlink(missing_ok=True)
    else:
        (_folder() / name).touch()
