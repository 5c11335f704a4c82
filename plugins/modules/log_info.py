#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: log_info
short_description: Show the log of an application
version_added: 2.4.0
description:
  - Returns what C(ringfleet logs) shows. That includes what earlier hosts and replaced containers
    still have.
  - It does not fail if a host cannot be asked. Check RV(unread).
  - The lines become part of the output of Ansible, with any secret that the application has logged.
options:
  name:
    description: The application.
    type: str
    required: true
  services:
    description: Only these services. By default, all.
    type: list
    elements: str
    default: []
  since:
    description: Only lines from this time on, such as V(2h) or V(yesterday 14:00 UTC).
    type: str
  until:
    description: Only lines up to this time.
    type: str
  lines:
    description: The number of last lines, at most 10000. By default 100, or 10000 with O(since).
    type: int
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Get what the database has logged in the last two hours
  ringfleet.core.log_info:
    name: shop
    services: [db]
    since: 2h
  register: log
"""

RETURN = r"""
lines:
  description: The lines, oldest first. Each begins with its time in UTC.
  returned: success
  type: list
  elements: str
unread:
  description: The hosts and containers that could not be read, each with the reason.
  returned: success
  type: dict
has_more:
  description: Whether older lines were left out.
  returned: success
  type: bool
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import Client, argument_spec, run
from ..module_utils.rpc.history import patient


def log(client: Client, options: dict[str, Any]) -> dict[str, object]:
    """The result of the module."""
    found = patient(client).call(
        'workload.logs', name=options['name'], services=options['services'],
        lines=options['lines'] or 0, since=options['since'] or '', until=options['until'] or '')
    return {'changed': False, 'lines': found['text'].split('\n')[:-1], 'unread': found['unread'],
            'has_more': found['has_more']}


def main() -> None:
    module = AnsibleModule(argument_spec(
        name={'type': 'str', 'required': True},
        services={'type': 'list', 'elements': 'str', 'default': []},
        since={'type': 'str'}, until={'type': 'str'}, lines={'type': 'int'}),
        supports_check_mode=True)
    run(module, lambda client: log(client, module.params))


if __name__ == '__main__':
    main()
