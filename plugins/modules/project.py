#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: project
short_description: Deploy a Compose project from a folder of the controller
version_added: 2.3.0
description:
  - Brings the Compose files, the files that they mount, the variables and the images of a project
    to the host where it runs, and deploys them as M(ringfleet.core.compose) does. A new project
    goes to the best host that its labels allow.
  - Run the task once, on any member of the fleet, with C(become).
  - It never deletes data. It stops if it would undo a rollback, or an edit on the host.
options:
  name:
    description: Name of the project.
    type: str
    required: true
  src:
    description:
      - The folder with its Compose file on the controller. Files that Git ignores are not sent.
      - Required with O(state=present).
    type: str
  folder:
    description: The folder of the project on the hosts. By default C(/srv/NAME).
    type: str
  state:
    description:
      - V(stopped) stops the containers, and V(absent) removes them. Both keep all data and files,
        and deploy nothing.
    type: str
    choices: [present, stopped, absent]
    default: present
  env:
    description:
      - Names and values for the file C(.env), or its text. They follow those of a C(.env) in
        O(src). Only root can read the file, and no output shows the values.
    type: raw
  registries:
    description: For each registry, a C(username) and a C(password). They are not stored.
    type: raw
  build:
    description:
      - Where the services with the key C(build) are built, if their source has changed.
      - V(controller) needs Docker with Compose there. With V(never), their images come from
        O(images) or a registry.
    type: str
    choices: [controller, host, never]
    default: controller
  images:
    description: Archives of C(docker save) on the controller, relative to O(src).
    type: list
    elements: str
    default: []
  files:
    description: Compose files, relative to O(src). By default those that Compose would find.
    type: list
    elements: str
    default: []
  include:
    description: Files and folders of O(src) that count although Git ignores them.
    type: list
    elements: str
    default: []
  profiles:
    description: Profiles to enable.
    type: list
    elements: str
    default: []
  refresh:
    description: Pull all images again, and build on the newest base images.
    type: bool
    default: false
  trial:
    description:
      - Whether to deploy to a copy of the application's data first. See C(docs/trials.md).
      - With V(required), the project is deployed only if that passes, and a version that has failed
        is not tried again. V(again) also tries such a one, and V(only) never deploys.
      - V(if-possible) also deploys a version that could not be tried.
    type: str
    choices: [required, only, again, if-possible, never]
    default: never
    version_added: 2.4.0
  force:
    description:
      - Deploy even if that undoes a rollback or an edit, whose files are then put aside.
      - Also begin with empty data if the data of the project is gone, or a host cannot be asked.
    type: bool
    default: false
  author:
    description: Who deploys, for the history. By default the user and name of the controller.
    type: str
  commit:
    description: The commit for the history. By default that of O(src).
    type: str
extends_documentation_fragment:
  - ringfleet.core.ringfleet.attributes
attributes:
  check_mode:
    support: full
    details: Nothing is built or pulled, so an image whose source has changed counts as new.
"""

EXAMPLES = r"""
- name: Deploy the shop
  ringfleet.core.project:
    name: shop
    src: apps/shop
    env: "{{ vault_shop }}"
  run_once: true
"""

RETURN = r"""
name:
  description: Name of the project.
  returned: always
  type: str
host:
  description: Its host; empty if it is to be stopped or absent, and no host has it.
  returned: success
  type: str
services:
  description: The services that change.
  returned: success
  type: list
  elements: str
msg:
  description: What changes, or why it has failed, with the last lines of the log.
  returned: always
  type: str
  sample: "shop on h2: web gets a new image; SMTP_PASSWORD changes; db stays."
"""
