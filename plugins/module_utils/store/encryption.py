# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Encrypts the creation requests of workloads. They contain secrets, so no table, log or error shows them in clear text.

AES-256-GCM with a random nonce and a key of 32 bytes, derived from the fleet's secret. The workload's name and the spec's hash are
authenticated too, so that one workload's spec cannot be substituted for another's.
"""
from __future__ import annotations

import hashlib
import hmac
import json
import os
import zlib

from ..errors import SealError
from ..keyring import keyring

try:
    from cryptography.exceptions import InvalidTag
    from cryptography.hazmat.primitives.ciphers.aead import AESGCM
except ImportError:  # pragma: no cover - the watcher's environment always has it
    AESGCM = None
    InvalidTag = ValueError

_FORMAT = b'\x01'
_NONCE = 12


def canonical(spec):
    """A spec as JSON with sorted keys, as bytes: equal specs give equal bytes."""
    return json.dumps(spec, sort_keys=True, separators=(',', ':')).encode('utf-8')


def spec_hash(key, spec):
    """A keyed hash that identifies a spec. Without the key, the hash in a readable row would allow guessing the spec's secrets."""
    return hmac.new(keyring(key).first, b'spec-hash' + canonical(spec), hashlib.sha256).hexdigest()


def seal(key, name, digest, spec):
    """Encrypts ``spec``; returns bytes."""
    nonce = os.urandom(_NONCE)
    body = zlib.compress(canonical(spec))
    return _FORMAT + nonce + AESGCM(keyring(key).writing).encrypt(nonce, body, _associated_data(name, digest))


def unseal(key, name, digest, sealed):
    """Decrypts a spec.

    :raises SealError: wrong key, another workload's spec, or modified bytes. The message never contains a part of the spec.
    """
    sealed = bytes(sealed)
    if sealed[:1] != _FORMAT:
        raise SealError('The encrypted spec of application %s has an unknown format' % name, 'Upgrade ringfleet on this host.')
    nonce, body = sealed[1:1 + _NONCE], sealed[1 + _NONCE:]
    for each in keyring(key).accepted:
        try:
            return json.loads(zlib.decompress(AESGCM(each).decrypt(nonce, body, _associated_data(name, digest))))
        except InvalidTag:
            continue
    raise SealError("The encrypted spec of application %s cannot be decrypted with this host's key" % name,
                    'Run the playbook ringfleet.core.join for this host, with the same ringfleet_secret as for the others.')


def _associated_data(name, digest):
    return ('%s\0%s' % (name, digest)).encode('utf-8')
