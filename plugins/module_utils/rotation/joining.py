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
from ..data.history.access import password_of, tag_of
from ..data.history.restic import Restic
from ..errors import HistoryError, NoRepository, RotationRefused, WrongPassword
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


def outdated(request: Request) -> Answer:
    """``evidence``: what shows that a rotation has replaced the inventory's keys, or ''.

    For a new ring, where no member can tell. ``failure``: of the repository outside.
    """
    try:
        return {'failure': '', 'evidence': _later_rotation(request) if request.docker_url else ''}
    except NoRepository:
        return {'failure': '', 'evidence': ''}
    except HistoryError as exc:
        return {'failure': str(exc), 'evidence': ''}


def _later_rotation(request: Request) -> str:
    name, file = request.config.ring, host.lineage_file(request)
    if file.exists() and (found := _generation_of(request, file.read_text())):
        return 'its disk has the record of generation %d' % found
    if (where := host.outside(request, request.keys.seal, request.offsite)) is None:
        return ''
    try:
        tags = [each.tags for each in Restic().scan(where, {'kind': lineage.TAG})]
    except WrongPassword:
        for generation, keys in enumerate(request.later, request.generation + 1):
            later = host.outside(request, keys.seal, request.offsite)
            if later is not None and later != where and Restic().key_of(later):
                return 'the repository outside has the password of generation %d' % generation
        raise
    if found := max((_generation_of(request, each.get(lineage.TAG, '')) for each in tags),
                    default=0):
        return 'the repository outside has the record of generation %d' % found
    # The tag follows from the first keys, so it also shows a rotation to another secret.
    if any(each.get('fleet') == tag_of(request.keys.seal, name) for each in tags):
        return 'the repository outside has the record of a rotation to another secret'
    return ''


def _generation_of(request: Request, text: str) -> int:
    """The later generation to which a lineage belongs, or 0."""
    return next((number for number, keys in enumerate(request.later, request.generation + 1)
                 if lineage.opened(keys.lineage, request.config.ring, text)), 0)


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
