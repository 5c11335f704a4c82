#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: maintenance
short_description: Start or end the maintenance of a host
version_added: 1.9.0
description:
  - During its maintenance, a host may be down without a failover.
  - It ends at its deadline, and with the next start of the host's watcher.
  - Run the task on that host.
options:
  state:
    description: V(away) starts the maintenance, and V(back) ends it.
    type: str
    choices: [away, back]
    default: away
  duration:
    description:
      - Seconds for which it lasts, at most a day.
      - Nothing changes if nine tenths of that are left of an earlier one.
    type: int
    default: 600
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.attributes
"""

EXAMPLES = r"""
- name: Announce half an hour of maintenance
  ringfleet.core.maintenance:
    duration: 1800
"""

RETURN = r"""
left_s:
  description: The seconds that are left of the maintenance.
  returned: success
  type: int
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import ConfigError
from ..module_utils.rpc.client import Client, argument_spec, run

_STILL_GOOD = 0.9
_LONGEST_S = 86400


def ensure(module: AnsibleModule, client: Client) -> dict[str, Any]:
    """Return the module's result."""
    is_away, duration_s = module.params['state'] == 'away', module.params['duration']
    if not 0 < duration_s <= _LONGEST_S:
        raise ConfigError('Maintenance cannot last %d s' % duration_s,
                          'Choose at least 1 s and at most %d s.' % _LONGEST_S)
    found = client.call('host.info')
    before_s = next((each['maintenance_s'] for each in found['hosts']
                     if each['host'] == found['observer']), 0)
    changed = before_s < _STILL_GOOD * duration_s if is_away else before_s > 0
    if changed and not module.check_mode and is_away:
        client.call('maintenance.start', for_s=duration_s)
    elif changed and not module.check_mode:
        client.call('maintenance.end')
    left_s = duration_s * is_away if changed else before_s
    return {'changed': changed, 'left_s': left_s,
            'diff': {'before': {'left_s': before_s}, 'after': {'left_s': left_s}}}


def main() -> None:
    module = AnsibleModule(
        argument_spec(state={'type': 'str', 'choices': ['away', 'back'], 'default': 'away'},
                      duration={'type': 'int', 'default': 600}), supports_check_mode=True)
    run(module, lambda client: ensure(module, client))


if __name__ == '__main__':
    main()
