# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The operations that ringfleet needs from a container engine. The simulator implements them too, so it runs the same watcher."""
from __future__ import annotations

from abc import ABC, abstractmethod
from dataclasses import dataclass, field
from typing import Any, Dict

from ..names import LABEL_HELPER

# What Docker answers to "docker inspect" of a container.
Inspected = Dict[str, Any]


@dataclass(frozen=True)
class Summary:
    """A container in a listing. ``state`` is Docker's: created, running, exited, paused ...

    ``created``: in Unix seconds. ``networks``: names of the networks that it is or was attached to. ``mounts``: paths of its host that it mounts.
    ``ports``: those that it publishes now, except on loopback addresses, such as ``8080/tcp``. ``bindings``: all of them, such as ``0.0.0.0:8080/tcp``.
    ``addresses``: {network: its IPv4 address there}. ``image``: the id of the image if its name is gone or belongs to another one.
    ``has_unlisted_mounts``: Docker lists the anonymous volumes of an image without their paths, also after ``--volumes-from``.
    """
    id: str
    name: str
    state: str
    image: str
    labels: dict = field(default_factory=dict)
    network_mode: str = ''
    created: int = 0
    networks: tuple = ()
    mounts: tuple = ()
    ports: tuple = ()
    bindings: tuple = ()
    addresses: dict = field(default_factory=dict)
    has_unlisted_mounts: bool = False


def summary_of(listed):
    """The Summary of a container in a listing of the Engine API."""
    networks = (listed.get('NetworkSettings') or {}).get('Networks') or {}
    ports = [(each.get('IP') or '0.0.0.0', '%d/%s' % (each['PublicPort'], each['Type'])) for each in listed.get('Ports') or () if each.get('PublicPort')]
    return Summary(listed['Id'], (listed.get('Names') or ['/'])[0].lstrip('/'), listed.get('State', ''),
                   listed.get('Image', ''), listed.get('Labels') or {},
                   (listed.get('HostConfig') or {}).get('NetworkMode', ''), int(listed.get('Created') or 0),
                   tuple(networks),
                   tuple(mount['Source'] for mount in listed.get('Mounts') or () if mount.get('Source')),
                   tuple(sorted({port for address, port in ports if not address.startswith(('127.', '::1'))})),
                   tuple(sorted({'%s:%s' % each for each in ports})),
                   {name: each['IPAddress'] for name, each in networks.items() if each and each.get('IPAddress')},
                   any(mount.get('Type') == 'volume' and not mount.get('Source') for mount in listed.get('Mounts') or ()))


def without_helpers(summaries):
    """The Summaries of all containers that are not ringfleet's own."""
    return [each for each in summaries if LABEL_HELPER not in each.labels]


@dataclass(frozen=True)
class Change:
    """A file in a container's writable layer that differs from the image. ``kind``: added, changed or deleted.

    ``modified_ns``: its modification time in nanoseconds since the epoch, 0 if unknown.
    """
    path: str
    kind: str
    modified_ns: int = 0


# Events that create, change or remove a container.
LIFE = ('create', 'start', 'kill', 'die', 'stop', 'destroy', 'prune', 'rename', 'pause', 'unpause', 'update')
# Events that change only the health of a container.
STATE = ('health_status', 'oom')


@dataclass(frozen=True)
class Event:
    """An event of a container: one of LIFE or STATE. ``at_ms`` is in Unix milliseconds. ``health``: the new status, if its health has changed.

    The event of a prune comes at its end and has neither name nor id. Other events are left out: every health check causes three (exec_*).
    ``is_before_shutdown``: it is a stop, and neither Docker nor its host was shutting down.
    """
    action: str
    id: str
    name: str
    labels: dict = field(default_factory=dict)
    at_ms: int = 0
    health: str = ''
    is_before_shutdown: bool = False

    @property
    def at(self):
        """The Unix second."""
        return self.at_ms // 1000


def architecture_of(engine):
    """The architecture of an engine's host as images name it (amd64, arm64), even if the engine reports it as ``uname`` does."""
    reported = engine.about()['architecture']
    return {'x86_64': 'amd64', 'aarch64': 'arm64'}.get(reported, reported)


class Engine(ABC):
    """The Docker engine of one host.

    All methods raise EngineUnavailable if the engine cannot be reached, EngineError if it refuses, and NoSuchContainer or NoSuchImage if the
    object does not exist. ``ref`` is an id or a name.
    """

    @abstractmethod
    def containers(self):
        """Summaries of all containers, running or not."""

    def matching(self, key, value):
        """Those ``containers`` whose label ``key`` has this value, or with this id if ``key`` is ''."""
        return [each for each in self.containers() if (each.labels.get(key) if key else each.id) == value]

    @abstractmethod
    def helpers(self):
        """Summaries of the containers with LABEL_HELPER, which ``containers`` leaves out."""

    @abstractmethod
    def inspect(self, ref):
        """The engine's inspect of a container, and ``DockerRootDir`` of its daemon. :raises ContainerLocked: see daemon/container_locks.py."""

    @abstractmethod
    def layer_size(self, ref):
        """Size of the container's writable layer in bytes."""

    @abstractmethod
    def changes(self, ref):
        """Changed files in the container's writable layer. Leaves out directories, mount points and the files below them.

        Too slow for the loop: call it only to plan a move or to answer a user.
        """

    @abstractmethod
    def create(self, request, move, restart):
        """Create a container from a creation request, and attach it to its networks. Returns its id.

        :param move: id of the move, stored as a label of the new container unless it is ''. :param restart: Docker's restart policy at first.
        :raises EngineError: also if the engine only warns that the container would lack a limit or its network.
        """

    @abstractmethod
    def read_files(self, ref, paths):
        """Files of a container as a tar archive with paths relative to its root and without times. Leaves out files that do not exist."""

    @abstractmethod
    def write_files(self, ref, archive):
        """Unpack a tar archive at the root of a container, running or not. Like Compose, sets modification times to the present whole second."""

    @abstractmethod
    def start(self, ref):
        """Start a container. Does nothing if it runs."""

    @abstractmethod
    def try_start(self, ident):
        """As ``start``, but raises EngineUnavailable after a few seconds. The container may then stay locked."""

    @abstractmethod
    def stop(self, ref, timeout_s):
        """Stop a container with its stop signal and kill it after ``timeout_s``. Does nothing if it does not run."""

    @abstractmethod
    def restart(self, ref, timeout_s):
        """Stop a container as ``stop`` does, and start it again."""

    @abstractmethod
    def pause(self, ref):
        """Suspend all processes of a running container."""

    @abstractmethod
    def unpause(self, ref):
        """Let the processes of a paused container continue."""

    @abstractmethod
    def run_command(self, ref, command, timeout_s):
        """Run a shell command in a running container. Returns its exit status and the last line that it printed.

        :param timeout_s: for Docker to start it. Docker cannot end a command, so it must limit its own time.
        """

    @abstractmethod
    def remove(self, ref, anonymous_volumes=False):
        """Remove a stopped container. Its volumes stay, unless ``anonymous_volumes`` deletes those without a name."""

    @abstractmethod
    def rename(self, ref, name):
        """Rename a container, running or not."""

    @abstractmethod
    def set_restart(self, ref, policy):
        """Set Docker's restart policy, such as ``{'Name': 'always', 'MaximumRetryCount': 0}``."""

    @abstractmethod
    def networks(self):
        """{name: the engine's inspect of the network, without the attached containers}."""

    @abstractmethod
    def create_network(self, request):
        """Create a network from a request in the format of the Engine API."""

    @abstractmethod
    def remove_network(self, name):
        """Remove a network. Does nothing if it does not exist."""

    @abstractmethod
    def volume_names(self, key, value):
        """The names of the volumes with a label."""

    @abstractmethod
    def volume(self, name):
        """The request that creates a volume like this one: ``{Name, Driver, DriverOpts, Labels}``. :raises NoSuchVolume: it does not exist."""

    @abstractmethod
    def create_volume(self, request):
        """Create a volume. Does nothing if it exists."""

    @abstractmethod
    def remove_volume(self, name):
        """Delete a volume with its data, if it exists. :raises EngineError: a container mounts it."""

    @abstractmethod
    def image(self, ref):
        """The engine's inspect of an image."""

    def image_with_manifests(self, ref):
        """As ``image``, with ``Manifests`` if the engine has them."""
        return self.image(ref)

    @abstractmethod
    def pull(self, reference):
        """Pull an image by ``repository@sha256:...``."""

    @abstractmethod
    def save(self, *refs):
        """Images as one tar stream, in which each layer is contained once: an iterator of byte chunks."""

    @abstractmethod
    def load(self, stream):
        """Load images from a readable binary stream. Returns their names, and the ids of those without a name."""

    @abstractmethod
    def tag(self, ref, name):
        """Tag an image with ``name``."""

    @abstractmethod
    def remove_image(self, name):
        """Remove the name of an image, and the image if it has no other. Does nothing if it does not exist, or a container uses it."""

    @abstractmethod
    def log_lines(self, ref, since_ns, limit):
        """Log lines after ``since_ns``: ``[(nanoseconds, text), ...]``, oldest first, at most the last ``limit`` lines."""

    @abstractmethod
    def follow_log(self, ref, since_ns, limit, until_ns=0):
        """A log_stream.LogStream of the lines after ``since_ns``, until the container stops. It begins with at most ``limit`` old lines, or all for 0.

        :param until_ns: end with the last line that exists up to this time. ``limit`` also counts the lines after it.
        """

    @abstractmethod
    def events(self, since_s):
        """A blocking iterator of Events since the Unix second ``since_s``. Ends with the connection."""

    @abstractmethod
    def about(self):
        """``{architecture, api_version, version, root, images, devices}`` of the engine. ``root`` is the directory with its containers and volumes.

        ``images``: that of containerd if it has the images, otherwise ''. ``devices``: as devices.shared.present().
        """
