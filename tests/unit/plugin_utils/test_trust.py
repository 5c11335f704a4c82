# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Derived secrets and certificates: the same on every controller, different for every purpose. Weak secrets are refused."""

from __future__ import annotations

import base64
import hashlib

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from ansible_collections.ringfleet.core.plugins.filter import derived_password
from ansible_collections.ringfleet.core.plugins.plugin_utils import certificates, trust

SECRET = "unit-test-secret-0123456789-abcdefghij"


def test_derive_implements_hkdf_with_sha256() -> None:
    reference = HKDF(hashes.SHA256(), 77, salt=b"ringfleet.core trust v1", info=b"some/purpose").derive(SECRET.encode())
    assert trust.derive(SECRET, "some/purpose", 77) == reference


def test_each_purpose_and_secret_gives_a_different_value() -> None:
    made = {trust.password(SECRET, "a"), trust.password(SECRET, "b"), trust.key(SECRET, "a"), trust.password(SECRET + "x", "a")}
    assert len(made) == 4
    assert len(base64.b64decode(trust.key(SECRET, "seal"))) == 32


def test_whitespace_around_the_secret_is_ignored() -> None:
    assert trust.password(f" {SECRET}\n", "a") == trust.password(SECRET, "a")
    assert certificates.authority(SECRET + "\n").pem == certificates.authority(SECRET).pem
    with pytest.raises(trust.TrustError, match="at least 32"):
        trust.password("short" + " " * 40, "a")


@pytest.mark.parametrize(("secret", "text"), [("short", "at least 32"), ("a" * 64, "different characters"), (12345, "must be a string"), (None, "NoneType")])
def test_weak_secrets_are_refused_without_printing_them(secret: object, text: str) -> None:
    with pytest.raises(trust.TrustError, match=text) as caught:
        trust.password(secret, "user")
    assert str(secret) not in str(caught.value) or secret is None


def test_the_filter_refuses_a_weak_secret() -> None:
    with pytest.raises(trust.TrustError, match="at least 32"):
        derived_password.FilterModule().filters()["derived_password"]("short", "user")


# The digests are those of version 1.4.0. Any other certificate would restart the ring nodes of existing fleets.
@pytest.mark.parametrize(("host", "address", "digest"), [
    ("h1", "10.0.0.1", "5c03348625abccc228847264cb39b1b68bc3c21d19d43c75fdeab7da1d72f726"),
    ("h2", "fd00::2", "cdd531a7659cb98df2135110cfb4c42b1d0742b6c7837bdf97040bb8b0e22f05"),
    ("h" * 64, "10.0.0.3", "3764bdf058008c76d4ddea4ee63703ca0a84455d0ef6db497c54116e42ed0709"),
])
def test_certificates_never_change_and_need_only_the_builder_of_cryptography_43(monkeypatch: pytest.MonkeyPatch, host: str, address: str, digest: str) -> None:
    sign = x509.CertificateBuilder.sign
    monkeypatch.setattr(x509.CertificateBuilder, "sign", lambda builder, key, algorithm: sign(builder, key, algorithm, None))
    made = certificates.host_certificate(SECRET, certificates.authority(SECRET), host, address)
    assert hashlib.sha256((made["key"] + made["certificate"] + made["ca"]).encode()).hexdigest() == digest


def test_a_host_certificate_is_valid_for_its_authority_names_and_key() -> None:
    issuer = certificates.authority(SECRET)
    made = certificates.host_certificate(SECRET, issuer, "h1", "10.0.0.1")
    leaf = x509.load_pem_x509_certificate(made["certificate"].encode())
    leaf.verify_directly_issued_by(x509.load_pem_x509_certificate(made["ca"].encode()))
    names = leaf.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    assert names.get_values_for_type(x509.DNSName) == ["h1", "ringfleet-node"]
    assert [str(a) for a in names.get_values_for_type(x509.IPAddress)] == ["10.0.0.1"]
    assert leaf.extensions.get_extension_for_class(x509.AuthorityKeyIdentifier)
    key = serialization.load_pem_private_key(made["key"].encode(), password=None)
    assert key.public_key() == leaf.public_key()
    assert "BEGIN PRIVATE KEY" in made["key"]


def test_a_new_address_changes_the_serial_number() -> None:
    issuer = certificates.authority(SECRET)
    serials = {x509.load_pem_x509_certificate(certificates.host_certificate(SECRET, issuer, "h1", a)["certificate"].encode()).serial_number
               for a in ("10.0.0.1", "10.0.0.2")}
    assert len(serials) == 2


def test_a_given_authority_is_checked_and_used() -> None:
    own = certificates.authority(SECRET + "own")
    pem_key = own.key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()).decode()
    given = certificates.authority(SECRET, own.pem, pem_key)
    assert given.pem == own.pem
    with pytest.raises(trust.TrustError, match="belong together"):
        certificates.authority(SECRET, own.pem, None)
    with pytest.raises(trust.TrustError, match="not the key of"):
        certificates.authority(SECRET, certificates.authority(SECRET).pem, pem_key)
    leaf = certificates.host_certificate(SECRET, own, "h1", "10.0.0.1")
    with pytest.raises(trust.TrustError, match="must not sign"):
        certificates.authority(SECRET, leaf["certificate"], leaf["key"])


@pytest.mark.parametrize(("host", "address"), [("h1", "no-address"), ("", "10.0.0.1"), ("h" * 65, "10.0.0.1"), ("hôte", "10.0.0.1")])
def test_invalid_names_and_addresses_are_refused(host: str, address: str) -> None:
    with pytest.raises(trust.TrustError):
        certificates.host_certificate(SECRET, certificates.authority(SECRET), host, address)
