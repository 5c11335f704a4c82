# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""When the machine that prunes first saw each snapshot. No host can forge these times."""

from __future__ import annotations

import json
import os
import tempfile
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

from ...errors import HistoryError


@dataclass(frozen=True)
class Arrivals:
    """``between``: {id of a snapshot: the last listing without it, and the first with it}, in
    wall-clock milliseconds. Both are 0 for the snapshots of a first listing that is believed.
    """

    listed_at: int = 0
    between: Mapping[str, tuple[int, int]] = field(default_factory=dict)

    def after(self, snapshots: Iterable[str], now: int, believes: bool = True) -> Arrivals:
        """The arrivals after another listing."""
        new = (self.listed_at, now) if self.listed_at or not believes else (0, 0)
        return Arrivals(now, {each: self.between.get(each, new) for each in snapshots})


def load(path: str) -> Arrivals:
    """Empty if there is no file. :raises HistoryError, OSError: it cannot be read."""
    try:
        with open(path, encoding='utf-8') as file:
            found = json.load(file)
        return Arrivals(int(found['listed_at']), {
            ident: (int(first), int(last)) for ident, (first, last) in found['between'].items()})
    except FileNotFoundError:
        return Arrivals()
    except (AttributeError, KeyError, TypeError, ValueError) as exc:
        raise HistoryError('%s is damaged' % path, 'Restore or delete it. Without it, the next run '
                           'believes the times of all snapshots.') from exc


def save(path: str, arrivals: Arrivals) -> None:
    """Replace the file in one step. :raises OSError: it cannot be written."""
    folder = os.path.dirname(path)
    os.makedirs(folder, mode=0o700, exist_ok=True)
    with tempfile.NamedTemporaryFile('w', encoding='utf-8', dir=folder, delete=False) as file:
        json.dump(vars(arrivals), file)
        file.flush()
        os.fsync(file.fileno())
    os.replace(file.name, path)
