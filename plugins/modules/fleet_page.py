#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: fleet_page
short_description: Get the page about a fleet
version_added: 1.0.0
description:
  - Returns the page that every watcher serves, with the present state of hosts, workloads, moves, ports and events.
  - Saved as a file, the page stays as it is. It loads nothing from elsewhere.
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.info
"""

EXAMPLES = r"""
- name: Get the page
  ringfleet.core.fleet_page:
  register: page

- name: Save the page on the controller
  ansible.builtin.copy:
    content: "{{ page.html }}"
    dest: /srv/www/fleet.html
    mode: "0644"
  delegate_to: localhost
"""

RETURN = r"""
html:
  description: The page.
  returned: success
  type: str
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.rpc.client import argument_spec, run
from ..module_utils.rpc.history import page


def main():
    module = AnsibleModule(argument_spec(), supports_check_mode=True)
    run(module, lambda client: {'changed': False, 'html': page(client)})


if __name__ == '__main__':
    main()
