# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record of an application, which is its row: what should run, and on which data.

``revision`` rises with each deployment, rollback and restore, and not with a move or a renewed
certificate. A standby copy has the revision at which it was taken, and starts unasked only if that
is at least ``data_since``. While ``change`` is set, the containers on the owner may not be those of
``spec_hash``. The functions return the row that the caller has to write.
"""
from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from typing import Any

from ..engine.create_request import ports_of
from ..errors import SealError
from ..model import WorkloadRow
from ..names import LABEL_CONFIG_HASH, LABEL_STANDBY, is_replica
from ..store.encryption import spec_hash
from ..store.interface import Store
from ..workloads.code import stored_in
from ..workloads.data import data_in
from .spec_store import Spec, kept_if_any

# Values of WorkloadRow.change: by "ringfleet compose", by plain Docker, and "docker compose down".
DEPLOYMENT, NEW_CONTAINERS, REMOVAL = 'deployment', 'new containers', 'removal'


def revised(row: WorkloadRow, touches_data: bool) -> WorkloadRow:
    """The next revision. :param touches_data: no earlier copy may start unasked any more."""
    revision = row.revision + 1
    return replace(row, revision=revision, data_since=revision if touches_data else row.data_since)


def named(store: Store, key: bytes, row: WorkloadRow, digest: str,
          is_deployed: bool = False) -> WorkloadRow:
    """The row with another specification. Raises as the store does.

    :param is_deployed: a person has created its containers again.
    """
    after = replace(row, spec_hash=digest)
    if is_replica(row.name) or digest == row.spec_hash and not is_deployed:
        return after
    old = _spec(store, key, row.name, row.spec_hash)
    new = _spec(store, key, row.name, digest) if old and digest != row.spec_hash else old
    if old is None or new is None:
        return revised(after, True)
    # Large mounted code is in the copies, and only its digest in the specification.
    code = stored_in(old.request)
    if _for_data(old) != _for_data(new) or any(
            code.get(path, each) != each for path, each in stored_in(new.request).items()):
        return revised(after, True)
    if is_deployed or release_of(key, old) != release_of(key, new):
        return revised(after, False)
    return after


def closed(store: Store, key: bytes, row: WorkloadRow, digest: str) -> WorkloadRow:
    """``named`` for the specification of all present containers, which ends the open change."""
    return replace(named(store, key, row, digest, bool(row.change)), change='')


def may_have_migrated(row: WorkloadRow) -> bool:
    """Whether a version that the row does not name may have written to the data."""
    return row.change in (DEPLOYMENT, NEW_CONTAINERS)


def release_of(key: bytes, spec: Spec) -> str:
    """A digest of the version without its files, and without options that a host may drop. It
    recognises containers that the fleet has created. Stored points have it, so it cannot change.
    """
    containers = {
        each['name']: [ports_of(each), sorted(each['config']['HostConfig'].get('Binds') or ()),
                       *_program(each['config']), sorted(chosen_labels(each['config']).items())]
        for each in spec.request['containers']}
    return str(spec_hash(key, {'containers': containers, 'images': _layers(spec)}))[:16]


def chosen_labels(config: Mapping[str, Any]) -> dict[str, str]:
    """The labels of a container that belong to its version."""
    return {label: value for label, value in (config.get('Labels') or {}).items()
            if label == LABEL_CONFIG_HASH or not label.startswith('com.docker.compose.')}


def _spec(store: Store, key: bytes, name: str, digest: str) -> Spec | None:
    try:
        return kept_if_any(store, key, name, digest)
    except SealError:
        # Unknown, which outdates the copies. The forecast reports the error.
        return None


def _for_data(spec: Spec) -> list[object]:
    """What may migrate the data, or decides about its copies. A new port, file or label of a
    proxy must not keep an application down.
    """
    return [{each['name']: _program(each['config']) for each in spec.request['containers']},
            _layers(spec), sorted(map(str, data_in(spec.request))),
            {label: value for label, value in spec.labels.items()
             if label.startswith(LABEL_STANDBY)}]


def _layers(spec: Spec) -> list[list[str]]:
    return sorted(list(each.layers) for each in spec.images.values())


def _program(config: Mapping[str, Any]) -> list[object]:
    return [sorted(config.get('Env') or ()), config.get('Entrypoint'), config.get('Cmd')]
