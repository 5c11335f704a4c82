# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Answers one request on the host of its project. See docs/contributing/deployments.md."""

from __future__ import annotations

import base64
import contextlib
import os
import secrets
from collections.abc import Collection, Mapping, Sequence
from dataclasses import replace
from typing import IO, Any

from ...errors import ConfigError, EngineError, StateRefused
from ...lib.texts import listed
from ...names import LABEL_CONFIG_FILES
from ...rpc.client import Client
from ...rpc.delivery import OVERRIDE, Manifest, Record
from ...rpc.deployment import COMPLETED
from ..deploy.docker import Config
from ..deploy.images import image_of
from . import plan as planning
from .commands import Commands
from .containers import Container, has_failed, hashes_of, is_up, service_of, writable_mounts
from .folder import Folder
from .images import HostImages
from .output import Secrets
from .override import override
from .plan import Plan, Present
from .programs import Programs
from .request import NEVER, Answer, Request
from .rollout import Rollout
from .selection import Selection, select
from .stage import Stage, variables_of
from .trial import TriedDelivery

_PULLED_ONCE = ('', 'build', 'if_not_present', 'missing', 'never')


class Delivery:
    """:param home: the answer of delivery.home. :param former: the Manifest in the folder."""

    def __init__(self, request: Request, home: Mapping[str, Any], former: Manifest, stage: Stage,
                 containers: Sequence[Container], *, client: Client, commands: Commands,
                 hidden: Secrets, programs: Programs, trial: TriedDelivery | None = None) -> None:
        self._trial = trial
        self._request = request
        self._home = home
        self._former = former
        self._stage = stage
        self._containers = containers
        self._client = client
        self._commands = commands
        self._hidden = hidden
        self._programs = programs
        self._folder = Folder(request.folder)
        self._images = HostImages(programs)
        self._record = Record.from_dict(home['record'])
        self._used = sorted({image_of(stage.config, name) for name in stage.config['services']})

    def answer(self, upload: IO[bytes] | None) -> Answer:
        """Deploy, or say what is missing for that."""
        request, stage = self._request, self._stage
        values = self._variables()
        platform = self._images.platform()
        builds = stage.builds(platform) if request.builder != NEVER else {}
        selection = select(request, stage.config, self._former, self._home['data'] if (
            self._containers or self._home['data']) else None)
        wanted = self._manifest(selection, builds, values)
        # The request has only the files that change.
        for path in filter(self._is_secret, {*wanted.files, *self._former.files}):
            for each in (self._folder.read(path), base64.b64decode(request.contents.get(path, ''))):
                self._hidden.add_file(each.decode('utf-8', 'replace'))
        if upload and request.builds:
            tags = self._images.build(upload, builds, request.builds, values, request.pulled)
            wanted = replace(wanted, images={name: (source, tags.get(name, tag))
                                             for name, (source, tag) in wanted.images.items()})
        elif upload:
            self._programs.load(upload)
        there = self._images.ids(wanted.tags)
        images = {name: each for name, each in wanted.images.items() if each[1] in there}
        is_known = wanted.images.keys() <= request.images.keys() and (
            bool(request.images) or not request.has_archives)
        is_supplied = is_known and images.keys() == wanted.images.keys()
        text = override(wanted, stage.config, request.folder)
        found = self._plan(wanted, text, selection.data, is_supplied)
        lacking = [path for path in found.write if path not in request.contents]
        is_current = not found.changes and text.encode() == self._folder.read(OVERRIDE)
        is_idle = is_current and not (
            found.objections or self._trial or self._followed(stage.config))
        answer = Answer(
            self._home['host'], False, is_idle, found.changes, found.summary(),
            services=[name for name, change in found.services.items() if change],
            warnings=['%s was not sent, because containers write there. If they do not, mount it '
                      'with ":ro".' % listed(selection.unsent)] if selection.unsent else (),
            files=lacking, builds=builds, variables=values, secrets=sorted(self._hidden.values),
            images=images, used=self._used, platform=platform)
        if found.objections and is_known and not (request.force or request.check):
            raise StateRefused(*planning.refusal(request.name, answer.host, found))
        if lacking or not (is_known and request.check or is_supplied):
            return replace(answer, layers=self._images.layers() if is_known else ())
        answer = replace(answer, is_final=True, diffs=self._diffs(found))
        if request.check and found.objections and not request.force:
            return replace(answer, objection='%s. %s' % planning.refusal(
                request.name, answer.host, found))
        if not (request.check or is_current):
            Rollout(request, self._home, self._former, stage.config, self._containers,
                    client=self._client, commands=self._commands, programs=self._programs,
                    trial=self._trial).run(wanted, text, found)
        elif self._trial:
            self._trial.settle()
        return self._trial.with_result(answer) if self._trial else answer

    def _variables(self) -> dict[str, str]:
        values = variables_of(self._programs, self._stage.folder)
        self._hidden.add_project(self._stage.config, values)
        # A quote that is not closed swallows the last lines.
        expected = {**self._request.variables,
                    'COMPOSE_FILE': ':'.join([*self._request.compose_files, OVERRIDE])}
        if other := [name for name, value in expected.items() if values.get(name) != value]:
            raise ConfigError('Compose would not read %s as it was given' % listed(other),
                              'Choose another name, and end each quoted value of ".env".')
        return values

    def _manifest(self, selection: Selection, builds: Config,
                  values: Mapping[str, str]) -> Manifest:
        request, former, config = self._request, self._former, self._stage.config
        names = {*(each['image'] for each in builds.get('services', {}).values()),
                 *(request.images or former.images if request.has_archives else ())}
        names.intersection_update(self._used)
        unbuilt = [name for name, each in config['services'].items()
                   if 'build' in each and 'image' not in each
                   if image_of(config, name) not in names]
        if unbuilt and (request.images or not request.has_archives):
            raise ConfigError('%s has no image, and "build" is never' % listed(unbuilt),
                              'Name an archive under "images", or an image in the Compose file.')
        salted = Manifest(former.salt or secrets.token_hex(16))
        return Manifest(
            salted.salt, selection.files, {name: salted.mark(one) for name, one in values.items()},
            {name: self._image(name) for name in sorted(names)}, selection.rewrites, request.name)

    def _image(self, name: str) -> Sequence[str]:
        """Until the request says otherwise, an image is that of the last delivery."""
        return self._request.images.get(name) or self._former.images.get(name) or ('', '')

    def _plan(self, wanted: Manifest, text: str, data: Collection[str], is_supplied: bool) -> Plan:
        request, folder, containers = self._request, self._folder, self._containers
        files = {path: folder.digest(path) for path in {*wanted.files, *self._former.files}}
        config = self._stage.with_override(text)
        present, marks = config, None
        if text.encode() != folder.read(OVERRIDE) or any(
                files[path] != wanted.files[path] for path in request.definitions):
            present, marks = self._present(wanted)
        pulled = self._followed(config) if is_supplied and not request.check else set()
        tried = self._trial.begin(config, pulled) if self._trial and is_supplied else set()
        if pulled and not self._trial:
            self._programs.docker('compose', 'pull', '--quiet', '--policy=always', *pulled,
                                  folder=self._stage.folder)
        ids = self._images.ids({image_of(config, name) for name in config['services']})
        stale = {name for each in containers if (name := service_of(each)) in config['services']
                 if ids.get(image_of(config, name), each['Image']) != each['Image']} | tried
        jobs = {name for each in config['services'].values()
                for name, one in each.get('depends_on', {}).items()
                if one.get('condition') == COMPLETED}
        # After a move, the container of a finished job has never run.
        done = {each['Id'] for each in containers if not has_failed(each)
                if service_of(each) in jobs or each['Name'].lstrip('/') in self._home['finished']}
        down = {service_of(each) for each in containers if not (is_up(each) or each['Id'] in done)}
        unbuilt = {name for name in config['services']
                   if not wanted.images.get(image_of(self._stage.config, name), '??')[1]}
        named = {os.path.relpath(path, request.folder) for each in containers
                 for path in each['Config']['Labels'].get(LABEL_CONFIG_FILES, '').split(',')
                 if os.path.isfile(path)}
        found = planning.plan(
            wanted, config, Present(self._former, self._record, files, present,
                                    hashes_of(wanted, containers), down, stale, marks, named,
                                    writable_mounts(containers) or self._record.mounts),
            data, unbuilt | pulled & stale)
        other_mode = [path for path, digest in wanted.files.items() if path not in data
                      if files[path] == digest
                      if folder.mode(path) != folder.new_mode(path, int(request.listing[path][1]))]
        for path in (*found.write, *found.remove):
            folder.check(path)
        return replace(found, write=sorted({*found.write, *other_mode}))

    def _present(self, wanted: Manifest) -> tuple[Config, dict[str, str] | None]:
        """Present.config and Present.variables."""
        folder, config, marks = self._request.folder, dict[str, Any](), None
        # Without them, all services count as changed, and Compose decides.
        with contextlib.suppress(EngineError):
            values = variables_of(self._programs, folder)
            marks = {name: wanted.mark(each) for name, each in values.items()}
            self._hidden.add_project({'services': {}}, values)
            if self._containers and os.path.isdir(folder):
                config = dict(self._programs.config(folder))
                self._hidden.add_project(config, {})
        return config, marks

    def _followed(self, config: Config) -> set[str]:
        """The services whose tags are meant to follow their registry."""
        return {name for name, each in config['services'].items() if 'provider' not in each
                if each.get('pull_policy', '') not in _PULLED_ONCE or (
                    self._request.refresh and each.get('pull_policy') not in ('build', 'never'))}

    def _diffs(self, found: Plan) -> list[dict[str, str]]:
        after = {path: base64.b64decode(self._request.contents[path]) for path in found.write}
        return [self._hidden.diff(path, self._folder.read(path), after[path])
                for path in found.write
                if self._request.listing[path][2] and not self._is_secret(path)]

    def _is_secret(self, path: str) -> bool:
        named = [each.get('file') for each in self._stage.config.get('secrets', {}).values()]
        return os.path.join(self._request.folder, path) in named or self._folder.is_private(path)
