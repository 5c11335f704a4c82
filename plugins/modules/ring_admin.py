#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: ring_admin
short_description: Run an administrative command on the ring
version_added: 1.0.0
description:
  - Runs C(ringadmin), which is installed on every member and administers the Cassandra ring over CQL.
options:
  command:
    description:
      - V(create) sets up a new ring whose nodes have just started, and V(update) keeps the users, the replication and the tables up to date.
      - V(find) finds the ring that this host can join, V(wait) waits until this node is up, V(others) waits until all other nodes are up, and V(removed) shows
        whether this node was removed from the ring.
      - V(admit) lets the watcher of a host log in, V(expel) takes the access of a host that has left,
        and V(readmit) lets the other ring nodes accept its address again.
      - V(listens) waits until this node accepts clients. Like V(wait), it shows the journal of a node that fails to start.
      - V(migrate) converts what is stored about this host. V(settle) then raises the protocol of the fleet, and drops the password that watchers once shared.
      - V(split) shows whether running nodes keep taking each other for dead.
      - V(replication) and V(lower) change the number of copies by one. V(forget) deletes the fleet's tables. V(status) shows the nodes.
    type: str
    required: true
    choices: [admit, create, expel, find, forget, listens, lower, migrate, others, readmit, removed, replication, settle, split, status, update, wait]
  config:
    description: Settings of the command, see C(ringadmin/config.py).
    type: dict
    required: true
  passwords:
    description: Passwords of the users.
    type: dict
    required: true
    suboptions:
      admin:
        description: Password of the administrator.
        type: str
        required: true
      watcher:
        description: Only for the program of a fleet that is not upgraded yet, from which a host is removed.
        type: str
        required: true
      host:
        description: Password of the watcher whose host is admitted.
        type: str
        default: ""
      former:
        description: Password of the administrator before a rotation, which is used while the ring still has it.
        type: str
        default: ""
      reader:
        description: Password of the read-only user.
        type: str
        default: ""
  program:
    description: The program and its first arguments.
    type: list
    elements: str
    default: [/opt/ringfleet/venv/bin/python, -m, ringfleet.ringadmin.main]
extends_documentation_fragment:
  - ringfleet.core.ringfleet.attributes
attributes:
  check_mode:
    support: none
  diff_mode:
    support: none
notes:
  - Private to the roles of this collection. Its options can change in any release.
"""

EXAMPLES = r"""
- name: Show the nodes of the ring
  ringfleet.core.ring_admin:
    command: status
    config: {address: 10.0.0.11}
    passwords:
      admin: "{{ ringfleet_secret | ringfleet.core.derived_password('ringfleet_admin') }}"
      watcher: "{{ ringfleet_secret | ringfleet.core.derived_password('ringfleet_watcher') }}"
"""

RETURN = r"""
members:
  description: Addresses of all nodes of the ring. The other commands return other values.
  returned: with O(command=status)
  type: list
  elements: str
"""

import json

from ansible.module_utils.basic import AnsibleModule

COMMANDS = ('admit', 'create', 'expel', 'find', 'forget', 'listens', 'lower', 'migrate', 'others', 'readmit', 'removed', 'replication', 'settle',
            'split', 'status', 'update', 'wait')


def main():
    secret = {'type': 'str', 'required': True, 'no_log': True}
    module = AnsibleModule({
        'command': {'type': 'str', 'required': True, 'choices': list(COMMANDS)}, 'config': {'type': 'dict', 'required': True},
        'passwords': {'type': 'dict', 'required': True, 'no_log': False, 'options': {
            'admin': secret, 'watcher': secret, 'host': {'type': 'str', 'default': '', 'no_log': True},
            'former': {'type': 'str', 'default': '', 'no_log': True}, 'reader': {'type': 'str', 'default': '', 'no_log': True}}},
        'program': {'type': 'list', 'elements': 'str', 'default': ['/opt/ringfleet/venv/bin/python', '-m', 'ringfleet.ringadmin.main']}})
    # Without empty ones: programs of older versions do not know all of them.
    given = dict(module.params['config'], **{'%s_password' % user: text for user, text in module.params['passwords'].items() if text})
    program, command = module.params['program'], module.params['command']
    if command in ('migrate', 'settle'):
        program = [*program[:-1], 'ringfleet.migrations.main']
    code, output, errors = module.run_command([*program, command, '--config', '-'], data=json.dumps(given))
    try:
        answer = json.loads(output)
    except ValueError:
        answer = {'error': errors.strip() or output.strip() or 'ringadmin ended with exit status %d' % code}
    if 'error' in answer:
        module.fail_json(msg=answer['error'])
    module.exit_json(**answer)


if __name__ == '__main__':
    main()
