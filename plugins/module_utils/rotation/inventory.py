# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Does the inventory name the right secret and generation? Pure. Raises RotationRefused."""

from __future__ import annotations

from ..cluster.rotation import DONE, Rotation
from ..data.history import lineage
from ..errors import RotationRefused
from .request import Request

try:
    from cryptography.x509 import load_pem_x509_certificate
except ImportError:  # pragma: no cover - the program's environment always has it
    pass


def check_against_host(request: Request, generation: int, key: bytes) -> None:
    """:param generation, key: those of the host's sealing key."""
    remedy = 'To change the keys, set ringfleet_key_generation to %d' % (generation + 1)
    if request.generation < generation:
        raise RotationRefused(
            'The inventory is outdated: it has generation %d of the keys, and the fleet has %d' % (
                request.generation, generation), 'Use the inventory of the last rotation.')
    if request.generation == generation and request.keys.seal != key:
        raise RotationRefused(
            'ringfleet_secret is not the secret of generation %d' % generation,
            remedy + ', and ringfleet_former_secret to the secret that the fleet has now.')
    if request.generation == 1 or request.generation > generation + 1:
        raise RotationRefused('The keys have generation %d' % generation, remedy + '.')


def refusal_of_the_ring(request: Request, key: bytes) -> RotationRefused:
    """Why the ring accepts neither password of its administrator. :param key: of the host."""
    if request.former.seal == key:
        return _begun_with_another('ringfleet_secret')
    return RotationRefused(
        'The inventory lacks the secret that the fleet has now',
        'Put it into ringfleet_former_secret, or leave that out if ringfleet_secret stays the '
        'same. To continue a rotation, use the ringfleet_secret with which it began.')


def former_keys(request: Request, last: Rotation) -> list[bytes]:
    """The keys for the lineage of the wanted generation. :param last: as the ring has it."""
    ring = request.config.ring
    if last.generation == request.generation:
        if not (keys := lineage.opened(request.keys.lineage, ring, last.lineage)):
            raise _begun_with_another('ringfleet_secret')
        if last.authority not in ('', request.authority):
            raise _begun_with_another('ringfleet_ca_certificate')
        return keys
    if last.step != DONE:
        raise RotationRefused('The rotation to generation %d has not ended' % last.generation,
                              'Run this with that ringfleet_key_generation and its secret first.')
    keys = [*lineage.opened(request.former.lineage, ring, last.lineage), request.former.seal]
    if len(keys) != request.generation - 1:
        raise RotationRefused('The ring lacks the record of the last rotation',
                              'Run the playbook join with the former inventory first.')
    if keys[-1] not in request.earlier and set(keys) & set(request.earlier):
        raise RotationRefused('ringfleet_secret is a secret that an earlier rotation has replaced',
                              'Make a new one with "openssl rand -base64 48".')
    return keys


def keeps_authority(rotation: Rotation) -> bool:
    """Whether former certificates stay valid, as also under a renewal with the same key."""
    keys = [load_pem_x509_certificate(each.encode()).public_key()
            for each in (rotation.authority, rotation.former_authority) if each]
    return len(keys) == 2 and bool(keys[0] == keys[1])


def _begun_with_another(variable: str) -> RotationRefused:
    return RotationRefused('The rotation to this generation began with another %s' % variable,
                           'Use that one until it has ended. Then raise ringfleet_key_generation.')
