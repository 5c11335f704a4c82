# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""What this host has now: its keys, repositories, certificates and SSH connections."""

from __future__ import annotations

import contextlib
import os
import socket
import ssl
import subprocess
import time
from pathlib import Path

from ..data.history.access import Access, Offsite
from ..data.history.restic import Location
from ..engine.docker import DockerEngine
from ..errors import RotationRefused
from ..keyring import keyring
from ..lib.ssh import USER
from ..network.tunnel.encryption import Encryption
from ..ringadmin.session import NODE_NAME
from ..settings import load_secrets
from .request import Request

_TIMEOUT_S = 30.0
_TUNNEL_KEY_S = 90
_ACCEPTED_KEYS = '/var/lib/ringfleet/transfer/authorized_keys'


def access_of(request: Request, key: bytes, offsite: Offsite | None = None) -> Access:
    """The repositories for a sealing key. A witness has none."""
    return Access(key, request.config.ring, offsite, DockerEngine(request.docker_url, _TIMEOUT_S))


def outside(request: Request, key: bytes, offsite: Offsite | None) -> Location | None:
    """The same for the repository outside."""
    return access_of(request, key, offsite).outside() if offsite is not None else None


def lineage_file(request: Request) -> Path:
    """Beside the host's repository, whose disk may outlive the system."""
    return Path(access_of(request, request.keys.seal).folder('lineage'))


def has_former_keys(request: Request) -> bool:
    """Whether the files of this host accept a former authority or sealing key."""
    if Path(request.config.ca_file).read_text('utf-8').strip() != request.authority.strip():
        return True
    return keyring(load_secrets(request.secret_file).seal_key).accepted != (request.keys.seal,)


def check_authority(request: Request) -> None:
    """:raises RotationRefused: the clients on this host would refuse its new certificate."""
    serving = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    with open(os.memfd_create('certificate'), 'w', encoding='ascii') as file:
        file.write(request.certificate)
        file.flush()
        serving.load_cert_chain('/proc/self/fd/%d' % file.fileno())
    there, back = ssl.MemoryBIO(), ssl.MemoryBIO()
    client = ssl.create_default_context(cadata=request.authority).wrap_bio(
        back, there, server_hostname=NODE_NAME)
    try:
        for side in (client, serving.wrap_bio(there, back, server_side=True)) * 3:
            with contextlib.suppress(ssl.SSLWantReadError):
                side.do_handshake()
    except ssl.SSLError as exc:
        raise RotationRefused('Certificates of ringfleet_ca_certificate do not work: %s' % exc,
                              'Use a valid root authority, or that of the fleet.') from exc


def check_certificate(request: Request) -> None:
    """:raises RotationRefused: the new authority alone does not accept the running ring node."""
    config, context = request.config, ssl.create_default_context(cadata=request.authority)
    context.load_cert_chain(os.path.join(os.path.dirname(config.ca_file), 'node.pem'))
    for port in (config.port, config.storage_port):
        try:
            with contextlib.closing(socket.create_connection(
                    (config.address, port), _TIMEOUT_S)) as connection:
                context.wrap_socket(connection, server_hostname=NODE_NAME).close()
        except OSError as exc:
            raise RotationRefused(
                'The ring node does not show its new certificate on port %d: %s' % (port, exc),
                'Run "systemctl restart ringfleet-node" on this host, and this again.') from exc


def wait_for_tunnel_key(request: Request) -> None:
    """:raises RotationRefused: the watcher does not replace the key of WireGuard."""
    device = Encryption(generation=request.generation)
    for _second in range(_TUNNEL_KEY_S):
        # Where encryption was turned off, the device stays, without other hosts.
        if not (device.is_outdated() and device.keys()):
            return
        time.sleep(1)
    raise RotationRefused('The tunnel of this host still has its former key',
                          'Mend what "ringfleet status" says about the tunnel, and run this again.')


def end_former_connections() -> None:
    """End the SSH connections that are older than the list of accepted keys.

    sshd checks a key only at the login. Younger ones stay, because one may carry a deployment.

    :raises RotationRefused: pkill is missing or fails.
    """
    try:
        age_s = max(0, int(time.time() - os.stat(_ACCEPTED_KEYS).st_mtime) - 2)
        # Not by the user alone: a container may have the same id.
        done = subprocess.run(['pkill', '--older', str(age_s), '-u', USER,
                               '-f', '^sshd(-session)?: %s(@| |$)' % USER],
                              capture_output=True, check=False)
        # With 1, there was none.
        if done.returncode != 1:
            done.check_returncode()
    except (OSError, subprocess.CalledProcessError) as exc:
        raise RotationRefused('SSH connections with former keys cannot be ended: %s' % exc,
                              'Install the package procps, and run this again.') from exc
