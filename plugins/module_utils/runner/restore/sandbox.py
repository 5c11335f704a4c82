# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a restore point beside its application, cut off from everything."""

from __future__ import annotations

import base64
import contextlib
import posixpath
from collections.abc import Callable, Collection

from ...cluster.load.cgroup import Cgroups
from ...cluster.spec_store import Spec
from ...data.history.manifest import Manifest, files_in
from ...engine import images
from ...engine.create_request import labels_of
from ...engine.interface import Engine, Summary
from ...errors import HistoryError, NoSuchContainer
from ...lib.notes import Notes
from ...model import HostLoad
from ...names import LABEL_CONFIG_HASH, LABEL_NUMBER, LABEL_PROJECT, LABEL_SERVICE, UP
from ...operations.steps import Progress, Steps
from ...settings import Settings
from ...workloads.host_files import FOLDER, MISSING, HostFiles
from ...workloads.relocated import Request
from ...workloads.workloads import Workloads
from ..stops import Stops
from .cut_off import LABEL_COPY, MARK, NO_ADDRESS, cut_off, names_in
from .first_start import FirstStart
from .places import Places

_LEAST_MEMORY = 100 << 20


def next_files_in(folder: str) -> str:
    """As manifest.files_in, for the version that replaces that of the point."""
    return files_in(posixpath.join(folder, 'next'))


class Sandbox:
    """``name`` is that of the copy and its Compose project. Methods raise as the engine does.

    :param load: returns that of this host.
    """

    def __init__(self, *, cgroups: Cgroups, engine: Engine, first_start: FirstStart,
                 free_disk: Callable[[], int], load: Callable[[], HostLoad], places: Places,
                 records: HostFiles, settings: Settings, stops: Stops,
                 workloads: Workloads) -> None:
        self._stops = stops
        self._cgroups = cgroups
        self._engine = engine
        self._first_start = first_start
        self._free_disk = free_disk
        self._load = load
        self._places = places
        self._files = records
        self._settings = settings
        self._workloads = workloads
        # {copy: why ``protect_host`` has stopped it}
        self.stopped = Notes()

    def has_memory(self, needed: int) -> bool:
        """Whether a copy that needs so many bytes leaves some to the applications."""
        load = self._load()
        return not load.memory_capacity or load.memory_free >= needed + _LEAST_MEMORY

    def protect_host(self, names: Collection[str]) -> None:
        """Stop copies before they fill the disk or the memory."""
        is_full = self._free_disk() < self._settings.disk_reserve
        short = 'disk space' if is_full else '' if self.has_memory(0) else 'memory'
        for name in names if short else ():
            for each in self.containers(name):
                if each.state in UP:
                    self.stopped.put(name, '%s was short of %s' % (self._settings.host, short))
                    with contextlib.suppress(NoSuchContainer):
                        self._engine.stop(each.id, 0)

    def check(self, name: str) -> None:
        """:raises HistoryError: ``protect_host`` has stopped a copy."""
        if why := self.stopped.get(name):
            raise HistoryError('The copy was stopped, because %s' % why)

    def run(self, name: str, manifest: Manifest, folder: str) -> Steps[None]:
        """Start the point in a folder. :raises HistoryError: it does not become healthy."""
        yield Progress('creating the containers of the copy', True)
        spec, names = manifest.spec, names_in(manifest.spec.request, name)
        request = self._cut_off(name, spec, folder, files_in(folder))
        instance = self._workloads.create(request, '', host_names={
            new: spec.host_names.get(old, '') for old, new in names.items()})
        self._places.fill_layers(spec, folder, self._workloads.inspect(instance), names)
        yield from self._first_start.run(
            name, instance, spec, [names[each] for each in manifest.idle if each in names], False,
            can_cancel=True)

    def remove_all_but(self, name: str, spec: Spec, new: Collection[str]) -> None:
        """Stop and remove the containers of a copy, except those that stay in another Spec.

        :param new: the names in that Spec of the containers that replace others.
        """
        staying = self._staying(name, spec, new).values()
        old = [self._engine.inspect(each.id) for each in self.containers(name)
               if each.id not in staying]
        # Otherwise the crash of a successor with the same name could pass for a person's stop.
        self._stops.announce([each['Id'] for each in old])
        self._workloads.stop_containers(old)
        for each in old:
            self._engine.remove(each['Id'], anonymous_volumes=True)

    def add(self, name: str, spec: Spec, folder: str, new: Collection[str],
            missing: Collection[str]) -> str:
        """Create these, with the files of the Spec. Returns the id of the copy.

        :param missing: mounted paths that get an empty folder, unless the Spec has them.
        """
        root = next_files_in(folder)
        self._files.extract(base64.b64decode(spec.request['files']), root)
        for path in missing:
            if self._files.real(root + path).startswith(self._files.real(root) + '/'):
                self._files.create_empty(root + path, FOLDER)
        staying = self._staying(name, spec, new)
        for other, ident in staying.items():
            # A single container has the name of the copy, and several have those of Compose.
            if self._engine.inspect(ident)['Name'] != '/' + other:
                self._engine.rename(ident, other)
        return str(self._workloads.create(self._cut_off(name, spec, folder, root), '',
                                          staying=staying))

    def _staying(self, name: str, spec: Spec, new: Collection[str]) -> dict[str, str]:
        """{its name with that Spec: id} of the containers that are not new."""
        def place(labels: Request) -> tuple[str, str]:
            return labels.get(LABEL_SERVICE, ''), labels.get(LABEL_NUMBER, '1')

        idents = {place(labels_of(self._engine.inspect(each.id))): each.id
                  for each in self.containers(name)}
        names = names_in(spec.request, name)
        return {names[each['name']]: idents[key] for each in spec.request['containers']
                if each['name'] not in new and (key := place(each['config']['Labels'])) in idents}

    def _cut_off(self, name: str, spec: Spec, folder: str, root: str) -> Request:
        inspected = {
            image: self._engine.image(images.ref_of(self._engine, image, each.id, each.layers))
            for image, each in spec.images.items()}
        # Without this controller, Docker would fail to start a container with a weight.
        weighs = self._cgroups.text('%s/io.cost.qos' % self._cgroups.top().get('')) is not None
        return cut_off(spec.request, name, folder, inspected,
                       lambda path: self._resolved(path, folder, root), root, weighs)

    def may_need_others(self, name: str, manifest: Manifest) -> bool:
        """Whether each failing container of a copy shares a network with other applications."""
        request = manifest.spec.request
        names = names_in(request, name)
        connected = {names[each['name']] for each in request['containers']
                     if set(each.get('networks') or ()) & set(request['external_networks'])}
        failing = {container for each in self._workloads.list() if each.name == name
                   for container in self._first_start.symptoms(each.id, ())}
        return bool(failing) and failing <= connected

    def _resolved(self, path: str, folder: str, root: str) -> str:
        """A restored link may lead to the real files of this host."""
        files = self._files
        inside, real = files.real(folder) + '/', files.real(path)
        if not real.startswith(inside):
            real = files.real(root + real)
        return str(real) if real.startswith(inside) and files.kind(real) != MISSING else ''

    def containers(self, name: str) -> list[Summary]:
        """Those of a copy. Somebody may have deployed a real project under its name since."""
        return [each for each in self._engine.matching(LABEL_PROJECT, name)
                if each.labels.get(LABEL_CONFIG_HASH) == MARK]

    def exists(self, name: str) -> bool:
        """Whether Docker has a container of a copy."""
        return bool(self.containers(name))

    def remove(self, name: str) -> None:
        """Remove the containers, the empty volumes and the network of a copy, if there are any."""
        for each in self.containers(name):
            with contextlib.suppress(NoSuchContainer):
                self._engine.stop(each.id, 0)
                self._engine.remove(each.id, anonymous_volumes=True)
        for volume in self._engine.volume_names(LABEL_COPY, name):
            self._engine.remove_volume(volume)
        network = self._engine.networks().get(name + '_default') or {}
        if NO_ADDRESS in (network.get('Options') or ()) and (
                not self._engine.matching(LABEL_PROJECT, name)):
            self._engine.remove_network(name + '_default')
        self.stopped.drop(name)
