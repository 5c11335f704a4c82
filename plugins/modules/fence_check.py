#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: fence_check
short_description: Test a fence agent without switching anything off
version_added: 1.4.0
description:
  - Asks the fence agent of a running host for its status, and fails unless the answer is "on".
  - Run it on another host, which must have the agent. That host need not be a member of a fleet.
options:
  agent:
    description: Name of a program in the package C(fence-agents), or an absolute path.
    type: str
    required: true
  parameters:
    description: The options of the agent, as its manual lists them for the standard input.
    type: dict
    default: {}
extends_documentation_fragment:
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Test whether this host could switch h2 off
  ringfleet.core.fence_check:
    agent: fence_ipmilan
    parameters:
      ip: 192.0.2.12
      username: admin
      password: "{{ vault_ipmi_password }}"
"""

RETURN = r""" # """

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import report
from ..module_utils.lib.commands import execute
from ..module_utils.failover.power.agent import Agent


def main() -> None:
    module = AnsibleModule({
        'agent': {'type': 'str', 'required': True},
        'parameters': {'type': 'dict', 'default': {}, 'no_log': True},
    }, supports_check_mode=True)

    def test() -> dict[str, bool]:
        Agent({**module.params['parameters'], 'agent': module.params['agent']}, execute).test()
        return {'changed': False}

    report(module, test)


if __name__ == '__main__':
    main()
