# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pulls and builds what "up" would, so that no connection waits for it."""

from __future__ import annotations

import hashlib
import json
import os
import re
import time
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from ..compose_words import Words
from .arguments import Arguments
from .docker import Config, Docker

# In a Config: "_" if Compose names images as its version 1 did.
SEPARATOR = 'x-ringfleet-separator'
_PERIODS = {'daily': '1d', 'weekly': '1w'}
_UNITS_S = {'w': 604800, 'd': 86400, 'h': 3600, 'm': 60, 's': 1}
_NO_PULL = ('never', 'build')


def image_of(config: Config, service: str) -> str:
    """The name of a service's image, also if Compose chooses it."""
    default = config['name'] + config.get(SEPARATOR, '-') + service
    return str(config['services'][service].get('image') or default)


def digest_of(layers: Sequence[str], options: Mapping[str, Any]) -> str:
    """A digest of an image's content. Its id would differ between equal builds and between image
    stores, and its layers would not show another CMD.
    """
    # The classic builder notes the image and the container of its last step.
    options = {key: each for key, each in options.items()
               if each and key not in ('Hostname', 'Image')}
    return hashlib.sha256(json.dumps([layers, options], sort_keys=True).encode()).hexdigest()[:12]


def due(docker: Docker, config: Config, arguments: Arguments,
        has_periods: bool = True) -> tuple[list[str], dict[str, str], list[str]]:
    """(the services that "up" would pull, {service: its pull policy}, those without an image).

    :param has_periods: otherwise a policy such as "weekly" is always due.
    """
    services = {name: each for name, each in config['services'].items() if 'provider' not in each}
    policies = {name: 'build' if 'build' in each and arguments.has('--build') else (
        arguments.value('--pull') or each.get('pull_policy', ''))
        for name, each in services.items()}
    missing = _missing(docker, config, services)
    pulled = [name for name, policy in policies.items()
              if services[name].get('image') and policy not in _NO_PULL
              if name in missing or _is_due(docker, services[name]['image'], policy, has_periods)]
    # One service may use the image that another one builds.
    buildable = {image_of(config, name) for name in services if 'build' in services[name]}
    pulled = [name for name in pulled
              if 'build' in services[name] or image_of(config, name) not in buildable]
    return pulled, policies, missing


def provide(docker: Docker, config: Config, arguments: Arguments) -> list[str]:
    """Returns the options that replace --build and --pull, so that "up" does not repeat the work.

    :param config: of the selected services. :raises ComposeEnded: a pull or a build has failed.
    """
    pulled, policies, missing = due(docker, config, arguments)
    services = {name: config['services'][name] for name in policies}
    quiet = ['--quiet'] if arguments.has('--quiet-pull') else []
    policy = ['--policy=always'] if arguments.value('--pull') else []
    if required := [name for name in pulled if 'build' not in services[name]]:
        docker.compose('pull', *quiet, *policy, *required)
    if optional := [name for name in pulled if name not in required]:
        docker.compose('pull', '--ignore-pull-failures', *quiet, *policy, *optional)
    missing = _missing(docker, config, missing) if pulled else missing
    built = [name for name, each in services.items()
             if 'build' in each and not arguments.has('--no-build')
             if name in missing or policies[name] == 'build']
    if built:
        build(docker, config, built, ['--quiet'] if arguments.has('--quiet-build') else [])
    if not built and not pulled:
        return arguments.only('--pull')
    # "missing" still brings the images of hooks, but would overrule "never".
    return ['--no-build', '--pull=never' if _missing(docker, config, missing) else '--pull=missing']


def contexts(docker: Docker, config: Config, words: Words) -> list[str]:
    """The files and folders from which a project's images are built; [] if a command builds none.

    They are those of all services, so that each build of a project describes the same source.
    """
    services = {name: each for name, each in config.get('services', {}).items() if 'build' in each}
    options = {each.partition('=true')[0] for each in words.arguments}
    if words.command not in ('build', 'create', 'run', 'up', 'watch') or '--no-build' in options:
        return []
    active = [name for name, each in services.items() if not each.get('profiles')]
    is_asked = words.command in ('build', 'watch') or '--build' in options or any(
        services[name].get('pull_policy') == 'build' for name in active)
    if not (is_asked or _missing(docker, config, active)):
        return []
    # The others are addresses of repositories, or images. Compose writes a dollar sign twice.
    found = {os.path.normpath(path.replace('$$', '$'))
             for build in (each['build'] for each in services.values())
             for path in (build['context'], *build.get('additional_contexts', {}).values(),
                          os.path.join(build['context'], build.get('dockerfile', '')))
             if os.path.isabs(path)}
    return sorted(found)


def _is_due(docker: Docker, image: str, policy: str, has_periods: bool) -> bool:
    """Whether an image is pulled again. Before Compose 5.5, only "up" knows periods."""
    period = re.findall(r'(\d+)([wdhms])', _PERIODS.get(policy, policy))
    if not (period and has_periods):
        return bool(period) or policy == 'always'
    tagged = docker.ask('image', 'inspect', '--format={{.Metadata.LastTagTime.Unix}}', '--', image)
    period_s = sum(int(count) * _UNITS_S[unit] for count, unit in period)
    return bool(tagged.returncode) or time.time() > int(tagged.stdout) + period_s


def _missing(docker: Docker, config: Config, services: Collection[str]) -> list[str]:
    def lacks(*names: str) -> bool:
        images = [image_of(config, name) for name in names]
        return bool(docker.ask('image', 'inspect', '--format={{.Id}}', '--', *images).returncode)

    return [name for name in services if lacks(name)] if services and lacks(*services) else []


def build(docker: Docker, config: Config, names: list[str], options: list[str],
          instead: Mapping[str, str] | None = None) -> None:
    """Build the images of some services. :param instead: {service: the only name for its image}."""
    # With --no-deps, other keys would name services that are left out.
    services = {name: {'image': (instead or {}).get(name) or image_of(config, name), **{
        key: each[key] for key in ('build', 'platform') if key in each}}
        for name, each in config['services'].items()}
    if not instead and not any(services[name]['build'].get('platforms') for name in names):
        docker.compose('build', *options, *names)
        return
    for each in services.values():
        if 'build' in each:
            # "up" builds for one platform, "build" for all of them.
            each['build'] = {**each['build'], 'platforms': [], **({'tags': []} if instead else {})}
    docker.compose_config({**config, 'services': services}, 'build', *options, *names)
