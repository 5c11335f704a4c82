# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The filter upgrade_plan."""

from __future__ import annotations

DOCUMENTATION = r"""
name: upgrade_plan
short_description: Decide what an upgrade may do
version_added: 2.0.0
author: The ringfleet.core authors (@ringfleet)
description:
  - Private to the playbook ringfleet.core.upgrade. Its options can change in any release.
options:
  _input:
    description: For each host of the run, its result of M(ringfleet.core.host_info).
    type: dict
    required: true
  speaker:
    description: The member that answers for the fleet.
    type: str
    required: true
  targets:
    description: The hosts to upgrade, or none for all.
    type: list
    elements: str
    required: true
  workloads:
    description: The applications, as M(ringfleet.core.workload_info) returns them.
    type: list
    elements: dict
    required: true
"""

EXAMPLES = r"""
- name: Plan the upgrade of all hosts
  ansible.builtin.set_fact:
    plan: "{{ answers | ringfleet.core.upgrade_plan(speaker='h1', targets=[], workloads=[]) }}"
"""

RETURN = r"""
_value:
  description:
    - C(migrates) is whether the fleet has an older protocol.
    - C(down) are the members that cannot take part, C(standing_by) those that an open upgrade has
      switched, and C(refusals) the reasons why the upgrade must not begin.
    - C(has_applications) is whether all watchers can list applications, and C(may_cut_clients)
      whether one still passes on all ports for all clients.
  type: dict
"""

from collections.abc import Callable
from dataclasses import asdict
from typing import Any

from ansible_collections.ringfleet.core.plugins.module_utils.migrations.plan import plan


def upgrade_plan(answers: dict[str, Any], **options: Any) -> dict[str, Any]:
    """See DOCUMENTATION."""
    return asdict(plan(answers, **options))


class FilterModule:
    """The filters of this file."""

    def filters(self) -> dict[str, Callable[..., Any]]:
        """Called by Ansible."""
        return {"upgrade_plan": upgrade_plan}
