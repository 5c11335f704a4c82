#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: join
short_description: Make this host a full member of its fleet
version_added: 1.0.0
description:
  - Waits until the watcher of this host answers and the fleet knows the host. A host that was drained or has left becomes a full member again.
  - Warns of each published port of the fleet that this host does not answer because one of its programs or containers uses it.
  - Part of the playbook ringfleet.core.join, which also installs and starts the watcher and the ring node.
options:
  host:
    description: Name of this host.
    type: str
    required: true
  timeout:
    description: Seconds to wait.
    type: int
    default: 90
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.durations
  - ringfleet.core.ringfleet.attributes
attributes:
  diff_mode:
    support: none
"""

EXAMPLES = r"""
- name: Become a full member again
  ringfleet.core.join:
    host: h3
"""

RETURN = r"""
state:
  description: State of the host.
  returned: success
  type: str
  sample: normal
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import StateRefused, WatcherUnavailable
from ..module_utils.rpc.client import argument_spec, asker, run
from ..module_utils.rpc.durations import with_durations

# Seconds to wait until the watcher knows which ports are in use on its host.
_PORTS_S = 10


def join(module, client):
    """Return the module's result."""
    name, timeout = module.params['host'], module.params['timeout']

    def is_seen(answer):
        return any(each['host'] == name and each['heartbeat']['age_s'] is not None and each['gossip']['age_s'] is not None for each in answer['hosts'])

    if module.check_mode:
        try:
            answer = client.call('host.join', by=asker(), check=True)
        except WatcherUnavailable:
            answer = {'changed': True, 'state': 'normal'}
        return {'changed': answer['changed'], 'state': answer['state']}
    joined = client.poll(lambda answer: answer['state'], 'host.join', timeout_s=timeout, by=asker())
    seen = client.poll(is_seen, 'host.info', timeout_s=timeout)
    if not joined['state'] or not is_seen(seen):
        raise StateRefused('The fleet does not know host %s after %d s' % (name, timeout), 'Run "ringfleet status" on it to find the cause.')
    ports = client.poll(lambda answer: answer['complete'], 'port.info', timeout_s=min(timeout, _PORTS_S))['ports']
    taken = ['Port %(port)s of application %(name)s on %(host)s does not answer here: %(problem)s.' % each for each in ports if each['problem']]
    return {'changed': joined['changed'], 'state': joined['state'], **({'warnings': taken} if taken else {})}


def main():
    module = with_durations(AnsibleModule)(argument_spec(host={'type': 'str', 'required': True}, timeout={'type': 'int', 'default': 90}),
                                           supports_check_mode=True)
    run(module, lambda client: join(module, client))


if __name__ == '__main__':
    main()
