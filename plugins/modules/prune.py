#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: prune
short_description: Remove expired restore points from an append-only repository
version_added: 1.16.0
description:
  - Applies the retention of one fleet to its repository outside, and keeps the images of the
    points that stay. It fails if the repository has no snapshot of that fleet.
  - It runs on the controller, whatever the task's host is, and contacts no member. Run it once,
    outside the fleet, with credentials that may delete.
  - The playbook C(ringfleet.core.prune) takes the options from the inventory.
requirements:
  - Linux with util-linux and restic 0.17 or newer, on the controller.
options:
  repository:
    description: A repository of restic, or an absolute path.
    type: str
    required: true
  environment:
    description: The variables with which restic gets access to the storage.
    type: dict
    default: {}
  password:
    description: The output of C(ringfleet password --offsite). By default from O(seal_key).
    type: str
  fleet:
    description: The output of C(ringfleet password --fleet). By default from the keys and O(ring).
    type: str
  seal_key:
    description: The result of P(ringfleet.core.derived_key#filter) for V(seal).
    type: str
  lineage_key:
    description: The same for V(lineage), only if the fleet was rotated.
    type: str
  ring:
    description: The name of the ring.
    type: str
    default: ringfleet
  min_age:
    description:
      - Younger points stay, and displace no others. A duration from V(1d) to V(3650d).
    type: str
    default: 30d
  read_data:
    description: Check all data before anything is removed, not only the structure and a sample.
    type: bool
    default: true
  records:
    description:
      - The folder in which the module notes when it first saw each snapshot. It gets no secret.
    type: path
    default: ~/.local/state/ringfleet
extends_documentation_fragment:
  - ringfleet.core.ringfleet.attributes
attributes:
  check_mode:
    support: full
    details: Neither the data nor the right to delete is checked.
  idempotent:
    support: full
    details: The notes in O(records) do not count as a change.
"""

EXAMPLES = r"""
- name: Prune a repository in a folder of the controller
  ringfleet.core.prune:
    repository: /srv/restic/fleet
    password: "{{ vault_offsite_password }}"
    fleet: 5c1f0a7be294
    min_age: 60d
  run_once: true
"""

RETURN = r"""
removed:
  description: A line for each removed snapshot.
  returned: success
  type: list
  elements: str
  sample: ["4e1d77b0 point 9d41c07e of shop, 2026-03-01 12:00:07 UTC, hourly"]
kept:
  description: The number of the fleet's snapshots that stay.
  returned: success
  type: int
suspicious:
  description: The ids of snapshots that are over a day in the future, or arrived over a day late.
  returned: success
  type: list
  elements: str
"""
