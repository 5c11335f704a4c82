# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Names of devices, for people and as a fact of their host for placement. Pure."""

from __future__ import annotations

from typing import Iterable

# The name of the fact that lists the devices of a host. Users give no such name to theirs.
DEVICES = '_devices'


def as_fact(devices: Iterable[str]) -> str:
    """The text of the fact for the devices of a host."""
    return ';%s;' % ';'.join(devices)


def pattern_of(device: str) -> str:
    """The pattern that the fact of a host with this device matches."""
    return '*;%s;*' % device


def device_in(pattern: str) -> str:
    """The device in a pattern."""
    return pattern.strip('*;')


def in_words(device: str) -> str:
    """A device for people, such as ``device /dev/dri with the driver i915``."""
    name, _colon, driver = device.partition(':')
    if name.startswith('/'):
        return 'device %s%s' % (name, ' with the driver %s' % driver if driver else '')
    driver, _slash, count = name.partition('/')
    return 'GPU%s with the driver %s' % ('' if count == '1' else ' number %s' % count, driver)
