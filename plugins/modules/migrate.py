#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: migrate
short_description: Move a Compose project or a container to another host of its fleet
version_added: 1.0.0
description:
  - Asks the owner of the workload to move it, and waits until the move has ended. Runs on any member.
  - A workload with the label C(ringfleet.mode=start-first) starts on the target before it stops on the source. All others stop first.
  - A Compose project moves as a whole, with its networks, configuration files and data. The data is copied while the project runs, and again after it
    has stopped. RV(move) shows the progress. The old host keeps its copy until you delete it.
  - A workload that cannot be recreated identically on another host stays untouched, and the module fails with the reason.
  - A start-first workload starts anew on its target, without the files that were changed inside its containers; RV(changed_files) lists them.
options:
  name:
    description: Name of a Compose project or of a single container.
    type: str
    required: true
  host:
    description:
      - Name of the target host.
      - V(best) stands for the other host with the best placement score, see M(ringfleet.core.target_info), or for the next best if that one declines.
        Every run then moves the workload again.
    type: str
    default: best
  wait:
    description: Wait until the move has ended. With V(false) the module returns as soon as the move is requested.
    type: bool
    default: true
  timeout:
    description: Seconds to wait. If the move takes longer, the module fails and the move continues.
    type: int
    default: 300
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.durations
  - ringfleet.core.ringfleet.attributes
attributes:
  idempotent:
    support: partial
    details: With O(host=best), every run moves the workload.
"""

EXAMPLES = r"""
- name: Move a workload
  ringfleet.core.migrate:
    name: web
    host: h2

- name: Show the best target, the effect on both hosts, and the files that a move would lose
  ringfleet.core.migrate:
    name: web
  check_mode: true
  register: plan

- name: Move a workload to the best host
  ringfleet.core.migrate:
    name: web
    host: best
"""

RETURN = r"""
name:
  description: Name of the workload.
  returned: success
  type: str
source:
  description: The host that it leaves.
  returned: success
  type: str
target:
  description: The requested or chosen host.
  returned: success
  type: str
reason:
  description: The result of the placement as text.
  returned: success
  type: str
candidates:
  description: All candidates, as in RV(ringfleet.core.target_info#module:candidates).
  returned: success
  type: list
  elements: dict
predicted:
  description: Expected utilisation of both hosts after the move, C(cpu) and C(memory) from 0 to 1.
  returned: success
  type: dict
downtime_s:
  description:
    - Expected seconds for copying the last changes while the workload is down, as measured in its last standby copy. Its stop and start come on top.
  returned: if there are recent standby copies of a running workload
  type: int
  version_added: 2.2.0
changed_files:
  description:
    - Files that were added, changed or deleted inside its containers, which the move does not copy. If there are more than 100, the last entry is the
      number of the others.
    - Before the move only the workload's owner knows them. On other hosts this is null in check mode and with O(wait=false).
  returned: success
  type: list
  elements: str
  sample: [/app/uploads/logo.png]
move:
  description: The move, as in RV(ringfleet.core.move_info#module:moves); null in check mode and if the workload was already on the host.
  returned: success or when the move failed
  type: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc import operations
from ..module_utils.rpc.client import argument_spec, asker, run
from ..module_utils.rpc.durations import with_durations
from ..module_utils.rpc.operation_record import outcome_of


def migrate(module, client):
    """Return the module's result. :raises MoveRefused: if the move is refused or does not end in time."""
    params = module.params
    if not params['host']:
        module.fail_json(msg='The option host is empty. Name a host, or "best" for the best one.')
    target = '' if params['host'] == 'best' else params['host']
    check = client.call('move.check', name=params['name'], target=target)
    result = {'changed': check['moves'], 'name': check['name'], 'source': check['source'], 'target': check['target'],
              'reason': check['reason'], 'candidates': check['candidates'], 'predicted': check['predicted'],
              'changed_files': check['changed_files'], 'move': None, 'diff': {'before': {'owner': check['source']}, 'after': {'owner': check['target']}}}
    if check['downtime_s'] is not None:
        result['downtime_s'] = check['downtime_s']
    if module.check_mode or not check['moves']:
        return result
    if not params['wait']:
        request = client.call('move.ask', name=params['name'], target=target, by=asker())
        return dict(result, move=client.call('move.info', id=request['id'])['moves'][0])
    move = operations.move(client, params['name'], target, asker(), params['timeout'])
    if move['outcome'] != 'done':
        module.fail_json(msg=outcome_of(move), move=move, changed=move['outcome'] == 'unhealthy')
    return dict(result, move=move, target=move['target'], changed_files=move['changed_files'])


def main():
    module = with_durations(AnsibleModule)(argument_spec(
        name={'type': 'str', 'required': True}, host={'type': 'str', 'default': 'best'},
        wait={'type': 'bool', 'default': True}, timeout={'type': 'int', 'default': 300}), supports_check_mode=True)
    run(module, lambda client: migrate(module, client))


if __name__ == '__main__':
    main()
