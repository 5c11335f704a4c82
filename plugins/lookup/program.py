# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lookup program."""

from __future__ import annotations

DOCUMENTATION = r"""
name: program
short_description: Pack the program of this collection for a host
version_added: "1.0.0"
author: The ringfleet.core authors (@ringfleet)
description:
  - Returns the path of an archive on the controller. It contains a complete virtual environment with the program and all its packages.
  - Each archive is built once and kept in the cache.
options:
  python:
    description: The Python of the host, as RV(ringfleet.core.host_check#module:python).
    type: dict
    required: true
  architecture:
    description: Architecture of the host, such as C(x86_64).
    type: str
    required: true
  packages:
    description: Python packages with their exact versions, including all dependencies.
    type: list
    elements: str
    required: true
  wheels:
    description: Folder on the controller with the wheels of the packages. By default, pip downloads them.
    type: str
    default: ""
  cache:
    description: Folder on the controller for archives. By default C(~/.cache/ringfleet).
    type: str
    default: ""
"""

EXAMPLES = r"""
- name: Show the path of the archive
  ansible.builtin.debug:
    msg: "{{ lookup('ringfleet.core.program', python=checked.python, architecture=checked.architecture, packages=['docker==7.2.0']).path }}"
"""

RETURN = r"""
_raw:
  description: A dictionary with the archive's C(path), and a C(key) that identifies its content.
  type: list
  elements: dict
"""

from ansible.plugins.lookup import LookupBase

from ansible_collections.ringfleet.core.plugins.plugin_utils.archives import Python, cache_folder, program


class LookupModule(LookupBase):
    """See DOCUMENTATION."""

    def run(self, terms, variables=None, **kwargs):
        """Called by Ansible."""
        self.set_options(var_options=variables, direct=kwargs)
        given = self.get_option("python")
        python = Python(str(given["executable"]), str(given["series"]), self.get_option("architecture"))
        key, path = program(python, [str(each) for each in self.get_option("packages")], cache_folder(self.get_option("cache")), self.get_option("wheels"))
        return [{"key": key, "path": str(path)}]
