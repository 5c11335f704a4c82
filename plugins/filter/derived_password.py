# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filter derived_password."""

from __future__ import annotations

DOCUMENTATION = r"""
name: derived_password
short_description: Derive the password of a ring role from the fleet's secret
version_added: "1.0.0"
author: The ringfleet.core authors (@ringfleet)
description:
  - Derives a password with HKDF-SHA256. The same secret and user give the same password on every controller.
positional: user
options:
  _input:
    description: The fleet's secret, C(ringfleet_secret), at least 32 characters.
    type: str
    required: true
  user:
    description: Name of the role, for example V(ringfleet_watcher).
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Get the password of the watcher's role
  ansible.builtin.set_fact:
    store_password: "{{ ringfleet_secret | ringfleet.core.derived_password('ringfleet_watcher') }}"
  no_log: true
"""

RETURN = r"""
_value:
  description: The password. It has 32 characters, which are letters, digits, C(-) and C(_).
  type: str
"""

from ansible_collections.ringfleet.core.plugins.plugin_utils.trust import password


class FilterModule:
    """Names of the filters in this file."""

    def filters(self) -> dict:
        """Called by Ansible."""
        return {"derived_password": password}
