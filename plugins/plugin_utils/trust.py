# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derives all keys and passwords of a fleet from one vaulted secret, on the controller.

The same secret gives the same results everywhere, so that another controller needs nothing but the vault. Private to the collection."""

from __future__ import annotations

import base64
import hashlib
import hmac

MIN_SECRET_LENGTH = 32
MIN_DISTINCT = 10
# The keys of all generations must fit into one argument of restic.
MAX_GENERATION = 1000
_SALT = b"ringfleet.core trust v1"
_BLOCK = hashlib.sha256().digest_size


class TrustError(Exception):
    """The secret, a certificate authority or a name cannot be used. The message never contains a secret."""


def check_secret(secret: object) -> bytes:
    """Returns the secret as bytes, without surrounding white space. :raises TrustError: it is not a string, or easy to guess."""
    if not isinstance(secret, str):
        raise TrustError(f"ringfleet_secret must be a string, not {type(secret).__name__}")
    # A vault keeps the line break that openssl prints, but a form in AWX does not. Both must give the same passwords.
    secret = secret.strip()
    if len(secret) < MIN_SECRET_LENGTH:
        raise TrustError(f"ringfleet_secret must have at least {MIN_SECRET_LENGTH} characters, but has {len(secret)}. "
                         "Put the output of 'openssl rand -base64 48' into the vault")
    if len(set(secret)) < MIN_DISTINCT:
        raise TrustError(f"ringfleet_secret has only {len(set(secret))} different characters. "
                         "Put the output of 'openssl rand -base64 48' into the vault")
    return secret.encode("utf-8")


def for_generation(secret: object, generation: object) -> str:
    """The text from which the keys of a generation derive; for the first one the secret itself. :raises TrustError: one of them is invalid."""
    text = str(generation).strip()
    if not text.isdecimal() or not 1 <= int(text) <= MAX_GENERATION:
        raise TrustError(f"ringfleet_key_generation must be a whole number from 1 to {MAX_GENERATION}")
    return check_secret(secret).decode("utf-8") if int(text) == 1 else key(secret, f"generation/{int(text)}")


def derive(secret: object, purpose: str, length: int) -> bytes:
    """Derives ``length`` bytes, at most 8160, for one purpose with HKDF-SHA256 (RFC 5869)."""
    if not purpose or length > 255 * _BLOCK:
        raise TrustError(f"cannot derive {length} bytes for purpose {purpose!r}")
    key = hmac.new(_SALT, check_secret(secret), hashlib.sha256).digest()
    block, output = b"", b""
    for counter in range(1, -(-length // _BLOCK) + 1):
        block = hmac.new(key, block + purpose.encode("utf-8") + bytes([counter]), hashlib.sha256).digest()
        output += block
    return output[:length]


def password(secret: object, user: str) -> str:
    """The password of a ring role. It has 192 bits and needs no quoting in a shell, CQL or YAML."""
    return base64.urlsafe_b64encode(derive(secret, f"password/{user}", 24)).decode("ascii")


def key(secret: object, purpose: str) -> str:
    """A symmetric key of 32 bytes in base64, for example for encrypting the specs of containers."""
    return base64.b64encode(derive(secret, f"key/{purpose}", 32)).decode("ascii")
