# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows and changes the network of this host with the commands ip and bridge.

All functions raise NetworkError if a command fails.
"""

from __future__ import annotations

import json
import os
import re
from collections.abc import Iterable
from typing import Any

from ...errors import NetworkError
from .commands import Commands

_run = Commands('iproute2').run

# An entry as ip or bridge show it with the option -j.
Entry = dict[str, Any]


def listed(program: str, *argv: str) -> list[Entry]:
    """The answer of ip or bridge. It has an empty entry for each one that does not match."""
    return [each for each in json.loads(_run(program, '-j', *argv) or '[]') if each]


def change(program: tuple[str, ...], kind: str, add: str, template: str,
           wanted: Iterable[Entry], present: Iterable[Entry]) -> None:
    """Add what is missing and delete what is not wanted, in one call of ip or bridge.

    :param program: such as ``('ip', '-6')``. :param kind: such as ``route``. :param add: ``add`` or
        ``replace``. :param template: the arguments of both commands, with the keys of an entry.
    """
    # The kernel's own entries lack some of the keys.
    keys = re.findall(r'{(\w+)}', template)
    there = {template.format(**each) for each in present if all(key in each for key in keys)}
    lines = {template.format(**each) for each in wanted}
    commands = ['%s delete %s\n' % (kind, each) for each in sorted(there - lines)]
    commands += ['%s %s %s\n' % (kind, add, each) for each in sorted(lines - there)]
    if commands:
        _run(*program, '-batch', '-', text=''.join(commands))


def set_option(option: str, value: str) -> None:
    """Change an option below /proc/sys/net. The unit of the watcher allows it for devices."""
    path = '/proc/sys/net/' + option
    try:
        with open(path, 'w', encoding='ascii') as stream:
            stream.write(value)
    except OSError as exc:
        raise NetworkError('%s cannot be set: %s' % (path, exc.strerror),
                           'Run the playbook join.') from exc


def versions() -> tuple[int, ...]:
    """The versions of IP that the kernel of this host has."""
    return (4, 6) if os.path.exists('/proc/net/if_inet6') else (4,)
