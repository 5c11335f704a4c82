# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The creation request of an application that cannot move.

It has the key ``pinned``, so a failover is refused even before the host has reported the reasons.
Such applications often mount parts of their host. Those are never copied, packed or restored.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

from ..engine.interface import Inspected
from .data import VOLUME
from .file_versions import is_below
from .local_data import overlap
from .mounts import FOR_DATA, Mounts, mounted_paths

_KEY = 'pinned'
_OF_THE_HOST = (
    '/proc', '/sys', '/dev', '/run', '/boot', '/etc/docker', '/etc/group', '/etc/hostname',
    '/etc/hosts', '/etc/machine-id', '/etc/os-release', '/etc/passwd', '/etc/resolv.conf',
    '/etc/ringfleet', '/etc/shadow', '/etc/ssh', '/etc/systemd', '/opt/ringfleet', '/usr/bin',
    '/usr/lib', '/usr/libexec', '/usr/sbin', '/var/lib/containerd', '/var/lib/ringfleet',
    '/var/log/journal')
# In Docker's folder, in which some people also keep their projects.
_OF_DOCKER = ('btrfs', 'buildkit', 'containerd', 'containers', 'fuse-overlayfs', 'image', 'network',
              'overlay2', 'plugins', 'ringfleet', 'rootfs', 'runtimes', 'swarm', 'tmp', 'vfs',
              'volumes', 'zfs')
Request = Mapping[str, Any]


def is_pinned(request: Request) -> bool:
    """Whether the application could not move when its request was made."""
    return _KEY in request


def left_out(request: Request) -> Sequence[str]:
    """The mounted paths that belong to the host, such as / and Docker's socket."""
    return tuple(request.get(_KEY, {}).get('left_out', ()))


def unsaved(request: Request) -> Sequence[str]:
    """Those of them that may have data of the application, which no point has."""
    return tuple(request.get(_KEY, {}).get('unsaved', ()))


def against_copies(request: Request) -> Sequence[str]:
    """Why a copy of the data would be incomplete, or could not be restored."""
    return tuple(request.get(_KEY, {}).get('against_copies', ()))


def unmarked(request: Request) -> dict[str, Any]:
    """The request without what ``mark`` has added."""
    return {key: value for key, value in request.items() if key != _KEY}


def mark(mounts: Mounts, containers: Sequence[Inspected], reasons: Iterable[str]) -> Request:
    """The additional key of the request. :param reasons: as for ``against_copies``."""
    known = [*mounts.files, *(each.path for each in mounts.data if each.kind != VOLUME)]
    paths = {path for each in containers for path in mounted_paths(each)
             if path in mounts.wide or path not in mounts.of_the_host and not any(
                 overlap(path, other) for other in known)}
    with_data = sorted(path for path in paths & _writable(containers) if is_below(path, FOR_DATA))
    return {_KEY: {'left_out': sorted(paths), 'unsaved': with_data,
                   'against_copies': list(reasons)}}


def _writable(containers: Sequence[Inspected]) -> set[str]:
    return {mount.get('Source') for each in containers for mount in each.get('Mounts') or ()
            if mount.get('RW')}


def own_mounts(mounts: Mounts, containers: Sequence[Inspected], docker_root: str,
               real: Callable[[str], str]) -> Mounts:
    """The Mounts without the parts of the host. :param real: resolves symbolic links."""
    root, written = real(docker_root), _writable(containers)

    def is_own(path: str) -> bool:
        found = real(path)
        if found.startswith(root + '/volumes/'):
            return True
        if any(overlap(found, '%s/%s' % (root, each)) for each in _OF_DOCKER):
            return False
        if is_below(path, _OF_THE_HOST) or is_below(found, _OF_THE_HOST):
            return False
        return path in written or not is_below(found, ('/var/log',))

    return replace(
        mounts, files=tuple(filter(is_own, mounts.files)),
        data=tuple(each for each in mounts.data if each.kind == VOLUME or is_own(each.path)),
        project=tuple(each for each in mounts.project if is_own(each.path)))
