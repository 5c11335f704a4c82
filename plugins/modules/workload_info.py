#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: workload_info
short_description: Show the managed workloads of a fleet
version_added: 1.0.0
description:
  - Shows the owner and state of each managed workload, and whether it can move. A workload is a Compose project or a single container.
  - For workloads on the host that answers it also shows the request with which they would be recreated. Values of environment variables, and
    of labels that are not ringfleet's, are masked because they may be secret. So are commands, health checks and options of drivers.
options:
  name:
    description: Show only this Compose project or single container.
    type: str
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Show all managed workloads
  ringfleet.core.workload_info:
  register: fleet

- name: Show where a workload runs
  ringfleet.core.workload_info:
    name: web
  register: web
"""

RETURN = r"""
observer:
  description: The host that answered.
  returned: success
  type: str
  sample: h1
workloads:
  description: The workloads, sorted by name.
  returned: success
  type: list
  elements: dict
  contains:
    name:
      description: Name of the workload.
      type: str
    owner:
      description: The host that runs it; empty after its release.
      type: str
    epoch:
      description: Increases each time the workload gets a new owner.
      type: int
    instance:
      description: Docker's ID of the container on its owner; of a Compose project, that of its first container.
      type: str
    image:
      description: The image from which it was created.
      type: str
    desired_state:
      description: V(running) or V(stopped), as set by its user, or V(released) by M(ringfleet.core.workload).
      type: str
    state:
      description:
        - What it does now. V(running), V(starting), V(finished) or V(moving) if all is well; V(stopped) or V(released) if a person wanted that.
        - V(restarting), V(exited), V(unhealthy), V(paused), V(created) or V(missing) if it should run and does not, or V(unknown) if its host
          or Docker is silent.
      type: str
    shown_state:
      description: The state that C(ringfleet ps) shows. If its host has failed, that is V(down) or V(failing over).
      type: str
      version_added: 2.4.0
    is_up:
      description: Whether it is known to run, and no health check fails or has yet to pass.
      type: bool
      version_added: 2.4.0
    tone:
      description: Its colour on the page, V(good), V(busy), V(idle), V(warn) or V(bad).
      type: str
      version_added: 2.4.0
    text:
      description: Its state in words, which follow its name.
      type: str
      version_added: 2.4.0
    has_data:
      description: Whether its host has reported data for it.
      type: bool
      version_added: 2.4.0
    stopped:
      description: Names of its containers that their user stopped while others run, or that stay down by their restart policy.
      type: list
      elements: str
    failed:
      description: Names of its containers that stay down because they have failed.
      type: list
      elements: str
      version_added: 1.17.0
    finished:
      description: Names of its containers that have ended by themselves, and that no policy restarts.
      type: list
      elements: str
      version_added: 2.0.0
    revision:
      description: Rises with each deployment, rollback and restore.
      type: int
      version_added: 2.0.0
    data_since:
      description: The oldest revision whose standby copies a failover may start.
      type: int
      version_added: 2.0.0
    change:
      description: What is replacing its containers, or an empty string.
      type: str
      version_added: 2.0.0
    ports:
      description: Published ports that answer on every host, such as C(80/tcp).
      type: list
      elements: str
    move:
      description: ID of the open move, or empty. C(replace-...) while the workload waits for the copy that it replaces on another host to stop.
      type: str
    move_to:
      description: Target host of the open move, or empty.
      type: str
    previous:
      description: The previous owner. For a released workload, the host on which it keeps running.
      type: str
    moved_at:
      description: Time of the last move; empty if it never moved.
      type: str
    moved_for:
      description: Trigger of the last move, C(asked), C(contention), C(anomaly), C(rebalance), C(drain) or C(down). Empty after its user redeployed it.
      type: str
    automatic_moves:
      description: Number of consecutive moves that the fleet started itself. Each one doubles the cooldown before the next.
      type: int
    exclusive:
      description: Whether it runs only while its owner holds a lease, so that two copies never run at once.
      type: bool
    priority:
      description: Workloads with a higher number are restarted first when their host is down.
      type: int
    locked_by:
      description: Who locked the workload (M(ringfleet.core.workload_lock)), or empty.
      type: str
    locked_for:
      description: Reason of the lock.
      type: str
    locked_until:
      description: End of the lock.
      type: str
    lock_s:
      description: Remaining seconds of the lock; 0 without one.
      type: int
    spec_hash:
      description: Hash of its creation request, which the fleet stores encrypted.
      type: str
    local_status:
      description:
        - Status of the workload with this name on the answering host, such as V(ours), V(duplicate), V(leftover copy) or V(released). Empty without one.
      type: str
    missing:
      description: Whether the answering host owns the workload but does not have it.
      type: bool
    removed:
      description: Whether it is missing because a user has just removed it.
      type: bool
      version_added: 1.7.0
    not_reporting:
      description:
        - Empty while the owner reports. Otherwise its status, such as V(down) or V(watcher down); it is then unknown whether the workload runs.
      type: str
    pinned:
      description: Why it cannot move; empty if it can.
      type: list
      elements: str
    refused:
      description: The hosts that could not start it now if its host failed, each with the reasons.
      type: dict
    devices:
      description: The devices that it needs, each with the names of the hosts that have it. Null without O(name).
      type: dict
    changed_files:
      description:
        - Files that were added, changed or deleted inside its containers, which a move would not copy. If there are more than 100, the last entry is
          the number of the others.
        - Null without O(name), and if the answering host is not the owner.
      type: list
      elements: str
    prefetched_on:
      description: Backup hosts of its owner that already have the image, so that a failover needs neither the owner nor a registry.
      type: list
      elements: str
    requests:
      description: The masked creation requests of its containers; null if the workload is not on the answering host.
      type: list
      elements: dict
replicas:
  description: Each application with replicas, with what M(ringfleet.core.scale) returns. RV(workloads) has each replica, named like V(shop@h2).
  returned: if there are such applications
  type: dict
problems:
  description: Workloads of the answering host that need attention, with the reason. For example, a label is invalid or unknown, another host has a
    container of the same name, or Docker cannot start the container. Unknown labels are reported for unmanaged containers too.
  returned: success
  type: dict
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import argument_spec, run


def main():
    module = AnsibleModule(argument_spec(name={'type': 'str'}), supports_check_mode=True)
    run(module, lambda client: dict(client.call('workload.info', name=module.params['name'] or ''), changed=False))


if __name__ == '__main__':
    main()
