# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the repositories of a fleet are, and their passwords."""

from __future__ import annotations

import hashlib
import hmac
import posixpath
from collections.abc import Mapping
from dataclasses import dataclass, field

from ...engine.interface import Engine
from ...errors import ConfigError
from ...keyring import keyring
from .restic import Location

_KEYS = ('repository', 'password', 'environment', 'append_only')
_EXAMPLE = ('Write it like {repository: "s3:https://s3.example.com/backups", environment: '
            '{AWS_ACCESS_KEY_ID: ..., AWS_SECRET_ACCESS_KEY: ...}}.')


@dataclass(frozen=True)
class Offsite:
    """The variable ringfleet_offsite. ``password`` is '' for that of the fleet."""

    repository: str = field(repr=False)
    password: str = field(default='', repr=False)
    environment: Mapping[str, str] = field(default_factory=dict, repr=False)
    is_append_only: bool = False


def offsite_of(variable: Mapping[str, object] | None) -> Offsite | None:
    """None for an empty variable. :raises ConfigError: it is invalid. No message has a value."""
    if not variable:
        return None
    repository, environment = variable.get('repository'), variable.get('environment') or {}
    is_append_only = variable.get('append_only', False)
    if unknown := sorted(set(variable) - set(_KEYS)):
        raise ConfigError('ringfleet_offsite has the unknown key %s' % unknown[0],
                          'Use %s.' % ', '.join(_KEYS))
    if not isinstance(repository, str) or not (repository.startswith('/') or ':' in repository):
        raise ConfigError('ringfleet_offsite needs a repository of restic, or an absolute path',
                          _EXAMPLE)
    if not isinstance(environment, dict) or any('=' in str(name) for name in environment):
        raise ConfigError('The environment in ringfleet_offsite is not a dictionary', _EXAMPLE)
    if not isinstance(is_append_only, bool):
        raise ConfigError('append_only in ringfleet_offsite is neither true nor false')
    return Offsite(repository.strip(), str(variable.get('password') or ''),
                   {str(name): str(value).strip() for name, value in environment.items()},
                   is_append_only)


def password_of(key: bytes) -> str:
    """The password of the repositories of a fleet with this sealing key."""
    return hmac.new(key, b'history', hashlib.sha256).hexdigest()


def tag_of(key: bytes, ring: str) -> str:
    """Access.fleet. A rotation does not change it."""
    return hmac.new(keyring(key).first, b'fleet ' + ring.encode(), hashlib.sha256).hexdigest()[:12]


class Access:
    """Everything follows from the fleet's secret, so new hosts can open old repositories.

    ``fleet``: the tag that tells this fleet's snapshots from others in the same repository.

    :param key: the fleet's sealing key. :param ring: its name. :param lineage: see lineage.py.
    """

    def __init__(self, key: bytes, ring: str, offsite: Offsite | None, engine: Engine,
                 lineage: str = '') -> None:
        self._engine = engine
        self._root = ''
        self.offsite = offsite
        self.lineage = lineage
        self.password, self.fleet = password_of(key), tag_of(key, ring)
        self._key = keyring(key)

    def folder(self, *below: str) -> str:
        """A folder on the disk of Docker's volumes. Raises as the engine does, the first time."""
        self._root = self._root or self._engine.about()['root']
        return posixpath.join(self._root, 'ringfleet/history', *below)

    def local(self) -> Location:
        """The repository of this host."""
        return Location(self.folder('repository'), self.password, self.folder('cache'),
                        seed=password_of(self._key.first))

    def parcel(self, folder: str) -> Location:
        """A repository in a folder, in which points travel from one host to another."""
        return Location(folder + '/repository', password_of(self._key.writing), folder + '/cache')

    def passwords(self) -> list[str]:
        """Those that the parcel of another host may have. There are two during a rotation."""
        return [password_of(each) for each in self._key.accepted]

    def outside(self) -> Location:
        """The repository outside the fleet. :raises ConfigError: there is none."""
        if self.offsite is None:
            raise ConfigError('This host has no variable ringfleet_offsite')
        return Location(self.offsite.repository, self.offsite.password or self.password,
                        self.folder('cache'), self.offsite.environment)
