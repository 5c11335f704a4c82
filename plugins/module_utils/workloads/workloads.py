# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The workloads of this host. Each operation acts on all containers of a workload, in the order of their dependencies.

Creating, stopping and removing can be repeated after a crash: containers that already are in the wanted state are left alone.
runner/starter.py starts them.
"""
from __future__ import annotations

import base64
import contextlib
import threading

from ..engine.compose_label import manifest_digest, uses_manifest
from ..engine.create_request import differences, name_of, request_of, shared_with, unsupported_options, with_ids, with_image
from ..engine.devices.names import in_words
from ..engine.devices.shared import missing, needed
from ..engine.images import for_creation, full_name, identity_of, is_free, names_no_version, users_of
from ..engine.interface import architecture_of
from ..engine.layer import copied_in, may_have_copied_in, paths_of
from ..engine.used_images import UsedImages
from ..errors import EngineError, NoSuchContainer
from ..lib.files.record import NameRecord
from ..lib.notes import Notes
from ..names import ALIAS, LABEL_IMAGE, LABEL_MOVE, LABEL_PROJECT, UP, application_of, is_one_off, is_replica, leftover_name
from . import hazards, layers, networks, pinned, restarts, start_order
from .configuration import Configuration
from .data import data_in, loses_layer, mode_of
from .file_versions import is_below
from .host_files import MISSING
from .host_names import with_host_name
from .listing import Listing
from .local_data import LocalData
from .mounts import ANONYMOUS, mount_sources, other_volumes

_ONE_OFF = 'one-off container %s is running: wait for its end'
NO_RESTART = {'Name': 'no', 'MaximumRetryCount': 0}
# In a request: its images take no tag from another one. Watchtower would otherwise bring that one again.
KEEPS_TAGS = 'keeps_tags'
_STOP_TIMEOUT_S = 10
# Largest writable layer that a move may lose, in bytes.
_LAYER_LIMIT = 10 << 20
_MAY_DIFFER = ('HostConfig.RestartPolicy',)


def stop_timeout_s(inspected):
    """Seconds that a container has to stop before it is killed."""
    timeout = inspected['Config'].get('StopTimeout')
    return _STOP_TIMEOUT_S if timeout is None else timeout


def _restarts(policy):
    """Whether Docker restarts containers with this policy."""
    return policy.get('Name') not in ('', 'no', None)


def _needed_tags(request):
    """The names of images that must keep their meaning on a new host. Otherwise Compose could start any other version on the data."""
    data = [each for each in data_in(request) if not each.read_only]
    places = [each.volume or each.path for each in data if each.volume or not each.container]
    return {each['config']['Image'] for each in request['containers'] if names_no_version(each['config']['Image'])
            if any(one.container == each['name'] for one in data) or any(is_below(source, places) for source in mount_sources([each['config']]))}


class Workloads:
    """The workloads of one host. ``ref`` is the id of a Workload. All methods raise as those of the Engine do.

    ``data``: their data, workloads.local_data.LocalData. ``used_images``: engine.used_images.UsedImages. ``listing``: workloads.listing.Listing.
    ``files``: workloads.configuration.Configuration. ``restarts``: workloads.restarts.Restarts.

    :param engine: engine.interface.Engine. :param host_files: workloads.host_files.HostFiles. :param for_each: as lib.workers.for_each.
    :param lock: () to a new lock. :param declared_restarts: as Restarts takes it. :param profile_volumes: as LocalData takes it.
    """

    def __init__(self, engine, host_files, for_each, clock, host, lock=threading.Lock, connects_hosts=lambda: True, declared_restarts=lambda _containers: {},
                 profile_volumes=lambda _containers: {}):
        self._engine = engine
        self._host_files = host_files
        self._for_each, self._clock = for_each, clock
        self.used_images = UsedImages(engine)
        # () to whether containers on the same network find each other on all hosts (shared_networks/).
        self.connects_hosts = connects_hosts
        self._host = host
        # Applications whose containers on this host are one of several replicas (replicas/).
        self.replicated = NameRecord(host_files, 'replicas', lock())
        self.listing = Listing(engine, self.replicated, host)
        # The second is held while a helper may have the fixed address of another container (network/shared/arrangement.py).
        self._network_lock, self.address_lock = lock(), lock()
        # {(move, workload): the names of its images} of those that are being created. The lock is held while the names are decided.
        self._arriving, self._image_lock = Notes(), lock()
        self.data = LocalData(engine, host_files, clock, host, lock, profile_volumes)
        self.files = Configuration(host_files, engine, self.data.written, clock, self.data.unmounted.paths)
        self.restarts = restarts.Restarts(host_files, declared_restarts, lock)

    # -- questions --------------------------------------------------------------------------------------------------

    def list(self):
        """All Workloads of this host, managed or not."""
        return self.listing.all()

    def find(self, ref):
        """The Workload with this id. :raises NoSuchContainer: it is not here."""
        return self.listing.find(ref)

    def inspect(self, ref):
        """The engine's inspects of the containers of a workload."""
        return self.listing.inspect(ref)

    def uncopied_files(self, workload, containers):
        """Paths of changed files in the writable layers that a move does not copy. If there are more than 100, the last entry counts the others.

        :param containers: the inspected containers of the workload.
        """
        mounts, found = self.mounts(containers), []
        mode = mode_of(workload.labels, mounts.data + mounts.shared)
        for each in containers:
            if loses_layer(each, mode):
                changes, prefix = self._engine.changes(each['Id']), '%s:' % name_of(each) if len(containers) > 1 else ''
                copied = copied_in(each, changes)
                found.extend(prefix + change.path for change in changes if change.path not in copied)
        return paths_of(sorted(found))

    def blocking_reasons(self, workload, containers, with_one_offs=True):
        """Why a workload cannot leave this host; empty if it can. Slow if the engine has to measure writable layers.

        :param containers: the inspected containers of the workload.
        """
        mounts = self.mounts(containers)
        mode = mode_of(workload.labels, mounts.data + mounts.shared)
        found, mine = list(workload.conflicts), {each['Id'] for each in containers} | {name_of(each) for each in containers}
        others = [each for each in self._engine.containers() if each.id not in mine]
        for each in containers:
            reasons = unsupported_options(each)
            reasons.extend('it uses the namespaces of container %s, which is not part of it' % other for other in sorted(shared_with(each) - mine))
            size = self._engine.layer_size(each['Id']) if loses_layer(each, mode) else 0
            if size > _LAYER_LIMIT:
                reasons.append('its writable layer has %d MiB, which a move would lose' % (size >> 20))
            found.extend('%s: %s' % (name_of(each), reason) if len(containers) > 1 else reason for reason in reasons)
        found.extend('container %s uses its namespaces' % each.name for each in others if each.network_mode.partition(':')[2] in mine)
        if not is_replica(workload.name):
            found.extend(self.layer_databases([each for each in containers if loses_layer(each, mode)]))
        found.extend(mounts.reasons)
        found.extend(self.data.blocking_reasons(mounts.data, containers, others))
        project = workload.labels.get(LABEL_PROJECT, '')
        found.extend(_ONE_OFF % each.name for each in others
                     if with_one_offs and project and each.labels.get(LABEL_PROJECT) == project and is_one_off(each.labels) and each.state in UP)
        outsiders = {name: [each.name for each in others if name in each.networks and not is_one_off(each.labels)] for name in networks.names_of(containers)}
        return tuple(found + networks.blocking_reasons(self._networks(containers), project, outsiders, self._host, self.connects_hosts()))

    def layer_databases(self, containers):
        """A reason for each inspected container with a database that is lost with its writable layer."""
        return hazards.databases_in(hazards.kept_layers(containers), self._host_files) or hazards.unmounted_servers(containers)

    def left_behind(self, containers):
        """Why a move of inspected containers would leave volumes of their project behind."""
        return tuple(self.data.unmounted.reasons(containers))

    def mounts(self, containers):
        """The Mounts of a workload: its configuration, its data, and what keeps it on this host. :param containers: its inspected containers."""
        return self.data.sort(containers)

    def _networks(self, containers):
        known = self._engine.networks()
        return [known[name] for name in sorted(networks.names_of(containers)) if name in known]

    def bridges(self, containers):
        """{network of these containers: the name that the user has given to its bridge}."""
        found = self._networks(containers) if networks.names_of(containers) else ()
        return {each['Name']: name for each in found if (name := (each.get('Options') or {}).get('com.docker.network.bridge.name'))}

    def request(self, workload, containers, is_pinned=False):
        """Everything that another host needs to create the workload: its containers in the order of their start, networks and configuration files.

        :param is_pinned: whether it cannot move. :raises FilesError: the files cannot be read.
        """
        project, mounts = workload.labels.get(LABEL_PROJECT, ''), self.mounts(containers)
        mark = {}
        if is_pinned:
            mounts = pinned.own_mounts(mounts, containers, self._engine.about()['root'], self._host_files.real)
            mark = pinned.mark(mounts, containers, (*mounts.gaps, *self.data.blocking_reasons(mounts.data, containers, ())))
        found, copied = self._networks(containers), {name_of(each): self._copied_in(each) for each in containers}
        policies = self.restarts.for_request(containers)
        return {
            'name': workload.name, **mark,
            'containers': [dict(each, copied=copied[each['name']], **policies.get(each['name'], {})) for each in self.container_requests(containers)],
            'networks': [networks.request_of(each, containers) for each in found if networks.is_own(each, project)],
            'external_networks': [each['Name'] for each in found if not networks.is_own(each, project)],
            'creatable_networks': [networks.request_of(each, containers) for each in found if networks.can_be_created(each, project)],
            'volumes': [self._engine.volume(name) for name in sorted({
                *(mount['Name'] for each in containers for mount in each.get('Mounts') or () if mount.get('Type') == 'volume'),
                *(each.volume for each in mounts.data if each.is_unmounted)}) if not ANONYMOUS.fullmatch(name)],
            'data': [each.to_dict() for each in mounts.data], 'shared': list(mounts.shared), 'host_paths': mounts.of_the_host, 'paths': list(mounts.files),
            **self.files.packed(mounts, containers, not is_replica(workload.name)),
            **({'project': [each.to_dict() for each in mounts.project]} if mounts.project else {}), **({'inner': mounts.inner} if mounts.inner else {})}

    def container_requests(self, containers):
        """The creation requests of inspected containers, in the order of their start."""
        names = {each['Id']: each['Name'] for each in self._engine.networks().values()}
        names.update((each['Id'], name_of(each)) for each in containers)
        return [request_of(each, self.used_images.remembered(each), names) for level in start_order.levels(containers) for each in level]

    def images(self, containers):
        """{name: ImageIdentity} of the images of inspected containers. Raises as UsedImages.identities does."""
        return self.used_images.identities(containers)

    def _copied_in(self, inspected):
        """An archive of the files that Compose copied into a container, or ''. A failover needs them."""
        paths = copied_in(inspected, self._engine.changes(inspected['Id'])) if may_have_copied_in(inspected) else ()
        return base64.b64encode(self._engine.read_files(inspected['Id'], paths)).decode('ascii') if paths else ''

    def files_changed_since(self, paths, at_ns):
        """Whether any of these files has changed since a time, in nanoseconds since the epoch."""
        return any(self._host_files.changed_since(each, at_ns) for each in paths)

    def files_differ(self, request):
        """Whether the files of this host are not those of a request any more."""
        return self.files.differ(request)

    def has_new_volume(self, request):
        """Whether the volume of a service in a profile has got its first data since a request was made."""
        return not {each['Name'] for each in request['volumes']}.issuperset(self.data.unmounted.data(request['containers'][0]['config'].get('Labels') or {}))

    def devices(self, containers):
        """The devices that another host must have for inspected containers."""
        return needed(self._engine, containers)

    def conflicts(self, request, is_failover=False):
        """Why the files and networks of this host do not allow it to create a workload, as a list of reasons."""
        found = networks.conflicts(request, self._engine.networks(), self._host)
        for path, storage in sorted(request['host_paths'].items()):
            if storage and self._host_files.network_storage(path) != storage:
                found.append('%s (%s) is not mounted on %s' % (path, storage, self._host))
            # The watcher does not see the devices of its host.
            elif not storage and not path.startswith('/dev') and self._host_files.kind(path) == MISSING:
                found.append('%s does not exist on %s' % (path, self._host))
        found.extend('%s has no %s' % (self._host, in_words(each)) for each in missing(self._engine, request['containers']))
        checkouts = self.files.checkouts(request) if is_failover else ()
        found.extend(self.data.conflicts(each for each in data_in(request) if each.container or each.path not in checkouts))
        found.extend(other_volumes(request['volumes'], self._engine, self._host))
        differ = self.files.conflicts(request, is_failover)
        renewed = dict.fromkeys(self.files.outside.entries().get(request['name'], ()) if differ else (),
                                '. To keep them, run there: ringfleet send-files %s' % request.get('name'))
        return found + ['%s on %s has other content: %d file%s%s' % (path, self._host, count, ' differs' if count == 1 else 's differ', renewed.get(path, ''))
                        for path, count in sorted(differ.items())]

    def taken_tags(self, request, images):
        """Why the data of a workload could get another version here. :param images: {name: ImageIdentity as a dictionary}."""
        for name in sorted(_needed_tags(request).intersection(images)):
            is_other = not is_free(self._engine, name) and identity_of(self._engine.image(name)).layers != tuple(images[name]['layers'])
            if is_other and (users := users_of(self._engine, name) - {application_of(request['name'])}):
                yield '%s is another image on %s, where %s uses it: use a tag with a version' % (name, self._host, ', '.join(sorted(users)))

    # -- changes ----------------------------------------------------------------------------------------------------

    def create(self, request, move, images=None, host_names=None, staying=None):
        """Create the containers of a workload, which do not start yet, with all that they need. Returns the id of the workload.

        :param request: as returned by ``request``. :param move: id of the move, stored as a label of the containers.
        :param images: {name: ImageIdentity}, or None if the names are known to mean these images.
        :param host_names: {container: the host name that it keeps}. :param staying: {name: id} of the containers that exist and stay.
        :raises EngineError: also if a new container would differ from the original.
        """
        key, images = (move, request.get('name')), images or {}
        try:
            with self._image_lock if images else contextlib.nullcontext():
                others = self._arriving.all()
                refs = {name: for_creation(self._engine, name, image, request['name'], [each[1] for each, names in others.items() if full_name(name) in names],
                                           KEEPS_TAGS in request, name in _needed_tags(request))
                        for name, image in images.items()}
                self._arriving.put(key, set(map(full_name, images)))
            return self._create(request, move, images, refs, host_names or {}, staying or {})
        finally:
            self._arriving.drop(key)

    def _create(self, request, move, images, refs, host_names, staying):
        """:param refs: {name of an image: that name, or its alias}."""
        for mount in (mount for each in request['containers'] for mount in each['config']['HostConfig'].get('Mounts') or ()):
            if mount.get('Type') == 'image' and refs.get(mount['Source'], mount['Source']) != mount['Source']:
                raise EngineError('It mounts the image %s, and another image has that name on %s' % (mount['Source'], self._host), 'Use a tag with a version.')
        # Docker creates an empty folder for each bind mount without a source.
        self.files.unpack(request, '%012x' % self._clock.wall())
        self.data.prepare(data_in(request))
        self.data.unmounted.arrive(request.get('name'), [each.volume for each in data_in(request) if each.is_unmounted])
        with self._network_lock:
            for each in networks.missing(request, self._engine.networks()):
                self._engine.create_network(each)
        for each in request['volumes']:
            self.data.placeholders.create_volume(each)
        idents = {each.name: each.id for each in self._engine.matching(LABEL_MOVE, move)}
        idents.update(staying)
        for each in request['containers']:
            if each['name'] in staying:
                continue
            ident = idents.get(each['name'])
            image = images.get(each['config']['Image'])
            if ident and self._differences(each, ident, idents, image) and self._engine.inspect(ident)['State']['Status'] == 'created':
                # A crash interrupted its creation before it was attached to all of its networks.
                self._engine.remove(ident)
                ident = None
            ident = self.create_container(each, move, idents, ident, refs.get(each['config']['Image'], ''), image, host_names.get(each['name'], ''))
            if each['copied']:
                self._engine.write_files(ident, base64.b64decode(each['copied']))
        self.restarts.created({idents[each['name']]: each for each in request['containers'] if each['name'] not in staying})
        return idents[min(each['name'] for each in request['containers'])]

    def create_container(self, request, move, idents, ident=None, alias='', image=None, host_name=''):
        """Create one container, unless its ``ident`` is given, and compare it with its request. Returns its id.

        :param idents: {name: id} of the containers of its workload, to which it is added. :param alias: that of its image, or ''.
        :param image: the ImageIdentity that it must get, or None. :param host_name: the one that it keeps, or ''. :raises EngineError: as ``create``.
        """
        if not ident:
            wanted = with_image(self._with_image_id(request, alias), alias or request['config']['Image'])
            ident = self._engine.create(with_ids(with_host_name(wanted, host_name), idents), move, NO_RESTART)
        idents[request['name']] = ident
        differ = self._differences(request, ident, idents, image)
        if differ:
            raise EngineError('The new copy of container %s differs from the original in %s' % (request['name'], ', '.join(differ)))
        return ident

    def _with_image_id(self, request, alias):
        """The request with the id that the name of its image has on this host, so that "docker compose up" does not recreate the container."""
        config = request['config']
        if LABEL_IMAGE not in config['Labels']:
            return request
        # An image that was loaded has lost its digest. Compose pulls the same image again.
        name = alias if alias not in ('', config['Image']) and is_free(self._engine, config['Image']) else config['Image']
        ident = self.used_images.id_of(name)
        if uses_manifest(config['Labels']):
            ident = manifest_digest(self._engine.image_with_manifests(name), architecture_of(self._engine))
        return dict(request, config=dict(config, Labels=dict(config['Labels'], **{LABEL_IMAGE: ident})))

    def _differences(self, request, ident, idents, image=None):
        """Names of the options in which a new container differs from its request."""
        made = self._engine.inspect(ident)
        names = {ident: name for name, ident in idents.items()}
        used = self.used_images.remembered(made)
        # Somebody may have pulled another image of its name just now.
        is_other = image is not None and used and identity_of(used).layers != tuple(image.layers)
        return differences(request, request_of(made, used, names), _MAY_DIFFER) + ('Image',) * bool(is_other)

    def stop(self, ref):
        """Stop all containers, those that others depend on last."""
        self.stop_containers(self.inspect(ref))

    def stop_containers(self, containers):
        """The same for some inspected containers."""
        for level in reversed(start_order.levels(containers)):
            self._for_each(lambda each: self._engine.stop(each['Id'], stop_timeout_s(each)), [each for each in level if each['State']['Status'] in UP])

    def remove(self, ref):
        """Remove the stopped containers of a workload, and the networks of its project if no other container is attached to them. Put its data aside."""
        workload = self.find(ref)
        containers = workload.inspected(self._engine)
        data = self.mounts(containers).data
        self.data.plan_aside(workload.name, ref, data, containers)
        project, mine = workload.labels.get(LABEL_PROJECT, ''), {each.id for each in workload.containers}
        if project and data:
            self._remove_one_offs(project, [each.on_host(containers) for each in data if not each.read_only])
        if project:
            # Before the containers: after a crash in between, nothing would name the networks. Stopped containers do not keep Docker from removing them.
            used, known = {name for each in self._engine.containers() if each.id not in mine for name in each.networks}, self._engine.networks()
            for name in sorted(workload.networks - used):
                if name in known and networks.is_own(known[name], project):
                    self._engine.remove_network(name)
        # The first container identifies the workload, so that a repeated call finds the others.
        for each in sorted(workload.containers, key=lambda each: each.id == ref):
            self._engine.remove(each.id)
        self.data.put_aside(ref)
        for alias in sorted({each.image for each in workload.containers if each.image.startswith(ALIAS + ':')}):
            if not any(each.image == alias for each in self._engine.containers()):
                self._engine.remove_image(alias)

    def _remove_one_offs(self, project, paths):
        """Remove what "docker compose run" has left of a project, if it would keep old data in these paths usable. Its files are put aside."""
        for each in self._engine.containers():
            has_ended = is_one_off(each.labels) and each.labels.get(LABEL_PROJECT) == project and each.state in ('created', 'exited')
            if has_ended and any(self.data.mounts(each, path) for path in paths):
                with contextlib.suppress(NoSuchContainer):
                    if not layers.keep(self, each.id):
                        self._engine.remove(each.id)

    def rename_leftover(self, ref):
        """Give the containers of a leftover copy other names, so that a new copy can be created."""
        workload = self.find(ref)
        for each in sorted(workload.containers, key=lambda each: each.id == ref):
            self._engine.rename(each.id, leftover_name(each.name, ref))

    def set_restart(self, ref, policies):
        """Set Docker's restart policies. :param policies: {container: policy}; the others stay as they are."""
        for each in self.find(ref).containers if policies else ():
            if each.name in policies:
                self._engine.set_restart(each.id, policies[each.name])

    def disable_restart(self, ref):
        """Keep Docker from restarting the containers."""
        for each in self.find(ref).containers:
            self._engine.set_restart(each.id, NO_RESTART)

    @staticmethod
    def restart_policies(request):
        """{container: its restart policy} of the containers of a request that Docker restarts, as their user chose."""
        policies = {each['name']: each['config']['HostConfig'].get('RestartPolicy') or NO_RESTART for each in request['containers']}
        return {name: policy for name, policy in policies.items() if _restarts(policy)}
