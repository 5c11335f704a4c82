# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives the standby copies of tables 10 and 11 a revision, and says which become restore points.

A row without a revision has 0. So have the copies that the former rule would have started, and all
others get -1.
"""
import json
import uuid
from typing import Any

from ..ringadmin.config import RingAdminError
from ..ringadmin.session import certain, conditional

_KEY = 'copies of '
# The first protocol whose copies have their own.
_WITH_REVISIONS = 12
# Point.why, as data/history/points.py stores it.
BEFORE_DEPLOYMENT, BEFORE_OTHER_DATA, LAST_COPY = 'deployment', 'other-data', 'last-copy'
_UPDATE = 'UPDATE ringfleet.fleet SET value = %s, nonce = %s WHERE key = %s IF nonce = %s'

Json = dict[str, Any]


def stamp_all(session: Any, number: int) -> None:
    """Can be repeated. :param number: the fleet's protocol.

    :raises RingAdminError: a watcher has written meanwhile.
    """
    if number >= _WITH_REVISIONS:
        return
    specs = {row['name']: row['spec_hash']
             for row in session.execute(certain('SELECT name, spec_hash FROM ringfleet.workloads'))}
    for row in list(session.execute(certain('SELECT key, value, nonce FROM ringfleet.fleet'))):
        if row['key'].startswith(_KEY) and row['value']:
            name = row['key'].removeprefix(_KEY)
            value = json.dumps(stamped(json.loads(row['value']), specs.get(name) or ''))
            answer = session.execute(conditional(_UPDATE),
                                     (value, uuid.uuid4().hex, row['key'], row['nonce']))
            if not answer.one()['[applied]']:
                raise RingAdminError('the copies of %s have changed. Run this again' % name)


def stamped(copies: Json, spec_hash: str) -> Json:
    """A stored StandbyCopies in today's format. :param spec_hash: that of the application's row."""
    hosts = copies.get('hosts') or {}
    last = max((each.get('generation', 0) for each in hosts.values()), default=0)

    def stamp(copy: Json) -> Json:
        generation, digest = copy.get('generation', 0), copy.get('deployment', '')
        is_current = digest == copies.get('deployment') if digest else (
            copy['spec_hash'] == spec_hash)
        is_last = generation == last or generation in copies.get('before_deployment', ())
        return {**copy, 'revision': 0 if is_current else -1,
                'kept_for': copy.get('kept_for') or _why(copies, copy, is_current) * is_last,
                # The time of a superseded copy was set back.
                'taken_at': copy.get('made_at') or copy['taken_at']}
    return {**copies, 'hosts': {host: stamp(each) for host, each in hosts.items()}}


def _why(copies: Json, copy: Json, is_current: bool) -> str:
    if copy.get('generation') and copy['generation'] == copies.get('ended'):
        return LAST_COPY
    if copy.get('is_superseded'):
        return BEFORE_OTHER_DATA
    is_older = 0 < copy.get('position', {}).get('step', 0) < copies.get('active_since', 0)
    return BEFORE_DEPLOYMENT if is_older or not is_current else ''
