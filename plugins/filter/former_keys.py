# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filter former_keys."""

from __future__ import annotations

DOCUMENTATION = r"""
name: former_keys
short_description: Open the lineage of a rotated fleet
version_added: "1.16.0"
author: The ringfleet.core authors (@ringfleet)
description:
  - Private to the roles of this collection.
positional: key, ring
options:
  _input:
    description: The sealed lineage.
    type: str
    required: true
  key:
    description: The key for the purpose V(lineage).
    type: str
    required: true
  ring:
    description: The ring's name.
    type: str
    required: true
"""

EXAMPLES = r"""
- name: Count the former generations
  ansible.builtin.debug:
    msg: "{{ lineage | ringfleet.core.former_keys(key, 'ringfleet') | length }}"
"""

RETURN = r"""
_value:
  description: The sealing keys of the former generations in base64, oldest first.
  type: list
  elements: str
"""

from base64 import b64decode, b64encode

from ..module_utils.data.history import lineage


def former_keys(text: str, key: str, ring: str) -> list[str]:
    """See DOCUMENTATION."""
    return [b64encode(each).decode() for each in lineage.opened(b64decode(key), ring, text)]


class FilterModule:
    """Names of the filters in this file."""

    def filters(self) -> dict[str, object]:
        """Called by Ansible."""
        return {"former_keys": former_keys}
