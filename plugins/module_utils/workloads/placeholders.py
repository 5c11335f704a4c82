# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Placeholders for data that has left this host together with its application.

Docker cannot mount the placeholder of a volume, and its error message says where the application
is. So a backup job or a deployment on the old host fails. Without placeholders it would save or
start something empty. A small text file takes the place of a folder.
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterable, Mapping
from typing import Any

from ..errors import EngineError, EngineUnavailable, NoSuchContainer, NoSuchVolume
from ..lib.files.moved_note import is_note, note
from ..lib.files.record import Record
from ..names import LABEL_MOVE, workload_of
from .host_files import HostFiles

LABEL = 'ringfleet.placeholder'
# This folder does not exist, so Docker cannot mount anything in it.
_NOWHERE = '/var/lib/ringfleet/moved/'
_MESSAGE = (
    '%s has moved to %s with its data. Deploy there, or bring it back first: ringfleet move %s %s'
)
_FILE = 'MOVED.txt'
_RECORD = 'placeholders'
_TRIES = 3
_NEVER = '0001-'


def is_placeholder(volume: Mapping[str, Any]) -> bool:
    """Whether a volume is a placeholder. :param volume: as engine.interface.Engine.volume."""
    return str((volume['DriverOpts'] or {}).get('device', '')).startswith(_NOWHERE)


class Placeholders:
    """The placeholders on one host, by workload.

    The record of a workload has ``volumes``, {name: labels}, and ``paths`` of folders and files.
    Only data that this program has put aside gets there.

    :param engine: engine.interface.Engine. All methods that use it raise as it does.
    """

    def __init__(self, engine: Any, files: HostFiles) -> None:
        self._engine = engine
        self._files = files
        self._record = Record(files, _RECORD)

    def known(self) -> dict[str, Any]:
        """{workload: its record}."""
        return self._record.entries()

    def add(self, name: str, volumes: Mapping[str, Any], paths: Iterable[str]) -> None:
        """Record that data of a workload has left this host. ``restore`` creates the placeholders.

        :param volumes: {name: labels}.
        """
        before = self.known().get(name, {'volumes': {}, 'paths': []})
        self._record.put(
            name,
            {
                'volumes': {**before['volumes'], **volumes},
                'paths': sorted({*before['paths'], *paths}),
            },
        )

    def restore(self, name: str, host: str, here: str) -> None:
        """Create the placeholders of a workload that are missing or name another host. What a
        person has created in their place stays.

        :param host: where the workload is. :param here: the name of this host.
        """
        message = _MESSAGE % (name, host, name, here)
        known = self.known()[name]
        for volume, labels in known['volumes'].items():
            self._restore_volume(volume, labels, message)
        for path in known['paths']:
            if self.is_file(path) and self._files.read_text(path) != note(message):
                self._files.delete(path)
            self._files.write_new(path, note(message))

    def remove(self, name: str) -> None:
        """Remove the placeholders of a workload. ``restore`` creates them again."""
        known = self.known().get(name, {'volumes': {}, 'paths': []})
        for volume in known['volumes']:
            if self.is_volume(volume):
                self._remove_volume(volume)
        for path in known['paths']:
            self.remove_file(path)

    def forget(self, name: str) -> None:
        """Remove the placeholders of a workload for good."""
        self.remove(name)
        self._record.drop(name)

    def is_volume(self, name: str) -> bool:
        """Whether the volume of this name is a placeholder."""
        try:
            return is_placeholder(self._engine.volume(name))
        except NoSuchVolume:
            return False

    def is_file(self, path: str) -> bool:
        """Whether there is a placeholder at a path, in place of a folder or file."""
        return is_note(self._files.read_text(path))

    def is_at(self, path: str, volume: str) -> bool:
        """Whether a placeholder is at a path. :param volume: the volume at this path, or ''."""
        return self.is_volume(volume) if volume else self.is_file(path)

    def remove_file(self, path: str) -> None:
        """Remove the placeholder at a path, if there is one."""
        if self.is_file(path):
            self._files.delete(path)

    def create_volume(self, request: Mapping[str, Any]) -> None:
        """Create a volume for data, also in place of a placeholder.

        :param request: as for engine.interface.Engine.create_volume.
        """
        for _try in range(_TRIES):
            # Docker keeps an existing volume, and "restore" may create one at any time.
            self._engine.create_volume(request)
            if not self.is_volume(request['Name']):
                return
            self._remove_volume(request['Name'])
        raise EngineError('The placeholder of volume %s cannot be replaced' % request['Name'])

    def remove_unstarted(self, name: str) -> None:
        """Remove the containers of a deployment that failed because of a placeholder. Their names
        would keep the workload from returning. Containers stay if any of them was ever started.

        Docker does not even create a container if its image has a folder where the placeholder
        would be mounted. The other containers of the project are there.
        """
        for ident in self.unstarted(name):
            self._engine.remove(ident)

    def unstarted(self, name: str) -> list[str]:
        """Ids of the containers that ``remove_unstarted`` removes."""
        found = [
            each
            for each in self._engine.containers()
            if workload_of(each.name, each.labels) == name and '.leftover-' not in each.name
        ]
        if any(each.state != 'created' or LABEL_MOVE in each.labels for each in found):
            return []
        inspected = [self._engine.inspect(each.id) for each in found]
        is_blocked = name in self.known() or any(map(self._is_blocked, inspected))
        if all(map(_never_started, inspected)) and is_blocked:
            return [each.id for each in found]
        return []

    def _is_blocked(self, inspected: Mapping[str, Any]) -> bool:
        """Whether a container mounts a placeholder."""
        return any(
            self.is_volume(mount['Name'])
            if mount.get('Type') == 'volume'
            else self.is_file(mount.get('Source') or '')
            for mount in inspected.get('Mounts') or ()
        )

    def _restore_volume(self, name: str, labels: Mapping[str, str], message: str) -> None:
        device = _NOWHERE + message
        try:
            there = self._engine.volume(name)
            if not is_placeholder(there) or there['DriverOpts']['device'] == device:
                return
            self._engine.remove_volume(name)
        except NoSuchVolume:
            pass
        except EngineUnavailable:
            raise
        except EngineError:
            # A container that could not start holds it. Its message names the former host, which
            # is still true.
            return
        self._engine.create_volume(
            {
                'Name': name,
                'Driver': 'local',
                'DriverOpts': {'type': 'none', 'o': 'bind', 'device': device},
                'Labels': {**labels, LABEL: 'true'},
            }
        )
        # Some backups read the folder of the volumes directly.
        self._files.write_new(self._file_in(name), note(message))

    def _remove_volume(self, name: str) -> None:
        """Remove a placeholder, and the containers that were created with it. They have never run,
        because it cannot be mounted.
        """
        for each in self._engine.containers():
            if each.state != 'created' or not any(
                path.endswith('/volumes/%s/_data' % name) for path in each.mounts
            ):
                continue
            try:
                if _never_started(self._engine.inspect(each.id)):
                    self._engine.remove(each.id)
            except NoSuchContainer:
                # Its user removed it meanwhile.
                continue
        self._files.delete(self._file_in(name))
        self._engine.remove_volume(name)

    def _file_in(self, volume: str) -> str:
        return posixpath.join(self._engine.about()['root'], 'volumes', volume, '_data', _FILE)


def _never_started(inspected: Mapping[str, Any]) -> bool:
    return str(inspected['State'].get('StartedAt', _NEVER)).startswith(_NEVER)
