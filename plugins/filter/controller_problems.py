# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Filter controller_problems."""

from __future__ import annotations

DOCUMENTATION = r"""
name: controller_problems
short_description: Check the machine that runs Ansible
version_added: "1.5.0"
author: The ringfleet.core authors (@ringfleet)
description:
  - Checks the version of ansible-core. For an installation, also checks cryptography and pip.
  - The playbooks of the collection use it in their first task.
options:
  _input:
    description: Whether the playbook installs ringfleet on hosts.
    type: bool
    required: true
  wheels:
    description: Folder on the controller with the Python wheels. With it, pip is not needed.
    type: str
    default: ""
  cache:
    description:
      - Folder on the controller for archives, by default C(~/.cache/ringfleet).
      - If it has wheels from an earlier run, pip is not demanded.
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Show what the controller lacks for the playbook join
  ansible.builtin.debug:
    msg: "{{ true | ringfleet.core.controller_problems }}"
"""

RETURN = r"""
_value:
  description: A message with a remedy for each problem.
  type: list
  elements: str
"""

from collections.abc import Callable

from ansible import release
from ansible.errors import AnsibleError
from ansible_collections.ringfleet.core.plugins.plugin_utils import archives, certificates, trust

# requires_ansible in meta/runtime.yml only makes Ansible warn.
OLDEST_ANSIBLE = "2.22"


def _series(version: str) -> list[int]:
    return [int(part) for part in version.split(".")[:2]]


def controller_problems(installs: bool, wheels: object = "", cache: object = "") -> list[str]:
    """See DOCUMENTATION."""
    if _series(release.__version__) < _series(OLDEST_ANSIBLE):
        # The new installation brings its own cryptography and pip.
        return [
            f"The controller has ansible-core {release.__version__}, "
            f"but needs {OLDEST_ANSIBLE} or newer. With Python 3.13 or newer, run: "
            f"sudo apt install pipx && pipx install --force 'ansible-core>={OLDEST_ANSIBLE}'. "
            "Then use ~/.local/bin/ansible-playbook"
        ]
    if not installs:
        return []
    found = []
    try:
        certificates.require()
    except trust.TrustError as error:
        found.append(f"The fleet's certificates cannot be made, because {error}")
    # The Python of the hosts is not known yet. The role member checks that cached wheels fit.
    if not wheels and not archives.has_wheels(archives.cache_folder(str(cache or ""))):
        try:
            archives.require_pip()
        except AnsibleError as error:
            found.append(str(error))
    return found


class FilterModule:
    """Names of the filters in this file."""

    def filters(self) -> dict[str, Callable[..., list[str]]]:
        """Called by Ansible."""
        return {"controller_problems": controller_problems}
