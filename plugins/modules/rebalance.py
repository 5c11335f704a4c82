#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: rebalance
short_description: Balance the load across the hosts of a fleet
version_added: 1.0.0
description:
  - Plans the moves that reduce the differences in load between the hosts most, and runs them one after the other. Use it to give load to hosts that are
    new or have returned.
  - Follows the limits of automatic moves. A move must gain at least 5 points, its target must stay under 70 %, and placement labels apply. Only start-first
    workloads and those with the label C(ringfleet.rebalance=true) move, and not if they moved recently. The highest load never rises.
  - Does nothing while the fleet is paused.
options:
  max_moves:
    description: Maximum number of moves, from 0 to 1000.
    type: int
    default: 5
  timeout:
    description:
      - Seconds to wait for each move. A move that takes longer continues, but no further one is started. The same applies after a move that ends
        unhealthy.
    type: int
    default: 900
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.durations
  - ringfleet.core.ringfleet.attributes
attributes:
  diff_mode:
    support: full
    details: Shows the current and the expected utilisation of every host.
  idempotent:
    support: full
    details: Nothing changes if the load is balanced or no move would gain enough.
"""

EXAMPLES = r"""
- name: Show the planned moves
  ringfleet.core.rebalance:
  check_mode: true
  register: plan

- name: Balance the load with a few moves each night
  ringfleet.core.rebalance:
    max_moves: 2
"""

RETURN = r"""
observer:
  description: The host that made the plan.
  returned: success or when a move failed
  type: str
  sample: h1
paused:
  description: Why the fleet is paused, or empty.
  returned: success or when a move failed
  type: str
moves:
  description: The moves in their order.
  returned: success or when a move failed
  type: list
  elements: dict
  contains:
    name:
      description: Name of the workload.
      type: str
    source:
      description: The host that it leaves.
      type: str
    target:
      description: The host to which it goes.
      type: str
    resource:
      description: The scarcest resource of the source, V(cpu) or V(memory).
      type: str
    gain:
      description: By how much the larger load of both hosts falls, from 0 to 1.
      type: float
    spread:
      description: Expected standard deviation of all loads after the move.
      type: float
    reason:
      description: The reason as text.
      type: str
    move:
      description: ID of the move, as in RV(ringfleet.core.move_info#module:moves); empty if it was not started.
      type: str
    outcome:
      description:
        - V(planned) if it was not started, V(done), V(unhealthy), V(open) if it did not end in time, or V(aborted) if it failed or was no longer worthwhile.
      type: str
    note:
      description: Why it did not succeed, or empty.
      type: str
stays:
  description: Workloads that cannot move, whatever the load.
  returned: success or when a move failed
  type: list
  elements: dict
  contains:
    name:
      description: Name of the workload.
      type: str
    reason:
      description: Why it cannot move.
      type: str
before:
  description: Current utilisation of the hosts, C(cpu) and C(memory) from 0 to 1. The load of a host is the larger of both.
  returned: success or when a move failed
  type: dict
after:
  description: Expected utilisation after all moves, even if some fail. For the real one see M(ringfleet.core.load_info).
  returned: success or when a move failed
  type: dict
spread_before:
  description: Current standard deviation of the loads.
  returned: success or when a move failed
  type: float
spread_after:
  description: Expected standard deviation of the loads after all moves.
  returned: success or when a move failed
  type: float
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import MoveRefused
from ..module_utils.rpc.client import argument_spec, asker, run
from ..module_utils.rpc.durations import with_durations

ENDED = ('done', 'unhealthy', 'aborted')


def rebalance(module, client):
    """Return the module's result."""
    params = module.params
    plan = client.call('rebalance.plan', max_moves=params['max_moves'])
    moves = [dict(each, move='', outcome='planned', note='') for each in plan['moves']]
    paused = bool(plan['paused'])
    result = dict(plan, moves=moves, changed=bool(moves) and not paused,
                  diff={'before': plan['before'], 'after': plan['before'] if paused else plan['after']})
    if module.check_mode or not result['changed']:
        return result
    for each in moves:
        each.update(_run_move(client, each, params['timeout']))
        if each['outcome'] in ('open', 'unhealthy'):
            # The next move may fail for the same reason, such as a registry or a target in trouble.
            break
    result['changed'] = any(each['outcome'] in ('done', 'unhealthy') for each in moves)
    failed = ['%(name)s to %(target)s is %(outcome)s (%(note)s)' % each for each in moves if each['outcome'] in ('unhealthy', 'open')]
    if failed:
        module.fail_json(msg='The rebalance stopped early: %s' % '; '.join(failed), **result)
    return result


def _run_move(client, planned, timeout):
    """Run one planned move and return its ``outcome``, ``note`` and, once started, its ID as ``move``."""
    try:
        request = client.call('rebalance.ask', by=asker(), **{key: planned[key] for key in ('name', 'target', 'resource', 'reason')})
    except MoveRefused as exc:
        return {'outcome': 'aborted', 'note': str(exc)}
    move = client.poll(lambda answer: answer['moves'][0]['outcome'] in ENDED, 'move.info', timeout_s=timeout, id=request['id'])['moves'][0]
    if move['outcome'] not in ENDED:
        return {'move': move['id'], 'outcome': 'open', 'note': 'still open after %d s; the move continues, see move_info' % timeout}
    note = {'done': '', 'unhealthy': move['target_note'], 'aborted': move['source_note']}[move['outcome']]
    return {'move': move['id'], 'outcome': move['outcome'], 'note': note}


def main():
    module = with_durations(AnsibleModule)(argument_spec(
        max_moves={'type': 'int', 'default': 5}, timeout={'type': 'int', 'default': 900}), supports_check_mode=True)
    run(module, lambda client: rebalance(module, client))


if __name__ == '__main__':
    main()
