# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a restore point beside its application, cut off from everything."""

from __future__ import annotations

import contextlib

from ...data.history.manifest import Manifest, files_in
from ...engine import images
from ...engine.interface import Engine
from ...errors import NoSuchContainer
from ...names import LABEL_PROJECT
from ...operations.steps import Progress, Steps
from ...workloads.host_files import MISSING, HostFiles
from ...workloads.workloads import Workloads
from .cut_off import cut_off, names_in
from .first_start import FirstStart
from .places import Places


class Sandbox:
    """``name`` is that of the copy and its Compose project. Methods raise as the engine does."""

    def __init__(self, *, engine: Engine, first_start: FirstStart, places: Places,
                 records: HostFiles, workloads: Workloads) -> None:
        self._engine = engine
        self._first_start = first_start
        self._places = places
        self._files = records
        self._workloads = workloads

    def run(self, name: str, manifest: Manifest, folder: str) -> Steps[None]:
        """Start the point in a folder. :raises HistoryError: it does not become healthy."""
        yield Progress('creating the containers of the copy', True)
        spec, names = manifest.spec, names_in(manifest.spec.request, name)
        inspected = {
            image: self._engine.image(images.ref_of(self._engine, image, each.id, each.layers))
            for image, each in spec.images.items()}
        request = cut_off(spec.request, name, folder, inspected,
                          lambda path: self._resolved(path, folder))
        instance = self._workloads.create(request, '', host_names={
            new: spec.host_names.get(old, '') for old, new in names.items()})
        self._places.fill_layers(spec, folder, self._workloads.inspect(instance), names)
        yield from self._first_start.run(
            name, instance, spec, [names[each] for each in manifest.idle if each in names], False,
            can_cancel=True)

    def may_need_others(self, name: str, manifest: Manifest) -> bool:
        """Whether each failing container of a copy shares a network with other applications."""
        request = manifest.spec.request
        names = names_in(request, name)
        connected = {names[each['name']] for each in request['containers']
                     if set(each.get('networks') or ()) & set(request['external_networks'])}
        failing = {container for each in self._workloads.list() if each.name == name
                   for container in self._first_start.symptoms(each.id, ())}
        return bool(failing) and failing <= connected

    def _resolved(self, path: str, folder: str) -> str:
        """A restored link may lead to the real files of this host."""
        files = self._files
        inside, real = files.real(folder) + '/', files.real(path)
        if not real.startswith(inside):
            real = files.real(files_in(folder) + real)
        return str(real) if real.startswith(inside) and files.kind(real) != MISSING else ''

    def exists(self, name: str) -> bool:
        """Whether Docker has a container of a copy."""
        return bool(self._engine.matching(LABEL_PROJECT, name))

    def remove(self, name: str) -> None:
        """Remove the containers and the network of a copy, if there are any."""
        for each in self._engine.matching(LABEL_PROJECT, name):
            with contextlib.suppress(NoSuchContainer):
                self._engine.stop(each.id, 0)
                self._engine.remove(each.id, anonymous_volumes=True)
        self._engine.remove_network(name + '_default')
