# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filter derived_key."""

from __future__ import annotations

DOCUMENTATION = r"""
name: derived_key
short_description: Derive a symmetric key from the fleet's secret
version_added: "1.0.0"
author: The ringfleet.core authors (@ringfleet)
description:
  - Derives a key of 32 bytes with HKDF-SHA256. The same secret and purpose give the same key on every controller.
positional: purpose
options:
  _input:
    description: The fleet's secret, C(ringfleet_secret), at least 32 characters.
    type: str
    required: true
  purpose:
    description: The purpose of the key, for example V(seal).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Get the key that encrypts the specs of containers
  ansible.builtin.set_fact:
    seal_key: "{{ ringfleet_secret | ringfleet.core.derived_key('seal') }}"
  no_log: true
"""

RETURN = r"""
_value:
  description: The key in base64.
  type: str
"""

from ansible_collections.ringfleet.core.plugins.plugin_utils.trust import key


class FilterModule:
    """Names of the filters in this file."""

    def filters(self) -> dict:
        """Called by Ansible."""
        return {"derived_key": key}
