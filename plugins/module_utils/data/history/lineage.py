# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lineage of a rotated fleet: the sealing keys of its former generations, oldest first.

New hosts need the first key for the fleet's tag and digests, also after the loss of all hosts. So
the repository outside has the lineage too. It is sealed with a key that only playbooks have, and
root on a host cannot forge another one.
"""

from __future__ import annotations

from base64 import b64decode, b64encode
from collections.abc import Sequence

from ...errors import SealError
from ...store.encryption import seal, unseal
from .restic import Location, Restic

TAG = 'lineage'
_KIND = {'kind': TAG}


def sealed(key: bytes, ring: str, former: Sequence[bytes]) -> str:
    """A lineage as a text that anybody may see. :param key: derived for the purpose lineage."""
    return b64encode(seal(key, TAG, ring, [each.hex() for each in former])).decode()


def opened(key: bytes, ring: str, text: str) -> list[bytes]:
    """The keys in a lineage. Empty if it belongs to another fleet, secret or generation."""
    try:
        return [bytes.fromhex(each) for each in unseal(key, TAG, ring, b64decode(text))]
    except (SealError, ValueError):
        return []


def store(restic: Restic, where: Location, fleet: str, text: str) -> None:
    """Add a snapshot whose tags have the lineage. :raises HistoryError: as restic."""
    restic.backup_image(where, [text.encode()], {'fleet': fleet, **_KIND, TAG: text})


def find(restic: Restic, where: Location, key: bytes, ring: str) -> str:
    """The lineage in a repository that the key opens, or ''. :raises HistoryError: as restic."""
    texts = (each.tags.get(TAG, '') for each in restic.scan(where, _KIND))
    return next((each for each in texts if opened(key, ring, each)), '')
