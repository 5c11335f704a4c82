# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the inventory says about the fleet's keys, as the module rotation passes it on."""

from __future__ import annotations

from base64 import b64decode
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from ..data.history.access import Offsite, offsite_of
from ..ringadmin.config import Config


@dataclass(frozen=True, repr=False)
class Keys:
    """Those of one generation. ``admin``: the password of the ring's administrator."""

    admin: str
    seal: bytes
    lineage: bytes


@dataclass(frozen=True, repr=False)
class Request:
    """``former``: the keys of the generation before. ``earlier``: the sealing keys that the
    present secret gives for all former generations. ``abandon``: the variable ringfleet_abandon.
    ``step``, ``lineage``: for the commands that need them. ``docker_url``: '' for a witness.
    ``certificate``: the new one of this host, after its key, as PEM.
    ``later``: the keys that the present secret gives for the next generations.
    """

    config: Config
    generation: int
    keys: Keys
    former: Keys
    earlier: tuple[bytes, ...] = ()
    authority: str = ''
    certificate: str = ''
    offsite: Offsite | None = None
    former_offsite: Offsite | None = None
    abandon: bool = False
    step: str = ''
    lineage: str = ''
    docker_url: str = ''
    later: tuple[Keys, ...] = ()
    secret_file: str = '/etc/ringfleet/secret.json'


def request_of(given: Mapping[str, Any]) -> Request:
    """:raises ConfigError: a repository is invalid."""
    keys, former, *later = (
        Keys(each.get('admin', ''), b64decode(each['seal']), b64decode(each['lineage']))
        for each in (given['keys'], given['former'], *given.get('later', ())))
    return Request(**{
        **given, 'keys': keys, 'former': former, 'later': tuple(later),
        'config': Config(admin_password=keys.admin, watcher_password='', **given['config']),
        'earlier': tuple(map(b64decode, given['earlier'])),
        'offsite': offsite_of(given['offsite']),
        'former_offsite': offsite_of(given['former_offsite'])})
