# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation that all modules share."""
from __future__ import annotations


class ModuleDocFragment:
    """Documentation fragments."""

    DOCUMENTATION = r"""
options:
  socket:
    description:
      - Unix socket of the watcher on this host. The task needs C(become), except that members of the group C(docker) can read.
    type: path
    default: /run/ringfleet/watcher.sock
attributes:
  action_group:
    description: Use C(group/ringfleet.core.ringfleet) in C(module_defaults) to set options for all modules of the collection.
    support: full
    membership:
      - ringfleet.core.ringfleet
requirements:
  - The host is a member of a fleet, see the playbook ringfleet.core.join. No Python package beyond the standard library.
"""

    # Each module extends either this or INFO. Its own "attributes" override these, so it must list each one that it does not fully support.
    ATTRIBUTES = r"""
author: The ringfleet.core authors (@ringfleet)
options: {}
attributes:
  check_mode:
    description: Can run in check mode, which returns the expected result and changes nothing.
    support: full
  diff_mode:
    description: Returns what changed, or would change, in diff mode.
    support: full
  idempotent:
    description: A second run with the same options changes nothing.
    support: full
"""

    INFO = r"""
author: The ringfleet.core authors (@ringfleet)
options: {}
attributes:
  check_mode:
    description: Can run in check mode, which returns the expected result and changes nothing.
    support: full
    details: This module only reads.
  diff_mode:
    description: Returns what changed, or would change, in diff mode.
    support: N/A
    details: This module only reads.
  idempotent:
    description: A second run with the same options changes nothing.
    support: full
    details: This module only reads.
"""

    DURATIONS = r"""
options: {}
notes:
  - Options that take seconds also take a duration, such as V(90s), V(15min) or V(1h30m).
"""
