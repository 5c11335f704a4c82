# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller's side of a delivery: gives the host what it asks for, until it has deployed."""

from __future__ import annotations

import os
import tarfile
import tempfile
from collections.abc import Callable, Sequence
from dataclasses import replace
from pathlib import Path

from ..module_utils.cli.delivery.building import built
from ..module_utils.cli.delivery.programs import Programs
from ..module_utils.cli.delivery.request import HOST, Answer, Request
from ..module_utils.errors import ConfigError, EngineError, StateRefused
from ..module_utils.lib.redaction import redacted
from ..module_utils.lib.texts import listed, size_text
from ..module_utils.names import full_name
from .build_context import Contexts
from .image_archive import Saved, images_in
from .project_source import Source

# Besides one for each image. A move of the project costs three.
_ROUNDS = 12


class ProjectRun:
    """Raises RingfleetError and OSError.

    :param ask: sends a Request with a file of the controller, or with ''. :param say: shows a line.
    :param archives: paths of saved images. :param scratch: a private folder.
    """

    def __init__(self, request: Request, source: Source, archives: Sequence[str], *,
                 ask: Callable[[Request, str], Answer], say: Callable[[str], None],
                 scratch: str) -> None:
        self._request = replace(
            request, commit=request.commit or source.commit, compose_files=source.compose_files,
            listing=source.listing, definitions=source.definitions,
            contents=source.contents(source.definitions), has_archives=bool(archives))
        self._source = source
        self._ask = ask
        self._say = say
        self._scratch = scratch
        self._upload = os.path.join(scratch, 'upload')
        self._archived = {full_name(name): each for path in archives for each in images_in(path)
                          for name in each.names}
        if archives and not self._archived:
            raise ConfigError('The archives have no named image', 'Save it by its name.')
        # {name in the Compose files: the image}, of the archives and of this run's builds.
        self._saved: dict[str, Saved] = {}
        # Request.images, once the host has named them.
        self._images: dict[str, Sequence[str]] | None = None

    def run(self) -> Answer:
        """The last Answer."""
        answer, rounds = self._ask(self._request, ''), 0
        while not answer.is_final:
            if (rounds := rounds + 1) > _ROUNDS + len(answer.used):
                raise StateRefused('%s keeps moving' % self._request.name, 'Try again.')
            # Without services, it comes from a host that the project has just left.
            answer = self._supply(answer) if answer.used else self._send()
        return answer

    def _send(self, upload: str = '', builds: Sequence[str] = ()) -> Answer:
        return self._ask(replace(self._request, images=self._images or {}, builds=builds), upload)

    def _supply(self, answer: Answer) -> Answer:
        request, contexts = self._request, Contexts(answer.builds, self._source)
        self._request = replace(request, contents={
            **request.contents, **self._source.contents(answer.files)})
        if self._images is None:
            self._images = self._first_images(answer, contexts)
            is_same = self._images == {name: tuple(each) for name, each in answer.images.items()}
            # Before any build, the host may refuse.
            return replace(answer, is_final=True) if is_same and answer.is_idle else self._send()
        missing = [name for name in self._images if name not in answer.images]
        unbuilt = contexts.with_bases([name for name in missing if name not in self._saved])
        if request.check or not missing:
            return self._send()
        if unbuilt:
            self._say('building %s' % listed(unbuilt))
            top = tempfile.mkdtemp(dir=self._scratch)
            contexts.copy(unbuilt, Path(top))
            # No registry has a base image that the project itself builds.
            self._request = replace(self._request, pulled=[
                each for each in unbuilt if request.refresh if not contexts.with_bases([each])[1:]
            ])
            if request.builder == HOST:
                with tarfile.open(self._upload, 'w:gz', compresslevel=1) as archive:
                    archive.add(top, '.')
                answer = self._send(self._upload, unbuilt)
                self._images.update(answer.images)
                return answer
            self._build(answer, unbuilt, top, self._images)
        return self._send_image(answer, missing[0], self._images[missing[0]][1])

    def _first_images(self, answer: Answer, contexts: Contexts) -> dict[str, Sequence[str]]:
        """Those whose source has not changed are not built. Without a cache, each build differs."""
        found: dict[str, Sequence[str]] = {}
        for name, source in contexts.sources().items():
            former = tuple(answer.images.get(name, ('', '')))
            is_same = former[0] == source and not (self._request.refresh or (
                name in contexts.remote()))
            found[name] = former if is_same else (source, '')
        for name in answer.used:
            if each := self._archived.get(full_name(name)):
                if each.platform != answer.platform:
                    raise ConfigError('The image %s is for %s, and %s is %s' % (
                        name, each.platform, answer.host, answer.platform))
                self._saved[name], found[name] = each, (each.tag(name), each.tag(name))
        if unused := {each.archive for each in self._archived.values()} - {
                each.archive for each in self._saved.values()}:
            raise ConfigError('No service uses an image of %s' % listed(sorted(unused)),
                              'Save it under one of these names: %s.' % ', '.join(answer.used))
        return found

    def _build(self, answer: Answer, names: Sequence[str], top: str,
               images: dict[str, Sequence[str]]) -> None:
        programs = Programs({**os.environ, 'BUILDX_NO_DEFAULT_ATTESTATIONS': '1', **{
            each['environment']: answer.variables.get(each['environment'], '')
            for each in answer.builds['secrets'].values() if each.get('environment')}})
        try:
            programs.docker('compose', 'version')
            programs.docker('version')
        except (ConfigError, EngineError) as exc:
            raise ConfigError('The controller cannot build: %s' % exc.message,
                              'Install Docker and Compose there, or set "build: host".') from exc
        try:
            with built(programs, answer.builds, names, top, self._request.pulled) as found:
                for number, (name, (tag, temporary)) in enumerate(found.items()):
                    path = os.path.join(self._scratch, '%d-%d.tar' % (len(self._saved), number))
                    programs.docker('save', '--output=%s' % path, temporary)
                    self._saved[name], images[name] = images_in(path)[0], (images[name][0], tag)
        except EngineError as exc:
            raise EngineError('The build has failed:\n%s' % redacted(
                exc.message, answer.secrets)) from None

    def _send_image(self, answer: Answer, name: str, tag: str) -> Answer:
        saved = self._saved[name]
        count = saved.write(tag, answer.layers, self._upload)
        self._say('sending %d of %d layers of %s to %s (%s)' % (
            count, len(saved.layers), name, answer.host, size_text(os.path.getsize(self._upload))))
        return self._send(self._upload)
