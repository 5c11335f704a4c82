#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: history_info
short_description: Show the restore points and deployments of applications
version_added: 1.9.0
description:
  - Asks all hosts for the points in their repositories, and in the one outside the fleet.
  - Runs on any member.
options:
  name:
    description: Only this application.
    type: str
    default: ""
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Show the points of the shop
  ringfleet.core.history_info:
    name: shop
"""

RETURN = r"""
applications:
  description: The applications that have points, by name.
  returned: success
  type: list
  elements: dict
  contains:
    name:
      description: Its name.
      type: str
    exists:
      description: Whether a host of the fleet owns it now.
      type: bool
    is_removed:
      description: Whether a person has removed or released it.
      type: bool
    can_be_restored:
      description: False if it has data and no point has that.
      type: bool
    doubt:
      description: Why a person must choose between two branches of its history, or empty.
      type: str
      version_added: 1.12.0
    exact:
      description: The ranges of time for an exact restore, with C(first_at) and C(last_at).
      type: list
      elements: dict
      version_added: 1.15.0
    trial:
      description: Its last trial with C(point), C(at), C(outcome) and C(reason), or none.
      type: dict
    points:
      description:
        - Newest first, with C(id), C(taken_at), C(version), C(next_version), C(has_data),
          C(size) in bytes, C(places) and C(why).
        - C(version_label) is C(version), with its id if other versions have the same images.
        - C(why) is V(hourly), V(manual), V(deployment), V(other-data), V(last-copy) or V(restore)
          for points with data, otherwise V(version) or V(removal).
        - A version has C(changes), a text, and C(health), which is V(healthy), V(never healthy) or
          empty. C(is_other_branch) is true if the application does not descend from the point.
        - C(may_lack_write) is true if a copy from the time of the point has lacked a write.
      type: list
      elements: dict
at_risk:
  description: A sentence that says what would be lost together with all hosts.
  returned: success
  type: str
  version_added: 1.12.0
silent:
  description: Why the points of a host are unknown, by host.
  returned: success
  type: dict
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc import history
from ..module_utils.rpc.client import Client, argument_spec, run


def info(module: AnsibleModule, client: Client) -> dict[str, Any]:
    """Return the module's result."""
    found = history.info(client, module.params['name'])
    return {'changed': False, 'applications': found['applications'], 'silent': found['silent'],
            'at_risk': found.get('at_risk', '')}


def main() -> None:
    module = AnsibleModule(argument_spec(name={'type': 'str', 'default': ''}),
                           supports_check_mode=True)
    run(module, lambda client: info(module, client))


if __name__ == '__main__':
    main()
