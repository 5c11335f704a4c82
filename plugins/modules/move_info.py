#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: move_info
short_description: Show moves of workloads step by step
version_added: 1.0.0
description:
  - Shows the moves with all steps of the source and the target. Moves are kept for 30 days.
options:
  id:
    description: Show only this move.
    type: str
  name:
    description: Show only moves of this Compose project or single container.
    type: str
  open:
    description: Show only moves that have not ended.
    type: bool
    default: false
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Show the moves in progress
  ringfleet.core.move_info:
    open: true

- name: Show where a workload has been
  ringfleet.core.move_info:
    name: web
"""

RETURN = r"""
observer:
  description: The host that answered.
  returned: success
  type: str
  sample: h1
moves:
  description: The moves, newest first.
  returned: success
  type: list
  elements: dict
  contains:
    id:
      description: ID of the move.
      type: str
    name:
      description: Name of the workload.
      type: str
    source:
      description: The host that it leaves.
      type: str
    target:
      description: The host to which it goes.
      type: str
    trigger:
      description: Why the move was started, as in RV(ringfleet.core.decision_info#module:decisions).
      type: str
    by:
      description: Who requested the move.
      type: str
    mode:
      description: V(start-first), V(stop-first) or V(failover); empty until the move is planned.
      type: str
    changed_files:
      description:
        - Files that were added, changed or deleted inside its containers before the move, which the move does not copy. If there are more than 100, the last
          entry is the number of the others.
        - Empty for a failover, because the files of a host that is down cannot be read.
      type: list
      elements: str
    outcome:
      description:
        - V(open), V(committed) if the target is the owner but the move has not finished, V(done), V(unhealthy) if the workload runs on the target but is not
          healthy, V(aborted), or V(abandoned) if the host that requested the move went down before the move started.
      type: str
    source_step:
      description: Last step of the source.
      type: str
    source_note:
      description: Note of the source, such as the reason of an abort.
      type: str
    target_step:
      description: Last step of the target.
      type: str
    target_note:
      description: Note of the target.
      type: str
    next:
      description: ID of the move to the next best host, if the target of this one declined. Otherwise empty.
      type: str
    waits_for:
      description: What the move waits for, if the answering host is its source or target.
      type: str
    stopped:
      description: Whether all its containers stay stopped on the target.
      type: bool
      version_added: 1.13.0
    stuck_s:
      description:
        - Seconds without progress, if more than three minutes or, during the transfer of an image, more than its time limit. Otherwise 0.
      type: int
    steps:
      description: All steps with their time, by the clock of the host that took the step.
      type: list
      elements: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import argument_spec, run


def main():
    module = AnsibleModule(argument_spec(id={'type': 'str'}, name={'type': 'str'},
                                         open={'type': 'bool', 'default': False}), supports_check_mode=True)
    run(module, lambda client: dict(client.call(
        'move.info', id=module.params['id'] or '', name=module.params['name'] or '', open=module.params['open']),
        changed=False))


if __name__ == '__main__':
    main()
