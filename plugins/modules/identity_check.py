#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Module identity_check."""

from __future__ import annotations

DOCUMENTATION = r"""
module: identity_check
short_description: Check that a machine would be a member only once
version_added: 1.11.0
description:
  - Finds a renamed member, the clone of a member, and a machine with two names. Changes nothing.
  - The role P(ringfleet.core.member#role) runs it on all hosts before it changes any.
options:
  name:
    description: Name of this host in the inventory.
    type: str
    required: true
  inventory:
    description: Names and IP addresses of all hosts that are to be members.
    type: dict
    default: {}
  hosts:
    description: The hosts that the fleet knows, as M(ringfleet.core.host_info) returns them.
    type: list
    elements: dict
    default: []
  guard_port:
    description: Port at which the guard of a member answers with its name.
    type: int
    default: 9043
extends_documentation_fragment:
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Check that the host has kept its name
  ringfleet.core.identity_check:
    name: "{{ inventory_hostname }}"
  register: identity
  failed_when: identity.refusal != ''
"""

RETURN = r"""
refusal:
  description: Why the machine cannot be a member with this name, and the remedy. Empty if it can.
  returned: success
  type: str
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.host_state.identity import guard_name, read_machine, refusal
from ..module_utils.host_state.preflight import addresses


def main() -> None:
    """Called by Ansible."""
    module = AnsibleModule({
        'name': {'type': 'str', 'required': True},
        'inventory': {'type': 'dict', 'default': {}},
        'hosts': {'type': 'list', 'elements': 'dict', 'default': []},
        'guard_port': {'type': 'int', 'default': 9043}}, supports_check_mode=True)
    given = module.params
    module.exit_json(changed=False, refusal=refusal(
        given['name'], read_machine(addresses()), given['inventory'], given['hosts'],
        lambda address: guard_name(address, given['guard_port'])))


if __name__ == '__main__':
    main()
