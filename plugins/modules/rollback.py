#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: rollback
short_description: Run the former version of an application again
version_added: 1.9.0
description:
  - Uses its exact images, variables, Compose files and mounted configuration. Files that differ
    are renamed and kept. Replicas are replaced one after the other.
  - Passes over versions that never became healthy.
  - Run the task on one member only.
options:
  name:
    description: The application.
    type: str
    required: true
  with_data:
    description: Also go back to the last copy of the data before the deployment.
    type: bool
    default: false
  to:
    description: Another version, by the id of a point, the name of an image, or a time.
    type: str
    default: ""
    version_added: 1.12.0
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.attributes
attributes:
  idempotent:
    support: none
    details: A second run undoes the first, if the version before it was healthy.
"""

EXAMPLES = r"""
- name: Undo the last deployment of the shop
  ringfleet.core.rollback:
    name: shop
    with_data: true
  run_once: true
"""

RETURN = r"""
point:
  description: The restore point, as M(ringfleet.core.history_info) shows it.
  returned: success
  type: dict
host:
  description: The host that carries it out.
  returned: success
  type: str
msg:
  description: What was done, or would be.
  returned: always
  type: str
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc import history
from ..module_utils.rpc.client import Client, argument_spec, run


def rollback(module: AnsibleModule, client: Client) -> dict[str, Any]:
    """Return the module's result."""
    found = history.plan(client, module.params['name'], module.check_mode, rollback=True,
                         with_data=module.params['with_data'], to=module.params['to'])
    return dict(history.for_module(client, found, module.check_mode, True), changed=True)


def main() -> None:
    module = AnsibleModule(argument_spec(name={'type': 'str', 'required': True},
                                         to={'type': 'str', 'default': ''},
                                         with_data={'type': 'bool', 'default': False}),
                           supports_check_mode=True)
    run(module, lambda client: rollback(module, client))


if __name__ == '__main__':
    main()
