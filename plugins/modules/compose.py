#!/usr/bin/python
# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: compose
short_description: Deploy a Compose project on the host of its fleet where it runs
version_added: 1.3.0
description:
  - Runs C(ringfleet compose) on any host of the fleet that has the folder of the project. Docker
    Compose runs there, with the Docker engine of the host where the project runs. A new project
    starts on the host of the task.
  - The configuration files of the project follow. Its data stays where it is.
  - New connections wait while containers are replaced or restarted. The key
    C(deploy.update_config) of a service lets it start first, and takes a bad version back. The
    task then fails.
options:
  project_dir:
    description: Folder with the Compose file.
    type: path
    required: true
    aliases: [project_src]
  files:
    description: Compose files, relative to O(project_dir). By default Compose finds them.
    type: list
    elements: str
    default: []
  env_files:
    description: Files with variables for the Compose files, in place of C(.env).
    type: list
    elements: str
    default: []
  project_name:
    description: Name of the project. By default it comes from the Compose file or the folder.
    type: str
  profiles:
    description: Profiles to enable.
    type: list
    elements: str
    default: []
  services:
    description: Only these services, and those that they depend on.
    type: list
    elements: str
    default: []
  state:
    description:
      - V(present) creates and starts the containers, and replaces those whose configuration has
        changed. V(restarted) restarts them afterwards.
      - V(stopped) stops them. V(absent) removes them and their networks, but no volumes.
    type: str
    choices: [present, restarted, stopped, absent]
    default: present
  build:
    description: Build the images first.
    type: bool
    default: false
  pull:
    description: When to pull images. By default the Compose file decides.
    type: str
    choices: [always, missing, never]
  remove_orphans:
    description: Remove containers of services that the Compose file does not have any more.
    type: bool
    default: false
  wait:
    description: Wait until the services run and are healthy.
    type: bool
    default: false
  copy:
    description:
      - Whether an application with standby copies gets a fresh one before its containers change.
      - With V(auto), it does if its copies take under ten seconds. With V(always), the task waits
        for a copy, and fails without one.
    type: str
    choices: [auto, always, never]
    default: auto
    version_added: 1.14.0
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
extends_documentation_fragment:
  - ringfleet.core.ringfleet
  - ringfleet.core.ringfleet.attributes
attributes:
  idempotent:
    support: partial
    details: With O(state=restarted), every run restarts the containers.
"""

EXAMPLES = r"""
- name: Deploy the shop on the host where it runs
  ringfleet.core.compose:
    project_dir: /srv/shop
    build: true
    wait: true

- name: Restart its web server, which then reads its new configuration
  ringfleet.core.compose:
    project_dir: /srv/shop
    services: [web]
    state: restarted
"""

RETURN = r"""
name:
  description: Name of the project.
  returned: success
  type: str
host:
  description: The host on whose Docker engine the project is.
  returned: success
  type: str
actions:
  description: What Compose did, or would do.
  returned: success
  type: list
  elements: dict
  contains:
    resource:
      description: V(container), V(network) or V(volume).
      type: str
    name:
      description: Its name.
      type: str
    action:
      description: Such as V(creating), V(recreate), V(starting), V(stopping) or V(removing).
      type: str
files:
  description:
    - Paths of the files that were sent to the host of the project, or would be.
    - The folder of the project, if its files go from this host to the other replicas.
  returned: success
  type: list
  elements: str
output:
  description: The output of Compose.
  returned: always, if Compose has run
  type: str
"""

import json
import re
from typing import Any

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.errors import report
from ..module_utils.rpc.client import argument_spec

# "Created", "Running" and "Healthy" are also printed for what has not changed.
_ACTION = re.compile(
    r'^(?: *DRY-RUN MODE - +| *)(Container|Network|Volume) +"?([^ "]+)"? +'
    r'(Creating|Recreate|Starting|Restarting|Stopping|Killing|Removing)\b',
    re.MULTILINE,
)


def command_of(params: dict[str, Any]) -> list[str]:
    """The arguments of Compose for the wanted state."""
    if params['state'] == 'stopped':
        return ['stop', *params['services']]
    orphans = ['--remove-orphans'] if params['remove_orphans'] else []
    if params['state'] == 'absent':
        return ['down', *orphans, *params['services']]
    build = ['--build'] if params['build'] else []
    pull = ['--pull=%s' % params['pull']] if params['pull'] else []
    wait = ['--wait'] if params['wait'] else []
    copy = {'always': ['--copy'], 'never': ['--no-copy']}.get(params.get('copy', ''), [])
    trial = ['--try=%s' % params['trial']] if params.get('trial', 'never') != 'never' else []
    return ['up', '--detach', *build, *pull, *orphans, *wait, *copy, *trial, *params['services']]


def options_of(params: dict[str, Any]) -> list[str]:
    """The arguments of Compose that name the project."""
    found = ['--file=%s' % each for each in params['files']]
    found += ['--env-file=%s' % each for each in params['env_files']]
    found += ['--profile=%s' % each for each in params['profiles']]
    name = params['project_name']
    return found + (['--project-name=%s' % name] if name else [])


def actions_in(output: str) -> list[dict[str, str]]:
    """The actions that Compose has reported."""
    return [
        {'resource': kind.lower(), 'name': name, 'action': action.lower()}
        for kind, name, action in _ACTION.findall(output)
    ]


def compose(module: AnsibleModule) -> dict[str, Any]:
    """The module's result."""
    params = module.params
    dry_run = ['--dry-run'] if module.check_mode else []
    commands = [[*dry_run, *command_of(params)]]
    if params['state'] == 'restarted' and params.get('trial') != 'only':
        commands.append([*dry_run, 'restart', *params['services']])
    about: dict[str, Any] = {}
    if params['state'] == 'stopped':
        about, running, _errors = ran(module, 'ps', '--quiet', '--status=running')
        # Compose would report that it stops all others again.
        commands = commands if running else []
    outputs = []
    for words in commands:
        found, out, errors = ran(module, *words)
        # The first command has sent all files.
        about = about or found
        outputs += [out, errors]
    output = '\n'.join(filter(None, outputs))
    actions = actions_in(output)
    lines = ['send %s' % path for path in about['files']]
    lines += ['%(action)s %(resource)s %(name)s' % each for each in actions]
    return {
        **about,
        'changed': bool(lines),
        'actions': actions,
        'output': output,
        'diff': {'prepared': ''.join('%s\n' % each for each in lines)},
    }


def ran(module: AnsibleModule, *words: str) -> tuple[dict[str, Any], str, str]:
    """Run ``ringfleet compose``. Returns what it says about the project, and what Compose writes to
    its standard output and to its standard error.
    """
    program = module.get_bin_path('ringfleet', True, ['/usr/local/bin'])
    command = [program, '--json', '--socket', module.params['socket'], 'compose']
    status, out, err = module.run_command(
        [*command, *options_of(module.params), *words], cwd=module.params['project_dir']
    )
    lines = err.splitlines()
    about = next((line for line in lines if line.startswith('{')), '')
    # The last line says how a deployment has failed.
    failure = json.loads(lines.pop()) if lines and lines[-1].startswith('{"failure"') else {}
    errors = '\n'.join(line for line in lines if line != about)
    if failure and not failure['by_compose']:
        module.fail_json(msg=failure['failure'], output=out + errors)
    if status or not about:
        # Indented lines are progress, or the log of a container.
        causes = [line for line in (errors or out).splitlines() if line[:1].strip()]
        last = causes[-1] if causes else 'exit status %d' % status
        message = 'Compose has failed: %s\n%s' % (last, failure.get('failure', ''))
        module.fail_json(msg=message.strip(), output=out + errors)
    return json.loads(about), out, errors


def main() -> None:
    names = {'type': 'list', 'elements': 'str', 'default': []}
    module = AnsibleModule(
        argument_spec(
            project_dir={'type': 'path', 'required': True, 'aliases': ['project_src']},
            files=names,
            env_files=names,
            project_name={'type': 'str'},
            profiles=names,
            services=names,
            state={
                'type': 'str',
                'choices': ['present', 'restarted', 'stopped', 'absent'],
                'default': 'present',
            },
            build={'type': 'bool', 'default': False},
            pull={'type': 'str', 'choices': ['always', 'missing', 'never']},
            remove_orphans={'type': 'bool', 'default': False},
            wait={'type': 'bool', 'default': False},
            copy={'type': 'str', 'choices': ['auto', 'always', 'never'], 'default': 'auto'},
            trial={'type': 'str', 'default': 'never',
                   'choices': ['required', 'only', 'again', 'if-possible', 'never']},
        ),
        supports_check_mode=True,
    )
    report(module, lambda: compose(module))


if __name__ == '__main__':
    main()
