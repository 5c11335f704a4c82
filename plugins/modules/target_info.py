#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: target_info
short_description: Show the best host for a workload
version_added: 1.0.0
description:
  - Calculates the placement score A = (C * alpha + M * beta) / (T * tau) of every host for a workload. M(ringfleet.core.migrate) with
    C(host=best) chooses the same target.
  - Also accepts the name of a workload that does not exist yet, so that a play can create it on the best host with C(delegate_to).
options:
  name:
    description: Name of a Compose project or of a single container, managed or new.
    type: str
    required: true
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Find the best host for a workload
  ringfleet.core.target_info:
    name: web
  register: best

- name: Create a new workload on the best host
  community.docker.docker_container:
    name: fresh
    image: nginx
    labels:
      ringfleet.managed: "true"
  delegate_to: "{{ best.target }}"
"""

RETURN = r"""
observer:
  description: The host that answered.
  returned: success
  type: str
  sample: h1
name:
  description: Name of the workload.
  returned: success
  type: str
source:
  description: The host on which it runs, or empty.
  returned: success
  type: str
target:
  description: The best host; empty if no host can take the workload.
  returned: success
  type: str
reason:
  description: The reason as text.
  returned: success
  type: str
candidates:
  description: All hosts, best first.
  returned: success
  type: list
  elements: dict
  contains:
    host:
      description: Name of the candidate.
      type: str
    C:
      description: Its free CPU relative to the candidate with the most.
      type: float
    M:
      description: Its available memory relative to the candidate with the most.
      type: float
    T:
      description: Smoothed route time from the source in milliseconds, at least 1.
      type: float
    A:
      description: The placement score; 0 for excluded hosts.
      type: float
    leaning:
      description: Number of preferred minus avoided placement labels that match. It counts before A.
      type: int
    workloads:
      description: Number of workloads that the host has or will have soon. Of hosts with nearly the same score, the one with the fewest is chosen.
      type: int
    excluded:
      description: Why the host cannot be chosen; empty if it can.
      type: list
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import argument_spec, run


def main():
    module = AnsibleModule(argument_spec(name={'type': 'str', 'required': True}), supports_check_mode=True)
    run(module, lambda client: dict(client.call('target.info', name=module.params['name']), changed=False))


if __name__ == '__main__':
    main()
