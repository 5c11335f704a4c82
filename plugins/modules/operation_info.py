#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: operation_info
short_description: Show backups, restores, moves and other operations
version_added: 1.13.0
description:
  - Lists what the fleet is working on, as C(ringfleet operations) does.
  - Runs on any member.
options:
  name:
    description: Only the operation with this id, or those of this application or drained host.
    type: str
    default: ""
  ended:
    description: Also list the last operations that have ended.
    type: bool
    default: false
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Wait until nothing works on the shop
  ringfleet.core.operation_info:
    name: shop
  register: found
  until: found.is_complete and not found.operations
  retries: 60
"""

RETURN = r"""
observer:
  description: The host that has answered.
  returned: success
  type: str
is_complete:
  description: V(false) if the ring or the host of the named application does not answer.
  returned: success
  type: bool
operations:
  description:
    - The open ones first, then the newest.
    - Each has C(id), C(kind), C(subject), C(host), C(began_at), C(ended_at) and C(outcome), which
      is V(open), V(done), V(failed), V(cancelled), or V(unknown) while its host is down.
    - C(step), C(waits_for), C(done_bytes), C(total_bytes) and C(can_cancel) describe an open one.
      C(total_bytes) is 0 if it is unknown.
    - C(message) and C(result) describe its end.
  returned: success
  type: list
  elements: dict
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import Client, argument_spec, run


def info(module: AnsibleModule, client: Client) -> dict[str, Any]:
    """Return the module's result."""
    found = client.call('operation.info', name=module.params['name'], ended=module.params['ended'])
    return dict(found, changed=False)


def main() -> None:
    module = AnsibleModule(argument_spec(name={'type': 'str', 'default': ''},
                                         ended={'type': 'bool', 'default': False}),
                           supports_check_mode=True)
    run(module, lambda client: info(module, client))


if __name__ == '__main__':
    main()
