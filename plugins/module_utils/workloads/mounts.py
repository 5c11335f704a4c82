# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sorts what a workload mounts: configuration, which is part of its stored creation request, data, which a move copies, and paths that every host has."""
from __future__ import annotations

import posixpath
import re
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import lru_cache
from typing import Any

from ..engine.create_request import labels_of, name_of
from ..errors import FilesError, NoSuchContainer, NoSuchVolume
from ..names import COMPOSE_FILES, LABEL_DOCKER, LABEL_REPLICAS, LABEL_VOLUMES, OVERRIDE_FILES
from ..notation import ALL, replica_count, word
from .data import VOLUME, Data
from .file_versions import is_below
from .host_files import FILE, FOLDER, LIMIT, MISSING, SPECIAL, HostFiles
from .placeholders import is_placeholder

# Compared before symbolic links are resolved: /etc/localtime leads into /usr/share.
_OF_THE_HOST = ('/etc/localtime', '/etc/timezone', '/proc', '/sys', '/dev', '/run', '/var/run', '/lib/modules')
WIDE = frozenset(('/', '/bin', '/boot', '/etc', '/home', '/lib', '/media', '/mnt', '/opt', '/root', '/sbin', '/srv', '/tmp', '/usr', '/var', '/var/lib',
                  '/var/lib/docker', '/var/lib/docker/volumes', '/var/log'))
# A container that may write to one of these as a whole probably keeps data there.
FOR_DATA = ('/home', '/media', '/mnt', '/opt', '/root', '/srv')
# What monitoring agents read of each host: the first as a whole, the others also in parts.
_SYSTEM = ('/', '/etc', '/usr', '/var', '/var/lib', '/var/lib/docker')
_WATCHED = ('/var/log', '/var/lib/docker/containers', '/etc/machine-id', '/etc/hostname', '/etc/os-release', '/etc/passwd', '/etc/group')
_ENGINE_SOCKET = 'docker.sock'
_COMPOSE = 'com.docker.compose.project.'
# Docker names anonymous volumes so.
ANONYMOUS = re.compile('[0-9a-f]{64}')
_VOLUME_FOLDER = re.compile('/volumes/([^/]+)/_data')
EMPTY = 'empty'
# A reverse proxy works with the engine of any host. Other programs, such as Ofelia, act on containers of their host also with a read-only socket.
_ANY = 'any'
# With this file and only some of the source, a new host would build an image that lacks the rest. Without it, the build fails.
_BUILD_FILE = re.compile('dockerfile|containerfile', re.IGNORECASE)
# Types of network storage that a volume with the driver "local" can be.
_NETWORK = ('nfs', 'nfs4', 'cifs')
# Bytes of an archive that leave room for the rest of a stored creation request.
_PACKED = 1000 << 10


@dataclass(frozen=True)
class Mounts:
    """``files``: paths of the configuration. ``data``: the Data. ``of_the_host``: {path that the new host must have: network storage that is mounted there,
    or ''}. ``shared``: network storage to which the workload writes, for people. ``reasons``: why the workload cannot leave its host.
    ``project``: Data for what the project's folder holds if that is too large for configuration. ``bypassed``: paths of network storage at which a
    running container has a local folder. ``wide``: mounted folders that hold more than the project. Among the reasons are ``faults``, while which it is
    unknown what its data is, and ``gaps``, which a copy of its data would have.
    """
    files: tuple = ()
    data: tuple = ()
    of_the_host: dict = field(default_factory=dict)
    shared: tuple = ()
    reasons: tuple = ()
    project: tuple = ()
    bypassed: tuple = ()
    wide: tuple = ()
    faults: tuple = ()
    gaps: tuple = ()
    # The names of the volumes on network storage.
    shared_volumes: tuple = ()
    # The paths among the data that no container mounts writable as a whole.
    only_read: tuple = ()
    # {one of these: the mounts in it to which containers have written}.
    inner: dict = field(default_factory=dict)


def sort_mounts(containers, host_files, volume, may_be_data, recorded):
    """The Mounts of a workload.

    :param containers: its inspected containers. :param host_files: workloads.host_files.HostFiles. :param volume: as engine.interface.Engine.volume.
    :param may_be_data: as workloads.tracking.written.Written.is_data. :param recorded: {path: network storage that belongs there}.
    """
    files, of_the_host, shared, data, reasons, bypassed = set(), {}, set(), {}, [], set()
    wide, faults, gaps, shared_volumes = set(), [], [], set()
    is_agent = any(replica_count(labels_of(each).get(LABEL_REPLICAS, '')) == ALL for each in containers)
    for each in containers:
        for mount in each.get('Mounts') or ():
            mount, storage = _resolved(mount, volume, host_files, recorded)
            path = mount.get('Source') or ''
            storage = storage or recorded.get(path)
            if storage and _is_bypassed(each, mount, host_files):
                bypassed.add(path)
                faults.append('it uses a local folder instead of %s (%s): mount the storage, and restart it' % (path, storage))
            if storage:
                # Docker mounts a volume on network storage by itself on each host.
                of_the_host.update({path: storage} if mount['Type'] == 'bind' else {})
                shared.update(['%s (%s)' % (path if mount['Type'] == 'bind' else 'volume %s' % mount['Name'], storage)] if mount.get('RW') else ())
                shared_volumes.update([mount['Name']] if mount['Type'] == 'volume' else ())
            elif mount.get('Type') == 'volume':
                # A volume that several containers mount starts empty only if all of them allow that.
                data[mount['Name']] = data.get(mount['Name']) or _volume(each, mount)
            elif mount.get('Type') == 'bind' and posixpath.basename(path) == _ENGINE_SOCKET and word(labels_of(each).get(LABEL_DOCKER, '')) != _ANY:
                reasons.append('it controls the Docker engine of its host through %s' % path)
            elif mount.get('Type') == 'bind' and _belongs_to_host(mount, is_agent, host_files):
                of_the_host[path] = ''
            elif mount.get('Type') == 'bind':
                reason, points = _reason_against(path, host_files), host_files.storage_below(path)
                is_gone = bool(reason) and not is_wide(path) and host_files.kind(path) == MISSING
                (faults if is_gone else reasons).extend([reason] if reason else ())
                wide.update([path] if reason and not is_gone else ())
                gaps.extend('bind mount %s contains the network storage at %s' % (path, point) for point in points if not reason)
                if not reason and (points or host_files.size(path) > LIMIT or mount.get('RW') and may_be_data(each, mount)):
                    is_written = mount.get('RW') or path in data and not data[path].read_only
                    data[path] = Data(FILE if host_files.kind(path) == FILE else FOLDER, path, read_only=not is_written)
                elif not reason:
                    files.add(path)
    folders = {each.path for each in data.values() if each is not None and each.kind != VOLUME}
    small, project = local_project_files(containers, host_files, folders.union(path for path, storage in of_the_host.items() if storage))
    gaps.extend('bind mount %s leads out of %s by a link, which a copy would not follow' % (path, outer)
                for path in sorted(folders) for outer in sorted(folders - {path})
                if is_below(path, (outer,)) and not is_below(host_files.real(path), (host_files.real(outer),)))
    files = {found for path in files | set(small) for found in without(path, folders, host_files)}
    found = [each for each in data.values() if each is not None and not (each.kind != VOLUME and is_below(each.path, folders - {each.path}))]
    only_read = [each.path for each in found if each.read_only]
    written = [path for path in sorted(folders) if not data[path].read_only]
    inner = {outer: paths for outer in only_read
             if (paths := [path for path in written if is_below(host_files.locally_real(path), (host_files.locally_real(outer),))])}
    # Otherwise a restore would leave the database in a read-only folder as it is, and a move would leave it usable behind.
    found = [replace(each, read_only=False) if each.kind != VOLUME and each.path in inner else each for each in found]
    return Mounts(tuple(sorted(files)), tuple(sorted(found, key=str)), of_the_host, tuple(sorted(shared)),
                  tuple(dict.fromkeys(reasons + faults + gaps)), tuple(Data(host_files.kind(each), each, read_only=True) for each in project),
                  tuple(sorted(bypassed)), tuple(sorted(wide)), tuple(dict.fromkeys(faults)), tuple(dict.fromkeys(gaps)), tuple(sorted(shared_volumes)),
                  tuple(sorted(only_read)), inner)


def _is_bypassed(container, mount, host_files):
    """Whether a container has started while the network storage of a mount was missing."""
    pid = container.get('State', {}).get('Pid')
    return mount['Type'] == 'bind' and bool(pid) and host_files.has_local_folder(pid, mount['Destination'])


def _belongs_to_host(mount, is_agent, host_files):
    """Whether each host has its own source of a bind mount. :param is_agent: whether its workload runs on all hosts."""
    path = mount.get('Source') or ''
    is_watched = is_agent and not mount.get('RW') and (path in _SYSTEM or is_below(path, _WATCHED))
    return is_watched or is_below(path, _OF_THE_HOST) or host_files.kind(path) == SPECIAL


def _resolved(mount, volume, host_files, recorded):
    """(the mount, type and source of the network storage behind it or ''). A volume that is a folder of its host counts as a bind mount of that folder."""
    options = volume(mount['Name'])['DriverOpts'] if mount.get('Type') == 'volume' and not ANONYMOUS.fullmatch(mount['Name']) else {}
    kind, device = options.get('type'), options.get('device')
    if kind in _NETWORK:
        return mount, '%s, %s' % (kind, device)
    if kind == 'tmpfs':
        return dict(mount, Type=kind), ''
    if kind == 'none' and 'bind' in options.get('o', ''):
        mount = dict(mount, Type='bind', Source=device)
    if mount.get('Type') == 'bind' and mount['Source'] not in recorded:
        host_files.automount(mount['Source'])
    return mount, host_files.network_storage(mount['Source']) if mount.get('Type') == 'bind' else ''


def real_path(path, host_files, engine):
    """A path without symbolic links. A volume may be a mount of another folder."""
    name = _VOLUME_FOLDER.search(path)
    if name is not None:
        try:
            device = engine.volume(name.group(1))['DriverOpts'].get('device', '')
        except NoSuchVolume:
            device = ''
        path = device if device.startswith('/') else path
    return host_files.locally_real(path)


def inside(folder, paths, host_files):
    """Those of these paths that are inside a folder, under whatever name, as paths that begin with the folder."""
    real = host_files.locally_real(folder)
    return {folder + each[len(real):] for each in map(host_files.locally_real, paths) if each.startswith(real + '/')}


def mounted_only_by_others(workload, idents):
    """The paths that a Workload mounts, except those that its containers with these ids mount."""
    needed = {path for each in workload.containers if each.id in idents for path in each.mounts}
    return {path for each in workload.containers for path in each.mounts} - needed


def other_volumes(requests, engine, host):
    """Reasons why volumes that are mounts cannot be created: Docker would silently use an existing one of that name."""
    for each in requests:
        device = (each['DriverOpts'] or {}).get('device')
        try:
            there = engine.volume(each['Name']) if device else None
        except NoSuchVolume:
            continue
        if there and not is_placeholder(there) and there['DriverOpts'].get('device') != device:
            yield 'volume %s on %s is not a mount of %s: give the volume of this application another name' % (each['Name'], host, device)


def is_wide(path):
    """Whether a folder holds more than a single project: a folder of the system, or the home of a user."""
    return path in WIDE or posixpath.dirname(path) == '/home'


def writes_only_to_empty(container, mounts):
    """Whether an inspected container has writable volumes, and nothing that it may write to is on another host as it was. :param mounts: its Mounts."""
    writable = [each for each in container.get('Mounts') or () if each.get('RW') and each.get('Type') != 'tmpfs']
    # Not sockets, but network storage.
    writable = [each for each in writable if mounts.of_the_host.get(each.get('Source')) != '']
    kept = {each.volume or (each.container, each.path) for each in mounts.data if each.kind == VOLUME}

    def starts_empty(mount):
        is_shared = mount.get('Name') in mounts.shared_volumes
        is_empty = word(labels_of(container).get(LABEL_VOLUMES, '')) == EMPTY and mount['Type'] == 'volume' and not is_shared
        return is_empty and kept.isdisjoint((mount['Name'], (name_of(container), mount['Destination'])))

    return bool(writable) and all(map(starts_empty, writable))


def _volume(container, mount):
    """The Data of a mounted volume, or None if the volume may start empty on another host."""
    if word(labels_of(container).get(LABEL_VOLUMES, '')) == EMPTY:
        return None
    return Data(VOLUME, mount['Destination'], name_of(container), '' if ANONYMOUS.fullmatch(mount['Name']) else mount['Name'])


def _reason_against(path, host_files):
    """Why a bind mount keeps the workload on its host, or ''."""
    if host_files.kind(path) == MISSING:
        return 'bind mount %s no longer exists on its host' % path
    if is_wide(path) or is_wide(host_files.real(path)):
        return 'bind mount %s holds more than this project' % path
    return ''


def can_be_packed(path, data, host_files):
    """Whether a path that no container mounts yet would be configuration. :param data: the paths of all data."""
    if is_below(path, _OF_THE_HOST) or host_files.network_storage(path) or host_files.storage_below(path):
        return False
    if host_files.kind(path) == SPECIAL or is_wide(path) or is_wide(host_files.real(path)):
        return False
    return sum(map(host_files.size, without(path, data, host_files))) <= LIMIT


def without(path, data, host_files):
    """The path, or those below it that are not part of the data."""
    if path in data or is_below(path, data):
        return []
    if not any(is_below(each, (path,)) for each in data):
        return [path]
    return [found for each in host_files.children(path) for found in without(each, data, host_files)]


def working_dir(containers):
    """The folder of the Compose project of inspected containers, or ''."""
    return _project_labels(containers).get(_COMPOSE + 'working_dir', '')


def working_dirs(containers):
    """All folders from which inspected containers were deployed, sorted."""
    return sorted({working_dir([each]) for each in containers} - {''})


def mounted_paths(container):
    """The sources of the bind mounts of an inspected container."""
    return [mount['Source'] for mount in container.get('Mounts') or () if mount.get('Type') == 'bind' and mount.get('Source')]


def writable(engine, others, mounted, folder, located=str):
    """The paths in, at or above mounted ones to which other containers may write. That is their data.

    :param others: Summaries. :param folder: that of the project. A container that mounts all of it is an editor or a backup, and does not count.
    :param located: gives the source of a mount the name that it has in the project.
    """
    found = set()
    for other in others:
        shared = {source: path for source in other.mounts if not is_wide(path := located(source)) and not is_below(folder, (path,))
                  if is_below(path, mounted) or any(is_below(own, (path,)) for own in mounted)}
        if shared:
            with suppress(NoSuchContainer):
                found.update(shared[each['Source']] for each in engine.inspect(other.id)['Mounts'] if each.get('RW') and each.get('Source') in shared)
    return found


def mount_sources(configs):
    """The paths and names of volumes that containers mount, by the ``config`` of their creation requests."""
    hosts = [each['HostConfig'] for each in configs]
    return [*(bind.partition(':')[0] for each in hosts for bind in each.get('Binds') or ()),
            *(mount['Source'] for each in hosts for mount in each.get('Mounts') or () if mount.get('Source'))]


def mounted_outside(containers, paths):
    """Those of these paths that inspected containers mount from outside the folder of their project. Other programs, such as certbot, may renew them."""
    folder = working_dir(containers)
    return sorted({path for each in containers for path in mounted_paths(each) if path in paths and not (folder and is_below(path, (folder,)))})


def compose_files(containers, key='config_files'):
    """The paths of the Compose files of inspected containers, or those in another label of their project. Without the standard input."""
    return [posixpath.normpath(each) for each in _named_files(containers, key) if posixpath.basename(each) != '-']


def may_exist(path: str, host_files: HostFiles) -> bool:
    """Whether a path exists or is on network storage. Checking there would hang while the server is down."""
    return bool(host_files.network_storage(path) or host_files.kind(path) != MISSING)


def lost_compose_files(containers: Sequence[dict[str, Any]], exists: Callable[[str], bool]) -> list[str]:
    """The missing Compose files of inspected containers that "docker compose up" still needs.

    Users delete override files, and rename docker-compose.yml to compose.yaml. Neither counts if Compose still finds a file in the project's folder.
    In a shared folder such as /srv both count, because a move copies only the files in the labels and deletes nothing.
    """
    folder = working_dir(containers)
    missing = [path for path in compose_files(containers) if not exists(path)]
    if missing and not is_wide(folder) and any(exists(posixpath.join(folder, name)) for name in COMPOSE_FILES):
        optional = {posixpath.join(folder, name) for name in (*COMPOSE_FILES, *OVERRIDE_FILES)}
        return [path for path in missing if path not in optional]
    return missing


def needed_files(containers):
    """The paths of their host that inspected containers mount, and their Compose files."""
    mounted = {path for each in containers for path in mounted_paths(each)}
    return sorted({*mounted, *_named_files(containers, 'config_files')})


def _named_files(containers, *keys):
    """The paths in these labels of the project."""
    labels, folder = _project_labels(containers), working_dir(containers)
    return [posixpath.join(folder, each) for key in keys for each in labels.get(_COMPOSE + key, '').split(',') if each]


def _project_labels(containers):
    """The labels of the first container that names the folder of its project, or {}."""
    return next((labels_of(each) for each in containers if labels_of(each).get(_COMPOSE + 'working_dir')), {})


def local_project_files(containers, host_files, data):
    """As ``project_files``, for a stored creation request. Without network storage: another host would write an old version over the live files."""
    folder = working_dir(containers)
    if folder:
        host_files.automount(folder)
    if not folder or host_files.network_storage(folder):
        return [], []
    data = data.union(host_files.storage_below(folder), inside(folder, data, host_files))
    # Measuring and packing follow the paths that are links.
    return project_files(containers, host_files, data, lambda path: not host_files.network_storage(path), is_stored=True)


@lru_cache(maxsize=256)
def _can_be_stored(host_files, paths, size):
    """Whether files of this size in bytes fit into a creation request. Pictures and compressed backups do not shrink."""
    try:
        return size <= _PACKED or size <= LIMIT and len(host_files.pack(paths)) <= _PACKED
    except FilesError:
        # Making the request packs them again, and reports the error.
        return True


def project_files(containers, host_files, data, is_wanted=bool, is_stored=False):
    """Paths that "docker compose" needs on the new host: the project's folder without its data, or the small files of a folder that is too large. And
    what such a folder holds, or []. :param is_wanted: whether to consider a path at all. :param is_stored: whether they are for a creation request.
    """
    labels = _project_labels(containers)
    if not labels:
        return [], []
    folder = labels[_COMPOSE + 'working_dir']
    named = [*_named_files(containers, 'config_files', 'environment_file'), posixpath.join(folder, '.env')]
    if host_files.kind(folder) == FOLDER and not is_wide(folder) and not is_below(folder, _OF_THE_HOST):
        found = list(filter(is_wanted, without(folder, data, host_files)))
        size = sum(host_files.size(each) for each in found)
        if size <= LIMIT and (not is_stored or _can_be_stored(host_files, tuple(found), size)):
            return found, []
        small = [each for each in host_files.children(folder) if each not in data and is_wanted(each)
                 if host_files.kind(each) == FILE and host_files.size(each) <= LIMIT // 64 and not _BUILD_FILE.search(posixpath.basename(each))]
        if is_stored and not _can_be_stored(host_files, tuple(small), sum(map(host_files.size, small))):
            small = [each for each in small if each in named or posixpath.basename(each) in (*COMPOSE_FILES, *OVERRIDE_FILES)]
        return small, found
    return [path for path in named if is_wanted(path) and host_files.kind(path) != MISSING], []


def is_temporary(path, files):
    """Whether a path is meant to be empty after a boot. :param files: workloads.host_files.HostFiles."""
    real = files.real(path)
    return bool(is_below(real, ('/tmp', '/var/tmp')) or files.is_in_memory(real))
