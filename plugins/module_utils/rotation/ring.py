# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows that a rotation reads and writes, in a session of the ring's administrator."""

from __future__ import annotations

import json
import uuid
from base64 import b64decode, b64encode
from collections.abc import Callable, Iterator
from functools import partial
from ipaddress import ip_address
from typing import TYPE_CHECKING, Any

from ..cluster.host_states import LEFT
from ..cluster.rotation import KEY, Rotation
from ..cluster.spec_store import Spec, opened
from ..errors import SealError
from ..failover.power.agents import AGENT_KEY
from ..names import application_of
from ..network.shared.bookkeeper import BOOK_KEY
from ..ringadmin.session import certain, conditional
from ..ringadmin.status import PEERS
from ..store.encryption import seal, unseal

if TYPE_CHECKING:
    from cassandra.cluster import Session

Value = dict[str, Any]
_VALUE = 'SELECT value, nonce FROM ringfleet.fleet WHERE key = %s'
_SPEC = 'SELECT sealed, writetime(sealed) AS at FROM ringfleet.specs WHERE name = %s AND hash = %s'


def read(session: Session) -> Rotation:
    """The last rotation."""
    row = session.execute(conditional(_VALUE), (KEY,)).one()
    return Rotation.from_dict(json.loads(row['value'])) if row else Rotation()


def change(session: Session, how: Callable[[Rotation], Rotation]) -> bool:
    """Replace it by ``how(it)``. Returns whether that has changed it."""
    def changed(value: Value) -> Value:
        before = Rotation.from_dict(value)
        return value if (after := how(before)) == before else after.to_dict()

    return _change_value(session, KEY, changed)


def members(session: Session) -> list[str]:
    """The names of the hosts that have not left."""
    rows = session.execute(certain('SELECT host, state FROM ringfleet.hosts'))
    return [row['host'] for row in rows if row['state'] != LEFT]


def strangers(session: Session) -> list[str]:
    """The addresses of other ring nodes that belong to no member."""
    rows = session.execute(certain('SELECT address, state FROM ringfleet.hosts'))
    nodes = {ip_address(row['peer']) for row in session.execute(PEERS)}
    return sorted(map(str, nodes - {ip_address(row['address']) for row in rows
                                    if row['state'] != LEFT and row['address']}))


def reseal(session: Session, former: bytes, key: bytes) -> None:
    """Seal all that the former key opens with the new one. No host may write the former now."""
    def again(name: str, digest: str, sealed: bytes) -> bytes:
        try:
            return bytes(seal(key, name, digest, unseal(former, name, digest, sealed)))
        except SealError:
            # It has the new key already.
            return sealed

    def of_host(name: str, value: Value) -> Value:
        if not value.get('text'):
            return value
        text = again(name, str(value['number']), b64decode(value['text']))
        return {**value, 'text': b64encode(text).decode()}

    listing = certain('SELECT name, hash FROM ringfleet.specs')
    # The nodes also read the values, of up to 1 MiB each.
    listing.fetch_size = 10
    for each in session.execute(listing):
        where = each['name'], each['hash']
        row = session.execute(certain(_SPEC), where).one()
        if (sealed := again(*where, row['sealed'])) != row['sealed']:
            # Watchers write these rows without a condition. A later write of theirs must win.
            session.execute(certain('UPDATE ringfleet.specs USING TIMESTAMP %s SET sealed = %s '
                                    'WHERE name = %s AND hash = %s'),
                            (row['at'] + 1, sealed, *where))
    for each in session.execute(certain('SELECT host FROM ringfleet.hosts')):
        host = each['host']
        _change_value(session, BOOK_KEY % host, partial(of_host, host))
        _change_value(session, AGENT_KEY % host, partial(of_host, AGENT_KEY % host))


def specs(session: Session, key: bytes) -> Iterator[tuple[str, Spec]]:
    """(application, its last specification), also of those that were removed."""
    for each in session.execute(certain('SELECT name, spec_hash FROM ringfleet.workloads')):
        application = application_of(each['name'])
        for name in {each['name'], application} if each['spec_hash'] else ():
            if row := session.execute(certain(_SPEC), (name, each['spec_hash'])).one():
                yield application, opened(row['sealed'], key, name, each['spec_hash'])


def _change_value(session: Session, key: str, how: Callable[[Value], Value]) -> bool:
    while True:
        row = session.execute(conditional(_VALUE), (key,)).one()
        before = json.loads(row['value']) if row and row['value'] else {}
        if (after := how(before)) == before:
            return False
        update = 'UPDATE ringfleet.fleet SET value = %s, nonce = %s WHERE key = %s IF nonce = %s'
        values = json.dumps(after, sort_keys=True), uuid.uuid4().hex, key, row and row['nonce']
        if session.execute(conditional(update), values).one()['[applied]']:
            return True
