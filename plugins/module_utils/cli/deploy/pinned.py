# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pulls and builds the images of a trial under temporary names, so that no tag moves."""

from __future__ import annotations

import json
import os
import uuid
from collections.abc import Collection, Mapping
from typing import Any

from ...errors import EngineError
from ...names import full_name
from ...rpc.trial import IMAGES
from . import images
from .arguments import Arguments
from .docker import Config, Docker

_TIMEOUT_S = 120


class Pinned:
    """The images of some services. Methods raise EngineError, and ComposeEnded for a build.

    ``names``: {service: the temporary name of its image}.
    """

    def __init__(self, docker: Docker, config: Config) -> None:
        self._docker = docker
        self._config = config
        self.token = uuid.uuid4().hex[:12]
        self._own = {name: images.image_of(config, name)
                     for name, each in config['services'].items() if 'provider' not in each}
        known = sorted(set(map(full_name, self._own.values())))
        self.names = {name: '%s:%s-%d' % (IMAGES, self.token, known.index(full_name(image)))
                      for name, image in self._own.items()}
        # {temporary name: its inspect}
        self._found: dict[str, dict[str, Any]] = {}

    def provide(self, arguments: Arguments) -> None:
        """Pull and build what "up" would."""
        # A period counts from the last tagging, and so would begin again with each trial.
        pulled, policies, missing = images.due(self._docker, self._config, arguments, False)
        self.pull(pulled)
        built = [name for name, policy in policies.items()
                 if 'build' in self._config['services'][name] and not arguments.has('--no-build')
                 if policy == 'build' or name in missing and self.names[name] not in self._found]
        if built:
            images.build(self._docker, self._config, built,
                         ['--quiet'] * arguments.has('--quiet-build'), self.names)
            self._found.update({self.names[name]: self._inspect(self.names[name])
                                for name in built})

    def pull(self, services: Collection[str]) -> None:
        """Pull what their tags mean now, by its digest."""
        for name in sorted(services):
            own = self._config['services'][name]
            try:
                if self.names[name] not in self._found:
                    self._pull(name, own.get('platform', ''))
            except EngineError:
                # Compose then builds it, or uses the one that is there.
                if 'build' not in own:
                    raise

    def _pull(self, service: str, platform: str) -> None:
        image = self._by_digest(self._own[service])
        if self._inspect(image):
            self._pin(service, image)
            return
        self._run('pull', '--quiet', *['--platform=%s' % platform] * bool(platform), '--', image)
        self._pin(service, image)
        # In that store, a name with a digest would keep "docker image prune" from the image.
        # Its removal would also take a tag that another command has just moved there.
        tags = self._found[self.names[service]].get('RepoTags') or ()
        is_alone = all(each.startswith(IMAGES + ':') or '@' in each for each in tags)
        if image != self._own[service] and is_alone and 'containerd' in self._docker.ask(
                'info', '--format={{json .DriverStatus}}').stdout:
            # Another trial may have removed it.
            self._docker.ask('rmi', '--', image)

    def pin_others(self) -> None:
        """Give all other images their temporary names."""
        for name, image in self._own.items():
            if self.names[name] not in self._found:
                self._pin(name, image)

    def digests(self) -> dict[str, str]:
        """{service: the digest of the content} of the images that have their temporary names."""
        return {name: _digest(self._found[temporary]) for name, temporary in self.names.items()
                if temporary in self._found}

    def differing(self, running: Mapping[str, str]) -> set[str]:
        """The services that get another image. :param running: {service: id of its image}."""
        return {name for name, digest in self.digests().items()
                if name in running and digest != _digest(self._inspect(running[name]))}

    def shown(self, services: Collection[str]) -> list[str]:
        """The names that people know for the images of some services."""
        return sorted({self._own[name] for name in services})

    def release(self) -> None:
        """Move the tags. One that has the same content stays, or Compose would see a change."""
        for name, digest in self.digests().items():
            if '@' not in self._own[name] and digest != _digest(self._inspect(self._own[name])):
                self._run('tag', '--', self._found[self.names[name]]['Id'], self._own[name])

    def _pin(self, service: str, image: str) -> None:
        self._run('tag', '--', image, self.names[service])
        self._found[self.names[service]] = self._inspect(self.names[service])

    def _inspect(self, image: str) -> dict[str, Any]:
        """{} if there is none."""
        done = self._docker.ask('image', 'inspect', '--', image)
        return {} if done.returncode else dict(json.loads(done.stdout)[0])

    def _run(self, *words: str) -> None:
        if (done := self._docker.ask(*words)).returncode:
            raise EngineError('"docker %s" has failed: %s' % (words[0], done.stderr.strip()))

    def _by_digest(self, image: str) -> str:
        """The engine asks the registry, with its mirrors and certificates, and the user's login."""
        if '@' in image:
            return image
        # Its import would slow down every command.
        try:
            import docker
            import requests
        except ImportError as exc:
            raise EngineError('The Python of ringfleet lacks the package docker') from exc
        environment = self._docker.environment
        try:
            with docker.APIClient(environment.get('DOCKER_HOST'), timeout=_TIMEOUT_S) as client:
                folder = environment.get('DOCKER_CONFIG')
                client.reload_config(path := folder and os.path.join(folder, 'config.json'))
                # The library would let a credential store overrule the login of a delivery.
                in_file = docker.auth.AuthConfig({'auths': docker.auth.load_config(path).auths})
                login = in_file.resolve_authconfig(docker.auth.resolve_repository_name(image)[0])
                digest = client.inspect_distribution(image, login or None)['Descriptor']['digest']
        except (docker.errors.DockerException, requests.RequestException, ValueError) as exc:
            raise EngineError('The registry does not tell what %s is now: %s' % (
                image, getattr(exc, 'explanation', exc))) from exc
        return '%s@%s' % (docker.utils.parse_repository_tag(image)[0], digest)


def _digest(image: Mapping[str, Any]) -> str:
    return images.digest_of(image['RootFS'].get('Layers') or (), image['Config']) if image else ''
