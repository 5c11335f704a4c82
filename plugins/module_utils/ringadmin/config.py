# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The input of ringadmin: one JSON object on standard input, so that passwords appear neither in a file nor in the process list."""

from __future__ import annotations

import json
import typing
from dataclasses import dataclass, fields


class RingAdminError(Exception):
    """A problem with the ring. The message contains the remedy and no secrets."""


@dataclass(frozen=True)
class Config:
    """The settings of a command.

    ``address`` is this host's, ``contact_points`` are the other hosts'. ``reader_password``: if empty, the read-only role is left as it is.
    ``timeout``: seconds to wait for slow operations. ``max_skew``: seconds by which the clock of a joining host may
    differ from a member's. ``repaired``: whether a repair was run since the last answer.
    ``host``: name of the host whose access a command changes; ``host_password``: the password of its watcher.
    ``generation``: that of the keys; ``former_password``: the administrator's in the generation before.
    ``leaving``: address of a host that leaves for good; ``dead``: it is down for good; ``gone``: its node has left the ring.
    """

    address: str
    admin_password: str
    watcher_password: str
    reader_password: str = ''
    contact_points: typing.Tuple[str, ...] = ()
    port: int = 9042
    storage_port: int = 7000
    datacenter: str = 'dc1'
    ring: str = 'ringfleet'
    ca_file: str = '/etc/ringfleet/tls/ca.pem'
    host: str = ''
    host_password: str = ''
    generation: int = 1
    former_password: str = ''
    leaving: str = ''
    dead: bool = False
    gone: bool = False
    repaired: bool = False
    unit: str = 'ringfleet-node.service'
    host_id_file: str = '/var/lib/ringfleet/node/host_id'
    timeout: float = 60.0
    max_skew: float = 2.0


def load(stream):
    """Read the object. :raises RingAdminError: keys are missing or unknown."""
    try:
        given = json.load(stream)
    except ValueError as error:
        raise RingAdminError(f'the configuration is not valid JSON: {error}') from error
    known = {field.name for field in fields(Config)}
    unknown = sorted(set(given) - known)
    missing = sorted({'address', 'admin_password', 'watcher_password'} - set(given))
    if unknown or missing:
        raise RingAdminError(f'the configuration has unknown keys {unknown} and missing keys {missing}')
    given['contact_points'] = tuple(given.get('contact_points', ()))
    return Config(**given)
