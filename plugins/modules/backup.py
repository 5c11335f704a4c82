#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: backup
short_description: Make a restore point of an application now
version_added: 1.9.0
description:
  - Copies the data to the backup hosts, and waits until they have stored it. The point stays for
    14 days.
  - The application needs the label C(ringfleet.standby). Run the task on one member only.
options:
  name:
    description: The application.
    type: str
    required: true
  timeout:
    description: Seconds to wait for the point.
    type: int
    default: 3600
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.attributes
attributes:
  diff_mode:
    support: none
  idempotent:
    support: none
    details: Each run makes a point.
"""

EXAMPLES = r"""
- name: Make a point before a risky change
  ringfleet.core.backup:
    name: shop
  run_once: true
  register: before
"""

RETURN = r"""
point:
  description:
    - The restore point, as M(ringfleet.core.history_info) shows it.
    - C(missing) lists the backup hosts that lack it, and V(offsite) until the repository outside
      has it and its images. The module does not wait for that repository.
  returned: success, except in check mode
  type: dict
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc import history
from ..module_utils.rpc.client import Client, argument_spec, run


def backup(module: AnsibleModule, client: Client) -> dict[str, Any]:
    """Return the module's result."""
    name = module.params['name']
    if module.check_mode:
        history.patient(client).call('history.backup', name=name, check=True)
        return {'changed': True}
    point = history.backup(client, name, module.params['timeout'])
    for each in point.pop('problems'):
        module.warn(each)
    return {'changed': True, 'point': point, 'msg': history.whereabouts(name, point)}


def main() -> None:
    module = AnsibleModule(argument_spec(name={'type': 'str', 'required': True},
                                         timeout={'type': 'int', 'default': 3600}),
                           supports_check_mode=True)
    run(module, lambda client: backup(module, client))


if __name__ == '__main__':
    main()
