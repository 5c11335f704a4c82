# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filter seconds."""

from __future__ import annotations

DOCUMENTATION = r"""
name: seconds
short_description: Convert a duration to seconds
version_added: "1.4.0"
author: The ringfleet.core authors (@ringfleet)
description:
  - Understands durations as the labels of ringfleet do, such as V(15min) and V(1h30m).
options:
  _input:
    description: A duration, or a number of seconds.
    type: raw
    required: true
"""

EXAMPLES = r"""
- name: Show 900
  ansible.builtin.debug:
    msg: "{{ '15min' | ringfleet.core.seconds }}"
"""

RETURN = r"""
_value:
  description: The seconds.
  type: int
"""

from collections.abc import Callable

from ansible.errors import AnsibleFilterError
from ansible_collections.ringfleet.core.plugins.module_utils.notation import in_seconds, no_duration


def seconds(value: object) -> int:
    """See DOCUMENTATION."""
    text = str(in_seconds(value)).strip()
    if not text.isdecimal():
        raise AnsibleFilterError(no_duration(str(value)))
    return int(text)


class FilterModule:
    """Names of the filters in this file."""

    def filters(self) -> dict[str, Callable[[object], int]]:
        """Called by Ansible."""
        return {"seconds": seconds}
