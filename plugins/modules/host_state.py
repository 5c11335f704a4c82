#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: host_state
short_description: Bring the users, files and services of a host to a wanted state
version_added: 1.0.0
description:
  - Compares everything that ringfleet needs on a host in a single run, and changes only what differs.
  - Does the work of many tasks with M(ansible.builtin.file), M(ansible.builtin.copy), M(ansible.builtin.unarchive) and
    M(ansible.builtin.systemd_service), each of which would take a second or more.
  - Items are handled in the order of the options below. Running the module again continues an interrupted run.
options:
  stopped:
    description: systemd units that must neither run nor be enabled.
    type: list
    elements: str
    default: []
  without_placeholders:
    description:
      - Remove the volumes and files that stand in the place of data that has moved to another host, and the containers that could not start because of them.
      - Remove the containers and rules that connect shared networks with those of other hosts.
      - Stop C(ringfleet-watcher.service) as well. Otherwise it creates them again.
    type: bool
    default: false
    version_added: 1.2.0
  way_back:
    description:
      - V(begin) if the changes are the switch to a new program. Keeps copies of the files, units and links, and puts them back if the new watcher does
        not come up. The copies stay for M(ringfleet.core.upgrade_step).
      - V(end) deletes these copies.
    type: str
    choices: [begin, end]
    version_added: 2.0.0
  users:
    description: System users that must exist. Each has a group of the same name and no password.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the user.
        type: str
        required: true
      home:
        description: Home folder, which is not created.
        type: str
        required: true
      shell:
        description: Login shell.
        type: str
        default: /usr/sbin/nologin
  folders:
    description: Folders that must exist.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: Path of the folder.
        type: str
        required: true
      owner:
        description: Owner.
        type: str
        default: root
      group:
        description: Group.
        type: str
        default: root
      mode:
        description: Permissions.
        type: str
        default: "0755"
  archives:
    description: Archives that must be unpacked. Only hosts that lack the folder receive the archive from the controller.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: Folder for the content. Its name must identify the content, because an existing folder is never changed.
        type: str
        required: true
      source:
        description: The tar archive, a path on the controller or a URL that the controller downloads.
        type: str
        required: true
      checksum:
        description: Checksum of the archive, such as C(sha256:...). Required for a URL.
        type: str
        default: ""
      strip_components:
        description: Number of leading path components to remove.
        type: int
        default: 0
      python:
        description: Compile the Python files in the archive.
        type: bool
        default: false
      program:
        description: The source is no tar archive, but a program of this name, compressed with bzip2.
        type: str
        default: ""
        version_added: 1.9.0
      optional:
        description: Only warn if the controller cannot get the archive.
        type: bool
        default: false
        version_added: 1.9.0
      link:
        description:
          - Symbolic link to the folder. When it changes, the previous folder stays and older ones with the same prefix are removed.
        type: str
        default: ""
      file:
        description: Path of the archive on the host. Set by the action plugin.
        type: str
        default: ""
  cache:
    description: Folder on the controller for downloaded archives.
    type: str
    default: ""
  links:
    description: Symbolic links that must exist.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: Path of the link.
        type: str
        required: true
      target:
        description: Target. With C(*), the one file next to the link that matches.
        type: str
        required: true
  ssh_keys:
    description: SSH key pairs that must exist.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: Path of the private key.
        type: str
        required: true
      comment:
        description: Comment of the public key.
        type: str
        default: ""
  absent:
    description: Files and folders that must not exist. A mount point is only emptied.
    type: list
    elements: str
    default: []
  files:
    description: Text files that must exist.
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description: Path of the file.
        type: str
        required: true
      content:
        description: Its content, which is shown in diff mode.
        type: str
        default: ""
      secret:
        description: Its content if that is confidential.
        type: str
      owner:
        description: Owner.
        type: str
        default: root
      group:
        description: Group.
        type: str
        default: root
      mode:
        description: Permissions.
        type: str
        default: "0644"
      validate:
        description: Command and arguments that must accept the new file before it replaces the old one. The argument C(%s) is its path.
        type: list
        elements: str
        default: []
      reload:
        description: Service to reload after the file has changed.
        type: str
        default: ""
  units:
    description: systemd units that must be enabled and run with their current configuration.
    type: list
    elements: dict
    default: []
    suboptions:
      name:
        description: Name of the unit.
        type: str
        required: true
      content:
        description:
          - Content of the unit file. If it contains C(Environment=RINGFLEET_CONFIG=@config@), the service is restarted when its process was started
            with another O(units[].content) or O(units[].config).
          - By default, the unit file stays as it is.
        type: str
      config:
        description: Everything else that the service reads at its start.
        type: str
        default: ""
      start:
        description: Whether to start or restart the unit now, or only to return its name in RV(outdated).
        type: bool
        default: true
extends_documentation_fragment:
  - ringfleet.core.ringfleet.attributes
attributes:
  diff_mode:
    support: full
    details: Confidential files are not shown.
notes:
  - Private to the roles of this collection. Its options can change in any release.
"""

EXAMPLES = r"""
- name: Install a service
  ringfleet.core.host_state:
    files:
      - path: /etc/example.conf
        content: "{{ lookup('ansible.builtin.template', 'example.conf.j2') }}"
    units:
      - name: example.service
        content: "{{ lookup('ansible.builtin.template', 'example.service.j2') }}"
        config: "{{ lookup('ansible.builtin.template', 'example.conf.j2') }}"
"""

RETURN = r"""
changes:
  description: What was changed, or would be changed in check mode.
  returned: success
  type: list
  elements: str
  sample: [write /etc/ringfleet/watcher.json, restart ringfleet-watcher.service]
outdated:
  description: Units with O(units[].start=false) that do not run, or run with an older configuration.
  returned: success
  type: list
  elements: str
  sample: [ringfleet-node.service]
missing:
  description: Folders whose archives are not on the host. The action plugin copies them and runs the module again.
  returned: success
  type: list
  elements: str
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import report
from ..module_utils.host_state.host import Host
from ..module_utils.host_state.state import ensure


class UnloggedModule(AnsibleModule):
    """Ansible logs a list as its repr, where it does not recognise a secret that has line breaks."""

    def log(self, msg, log_args=None):
        """Write nothing to the system log."""


def items(**options):
    """The spec of a list of dictionaries."""
    return {'type': 'list', 'elements': 'dict', 'default': [], 'options': options}


def main():
    text, optional = {'type': 'str', 'required': True}, {'type': 'str', 'default': ''}
    names = {'type': 'list', 'elements': 'str', 'default': []}
    root = {'type': 'str', 'default': 'root'}
    module = UnloggedModule({
        'users': items(name=text, home=text, shell={'type': 'str', 'default': '/usr/sbin/nologin'}),
        'folders': items(path=text, owner=root, group=root, mode={'type': 'str', 'default': '0755'}),
        'archives': items(path=text, source=text, checksum=optional, strip_components={'type': 'int', 'default': 0},
                          python={'type': 'bool', 'default': False}, link=optional, file=optional, program=optional,
                          optional={'type': 'bool', 'default': False}),
        'cache': optional,
        'links': items(path=text, target=text),
        'ssh_keys': dict(items(path=text, comment=optional), no_log=False),
        'absent': names, 'stopped': names, 'without_placeholders': {'type': 'bool', 'default': False},
        'way_back': {'type': 'str', 'choices': ['begin', 'end']},
        'files': items(path=text, content=optional, secret={'type': 'str', 'no_log': True}, owner=root, group=root,
                       mode={'type': 'str', 'default': '0644'}, validate=names, reload=optional),
        'units': items(name=text, content={'type': 'str'}, config=optional, start={'type': 'bool', 'default': True}),
    }, supports_check_mode=True)
    report(module, lambda: ensure(Host(module.check_mode), module.params))


if __name__ == '__main__':
    main()
