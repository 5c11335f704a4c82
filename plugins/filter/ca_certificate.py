# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filter ca_certificate."""

from __future__ import annotations

DOCUMENTATION = r"""
name: ca_certificate
short_description: Certificate of the fleet's certificate authority
version_added: "1.0.0"
author: The ringfleet.core authors (@ringfleet)
description:
  - Returns the CA certificate that every member of the fleet trusts. It is not secret.
notes:
  - Requires the Python package C(cryptography) 43 or newer on the controller.
positional: ca_certificate, ca_key
options:
  _input:
    description: The fleet's secret, C(ringfleet_secret), at least 32 characters.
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
- name: Let a client trust the ring
  ansible.builtin.copy:
    content: "{{ ringfleet_secret | ringfleet.core.ca_certificate }}"
    dest: /etc/ssl/ringfleet-ca.pem
    mode: "0644"
"""

RETURN = r"""
_value:
  description: The certificate as PEM.
  type: str
"""

from ansible_collections.ringfleet.core.plugins.plugin_utils.certificates import authority


def ca_certificate(secret: str, ca_certificate: str | None = None, ca_key: str | None = None) -> str:
    """See DOCUMENTATION."""
    return authority(secret, ca_certificate, ca_key).pem


class FilterModule:
    """Names of the filters in this file."""

    def filters(self) -> dict:
        """Called by Ansible."""
        return {"ca_certificate": ca_certificate}
