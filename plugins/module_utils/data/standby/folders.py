# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the standby copies on a host are, and what their parts are called."""

from __future__ import annotations

import hashlib
import posixpath
from urllib.parse import quote

from ...cluster.standby_copies import StandbyCopy
from ...engine.interface import Engine
from ...workloads.data import LAYER, Data

HOME = 'ringfleet/standby'
# Beside the folder of a copy: a file with the nanosecond since the epoch at which data last arrived
# in it. It is missing during a transfer.
ARRIVED = '.arrived'
LONGEST_NAME = 255
# Beside the two slots: the folder of data.history.mirrors.
MIRROR = 'mirror'


def folder_of(engine: Engine, *below: object) -> str:
    """The folder with all copies, with those of a workload, or with one of them.

    :param below: name of the workload, and slot of the copy or name of a file.
    """
    return posixpath.join(str(engine.about()['root']), HOME, *map(str, below))


def name_of(data: Data) -> str:
    """The name of Data in the folder of a copy, such as ``volume db``."""
    return file_name('%s of %s' % (data.kind, data.container) if data.kind == LAYER else str(data))


def file_name(part: str) -> str:
    """The same for the text of Data."""
    found = quote(part, safe=' ')
    if len(found) <= LONGEST_NAME:
        return found
    # The ends of two long paths may be equal.
    return '%s %s' % (hashlib.sha256(found.encode()).hexdigest(), found[-LONGEST_NAME + 65:])


def next_slot(complete: StandbyCopy | None) -> int:
    """The folder for the next copy. :param complete: the StandbyCopy on that host, or None."""
    return 1 - int(complete.slot) if complete is not None else 0
