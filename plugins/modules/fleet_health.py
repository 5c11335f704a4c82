#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: fleet_health
short_description: Wait until a fleet is healthy
version_added: 1.0.0
description:
  - Waits until every member is in state C(normal), is alive and has a running ring node, none is in maintenance, and one more host may fail.
  - Use it before and after maintenance of a host. Fails with the problems if the fleet is not healthy in time.
options:
  timeout:
    description: Seconds to wait.
    type: int
    default: 0
  host:
    description: The host that is about to restart. Its own maintenance is no problem.
    type: str
    default: ''
  replicas:
    description: Also wait for so many healthy replicas of these applications, or for all that an application should have if those are fewer.
    type: list
    elements: dict
    default: []
    version_added: 1.4.0
    suboptions:
      name:
        description: The application.
        type: str
        required: true
      healthy:
        description: The number of replicas.
        type: int
        required: true
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.durations
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Do not continue unless the fleet is healthy
  ringfleet.core.fleet_health:
    timeout: 60
"""

RETURN = r"""
hosts:
  description: Names of the members.
  returned: success
  type: list
  elements: str
  sample: [h1, h2, h3]
"""

import time

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import StateRefused, StoreUnavailable, WatcherUnavailable
from ..module_utils.rpc.client import argument_spec, run
from ..module_utils.rpc.durations import with_durations

POLL_S = 0.5


def problems(hosts, fleet, host=''):
    """Texts about everything that is not healthy.

    :param hosts: the answer of host.info. :param fleet: the answer of fleet.info. :param host: the host that is about to restart.
    """
    members = [each for each in hosts['hosts'] if each['state'] != 'left']
    found = ['%s is in state %s' % (each['host'], each['state'] or 'unknown') for each in members if each['state'] != 'normal']
    found += ['%s is not alive' % each['host'] for each in members if each['liveness']['status'] != 'alive']
    found += ['%s has no running ring node' % each['host'] for each in members if each['gossip']['status'] != 'NORMAL']
    # Such a host may be about to shut down, and still be alive.
    found += ['%s is in maintenance' % each['host'] for each in members if each['maintenance_s'] and each['host'] != host]
    if hosts['detector_suspended']:
        found.append('failure detection is suspended: %s' % hosts['detector_suspended'])
    tolerance = fleet['failover']['tolerance']
    return found or ([] if tolerance['hosts'] else ['no other host may fail: %s' % '; '.join(tolerance['reasons'])])


def missing_replicas(client, wanted):
    """Texts about the applications with too few healthy replicas. :param wanted: the option ``replicas``."""
    for each in wanted:
        found = client.call('replicas.info', name=each['name'])
        # After a drain, the replica of the returning host may not be placed yet.
        most = int(found['wanted']) if found['replicas'] and found['wanted'] != 'all' else len(found['replicas'])
        if found['healthy'] < min(each['healthy'], most):
            yield '%(name)s: %(message)s' % found


def wait(client, timeout, host='', replicas=()):
    """Return the module's result once the fleet is healthy. :raises StateRefused: it is not healthy in time."""
    deadline = time.monotonic() + timeout
    while True:
        try:
            fleet = client.call('fleet.info')
            found = problems(client.call('host.info'), fleet, host) or list(missing_replicas(client, replicas))
        except (WatcherUnavailable, StoreUnavailable) as exc:
            found = [str(exc)]
        if not found:
            return {'changed': False, 'hosts': fleet['hosts']}
        if time.monotonic() >= deadline:
            raise StateRefused('The fleet is not healthy after %d s: %s' % (timeout, '; '.join(found)), 'Run "ringfleet status" on a member for details.')
        time.sleep(POLL_S)


def main():
    replicas = {'type': 'list', 'elements': 'dict', 'default': [],
                'options': {'name': {'type': 'str', 'required': True}, 'healthy': {'type': 'int', 'required': True}}}
    module = with_durations(AnsibleModule)(argument_spec(timeout={'type': 'int', 'default': 0}, host={'type': 'str', 'default': ''}, replicas=replicas),
                                           supports_check_mode=True)
    run(module, lambda client: wait(client, module.params['timeout'], module.params['host'], module.params['replicas']))


if __name__ == '__main__':
    main()
