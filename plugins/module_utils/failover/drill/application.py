# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The application of a drill: its image, containers, volume and network. Pure.

At each start, the container adds its id to a file in its volume, and then serves that file. So an
answer shows which container gave it, and whether it has the data of all containers before it.
"""

from __future__ import annotations

import tarfile
from collections.abc import Mapping
from typing import Any

from ...engine.image_archive import image_archive, member
from ...names import DRILL, LABEL_IGNORE, LABEL_MANAGED, LABEL_RESTART_UNHEALTHY, LABEL_STANDBY

IMAGE = 'ringfleet-drill:1'
CLIENT = DRILL + '-client'
APPLETS = ('cat', 'httpd', 'sh', 'sleep', 'timeout', 'wget')
# Shell commands that print the data: in the application, and in a client.
READ = 'busybox cat /data/index.html'
# A connection that begins before the way is complete may hang for minutes, so the next try makes a
# new one. wget ends with 1 after its own errors.
ASK_BY_NAME = ('busybox timeout 5 busybox wget -q -O - http://%s:8080/ '
               '|| { [ $? = 1 ] || echo it gets no answer; exit 1; }' % DRILL)
VOLUME = {'Name': DRILL, 'Driver': 'local', 'DriverOpts': {}, 'Labels': {}}
NETWORK = {'Name': DRILL, 'Driver': 'bridge'}

_SERVE = ('echo -n "$HOSTNAME," >> /data/index.html; trap "exit 0" TERM; '
          'busybox httpd -f -p 8080 -h /data & wait')
_NOBODY = 65534
_SECOND_NS = 10 ** 9


def image(architecture: str, files: Mapping[str, bytes]) -> bytes:
    """The image, as ``docker load`` reads it. :param files: as from busybox.files."""
    return image_archive(IMAGE, architecture, {'Env': ['PATH=/bin']}, [
        # A new volume gets the owner of this folder.
        member('/data', type=tarfile.DIRTYPE, uid=_NOBODY, gid=_NOBODY),
        *(member(path, content) for path, content in sorted(files.items())),
        member('/bin/sh', type=tarfile.SYMTYPE, linkname='busybox')])


def server(port: int) -> dict[str, Any]:
    """The creation request of the application, as engine.interface.Engine.create expects it."""
    request = _request(DRILL, _SERVE, Binds=['%s:/data' % DRILL],
                       PortBindings={'8080/tcp': [{'HostIp': '', 'HostPort': str(port)}]})
    request['config'].update(ExposedPorts={'8080/tcp': {}}, Healthcheck={
        'Test': ['CMD', 'busybox', 'wget', '-q', '-O', '/dev/null', 'http://127.0.0.1:8080/'],
        'Interval': _SECOND_NS, 'StartPeriod': 30 * _SECOND_NS})
    # It serves nothing secret, and must visit hosts with different firewalls.
    request['config']['Labels'].update({LABEL_MANAGED: 'true', LABEL_STANDBY: 'true',
                                        LABEL_RESTART_UNHEALTHY: 'false', LABEL_IGNORE: 'firewall'})
    return request


def client() -> dict[str, Any]:
    """The same for a container that only waits on the network of the application."""
    return _request(CLIENT, 'exec busybox sleep 600')


def is_container(name: str) -> bool:
    """Whether a container of this name belongs to a drill."""
    return name in (DRILL, CLIENT) or name.startswith(DRILL + '.leftover-')


def _request(name: str, command: str, **host_config: Any) -> dict[str, Any]:
    return {'name': name, 'networks': {DRILL: {}}, 'config': {
        'Image': IMAGE, 'Cmd': ['sh', '-c', command], 'User': '%d:%d' % (_NOBODY, _NOBODY),
        # By default, Traefik publishes every container.
        'Labels': {'traefik.enable': 'false', LABEL_MANAGED: 'false'},
        'HostConfig': {'NetworkMode': DRILL, 'CapDrop': ['ALL'], 'ReadonlyRootfs': True,
                       **host_config}}}
