#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: event_info
short_description: Show recent events of a fleet
version_added: 1.0.0
description:
  - Shows what happened to hosts and workloads, for example that a host joined or a workload moved.
  - Events about applications are kept for 30 days, and the others for two hours.
  - An event is a hint and can be missing. For the current state see M(ringfleet.core.host_info) and M(ringfleet.core.workload_info).
options:
  name:
    description: Show only the events about this application.
    type: str
    version_added: 2.4.0
  since:
    description: Show the events of the last seconds.
    type: int
    default: 3600
  kind:
    description: Show only events of this kind. V(lost) is the former name of V(down).
    type: str
    choices: [joined, adopted, released, moved, effective, down, away, back, expired, leaving, drained, left, restored, deployed, rolled_back, crashed,
              not_moved, lost]
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.durations
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Show the workloads that moved in the last ten minutes
  ringfleet.core.event_info:
    since: 600
    kind: moved
"""

RETURN = r"""
observer:
  description: The host that answered.
  returned: success
  type: str
  sample: h1
events:
  description: The events, oldest first.
  returned: success
  type: list
  elements: dict
  contains:
    id:
      description: ID of the event.
      type: str
    kind:
      description: What happened.
      type: str
    host:
      description: The host that sent the event.
      type: str
    name:
      description: The workload, or empty.
      type: str
    move:
      description: ID of the move, or empty.
      type: str
    detail:
      description: Details as text.
      type: str
    sent_at:
      description: Time of the event, by the sender's clock.
      type: str
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.model import EVENT_KINDS
from ..module_utils.rpc.client import argument_spec, run
from ..module_utils.rpc.durations import with_durations

# {former name of a kind: its name}
FORMER_KINDS = {'lost': 'down'}


def main():
    module = with_durations(AnsibleModule)(argument_spec(
        name={'type': 'str'},
        since={'type': 'int', 'default': 3600},
        kind={'type': 'str', 'choices': [*EVENT_KINDS, *FORMER_KINDS]}),
        supports_check_mode=True)
    run(module, lambda client: dict(client.call('event.info', since_s=module.params['since'], name=module.params['name'] or '',
                                                kind=FORMER_KINDS.get(module.params['kind'], module.params['kind'] or '')), changed=False))


if __name__ == '__main__':
    main()
