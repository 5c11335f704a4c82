# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives a host of a rotated fleet what does not follow from the present secret."""

from __future__ import annotations

import contextlib
import os
from collections.abc import Iterator

from ..cluster.rotation import COPY, DONE, TRUST, Rotation
from ..data.history import lineage
from ..data.history.access import password_of
from ..data.history.restic import Restic
from ..errors import HistoryError, RotationRefused
from ..ringadmin.access import Answer, has_tables
from ..ringadmin.session import ADMIN, NOT_EXECUTED, TRANSIENT, Refused, Unreachable, connect
from ..settings import load_secrets
from . import host, repositories, ring
from .request import Request

# So many ring nodes are asked.
_NODES = 4


def find(request: Request) -> Answer:
    """``lineage``: that of the wanted generation, or ''. ``failure``: of the repository outside."""
    try:
        return {'failure': '', 'lineage': next((each for each in _lineages(request) if (
            lineage.opened(request.keys.lineage, request.config.ring, each))), '')}
    except HistoryError as exc:
        return {'failure': str(exc), 'lineage': ''}


def _lineages(request: Request) -> Iterator[str]:
    last = _last_rotation(request)
    if last.step not in (COPY, DONE):
        raise RotationRefused('A rotation of the keys has not ended',
                              'Run the playbook ringfleet.core.rotate first.')
    yield last.lineage
    if os.path.exists(request.secret_file):
        yield load_secrets(request.secret_file).lineage
    if request.docker_url:
        if (file := host.lineage_file(request)).exists():
            yield file.read_text()
        if where := host.outside(request, request.keys.seal, request.offsite):
            yield lineage.find(Restic(), where, request.keys.lineage, request.config.ring)


def _last_rotation(request: Request) -> Rotation:
    config = request.config
    for address in (config.address, *config.contact_points)[:_NODES]:
        # The ring may be lost or new.
        with contextlib.suppress(Refused, Unreachable, *TRANSIENT, *NOT_EXECUTED), connect(
                config, ADMIN, config.admin_password, address) as session:
            return ring.read(session) if has_tables(session) else Rotation()
    return Rotation()


def adopt(request: Request) -> Answer:
    """Store ``lineage`` in the ring and on this host, and give its repository the new password."""
    config, restic = request.config, Restic()
    with connect(config, ADMIN, config.admin_password) as session:
        changed = ring.change(session, lambda last: last if last.lineage else Rotation(
            request.generation, lineage=request.lineage, authority=request.authority))
    if not request.docker_url:
        return {'changed': changed}
    file = host.lineage_file(request)
    if not file.exists() or file.read_text() != request.lineage:
        file.parent.mkdir(mode=0o700, parents=True, exist_ok=True)
        file.write_text(request.lineage)
        changed = True
    former = lineage.opened(request.keys.lineage, config.ring, request.lineage)
    # The running watcher needs the former password until the first step has restarted it.
    return {'changed': repositories.change_password(
        restic, host.access_of(request, request.keys.seal).local(),
        [password_of(each) for each in reversed(former)], request.step == TRUST) or changed}
