# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The messages by which a host copies the images of its containers to its two backups, so that a failover does not wait for them.

Each pair of an owner and a backup has one row in the table ``moves`` as its channel. No list of open moves contains this row, because no
container changes its owner. Each column has one writer, and the row alone holds the progress, so either side resumes after a crash.

    owner                              row "stage OWNER BACKUP"            backup
    images of its containers --------> request
                                       target_note <---------------------- has some, lacks some and why, wants one in stream TURN
    streams the image ---------------> source_note: TURN, SHA-256
                                       target_note <---------------------- has one more
"""
from __future__ import annotations

import hashlib
from dataclasses import dataclass, field

from ...errors import ProtocolError
from ...from_dict import FromDict
from ...model import MoveRow
from ...rpc import envelope
from ...rpc.peers import PREFETCH

METHOD = 'image.stage'


@dataclass(frozen=True)
class Image(FromDict):
    """An image that ``containers`` of the owner need under ``name``. The other fields are those of engine.images.ImageIdentity."""
    name: str
    id: str
    digest: str
    layers: tuple
    size: int
    architecture: str
    containers: tuple = ()

    @property
    def key(self):
        """Identifies the image on any host by its name and layers."""
        return hashlib.sha256('\n'.join((self.name, *self.layers)).encode('utf-8')).hexdigest()[:16]


@dataclass(frozen=True)
class Answer(FromDict):
    """The answer of a backup.

    ``has``: keys of the images that it has. ``lacks``: {key: reason} of those that it cannot take now. ``wants``: key of the image that it
    requests in the stream ``turn``. ``by``: ``name``, or ``id`` if another image has that name on the backup.
    """
    has: tuple = ()
    lacks: dict = field(default_factory=dict)
    wants: str = ''
    turn: str = ''
    by: str = 'name'


def channel(owner, backup):
    """The id of the pair's row."""
    return '%s%s %s' % (PREFETCH, owner, backup)


def offer(ident, images):
    """The owner's message: the images that its containers need."""
    return envelope.request(METHOD, {'images': [each.to_dict() for each in images]}, ident)


def offered(move):
    """{key: Image} of the owner's message; empty if there is none that this version understands."""
    try:
        _ident, _method, params = envelope.parse_request(move.request)
        images = [Image.from_dict(each) for each in params['images']]
    except (ProtocolError, KeyError, TypeError):
        return {}
    return {each.key: each for each in images}


def reply(ident, answer):
    """The backup's message."""
    return envelope.result(ident, answer)


def replied(move):
    """The Answer in the backup's message; an empty one if there is none that this version understands."""
    try:
        return Answer.from_dict(envelope.parse_answer(move.target_note))
    except (ProtocolError, TypeError, AttributeError):
        return Answer()


def sent(move):
    """(turn, note) of the owner's last stream. The note is its SHA-256, or the error if it failed."""
    turn, _blank, note = move.source_note.partition(' ')
    return turn, note


def row_of(store, owner, backup):
    """The MoveRow of a pair; an empty one if it does not exist yet."""
    ident = channel(owner, backup)
    return store.move(ident) or MoveRow(ident)


def prefetched_on(store, owner, backups):
    """{container of the owner: names of the backups that have its image}, as the backups last reported."""
    found = {}
    for backup in backups:
        move = row_of(store, owner, backup)
        has = replied(move).has
        for key, image in offered(move).items():
            for name in image.containers if key in has else ():
                found[name] = (*found.get(name, ()), backup)
    return found


def failed_on(store, owner, backup):
    """Names of the images of the owner that a backup cannot take now."""
    move = row_of(store, owner, backup)
    lacks = replied(move).lacks
    return {image.name for key, image in offered(move).items() if key in lacks}
