#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: upgrade_step
short_description: Run a step of an upgrade
version_added: 2.0.0
description:
  - Works with the watchers of all released versions. Each step can be repeated.
options:
  step:
    description:
      - V(settle) undoes a switch that has not ended, and waits for the watcher and the ring node.
      - V(pause) waits for open work, and pauses the fleet. V(resume) ends that pause.
      - V(back) takes this host back to the program that it ran before the switch.
      - V(streams) waits until the logs of this host have reached its backup hosts.
    type: str
    required: true
    choices: [settle, pause, resume, back, streams]
  standing_by:
    description: Hosts for whose work V(pause) does not wait.
    type: list
    elements: str
    default: []
  timeout:
    description: Seconds for which V(pause) and V(streams) wait.
    type: int
    default: 900
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.durations
  - ringfleet.core.ringfleet.attributes
attributes:
  diff_mode:
    support: none
notes:
  - Private to the playbook ringfleet.core.upgrade. Its options can change in any release.
"""

EXAMPLES = r"""
- name: Wait until the logs of databases have caught up
  ringfleet.core.upgrade_step:
    step: streams
"""

RETURN = r"""#"""

import os
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.host_state import way_back
from ..module_utils.host_state.host import Host
from ..module_utils.migrations import steps
from ..module_utils.rpc.client import Client, argument_spec, asker, run
from ..module_utils.rpc.durations import with_durations

STEPS = ['settle', 'pause', 'resume', 'back', 'streams']
# Only members have it.
_SETTINGS = '/etc/ringfleet/watcher.json'


def act(module: Any, client: Client) -> bool:
    """Run the step. Returns whether it has changed anything."""
    step, timeout, host = module.params['step'], module.params['timeout'], Host(module.check_mode)
    if step == 'pause':
        return module.check_mode or steps.pause(
            client, asker(), module.params['standing_by'], timeout)
    if step == 'resume':
        return steps.resume(client, module.check_mode)
    if step == 'streams':
        steps.catch_up(client, timeout)
    elif os.path.exists(_SETTINGS):
        way_back.take_back(host, only_if_interrupted=step == 'settle')
        if step == 'settle':
            steps.settle(client)
    return bool(host.changes)


def main() -> None:
    module = with_durations(AnsibleModule)(argument_spec(
        step={'type': 'str', 'required': True, 'choices': STEPS},
        standing_by={'type': 'list', 'elements': 'str', 'default': []},
        timeout={'type': 'int', 'default': 900}), supports_check_mode=True)
    run(module, lambda client: {'changed': act(module, client)})


if __name__ == '__main__':
    main()
