#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Module rotation."""

from __future__ import annotations

DOCUMENTATION = r"""
module: rotation
short_description: Take one step in changing the fleet's keys
version_added: 1.16.0
description:
  - Runs a command of the program in C(module_utils/rotation), which every member has.
options:
  command:
    description: The command. V(check) and V(find) also run in check mode.
    type: str
    required: true
    choices: [adopt, begin, check, copy, find, finish, outdated, report, seal, turn]
  request:
    description: The keys and settings as JSON, see C(rotation/request.py).
    type: str
    required: true
extends_documentation_fragment:
  - ringfleet.core.ringfleet.attributes
attributes:
  diff_mode:
    support: none
notes:
  - Private to the roles of this collection. Use the playbook C(ringfleet.core.rotate).
"""

EXAMPLES = r"""
- name: Check the secret and the generation
  ringfleet.core.rotation:
    command: check
    request: "{{ member_key_request | to_json }}"
"""

RETURN = r"""
steps:
  description: The steps that remain. The other commands return other values.
  returned: with O(command=check)
  type: list
  elements: str
"""

import json
import os

from ansible.module_utils.basic import AnsibleModule

COMMANDS = ['adopt', 'begin', 'check', 'copy', 'find', 'finish', 'outdated', 'report', 'seal',
            'turn']
PYTHON = '/opt/ringfleet/venv/bin/python'


def main() -> None:
    """Run the module."""
    module = AnsibleModule({
        'command': {'type': 'str', 'required': True, 'choices': COMMANDS},
        'request': {'type': 'str', 'required': True, 'no_log': True}}, supports_check_mode=True)
    command = module.params['command']
    if module.check_mode and not (command in ('check', 'find') and os.path.exists(PYTHON)):
        module.exit_json(changed=False)
    code, output, errors = module.run_command([PYTHON, '-m', 'ringfleet.rotation.main', command],
                                              data=module.params['request'])
    try:
        answer = json.loads(output)
    except ValueError:
        answer = {'error': errors.strip() or 'The program ended with exit status %d' % code}
    if 'error' in answer:
        module.fail_json(msg=answer['error'])
    module.exit_json(**answer)


if __name__ == '__main__':
    main()
