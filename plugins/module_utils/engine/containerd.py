# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""What containerd knows about Docker's containers and images, and the Docker API does not tell.

New installations of Docker 29 keep images and writable layers in containerd's image store. Docker's
older store, with the driver overlay2, needs none of this.
"""

from __future__ import annotations

import math
import os
import re
import subprocess
import time
from typing import Any, Callable

# The containerd of the system, and the one that Docker starts if there is none.
_SOCKETS = ('/run/containerd/containerd.sock', '/run/docker/containerd/containerd.sock')
# The root folders of both. That of the second one is below Docker's root folder.
_ROOT, _OWN_ROOT = '/var/lib/containerd', 'containerd/daemon'
_SNAPSHOTTER = 'overlayfs'
_UPPER = re.compile(r'(?:^|[,\s])upperdir=([^,\s]+)')
# Repositories of a registry in the labels of a layer. Another label may follow after a comma.
_ORIGINS = re.compile(r'containerd\.io/distribution\.source\.[^=\s]+=(?=([^=\s]+))')
# The watcher's loop waits for the answers. Its watchdog allows 30 s.
_TIMEOUT_S = 5
_PAUSE_S = 60.0


def _socket() -> str:
    return next((each for each in _SOCKETS if os.path.exists(each)), _SOCKETS[0])


def ctr(*arguments: str) -> str | None:
    """The output of containerd's client about Docker's containers: '' after an error, None if it
    hangs.
    """
    try:
        done = subprocess.run(
            ['ctr', '--address', _socket(), '--namespace', 'moby', *arguments],
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
            timeout=_TIMEOUT_S,
        )
    except subprocess.TimeoutExpired:
        return None
    except OSError:
        return ''
    return done.stdout if done.returncode == 0 else ''


def disk_of(info: dict[str, Any]) -> str:
    """The folder with the images and writable layers if containerd keeps them, or ''.

    :param info: the answer of "docker info".
    """
    if not any(
        'io.containerd.snapshotter' in ' '.join(each) for each in info.get('DriverStatus') or ()
    ):
        return ''
    if os.path.exists(_SOCKETS[0]):
        return _ROOT
    return os.path.join(info.get('DockerRootDir') or '/var/lib/docker', _OWN_ROOT)


def repository_of(reference: str) -> str:
    """The repository of an image in its registry: ``library/nginx`` for ``nginx@sha256:...``."""
    first, slash, rest = reference.partition('@')[0].partition('/')
    if not slash:
        return 'library/%s' % first
    return rest if first == 'localhost' or '.' in first or ':' in first else '%s/%s' % (first, rest)


class Containerd:
    """Remembers what containerd said: it does not change while a container or image exists.

    :param run: as ``ctr``. :param clock: seconds of a monotonic clock.
    """

    def __init__(
        self, run: Callable[..., str | None] = ctr, clock: Callable[[], float] = time.monotonic
    ) -> None:
        self._run = run
        self._clock = clock
        # Until then, containerd is not asked again.
        self._pause_until = -math.inf
        # {id of a container: folder with its writable layer}
        self._layers: dict[str, str] = {}
        # {reference of an image: (whether a registry has it, until when that is believed)}
        self._published: dict[str, tuple[bool, float]] = {}

    def _ask(self, *arguments: str) -> str:
        if self._clock() < self._pause_until:
            return ''
        answer = self._run(*arguments)
        if answer is None:
            self._pause_until = self._clock() + _PAUSE_S
        return answer or ''

    def with_layer(self, inspected: dict[str, Any]) -> dict[str, Any]:
        """The inspected container with the folder of its writable layer, as with overlay2."""
        driver = inspected.get('GraphDriver') or {}
        # The Engine API 1.52 and newer name the snapshotter here.
        rootfs = (inspected.get('Storage') or {}).get('RootFS') or {}
        name = driver.get('Name') or (rootfs.get('Snapshot') or {}).get('Name')
        if name != _SNAPSHOTTER or (driver.get('Data') or {}).get('UpperDir'):
            return inspected
        ident = inspected['Id']
        if ident not in self._layers:
            found = _UPPER.search(
                self._ask('snapshots', '--snapshotter', _SNAPSHOTTER, 'mounts', '/mnt', ident)
            )
            if found is None:
                # Perhaps containerd is just starting.
                return inspected
            self._layers[ident] = found.group(1)
        return dict(
            inspected, GraphDriver={'Name': name, 'Data': {'UpperDir': self._layers[ident]}}
        )

    def forget(self, ident: str) -> None:
        """Forget a container that was removed."""
        self._layers.pop(ident, None)

    def without_local_digests(self, image: dict[str, Any]) -> dict[str, Any]:
        """The inspected image without the digests of images that were built or loaded here.

        In containerd's store each image has a digest. A registry would be asked for it in vain, and
        it would learn the name of the image.
        """
        digests, layers = image.get('RepoDigests') or [], (image.get('RootFS') or {}).get('Layers')
        is_in_store = (image.get('GraphDriver') or {}).get('Name') == _SNAPSHOTTER
        if not digests or not layers or not is_in_store:
            return image
        return dict(
            image, RepoDigests=[each for each in digests if self._is_published(each, layers[-1])]
        )

    def _is_published(self, reference: str, layer: str) -> bool:
        """Whether the last layer of an image was pulled from its repository, or pushed to it.

        The manifest says less: a build marks that of the image on which it is based.
        """
        known, until = self._published.get(reference, (False, -math.inf))
        if self._clock() < until:
            return known
        listed = self._ask('content', 'list', 'labels."containerd.io/uncompressed"==%s' % layer)
        if not listed:
            # Without an answer, ask the registry.
            return True
        origins = {name for each in _ORIGINS.findall(listed) for name in each.split(',')}
        found = repository_of(reference) in origins
        # An image can be pushed at any time.
        self._published[reference] = found, math.inf if found else self._clock() + _PAUSE_S
        return found
