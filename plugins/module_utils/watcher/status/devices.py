# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which hosts have the devices that a workload needs."""

from __future__ import annotations

from fnmatch import fnmatchcase
from typing import Iterable

from ...engine.devices.names import DEVICES, device_in, in_words
from ...model import HostRow, LoadReport

_REQUIRED = 'require %s=' % DEVICES


def hosts_with_devices(
    name: str, reports: Iterable[LoadReport], hosts: Iterable[HostRow]
) -> dict[str, list[str]]:
    """{device that a workload needs: names of the hosts that have it}.

    :param reports: the last reports of its owner.
    """
    patterns = [
        rule.removeprefix(_REQUIRED)
        for each in reports
        if each.name == name
        for rule in each.rules
        if rule.startswith(_REQUIRED)
    ]
    return {
        in_words(device_in(pattern)): sorted(
            row.host for row in hosts if fnmatchcase((row.facts or {}).get(DEVICES, ''), pattern)
        )
        for pattern in patterns
    }
