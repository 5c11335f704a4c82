# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Asks Compose which services a command concerns, and which of them it would stop."""

from __future__ import annotations

import re
from collections.abc import Collection

from ...lib.compose_output import parsed, printed
from ...names import LABEL_ONEOFF, LABEL_PROJECT, LABEL_SERVICE
from ...rpc.deployment import reachable
from .arguments import Arguments
from .docker import Config, Docker
from .images import SEPARATOR

_EVENT = re.compile(r'Container +"?([^ "]+)"? +(Running|Creating|Recreate|Stopping|Removing)\b')
# The first version with all options that are used here.
_OLDEST = (2, 22)
_NO_SERVICE = 'ringfleet:no-service'
_PULL_POLICIES = ('always', 'build', 'if_not_present', 'missing', 'never')
_DECIDING = ('--always-recreate-deps', '--force-recreate', '--no-deps', '--no-recreate',
             '--renew-anon-volumes', '--scale')


def selected(docker: Docker, command: str, arguments: Arguments, whole: Config) -> Config | None:
    """The Config of the services that "up" or "restart" concerns.

    None if Compose refuses, or is too old.

    :param whole: that of the whole project.
    """
    version = re.match(r'v?(\d+)\.(\d+)', docker.ask('compose', 'version', '--short').stdout)
    if version and (int(version[1]), int(version[2])) < _OLDEST:
        return None
    done = printed(lambda form: docker.ask_compose('config', form, *arguments.services))
    if done.returncode:
        return None
    config = parsed(done.stdout)
    services, names = config.get('services') or {}, set(arguments.services)
    if names and command == 'restart':
        services = {**whole['services'], **services}
        if not arguments.has('--no-deps'):
            names |= restarted_with(services, names)
        config = {**whole, **config}
    elif not names or not arguments.has('--no-deps'):
        names = set(services)
    if not _is_accepted(docker, command, arguments, names):
        return None
    unnamed = ['%s_%s' % (config['name'], name) for name, each in services.items()
               if 'image' not in each]
    if unnamed and unnamed[0] in docker.ask_compose('config', '--images',
                                                    *arguments.services).stdout.split():
        config[SEPARATOR] = '_'
    return {**config, 'services': {name: each for name, each in services.items() if name in names}}


def _is_accepted(docker: Docker, command: str, arguments: Arguments, services: set[str]) -> bool:
    """Whether Compose accepts the options. A typing error must not come out after a migration."""
    if command == 'restart':
        return knows_options(docker, command, arguments)
    if arguments.only('--pull') and arguments.value('--pull') not in _PULL_POLICIES:
        return False
    if not all(name in services and count.isdecimal() for name, count in arguments.scales.items()):
        return False
    # Compose checks the other options before it looks for services.
    return arguments.without() == ['--detach'] or _NO_SERVICE in docker.ask_compose(
        '--dry-run', command, *arguments.without(), '--', _NO_SERVICE).stderr


def knows_options(docker: Docker, command: str, arguments: Arguments) -> bool:
    """Whether Compose knows all options before and after a command."""
    return not docker.ask_compose(command, *arguments.without(), '--help').returncode


def restarted_with(services: Config, names: Collection[str]) -> set[str]:
    """The services that Compose restarts after these, because of ``restart`` in depends_on."""
    return reachable({name: [other for other, each in services.items()
                             if each.get('depends_on', {}).get(name, {}).get('restart')]
                      for name in services}, names)


def existing(docker: Docker, project: str) -> dict[str, str]:
    """{name of a container: its service}, running or not."""
    listed = docker.ask(
        'ps', '--all', '--filter=label=%s=%s' % (LABEL_PROJECT, project),
        '--filter=label=%s=False' % LABEL_ONEOFF,
        '--format={{.Names}}\t{{.Label "%s"}}' % LABEL_SERVICE).stdout
    return dict(re.findall(r'(\S+)\t(\S+)', listed))


def is_pending(docker: Docker, config: Config) -> bool:
    """Whether "up" would replace a container. In doubt, as with a missing image, it would."""
    plain = [name for name, each in config['services'].items()
             if 'provider' not in each and not each.get('profiles')]
    done = docker.ask_compose('--dry-run', 'up', '--no-start', '--no-build', '--pull=never',
                              '--no-deps', *plain) if plain else None
    return done is not None and (bool(done.returncode) or any(
        event == 'Recreate' for _name, event in _EVENT.findall(done.stdout + done.stderr)))


def changing(docker: Docker, config: Config, arguments: Arguments) -> set[str]:
    """The services of which "up" would stop or replace containers, or create the first one.

    The images must be there. In doubt a service counts, which only makes its clients wait.
    """
    containers, services = existing(docker, config['name']), config['services']
    # Even a dry run calls the program of a provider.
    plain = [name for name, each in services.items() if 'provider' not in each]
    if not plain:
        return set()
    named = arguments.services if len(plain) == len(services) else ('--no-deps', *plain)
    done = docker.ask_compose('--dry-run', 'up', '--no-start', '--no-build', '--pull=never',
                              *arguments.only(*_DECIDING), *named)
    events = _EVENT.findall(done.stdout + done.stderr)
    found = {containers.get(name, '') for name, event in events if event != 'Running'}
    if any(event == 'Creating' for _name, event in events):
        found |= services.keys() - containers.values()
    if done.returncode:
        # For example, the dry run of Compose 2.26 fails at a config with "content".
        found |= services.keys() - {containers.get(name) for name, _event in events}
    found &= services.keys()
    return found | restarted_with(services, found)
