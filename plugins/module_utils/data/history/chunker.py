# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes all repositories of a fleet split files at the same places.

restic chooses a random polynomial for that, or takes the one of another repository. With different
ones, the repository outside stores the same data once for each host. So each host writes an empty
template whose polynomial follows from the password, and need not wait for any other repository.
The format is that of restic's design document. No data is ever encrypted by this file.
"""

from __future__ import annotations

import base64
import hashlib
import hmac
import itertools
import json
import os
from pathlib import Path

try:
    from cryptography.exceptions import UnsupportedAlgorithm
    from cryptography.hazmat.primitives.ciphers import Cipher, algorithms, modes
    from cryptography.hazmat.primitives.poly1305 import Poly1305
except ImportError:  # pragma: no cover - the watcher's environment always has it
    pass

_DEGREE = 53


def polynomial(password: str) -> int:
    """An irreducible polynomial over GF(2), with one bit for each coefficient."""
    digests = (hmac.digest(password.encode(), b'chunker %d' % each, 'sha256')
               for each in itertools.count())
    return next(filter(_is_irreducible, (
        int.from_bytes(each, 'big') % (1 << _DEGREE) | 1 << _DEGREE | 1 for each in digests)))


def _is_irreducible(candidate: int) -> bool:
    """Rabin's test for a prime degree: x ** (2 ** degree) equals x."""
    power = 0b10
    for _step in range(_DEGREE):
        # Squaring doubles each exponent.
        power = int(format(power, 'b'), 4)
        while power >> _DEGREE:
            power ^= candidate << power.bit_length() - 1 - _DEGREE
    return power == 0b10


def sealed(key: bytes, document: object) -> bytes:
    """A file of restic with a JSON document. :param key: 64 bytes."""
    nonce = os.urandom(16)

    def encrypted(part: bytes, plain: bytes) -> bytes:
        return bytes(Cipher(algorithms.AES(part), modes.CTR(nonce)).encryptor().update(plain))

    text = encrypted(key[:32], json.dumps(document).encode())
    try:
        code: bytes = Poly1305.generate_tag(key[48:] + encrypted(key[32:48], bytes(16)), text)
    except UnsupportedAlgorithm as exc:
        raise ValueError(str(exc)) from exc
    return nonce + text + code


def write_template(folder: str, password: str) -> str:
    """Write the template for repositories with a password. Returns its own, random password.

    :raises OSError, ValueError: the latter if OpenSSL forbids an algorithm, as in FIPS mode.
    """
    def text(value: bytes) -> str:
        return base64.b64encode(value).decode()

    own, salt, master = os.urandom(32).hex(), os.urandom(64), os.urandom(64)
    key = json.dumps({'kdf': 'scrypt', 'N': 1024, 'r': 8, 'p': 1, 'salt': text(salt), 'data': text(
        sealed(hashlib.scrypt(own.encode(), salt=salt, n=1024, r=8, p=1), {
            'encrypt': text(master[:32]),
            'mac': {'k': text(master[32:48]), 'r': text(master[48:])}}))}).encode()
    Path(folder, 'keys').mkdir()
    Path(folder, 'keys', hashlib.sha256(key).hexdigest()).write_bytes(key)
    Path(folder, 'config').write_bytes(sealed(master, {
        'version': 2, 'id': os.urandom(32).hex(),
        'chunker_polynomial': '%x' % polynomial(password)}))
    return own
