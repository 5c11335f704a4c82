# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The options of "ringfleet restore --as" that give the copy another version."""

from __future__ import annotations

import contextlib
import os
import subprocess
from argparse import Namespace
from collections.abc import Callable, Iterator
from typing import Any

from ..errors import ConfigError, EngineError
from ..lib.compose_output import parsed, printed
from ..rpc import history
from ..rpc.client import Client
from ..rpc.operation_record import RESTORE_AS, Operation
from .compose_project import project_of
from .compose_words import split
from .deploy.arguments import parse
from .deploy.docker import ComposeEnded, Docker
from .deploy.trial import Trial


@contextlib.contextmanager
def other_version(client: Client, arguments: Namespace,
                  host: str) -> Iterator[Callable[[], history.Answer]]:
    """Read the Compose files, and get the images. Yields a function that deploys them to the copy.

    :param host: this one.
    """
    folder = os.path.abspath(os.path.expanduser(arguments.source or '.'))
    try:
        os.chdir(folder)
        os.environ['PWD'] = folder
        words = split(['--project-name=%s' % arguments.name, 'up'])
        docker = Docker(words, project_of(words).folder or folder, os.environ)
    except (OSError, subprocess.CalledProcessError) as exc:
        raise ConfigError('%s cannot be read: %s' % (folder, exc)) from exc
    done = printed(lambda form: docker.ask_compose('config', form))
    if done.returncode:
        raise ConfigError('Compose refuses the project in %s: %s' % (folder, done.stderr.strip()),
                          'Name the folder with its Compose file: --from FOLDER')
    config = _overridden(parsed(done.stdout), arguments)
    with contextlib.ExitStack() as stack:
        trial = stack.enter_context(Trial(client, docker, host, config).open())
        try:
            trial.images.provide(parse(['--build']))
        except ComposeEnded as exc:
            raise EngineError('No copy was made, because a build has failed') from exc
        trial.images.pin_others()
        proposal = trial.proposal(docker.folder, trial.images.names)

        def deploy() -> history.Answer:
            begun = client.call('staging.deploy', name=arguments.copy, proposal=proposal.to_dict())
            return history.end(client, Operation(begun['id'], RESTORE_AS, arguments.name, host),
                               arguments.progress.show)

        yield deploy


def _overridden(config: dict[str, Any], arguments: Namespace) -> dict[str, Any]:
    def service(name: str, option: str) -> dict[str, Any]:
        if name not in config['services']:
            raise ConfigError('The project has no service %r' % name[:80],
                              'Write %s, with one of %s.' % (option, ', '.join(config['services'])))
        found: dict[str, Any] = config['services'][name]
        return found

    for name, _equals, image in (each.partition('=') for each in arguments.images):
        own = service(name if image else '', '--image SERVICE=IMAGE')
        own['image'] = image
        own.pop('build', None)
        own.pop('pull_policy', None)
    for left, equals, value in (each.partition('=') for each in arguments.variables):
        name, _colon, variable = left.partition(':')
        own = service(name if equals and variable else '', '--env SERVICE:NAME=VALUE')
        # As Compose would print it.
        own['environment'] = {**own.get('environment', {}), variable: value.replace('$', '$$')}
    return config
