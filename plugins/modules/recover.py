#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: recover
short_description: Bring back the applications that no host has
version_added: 1.12.0
description:
  - Restores each application that has restore points and that no host of the fleet has, on a host
    that can run it. It replaces no application.
  - The task fails at its end if an application is V(failed), V(unhealthy) or V(in doubt), which
    means that it runs without its former data.
  - Run the task on one member only.
options:
  names:
    description: The applications. By default, all that nobody had removed.
    type: list
    elements: str
    default: []
  to:
    description: V(latest) or a time, as for M(ringfleet.core.restore).
    type: str
    default: latest
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.attributes
attributes:
  check_mode:
    support: full
    details: Each host is chosen without the other applications that would come back.
  diff_mode:
    support: none
"""

EXAMPLES = r"""
- name: Bring back the shop and the wiki
  ringfleet.core.recover:
    names: [shop, wiki]
  run_once: true
"""

RETURN = r"""
applications:
  description: Each application that has points or was named.
  returned: if there are restore points
  type: list
  elements: dict
  contains:
    name:
      description: Its name.
      type: str
    outcome:
      description: V(restored), V(present), V(left out), V(unhealthy), V(in doubt) or V(failed).
      type: str
    reason:
      description: What was done, or why not.
      type: str
    host:
      description: The chosen host, or an empty text.
      type: str
    point:
      description: The id of the chosen point, or an empty text.
      type: str
lines:
  description: The same for people, and the hosts whose points are unknown.
  returned: if there are restore points
  type: list
  elements: str
"""

from dataclasses import asdict
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import HistoryError
from ..module_utils.rpc.client import Client, argument_spec, run
from ..module_utils.rpc.recovery import BAD, RESTORED, UNHEALTHY, Recovery, survey


def recover(module: AnsibleModule, client: Client) -> dict[str, Any]:
    """Return the module's result."""
    found = survey(client)
    unknown = ['The points on %s are unknown: %s.' % each
               for each in sorted(found['silent'].items())]
    if not found['applications']:
        raise HistoryError('No restore points were found', ' '.join([
            'Use the former ringfleet_secret, ringfleet_ring and ringfleet_offsite, and run the '
            'playbook join first.', *unknown]))
    results = Recovery(client, module.params['to'], module.check_mode).run(
        found['applications'], {each.strip() for each in module.params['names']} - {''})
    result = {'changed': any(each.outcome in (RESTORED, UNHEALTHY) for each in results),
              'applications': [asdict(each) for each in results],
              'lines': [*map(str, results), *unknown]}
    bad = [str(each) for each in results if each.outcome in BAD]
    if found.get('is_offsite_unread'):
        bad += ['No host has read the repository outside, so applications may be missing or lack '
                'their data. Check ringfleet_offsite, and run join and recover again.', *unknown]
    if bad:
        # After a failure, a play may show nothing but this message.
        others = [str(each) for each in results if each.outcome not in BAD]
        module.fail_json(msg='\n'.join([*bad, *others]), **result)
    return result


def main() -> None:
    module = AnsibleModule(
        argument_spec(names={'type': 'list', 'elements': 'str', 'default': []},
                      to={'type': 'str', 'default': 'latest'}), supports_check_mode=True)
    run(module, lambda client: recover(module, client))


if __name__ == '__main__':
    main()
