# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the restart policies that users gave to containers under a lease.

Docker has "no" for these. So this host has each policy in a record, by the id of its container,
and other hosts get it with the creation request. The same goes for the containers that have failed
and stay down by their policy: a row cannot tell that from a person's stop.
"""

from __future__ import annotations

import threading
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from typing import Any

from ..engine import restart_policy
from ..engine.create_request import labels_of, name_of
from ..engine.interface import Inspected
from ..engine.labels import is_true
from ..engine.layer import NEVER
from ..engine.restart_policy import Role
from ..errors import FilesError
from ..lib.files.record import RecordFiles
from ..names import LABEL_EXCLUSIVE, LABEL_PROJECT, LABEL_SERVICE, LABEL_STANDBY
from .start_order import jobs_of

# In the creation request of a container.
_POLICY, _HAS_FAILED = 'restart', 'has_failed'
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
        known = files.read_record(_RECORD)
        self._kept: dict[str, str] = known.get('policies', {})
        # {id of a container: the start of its run that has failed}
        self._failed: dict[str, str] = known.get('failed', {})
        self._written = {'policies': self._kept, 'failed': self._failed}
        # Ids of the containers for which Compose has not been able to tell.
        self._unknown: set[str] = set()

    def keep(self, policies: Mapping[str, str], failed: Mapping[str, str] | None = None) -> None:
        """Keep {id of a container: policy}, and {id: the start of a run that has failed}."""
        with self._lock:
            self._kept = {**self._kept, **policies}
            self._failed = {**self._failed, **(failed or {})}
        # A full disk must not keep a lease from beginning. The runner saves again, and reports it.
        with suppress(FilesError):
            self.save()

    def created(self, requests: Mapping[str, Mapping[str, Any]]) -> None:
        """Keep what ``for_request`` has added. :param requests: by the ids of new containers."""
        self.keep({ident: each[_POLICY] for ident, each in requests.items() if _POLICY in each},
                  {ident: NEVER for ident, each in requests.items() if _HAS_FAILED in each})

    def has_failed(self, ident: str, started: str) -> bool:
        """Whether a container stays down after a failure. :param started: its last start."""
        return self._failed.get(ident) == started

    def forget(self, ident: str) -> None:
        """A container was removed."""
        with self._lock:
            self._kept, self._failed = ({key: each for key, each in known.items() if key != ident}
                                        for known in (self._kept, self._failed))
            self._unknown.discard(ident)

    def save(self) -> None:
        """Write the record if it has changed. :raises FilesError: it cannot be written."""
        with self._lock:
            content = {'policies': self._kept, 'failed': self._failed}
            if content != self._written:
                self._files.write_record(_RECORD, content)
                self._written = content

    def ask_compose(self, containers: Sequence[Inspected], again: bool = False) -> None:
        """Read the policies that Docker cannot tell from the Compose file. This may be slow.

        :param again: also if that has failed before.
        """
        unknown = {each['Id']: labels_of(each).get(LABEL_SERVICE, '') for each in containers
                   if LABEL_PROJECT in labels_of(each) and each['Id'] not in self._kept
                   if not self._given(each) and (again or each['Id'] not in self._unknown)}
        if not unknown or not _may_have_lease(containers):
            return
        try:
            declared = self._declared(containers)
        except FilesError:
            # The defaults hold until the next inspection.
            self._unknown.update(unknown)
            return
        with self._lock:
            found = {ident: declared.get(service, '') for ident, service in unknown.items()}
            # Docker's policy may have been taken over meanwhile.
            self._kept = {**found, **self._kept}

    def _given(self, container: Inspected) -> str:
        return restart_policy.in_docker(container['HostConfig']) or self._kept.get(
            container['Id'], '')

    def given(self, containers: Sequence[Inspected]) -> dict[str, str]:
        """{container: policy} of those whose user gave one."""
        return {name_of(each): self._given(each) for each in containers if self._given(each)}

    def for_request(self, containers: Sequence[Inspected]) -> dict[str, dict[str, Any]]:
        """{container: what to add to its creation request}."""
        found = {name_of(each): {
            _POLICY: self._given(each) if _may_have_lease(containers) else '',
            _HAS_FAILED: self.has_failed(each['Id'], each['State'].get('StartedAt', NEVER)),
        } for each in containers}
        return {name: {key: value for key, value in each.items() if value}
                for name, each in found.items()}

    def in_force(self, containers: Sequence[Inspected], are_alone: bool = False) -> dict[str, str]:
        """{container: the policy that counts}. :param are_alone: as for single containers."""
        return _in_force({name_of(each): labels_of(each) for each in containers},
                         self.given(containers), are_alone)


def in_force_for(request: Mapping[str, Any]) -> dict[str, str]:
    """As Restarts.in_force, for the creation request of a workload."""
    containers = request['containers']
    return _in_force({each['name']: each['config'].get('Labels') or {} for each in containers}, {
        each['name']: each.get(_POLICY) or restart_policy.in_docker(each['config']['HostConfig'])
        for each in containers})


def _in_force(labels: Mapping[str, Mapping[str, str]], given: Mapping[str, str],
              are_alone: bool = False) -> dict[str, str]:
    jobs = jobs_of({'Config': {'Labels': each}} for each in labels.values())
    is_exclusive = any(is_true(each.get(LABEL_EXCLUSIVE, '')) for each in labels.values())
    return {name: restart_policy.in_force(each, given.get(name, ''), Role(
        len(labels) > 1 and not are_alone, each.get(LABEL_SERVICE) in jobs, is_exclusive))
        for name, each in labels.items()}


def _may_have_lease(containers: Sequence[Inspected]) -> bool:
    return any(LABEL_STANDBY in each or LABEL_EXCLUSIVE in each
               for each in map(labels_of, containers))
