# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filter host_certificate."""

from __future__ import annotations

DOCUMENTATION = r"""
name: host_certificate
short_description: Derive the key and certificate of a host from the fleet's secret
version_added: "1.0.0"
author: The ringfleet.core authors (@ringfleet)
description:
  - Creates an EC P-256 key, and a certificate that is valid for the host's name, its address and the name C(ringfleet-node).
  - The same input always gives exactly the same result, so that running a playbook again changes nothing, even from another controller.
notes:
  - Requires the Python package C(cryptography) 43 or newer on the controller.
positional: host, address
options:
  _input:
    description: The fleet's secret, C(ringfleet_secret), at least 32 characters.
    type: str
    required: true
  host:
    description: Name of the host in the fleet, 1 to 64 ASCII characters.
    type: str
    required: true
  address:
    description: IP address of the host in the ring.
    type: str
    required: true
  ca_certificate:
    description: PEM certificate of your own certificate authority. By default, one is derived from the secret.
    type: str
  ca_key:
    description: The unencrypted EC or RSA private key of O(ca_certificate), as PEM.
    type: str
"""

EXAMPLES = r"""
- name: Write the key and certificates of a ring node
  ansible.builtin.copy:
    content: "{{ cert.key }}{{ cert.certificate }}{{ cert.ca }}"
    dest: /etc/ringfleet/tls/node.pem
    mode: "0600"
  vars:
    cert: "{{ ringfleet_secret | ringfleet.core.host_certificate(inventory_hostname, '10.0.0.11') }}"
  no_log: true
"""

RETURN = r"""
_value:
  description: The host's key and certificates.
  type: dict
  contains:
    key:
      description: Private key as PEM (PKCS8).
      type: str
    certificate:
      description: The host's certificate as PEM.
      type: str
    ca:
      description: Certificate of the certificate authority as PEM.
      type: str
"""

from ansible_collections.ringfleet.core.plugins.plugin_utils.certificates import authority, host_certificate as make_certificate


def host_certificate(secret: str, host: str, address: str, ca_certificate: str | None = None, ca_key: str | None = None) -> dict:
    """See DOCUMENTATION."""
    return make_certificate(secret, authority(secret, ca_certificate, ca_key), host, address)


class FilterModule:
    """Names of the filters in this file."""

    def filters(self) -> dict:
        """Called by Ansible."""
        return {"host_certificate": host_certificate}
