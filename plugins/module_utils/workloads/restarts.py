# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the restart policies that users gave to containers under a lease.

Docker has "no" for these. So this host has each policy in a record, by the id of its container,
and other hosts get it with the creation request.
"""

from __future__ import annotations

import threading
from collections.abc import Callable, Container, Mapping, Sequence
from contextlib import suppress
from typing import Any

from ..engine import restart_policy
from ..engine.create_request import labels_of, name_of
from ..engine.interface import Inspected
from ..engine.labels import says_exclusive
from ..engine.restart_policy import Role
from ..errors import FilesError
from ..lib.files.record import RecordFiles
from ..names import LABEL_EXCLUSIVE, LABEL_PROJECT, LABEL_SERVICE, LABEL_STANDBY
from .start_order import jobs_of

# In the record. The first is also in the creation request of a container.
_POLICY, _COUNT = 'restart', 'restarts'
_RECORD = 'restart-policies'
Declared = Callable[[Sequence[Inspected]], Mapping[str, str]]


class Restarts:
    """Any thread may call. ``containers`` are all inspected containers of a workload.

    :param declared: returns {service: its policy in the Compose file}. May raise FilesError.
    """

    def __init__(self, files: RecordFiles, declared: Declared,
                 lock: Callable[[], Any] = threading.Lock) -> None:
        self._files = files
        self._declared = declared
        self._lock = lock()
        self._written = files.read_record(_RECORD)
        # By the id of a container. Never changed in place.
        self._entries: dict[str, dict[str, Any]] = self._written
        # Ids of the containers for which Compose has not been able to tell.
        self._unknown: set[str] = set()

    def _note(self, key: str, values: Mapping[str, Any], replaces: bool = True) -> None:
        with self._lock:
            self._entries = {**self._entries, **{
                ident: {**self._entries.get(ident, {}), key: value}
                for ident, value in values.items() if replaces or self._of(ident, key) is None}}
        # A full disk must not keep a lease from beginning. The runner saves again, and reports it.
        with suppress(FilesError):
            self.save()

    def _of(self, ident: str, key: str, default: Any = None) -> Any:
        return self._entries.get(ident, {}).get(key, default)

    def keep(self, policies: Mapping[str, str]) -> None:
        """Keep {id of a container: policy}."""
        self._note(_POLICY, policies)

    def created(self, requests: Mapping[str, Mapping[str, Any]]) -> None:
        """Keep what ``for_request`` has added. :param requests: by the ids of new containers."""
        self.keep({ident: each[_POLICY] for ident, each in requests.items() if _POLICY in each})

    def restarted(self, ident: str) -> None:
        """The fleet has restarted a container that had ended by itself."""
        if ':' in self._of(ident, _POLICY, ''):
            self._note(_COUNT, {ident: self._of(ident, _COUNT, 0) + 1})

    def left_down(self, ident: str) -> None:
        """A container stays down by its policy. A person's start begins another count."""
        if self._of(ident, _COUNT):
            self._note(_COUNT, {ident: 0})

    def done(self, containers: Sequence[Inspected]) -> set[str]:
        """Names of those that have ended, and that their policies do not restart."""
        policies = self.in_force(containers)
        return {name_of(each) for each in containers if each['State']['Status'] == 'exited'
                if not restart_policy.restarts(policies[name_of(each)], each['State']['ExitCode'],
                                               self._of(each['Id'], _COUNT, 0))}

    def forget(self, ident: str) -> None:
        """A container was removed."""
        with self._lock:
            self._entries = {key: each for key, each in self._entries.items() if key != ident}
            self._unknown.discard(ident)

    def save(self) -> None:
        """Write the record if it has changed. :raises FilesError: it cannot be written."""
        with self._lock:
            if self._entries != self._written:
                self._files.write_record(_RECORD, self._entries)
                self._written = self._entries

    def ask_compose(self, containers: Sequence[Inspected], again: bool = False) -> None:
        """Read the policies that Docker cannot tell from the Compose file. This may be slow.

        :param again: also if that has failed before.
        """
        unknown = {each['Id']: labels_of(each).get(LABEL_SERVICE, '') for each in containers
                   if LABEL_PROJECT in labels_of(each) and self._of(each['Id'], _POLICY) is None
                   if not self._given(each) and (again or each['Id'] not in self._unknown)}
        if not unknown or not _may_have_lease(containers):
            return
        try:
            declared = self._declared(containers)
        except FilesError:
            # The defaults hold until the next inspection.
            self._unknown.update(unknown)
            return
        # Docker's policy may have been taken over meanwhile.
        self._note(_POLICY, {ident: declared.get(service, '')
                             for ident, service in unknown.items()}, replaces=False)

    def _given(self, container: Inspected) -> str:
        return restart_policy.in_docker(container['HostConfig']) or str(
            self._of(container['Id'], _POLICY, ''))

    def given(self, containers: Sequence[Inspected]) -> dict[str, str]:
        """{container: policy} of those whose user gave one."""
        return {name_of(each): self._given(each) for each in containers if self._given(each)}

    def for_request(self, containers: Sequence[Inspected]) -> dict[str, dict[str, Any]]:
        """{container: what to add to its creation request}."""
        given = self.given(containers) if _may_have_lease(containers) else {}
        return {name: {_POLICY: policy} for name, policy in given.items()}

    def in_force(self, containers: Sequence[Inspected],
                 alone: Container[str] = ()) -> dict[str, str]:
        """{container: the policy that counts}. :param alone: those that count as in no project."""
        return _in_force({name_of(each): labels_of(each) for each in containers},
                         self.given(containers), alone)


def in_force_for(request: Mapping[str, Any]) -> dict[str, str]:
    """As Restarts.in_force, for the creation request of a workload."""
    containers = request['containers']
    return _in_force({each['name']: each['config'].get('Labels') or {} for each in containers}, {
        each['name']: each.get(_POLICY) or restart_policy.in_docker(each['config']['HostConfig'])
        for each in containers})


def _in_force(labels: Mapping[str, Mapping[str, str]], given: Mapping[str, str],
              alone: Container[str] = ()) -> dict[str, str]:
    jobs = jobs_of({'Config': {'Labels': each}} for each in labels.values())
    is_exclusive = any(map(says_exclusive, labels.values()))
    return {name: restart_policy.in_force(each, given.get(name, ''), Role(
        len(labels) > 1 and name not in alone, each.get(LABEL_SERVICE) in jobs, is_exclusive))
        for name, each in labels.items()}


def _may_have_lease(containers: Sequence[Inspected]) -> bool:
    return any(LABEL_STANDBY in each or LABEL_EXCLUSIVE in each
               for each in map(labels_of, containers))
