#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: cleanup
short_description: Remove leftover copies of workloads from a host
version_added: 1.0.0
description:
  - Removes copies of workloads that now run on another host. The fleet removes leftover copies by itself after a grace period; this module
    removes them at once. It cleans up the host on which the task runs.
  - Keeps a copy that may be the last one, because the workload has no owner, or its owner is down, silent or does not report the workload.
    Keeps the copies of locked workloads (M(ringfleet.core.workload_lock)) and of workloads that are being moved.
  - Never touches workloads that the fleet neither created nor adopted.
options:
  name:
    description: Remove only copies of this Compose project or single container.
    type: str
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.attributes
attributes:
  diff_mode:
    support: none
    details: The result lists the removed copies.
"""

EXAMPLES = r"""
- name: List the leftover copies on this host
  ringfleet.core.cleanup:
  check_mode: true

- name: Remove the leftover copies of one workload
  ringfleet.core.cleanup:
    name: web
"""

RETURN = r"""
host:
  description: The host that was cleaned up.
  returned: success
  type: str
removed:
  description: The removed copies; in check mode, the copies that would be removed.
  returned: success
  type: list
  elements: dict
kept:
  description: The copies that were kept, each with a C(reason).
  returned: success
  type: list
  elements: dict
data:
  description:
    - Data that workloads left on this host when they moved away, or that an aborted move copied here. It stays until C(ringfleet delete-data) deletes it.
    - C(paths) maps the original path of each folder or file to its present one. To take the data back, rename it.
  returned: success
  type: list
  elements: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import argument_spec, run


def cleanup(module, client):
    """Return the module's result."""
    method = 'cleanup.check' if module.check_mode else 'cleanup.run'
    answer = client.call(method, name=module.params['name'] or '')
    return dict(answer, changed=bool(answer['removed']))


def main():
    module = AnsibleModule(argument_spec(name={'type': 'str'}), supports_check_mode=True)
    run(module, lambda client: cleanup(module, client))


if __name__ == '__main__':
    main()
