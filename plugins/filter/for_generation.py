# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filter for_generation."""

from __future__ import annotations

DOCUMENTATION = r"""
name: for_generation
short_description: Get the secret of a generation of keys
version_added: "1.16.0"
author: The ringfleet.core authors (@ringfleet)
description:
  - After the playbook C(ringfleet.core.rotate), pass the fleet's secret through this filter before
    you derive a password, key or certificate from it.
positional: generation
options:
  _input:
    description: The fleet's secret, C(ringfleet_secret).
    type: str
    required: true
  generation:
    description: The variable C(ringfleet_key_generation).
    type: int
    required: true
"""

EXAMPLES = r"""
- name: Get the authority of a fleet that was rotated once
  ansible.builtin.debug:
    msg: "{{ ringfleet_secret | ringfleet.core.for_generation(2) | ringfleet.core.ca_certificate }}"
"""

RETURN = r"""
_value:
  description: A secret. For generation 1, it is the input.
  type: str
"""

from ..plugin_utils import trust


class FilterModule:
    """Names of the filters in this file."""

    def filters(self) -> dict[str, object]:
        """Called by Ansible."""
        return {"for_generation": trust.for_generation}
