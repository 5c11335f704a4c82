#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: scale
short_description: Run an application on several hosts
version_added: 1.3.0
description:
  - Sets the number of replicas of an application without data, and waits until they are healthy.
    A host has at most one. Runs on any member.
  - The number applies until a deployment changes the label C(ringfleet.replicas).
  - Fails if a replica is not healthy, or if there are too few hosts. The fleet keeps trying.
options:
  name:
    description: Name of a Compose project or of a single container.
    type: str
    required: true
  replicas:
    description: A number up to 1000, or V(all) for one on every host. V(0) removes all replicas.
    type: raw
    required: true
  timeout:
    description: Seconds to wait for the replicas. With V(0), the module does not wait.
    type: int
    default: 600
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.durations
  - ringfleet.core.ringfleet.attributes
"""

EXAMPLES = r"""
- name: Run the shop on three hosts
  ringfleet.core.scale:
    name: shop
    replicas: 3
"""

RETURN = r"""
name:
  description: Name of the application.
  returned: success
  type: str
wanted:
  description: The number of replicas that it should have, or V(all).
  returned: success
  type: str
healthy:
  description: The number of healthy replicas. An application that runs once has no replicas.
  returned: success
  type: int
replicas:
  description: Each replica with its C(name), C(host) and C(state), whether it is C(updated) to the
    last deployment, and whether it C(leaves).
  returned: success
  type: list
  elements: dict
ended:
  description: Whether the fleet has done all that it can do now.
  returned: success
  type: bool
failure:
  description: Why the last change cannot continue without help, or empty.
  returned: success
  type: str
shortage:
  description: Why there are fewer replicas than wanted, or empty.
  returned: success
  type: str
message:
  description: All of this in words.
  returned: success
  type: str
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc import operations
from ..module_utils.rpc.client import Client, argument_spec, run
from ..module_utils.rpc.durations import with_durations


def scale(module: AnsibleModule, client: Client) -> dict[str, Any]:
    """The module's result."""
    name, timeout_s = module.params['name'], module.params['timeout']
    found: dict[str, Any] = client.call(
        'replicas.scale', name=name, replicas=str(module.params['replicas']),
        check=module.check_mode)
    found['diff'] = {'before': {'replicas': found.pop('before')},
                     'after': {'replicas': found['wanted']}}
    if timeout_s > 0 and not module.check_mode:
        found.update(operations.replicas(client, name, timeout_s))
        if found['failure'] or found['shortage']:
            module.fail_json(msg='Application %(name)s: %(message)s.' % found, **found)
    return found


def main() -> None:
    module = with_durations(AnsibleModule)(
        argument_spec(name={'type': 'str', 'required': True},
                      replicas={'type': 'raw', 'required': True},
                      timeout={'type': 'int', 'default': 600}),
        supports_check_mode=True)
    run(module, lambda client: scale(module, client))


if __name__ == '__main__':
    main()
