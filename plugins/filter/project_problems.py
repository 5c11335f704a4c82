# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filter project_problems."""

from __future__ import annotations

DOCUMENTATION = r"""
name: project_problems
short_description: Check the names and keys in ringfleet_projects
version_added: 2.3.0
author: The ringfleet.core authors (@ringfleet)
description:
  - Returns a message for each unknown project or key. It reads no value, so it needs no secret.
positional: chosen, forced
options:
  _input:
    description: The variable.
    type: raw
    required: true
  chosen:
    description: The names in C(ringfleet_only).
    type: list
    elements: str
    required: true
  forced:
    description: The names in C(ringfleet_force).
    type: list
    elements: str
    required: true
"""

EXAMPLES = r"""
- name: Refuse invalid projects
  ansible.builtin.assert:
    that: ringfleet_projects | ringfleet.core.project_problems(['shop'], []) == []
"""

RETURN = r"""
_value:
  description: One message for each problem, with its remedy.
  type: list
  elements: str
"""

from collections.abc import Callable, Mapping, Sequence

_KEYS = ('build', 'env', 'files', 'folder', 'images', 'include', 'profiles', 'registries', 'src',
         'state', 'trial')


def project_problems(projects: object, chosen: Sequence[str], forced: Sequence[str]) -> list[str]:
    """See DOCUMENTATION."""
    if not isinstance(projects, Mapping) or not projects:
        return ['Give the group of the fleet the variable ringfleet_projects, such as '
                '{shop: {src: apps/shop}}.']
    found = ['ringfleet_projects has no project %s, only %s.' % (
        name, ', '.join(map(str, projects))) for name in (*chosen, *forced) if name not in projects]
    for name, each in projects.items():
        if not isinstance(each, Mapping):
            found.append('The project %s needs keys, such as {src: apps/%s}.' % (name, name))
        elif unknown := [str(key) for key in each if key not in _KEYS]:
            found.append('The project %s has the unknown key %s. The keys are %s.' % (
                name, unknown[0], ', '.join(_KEYS)))
    return found


class FilterModule:
    """Names of the filters in this file."""

    def filters(self) -> dict[str, Callable[..., list[str]]]:
        """Called by Ansible."""
        return {'project_problems': project_problems}
