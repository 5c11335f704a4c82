#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: data
short_description: Decide about the data of an application, or about old data
version_added: 1.9.0
description:
  - Does what the commands C(accept-data), C(use-copy), C(take-back) and C(delete-data) do.
  - Run the task on the host that has the data. For V(from_copy), any member will do.
options:
  state:
    description:
      - V(accepted) takes the present data of the application O(name) as the right one. It then
        replaces the standby copies.
      - V(from_copy) lets the application O(name) of a lost host start with its newest copy.
      - V(taken_back) gives the old data O(copy) its original names again.
      - V(absent) deletes the old data O(copy) for good.
    type: str
    choices: [accepted, from_copy, taken_back, absent]
    required: true
  name:
    description: The application.
    type: str
  copy:
    description: The whole id of old data, as C(ringfleet data) shows it.
    type: str
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.attributes
"""

EXAMPLES = r"""
- name: Accept the upgraded database
  ringfleet.core.data:
    name: shop
    state: accepted

- name: Delete what the shop has left here
  ringfleet.core.data:
    copy: 3f1c2a9be410
    state: absent
"""

RETURN = r"""
paths:
  description: The original paths of the old data; empty if there is none with this id.
  returned: success, with O(copy)
  type: list
  elements: str
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import FilesError
from ..module_utils.rpc.client import Client, argument_spec, run

_DELETE_S = 86400.0


def decide(module: AnsibleModule, client: Client) -> dict[str, Any]:
    """Return the module's result for an application."""
    name, state = module.params['name'], module.params['state']
    called = 'data.accept' if state == 'accepted' else 'standby.use'
    answer = client.call(called, name=name, check=True)
    is_needed = answer['needed']
    if 'warning' in answer:
        module.warn(answer['warning'])
    if is_needed and not module.check_mode:
        client.call(called, name=name)
    after = '%s: %s\n' % (name, state)
    return {'changed': is_needed, 'diff': {'before': '' if is_needed else after, 'after': after}}


def handle_old(module: AnsibleModule, client: Client) -> dict[str, Any]:
    """Return the module's result for old data."""
    copy = module.params['copy']

    def entry(answer: dict[str, Any]) -> dict[str, Any]:
        return next((each for each in answer['data'] if each['copy'] == copy), {})

    paths = entry(client.call('data.info')).get('paths', {})
    if module.params['state'] == 'taken_back':
        # Files from inside containers have no place to return to.
        paths = {path: now for path, now in paths.items() if path.startswith('/')}
        if paths and not module.check_mode:
            client.call('data.take_back', instance=copy)
    elif paths and not module.check_mode:
        client.call('data.delete', copy=copy)
        left = entry(client.poll(lambda now: not entry(now).get('is_deleting'), 'data.info',
                                 timeout_s=_DELETE_S))
        if left.get('failure'):
            raise FilesError(left['failure'])
    after = paths if module.params['state'] == 'taken_back' else ()
    return {'changed': bool(paths), 'paths': sorted(paths), 'diff': {
        'before': ''.join(each + '\n' for each in sorted(paths.values())),
        'after': ''.join(each + '\n' for each in sorted(after))}}


def main() -> None:
    needs = {'accepted': 'name', 'from_copy': 'name', 'taken_back': 'copy', 'absent': 'copy'}
    module = AnsibleModule(
        argument_spec(state={'type': 'str', 'choices': list(needs), 'required': True},
                      name={'type': 'str'}, copy={'type': 'str'}),
        supports_check_mode=True, mutually_exclusive=[('name', 'copy')],
        required_if=[('state', state, [option]) for state, option in needs.items()])
    run(module, lambda client: (handle_old if module.params['copy'] is not None else decide)(
        module, client))


if __name__ == '__main__':
    main()
