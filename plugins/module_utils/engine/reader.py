# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads from the Docker engine with the standard library alone, on hosts where nothing of ringfleet is installed."""
from __future__ import annotations

import contextlib
import http.client
import json
import socket
from urllib.parse import quote

from ..errors import EngineError, EngineUnavailable, NoSuchContainer, NoSuchVolume
from .containerd import Containerd
from .interface import Engine, summary_of, without_helpers

_TIMEOUT_S = 60
REMEDY = 'Run "systemctl status docker" and "journalctl -u docker" to find the cause.'


class _Connection(http.client.HTTPConnection):
    """A connection to a Unix socket."""

    def __init__(self, path, timeout_s):
        super().__init__('localhost', timeout=timeout_s)
        self._path = path

    def connect(self):
        self.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self._path)


def get(socket_path, path, missing, timeout_s=_TIMEOUT_S):
    """The engine's answer to a GET request. :param missing: the error for the status 404. :raises EngineError, EngineUnavailable: other failures."""
    connection = _Connection(socket_path, timeout_s)
    try:
        connection.request('GET', path)
        answer = connection.getresponse()
        text = answer.read().decode('utf-8', 'replace')
        if answer.status == 200:
            return json.loads(text)
    except (OSError, ValueError, http.client.HTTPException) as exc:
        raise EngineUnavailable('The Docker engine cannot be reached at %s: %s' % (socket_path, exc), REMEDY) from exc
    finally:
        connection.close()
    # A proxy in front of the engine answers with plain text.
    with contextlib.suppress(ValueError, LookupError, TypeError):
        text = json.loads(text)['message']
    raise missing(text.strip()) if answer.status == 404 else EngineError('Docker refused: %s' % text.strip())


class EngineReader:
    """The methods of engine.interface.Engine that find out whether a workload can move.

    :param path: the socket of the engine.
    """

    def __init__(self, path):
        self._path = path
        self._containerd = Containerd()

    def _get(self, path, missing=NoSuchContainer):
        return get(self._path, path, missing)

    def containers(self):
        """Summaries of all containers, running or not."""
        return without_helpers(map(summary_of, self._get('/containers/json?all=1')))

    matching = Engine.matching

    def inspect(self, ref):
        """The engine's inspect of a container."""
        return self._containerd.with_layer(self._get('/containers/%s/json' % quote(ref)))

    def layer_size(self, ref):
        """Size of the container's writable layer in bytes."""
        return int(self._get('/containers/%s/json?size=1' % quote(ref)).get('SizeRw') or 0)

    def networks(self):
        """{name: the engine's inspect of the network}."""
        return {each['Name']: each for each in self._get('/networks')}

    def volume(self, name):
        """The creation request of a volume."""
        found = self._get('/volumes/%s' % quote(name), NoSuchVolume)
        return {'Name': name, 'Driver': found.get('Driver'), 'DriverOpts': found.get('Options') or {}, 'Labels': found.get('Labels') or {}}
