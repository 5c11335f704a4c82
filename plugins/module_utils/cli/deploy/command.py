# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs "up -d" and "restart" together with the watcher. See docs/contributing/deployments.md."""

from __future__ import annotations

import json
import time
from collections.abc import Collection
from typing import Any

from ...errors import ConfigError
from ...names import LABEL_SHARE_VOLUMES, UP
from ...rpc import deployment as protocol
from ...rpc.client import Client
from ...rpc.deployment import ALWAYS, AUTO, COMPLETED, HEALTHY, NEVER, Service, reachable
from ..progress import ProgressDisplay
from . import changes, images, twins
from .arguments import Arguments
from .docker import ComposeEnded, Config, Docker
from .session import Session

_TURN_S = 1.0
_WAITING = ('--wait', '--wait-timeout')
_FORCED = 'the command forces Compose to recreate a service that must run once'


def is_deployment(command: str, arguments: Arguments) -> bool:
    """Whether a command of Compose replaces or restarts containers, and then ends."""
    if arguments.has('--help', '--no-start'):
        return False
    return command == 'restart' or command == 'up' and arguments.has('--detach', '--wait')


class DeployCommand:
    """:param whole: the Config of the project. :param selected: as changes.selected."""

    def __init__(self, command: str, arguments: Arguments, whole: Config, selected: Config, *,
                 client: Client, docker: Docker, host: str, locked_by: str,
                 progress: ProgressDisplay) -> None:
        self._locked_by = locked_by
        self._command = command
        self._arguments = arguments
        self._selected = selected
        self._whole = {**whole, **selected, **{
            kind: {**whole.get(kind, {}), **selected.get(kind, {})}
            for kind in ('services', 'networks', 'volumes', 'configs', 'secrets')}}
        self._client = client
        self._docker = docker
        self._host = host
        self._progress = progress
        self._image_options: list[str] = []

    def run(self, is_json: bool = False) -> int:
        """Returns the exit status. :raises RingfleetError: a watcher refuses or does not answer."""
        try:
            if self._command == 'up':
                self._check_policies()
                self._image_options = images.provide(self._docker, self._selected, self._arguments)
            begun = self._begin()
            if not begun:
                self._compose(())
                return 0
        except ComposeEnded as exc:
            return exc.status
        session = Session(self._client, self._host, begun['id'], self._progress, is_json)
        self._docker.inherited = (session.keep_alive(),)
        try:
            report = self._deploy(session, begun)
        except ComposeEnded as exc:
            session.end(protocol.INTERRUPTED if exc.is_interrupted else protocol.FAILED)
            return exc.status
        return 0 if session.end(report) and report == protocol.SUCCEEDED else 1

    def _check_policies(self) -> None:
        for name, each in self._selected['services'].items():
            if flaw := protocol.failure_action(each.get('deploy', {}).get('update_config', {}))[1]:
                raise ConfigError('Nothing was deployed. In the update_config of service %s, %s'
                                  % (name, flaw))

    def _begin(self) -> dict[str, Any]:
        """The answer of compose.begin, after earlier deployments. {} if it has nothing to do."""
        copy, about = self._arguments.copy, {'host': self._host, 'name': self._whole['name']}
        if copy == AUTO and self._command == 'restart':
            copy = NEVER
        while True:
            services = self._services()
            changes_any = copy == ALWAYS or any(each.changes for each in services.values())
            if self._client.call('compose.is_free', replaces=changes_any, **about):
                # The version that runs may have failed before.
                if not changes_any and all(each.update_config is None
                                           for each in services.values()):
                    return {}
                begun: dict[str, Any] = self._client.call(
                    'compose.begin', copy=copy, locked_by=self._locked_by,
                    services={name: each._asdict() for name, each in services.items()}, **about)
                if not begun.get('is_busy'):
                    return begun
            self._progress.say('Waiting for the end of another deployment of %(name)s.' % about)
            while not self._client.call('compose.is_free', replaces=changes_any, **about):
                time.sleep(_TURN_S)

    def _services(self) -> dict[str, Service]:
        selected, is_up = self._selected['services'], self._command == 'up'
        changing = self._outdated() if is_up else selected
        found = {}
        for name, each in self._whole['services'].items():
            update_config = each.get('deploy', {}).get('update_config')
            starts_first = name in changing and (update_config or {}).get('order') == 'start-first'
            networks = twins.resources_of(self._whole, name)['networks']
            found[name] = Service(
                is_selected=name in selected and is_up and self._is_wanted(name),
                changes=name in changing,
                depends_on={other: one.get('condition', '')
                            for other, one in each.get('depends_on', {}).items()},
                update_config=update_config,
                is_public=bool(each.get('ports')) or any(
                    network != '%s_%s' % (self._whole['name'], key)
                    for key, network in networks.items()),
                image=each.get('image', '') if is_up else '',
                obstacle=self._obstacle(name) if starts_first else self._job_obstacle(name),
                mounts=twins.mounts_of(self._whole, name),
                share_volumes=each.get('labels', {}).get(LABEL_SHARE_VOLUMES, ''))
        return found

    def _outdated(self) -> set[str]:
        return changes.changing(self._docker, self._selected, self._arguments)

    def _obstacle(self, name: str) -> str:
        """Service.obstacle."""
        if self._command == 'restart' and name in self._outdated():
            return 'its Compose file or image has changed, which "restart" does not deploy'
        if not self._is_wanted(name):
            return 'it gets no new container'
        if self._repeats_jobs():
            return _FORCED
        for kind, used in twins.resources_of(self._whole, name).items():
            if used and self._docker.ask(kind[:-1], 'inspect', '--', *used.values()).returncode:
                return 'it gets new %s' % kind
        image = self._docker.ask('image', 'inspect', '--', images.image_of(self._whole, name))
        if image.returncode:
            return 'its image cannot be inspected'
        volumes = (json.loads(image.stdout)[0].get('Config') or {}).get('Volumes')
        if obstacle := twins.obstacle(self._whole, name, volumes or ()):
            return obstacle
        twin = twins.project(self._whole, [name], 'check', {})
        if not self._docker.accepts(twin):
            return 'Compose cannot read what "docker compose config" prints for it'
        for variable in twins.variables_of(self._whole, name):
            # Compose does not print the values that it has from the .env of an included file.
            if not self._docker.accepts({**twin, 'x-required': '${%s?}' % variable}):
                return ('a secret or config needs the variable %s, which is neither in the shell '
                        "nor in the project's own .env" % variable)
        return ''

    def _job_obstacle(self, name: str) -> str:
        """Service.obstacle of a service that gets no twin, but may be a migration."""
        if name not in self._awaited(COMPLETED):
            return ''
        if self._whole['services'][name].get('volumes_from'):
            return 'it has the key volumes_from'
        return _FORCED if self._repeats_jobs() else ''

    def _is_wanted(self, name: str) -> bool:
        """Whether a service is to have a container."""
        scale = protocol.scale_of(self._whole['services'][name])
        return bool(int(self._arguments.scales.get(name, scale)))

    def _awaited(self, condition: str) -> dict[str, bool]:
        """{selected service for which others wait with this condition: whether it is required}."""
        services = self._selected['services']
        return dict(sorted((name, one.get('required', True)) for each in services.values()
                           for name, one in each.get('depends_on', {}).items()
                           if one.get('condition') == condition and name in services))

    def _repeats_jobs(self) -> bool:
        arguments, jobs = self._arguments, set(self._awaited(COMPLETED))
        if arguments.has('--always-recreate-deps'):
            return bool(jobs)
        named = jobs.intersection(arguments.services or jobs)
        return bool(named) and arguments.has('--force-recreate', '--renew-anon-volumes')

    def _deploy(self, session: Session, begun: dict[str, Any]) -> str:
        """Returns SUCCEEDED, or '' if the watcher has ended the deployment."""
        report = ''
        if begun['twins'] or begun['prerequisites']:
            if not session.wait_for(protocol.START_TWINS):
                return ''
            self._start_prerequisites(begun['prerequisites'])
            report = protocol.TWINS_STARTED
        if begun['twins']:
            config = twins.project(self._whole, begun['twins'], begun['id'],
                                   changes.existing(self._docker, self._whole['name']))
            self._docker.compose_config(config, '--progress=quiet', 'up', '--detach')
        if not session.wait_for(protocol.RUN_COMPOSE, report):
            return ''
        self._compose(begun['prerequisites'])
        return protocol.SUCCEEDED

    def _start_prerequisites(self, names: Collection[str]) -> None:
        """Start Plan.prerequisites, and wait as Compose would for their services."""
        if not names:
            return
        docker, arguments, jobs = self._docker, self._arguments, self._awaited(COMPLETED)
        edges = {name: () if arguments.has('--no-deps') else each.get('depends_on', ())
                 for name, each in self._selected['services'].items()}
        docker.compose('up', '--detach', '--remove-orphans=false', *self._image_options,
                       *arguments.only('--no-deps', '--no-recreate', '--yes'),
                       *arguments.scales_of({*names, *reachable(edges, names)}), *names)
        for container, name in sorted(changes.existing(docker, self._whole['name']).items()):
            if name in names and name in jobs:
                status = self._exit_status(container)
                if status != '0' and jobs[name]:
                    docker.compose('logs', '--tail=20', name)
                    self._progress.say('%s has failed: exit status %s.' % (name, status or '?'))
                    raise ComposeEnded(1)
        if healthy := list(filter(self._awaited(HEALTHY).get, names)):
            self._start(healthy, ['--wait', *arguments.only('--wait-timeout')])

    def _exit_status(self, container: str) -> str:
        """Wait until a container has ended for good: its restart policy may try again."""
        while True:
            self._docker.ask('wait', container)
            state, _comma, status = self._docker.ask(
                'inspect', '--format={{.State.Status}},{{.State.ExitCode}}', container,
            ).stdout.strip().partition(',')
            if state not in UP:
                return status
            time.sleep(_TURN_S)

    def _compose(self, started: Collection[str]) -> None:
        """Run the person's command, but do not start some services again."""
        arguments, docker = self._arguments, self._docker
        if self._command == 'restart':
            docker.compose('restart', *arguments.without(), *arguments.services)
        elif not started:
            docker.compose('up', *arguments.without('--build', '--pull'), *self._image_options,
                           *arguments.services)
        else:
            # With --no-deps, the new containers would lack dependencies in their labels.
            docker.compose('up', '--no-start', *arguments.without('--build', '--pull', *_WAITING),
                           *self._image_options, *arguments.services)
            self._start(self._selected['services'].keys() - started,
                        arguments.only(*_WAITING))

    def _start(self, names: Collection[str], options: list[str]) -> None:
        self._docker.compose('up', '--detach', '--no-deps', '--no-recreate',
                             '--remove-orphans=false', *self._image_options, *options,
                             *self._arguments.scales_of(names), *sorted(names))
