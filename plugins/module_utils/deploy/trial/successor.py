# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The application as a deployment would leave it, described without creating anything."""

from __future__ import annotations

import base64
import posixpath
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...cluster.spec_store import Spec
from ...engine.create_request import ports_of
from ...engine.images import identity_of
from ...engine.interface import Engine
from ...errors import HistoryError, NoSuchVolume
from ...from_dict import FromDict
from ...lib.texts import listed
from ...names import LABEL_NUMBER, LABEL_SERVICE, LABEL_WORKING_DIR
from ...rpc.deployment import COMPLETED, HEALTHY, scale_of
from ...rpc.trial import Proposal
from ...runner.restore.cut_off import needs
from ...workloads.data import VOLUME, data_in
from ...workloads.file_versions import is_below
from ...workloads.host_files import MISSING, HostFiles
from ...workloads.mounts import ANONYMOUS, can_be_packed, mount_sources, without
from ...workloads.relocated import Request
from .described import described, restarts_with


@dataclass(frozen=True)
class Successor(FromDict):
    """``request``: as Workloads.request, with the containers that stay."""

    request: Request = field(default_factory=dict, repr=False)
    # The names of the new containers, and {temporary name: ImageIdentity} of their images.
    new: Sequence[str] = ()
    images: Mapping[str, dict[str, Any]] = field(default_factory=dict)
    # By service.
    update_configs: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    # The mounted paths for which Docker would create a folder.
    missing: Sequence[str] = ()
    # For people: what only the new version has, and a copy lacks.
    lacks: Sequence[str] = ()
    # Whether it has other files in the project's folder, or for a migration. Certificates elsewhere
    # are renewed without a deployment.
    is_edited: bool = False
    # Why a copy cannot show what it would do, or ''.
    obstacle: str = ''
    # The services whose end, or whose health, others await. Containers that stay may not show that.
    jobs: Sequence[str] = ()
    awaited: Sequence[str] = ()


def service_of(container: Request) -> str:
    """The service of a container in a request."""
    return str((container['config'].get('Labels') or {}).get(LABEL_SERVICE, ''))


def _place_of(container: Request) -> tuple[str, int]:
    return service_of(container), int(container['config']['Labels'].get(LABEL_NUMBER, 1))


class Successors:
    """Reads the images and the files of this host. Methods raise as the engine does."""

    def __init__(self, *, engine: Engine, records: HostFiles) -> None:
        self._engine = engine
        self._files = records

    def of(self, present: Spec, proposal: Proposal, is_staging: bool = False) -> Successor:
        """:raises HistoryError, FilesError: its files cannot be brought to a copy."""
        before, services = present.request, proposal.model['services']
        names = {_place_of(each): each['name'] for each in before['containers']}
        aliases = {(name, number): each.get('container_name') or '%s-%s-%d' % (
            before['name'], name, number)
            for name, each in services.items() for number in range(1, scale_of(each) + 1)}
        # Anonymous volumes are known by the present names.
        wanted = {place: names.get(place, alias) for place, alias in aliases.items()}
        first = {name: each for (name, number), each in {**names, **wanted}.items() if number == 1}
        containers = [{'name': name, 'alias': aliases[place], **described(proposal, *place, first)}
                      for place, name in wanted.items()]
        volumes = [{'Name': each['name'], 'DriverOpts': each.get('driver_opts', {})}
                   for each in proposal.model.get('volumes', {}).values()]
        if is_staging:
            _rebase(containers, before, proposal.folder)
        paths = {each['name']: _paths_of(each, volumes) for each in containers}
        request, missing = self._with_files(
            before, proposal, {path for each in paths.values() for path in each})
        edited = self._edited(before, request)
        changed = _replaced(proposal, {service_of(each) for each in containers if any(
            is_below(path, paths[each['name']]) for path in edited)})
        new = [each for each in containers if service_of(each) in changed]
        jobs = _awaited(services, COMPLETED)
        hooked = sorted(name for name in changed if services[name].get('pre_start'))
        images = {each['config']['Image']: self._engine.image(each['config']['Image'])
                  for each in new}
        staying = [each for each in before['containers']
                   if service_of(each) not in (*changed, *proposal.removed)]
        request.update(
            containers=[*staying, *new], volumes=[*before['volumes'], *volumes], project=[],
            data=_inherited(before, new, images, proposal.renews_volumes))
        lacks = [*(each for each in needs(request) if each not in needs(before)),
                 *self._unknown_volumes(before, new), *_new_ports(before, services, changed),
                 *('the post_start hooks of %s' % name for name in sorted(changed)
                   if services[name].get('post_start'))]
        return Successor(
            request, [each['name'] for each in new],
            {name: identity_of(each).to_dict() for name, each in images.items()},
            {name: services[name]['deploy']['update_config'] for name in changed
             if 'update_config' in services[name].get('deploy', {})}, missing, lacks,
            any(is_below(path, (proposal.folder,)) or service_of(each) in jobs
                for each in new for path in edited if is_below(path, paths[each['name']])),
            'a copy cannot run the pre_start hooks of %s' % listed(hooked) if hooked else '',
            sorted(jobs), sorted(_awaited(services, HEALTHY)))

    def _with_files(self, before: Request, proposal: Proposal,
                    paths: Collection[str]) -> tuple[Request, list[str]]:
        """The request with the files as they would be, and Successor.missing."""
        files, sent = self._files, base64.b64decode(proposal.archive)
        data = {each.path for each in data_in(before) if each.kind != VOLUME}
        written = [*(files.packed_digests(sent) if sent else ()), *proposal.gone]
        if large := sorted(path for path in written if is_below(path, data)):
            raise HistoryError('%s changes, and a copy has it only as it is now' % large[0])
        own = [path for path in sorted(paths)
               if not is_below(path, data) and path not in before['host_paths']]
        packable = [path for path in own if can_be_packed(path, data, files)]
        packed = [each for path in packable if files.kind(path) != MISSING
                  for each in without(path, data, files)]
        archive = files.overlaid(base64.b64decode(before['files']), files.pack(packed), packed)
        archive = files.overlaid(archive, sent, proposal.gone)
        of_the_host = {**before['host_paths'], **{path: '' for path in own if path not in packable}}
        missing = [each for each in packable
                   if files.kind(each) == MISSING or each in proposal.gone]
        return {**before, 'host_paths': of_the_host,
                'files': base64.b64encode(archive).decode('ascii')}, missing

    def _edited(self, before: Request, after: Request) -> set[str]:
        def digests(request: Request) -> dict[str, str]:
            archive = base64.b64decode(request['files'])
            return dict(self._files.packed_digests(archive)) if archive else {}

        return {path for path, _digest in digests(before).items() ^ digests(after).items()}

    def _unknown_volumes(self, before: Request, new: Sequence[Request]) -> list[str]:
        """Those that exist, and of which the fleet has no copy."""
        found, known = [], {each['Name'] for each in before['volumes']}
        for name in sorted(set(mount_sources([each['config'] for each in new])) - known):
            try:
                if not name.startswith('/') and not ANONYMOUS.fullmatch(name):
                    found.append('the volume %s' % self._engine.volume(name)['Name'])
            except NoSuchVolume:
                # Compose would create it empty, and so does the copy.
                continue
        return found


def _rebase(containers: Sequence[Request], before: Request, folder: str) -> None:
    """Let "./data" in another checkout mean the data of the application."""
    home = (before['containers'][0]['config'].get('Labels') or {}).get(LABEL_WORKING_DIR, folder)
    data = [each.path for each in data_in(before) if each.kind != VOLUME and not each.read_only]
    for mount in (one for each in containers for one in each['config']['HostConfig']['Mounts']):
        if mount['Type'] == 'bind':
            path = posixpath.normpath(posixpath.join(home, posixpath.relpath(mount['Source'],
                                                                             folder)))
            mount['Source'] = path if is_below(path, data) else mount['Source']


def _paths_of(container: Request, volumes: Sequence[Request]) -> list[str]:
    """The paths of its host that a container mounts."""
    devices = {each['Name']: each['DriverOpts'].get('device', '') for each in volumes}
    sources = (devices.get(each, each) for each in mount_sources([container['config']]))
    return [posixpath.normpath(each) for each in sources if each.startswith('/')]


def _new_ports(before: Request, services: Request, changed: Collection[str]) -> list[str]:
    """Something else may have them on the application's host."""
    known = {port.rpartition(':')[2] for each in before['containers'] for port in ports_of(each)}
    wanted = {'%s/%s' % (each['published'], each.get('protocol', 'tcp')) for name in changed
              for each in services[name].get('ports', ()) if each.get('published')}
    return ['the new port %s' % each for each in sorted(wanted - known)]


def _awaited(services: Request, condition: str) -> set[str]:
    return {name for each in services.values() for name, one in each.get('depends_on', {}).items()
            if one.get('condition') == condition}


def _replaced(proposal: Proposal, with_other_files: Collection[str]) -> set[str]:
    """The services that get new containers. Compose also runs each migration again."""
    services = proposal.model['services']
    found = {*proposal.changed, *with_other_files}
    for _round in services:
        found.update(name for name, each in services.items() if restarts_with(each) & found)
    return {*found, *_awaited(services, COMPLETED)}.intersection(services)


def _inherited(before: Request, new: Sequence[Request], images: Mapping[str, Request],
               renews: bool) -> list[Request]:
    """The data. Compose passes an anonymous volume on only if its path is still a volume."""
    def volumes_of(container: Request) -> set[str]:
        declared = (images[container['config']['Image']].get('Config') or {}).get('Volumes') or ()
        mounts = {posixpath.normpath(each['Target']): each
                  for each in container['config']['HostConfig']['Mounts']}
        # Compose compares the paths as they are, so "VOLUME /data/" begins empty.
        return {path for path in (*declared, *mounts)
                if path not in mounts or (
                    mounts[path]['Type'] == 'volume' and not mounts[path]['Source'])}

    kept = {each['name']: set() if renews else volumes_of(each) for each in new}
    return [each.to_dict() for each in data_in(before) if each.kind != VOLUME or each.volume or (
        each.path in kept.get(each.container, (each.path,)))]
