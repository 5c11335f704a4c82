#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: restore
short_description: Take an application back to a restore point
version_added: 1.9.0
description:
  - Replaces the version and the data of an application by those of a point. Its present data is
    put aside and becomes a point. If the restored application is not healthy, the former one runs
    again, and the task fails.
  - With O(copy), O(into) or O(trial), the application stays as it is, and the point is restored on
    the host of the task.
  - Run the task on one member only.
options:
  name:
    description: The application.
    type: str
    required: true
  to:
    description:
      - The id of a point, V(latest), or a time in the past such as V(2 hours ago).
      - Unless the host is on UTC, a time must end with V(UTC), an offset, or V(local) for its zone.
    type: str
    required: true
  exact:
    description:
      - Replay the streamed log of its PostgreSQL up to the time in O(to), or to its end with
        V(latest). Other data is that of the last point before.
      - Needs the label C(ringfleet.standby.wal). Does not work with O(into) or O(trial).
    type: bool
    default: false
    version_added: 1.15.0
  copy:
    description: Start the point under this name, cut off from everything.
    type: str
  expires:
    description: With O(copy), remove it after this time, such as V(2d).
    type: str
    version_added: 2.4.0
  open:
    description:
      - With O(copy), a service and its port, such as V(web:80). A free port of the host's loopback
        address leads there, and RV(msg) names it.
    type: str
    version_added: 2.4.0
  only:
    description: Take back only the data of these services, and keep the version.
    type: list
    elements: str
    default: []
    version_added: 2.4.0
  force:
    description: With O(only), also data that is shared, or from before the present version.
    type: bool
    default: false
    version_added: 2.4.0
  into:
    description: Only write the files of the point into this new folder.
    type: path
  trial:
    description: Start the point cut off, wait until it is healthy, and remove it.
    type: bool
    default: false
  if_absent:
    description: Do nothing if a host of the fleet has the application.
    type: bool
    default: false
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.attributes
attributes:
  idempotent:
    support: partial
    details: Only with O(if_absent).
"""

EXAMPLES = r"""
- name: Take the shop back
  ringfleet.core.restore:
    name: shop
    to: 2 hours ago
  run_once: true

- name: Take its database back to the second before a mistake
  ringfleet.core.restore:
    name: shop
    to: "14:03:27 UTC"
    exact: true
  run_once: true

- name: Open the shop of yesterday beside it
  ringfleet.core.restore:
    name: shop
    to: yesterday local
    copy: shop-then
"""

RETURN = r"""
point:
  description: The restore point, as M(ringfleet.core.history_info) shows it.
  returned: success, unless nothing had to be done
  type: dict
host:
  description: The host that carries it out.
  returned: success, unless nothing had to be done
  type: str
msg:
  description: What was done, or would be.
  returned: always
  type: str
"""

from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import ConfigError
from ..module_utils.notation import duration_s, no_duration
from ..module_utils.rpc import history
from ..module_utils.rpc.client import Client, argument_spec, run


def restore(module: AnsibleModule, client: Client) -> dict[str, Any]:
    """Return the module's result."""
    params, name = module.params, module.params['name']
    if params['if_absent'] and any(each['exists']
                                   for each in history.info(client, name)['applications']):
        return {'changed': False, 'msg': 'The fleet has %s.' % name}
    options = {'copy': params['copy'] or '', 'folder': params['into'] or '',
               'is_trial': params['trial']}
    in_place = not any(options.values())
    if params['copy']:
        for_s = duration_s(params['expires'] or '0s')
        if for_s is None:
            raise ConfigError(no_duration(params['expires']))
        options.update(for_s=for_s, way_in=params['open'] or '')
    part = {'only': params['only'], 'insists': params['force']} if params['only'] else {}
    found = history.plan(client, name, module.check_mode, to=params['to'], in_place=in_place,
                         exact=params['exact'], **part)
    result = history.for_module(client, found, module.check_mode, in_place, **options)
    return dict(result, changed=not params['trial'])


def main() -> None:
    flag = {'type': 'bool', 'default': False}
    module = AnsibleModule(
        argument_spec(name={'type': 'str', 'required': True}, to={'type': 'str', 'required': True},
                      copy={'type': 'str'}, into={'type': 'path'}, trial=flag, if_absent=flag,
                      exact=flag, expires={'type': 'str'}, open={'type': 'str'}, force=flag,
                      only={'type': 'list', 'elements': 'str', 'default': []}),
        supports_check_mode=True, mutually_exclusive=[('copy', 'into')],
        required_by={'expires': 'copy', 'open': 'copy'})
    run(module, lambda client: restore(module, client))


if __name__ == '__main__':
    main()
