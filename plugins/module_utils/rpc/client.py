# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The client of the watcher's socket, for Ansible modules and the command line. Needs no third-party package."""
from __future__ import annotations

import getpass
import os
import socket
import time
from datetime import datetime, timezone

from ..errors import EngineError, ProtocolError, StoreUnavailable, WatcherUnavailable, report
from . import envelope

SOCKET = '/run/ringfleet/watcher.sock'
_REMEDY = 'Run "systemctl status ringfleet-watcher" and "journalctl -u ringfleet-watcher" to find the cause.'


class Client:
    """Sends requests to the local watcher. ``timeout_s`` limits a single request. Long operations such as moves are polled."""

    def __init__(self, path=SOCKET, timeout_s=15.0):
        self.path = path
        self.timeout_s = timeout_s

    def call(self, method, /, **params):
        """The result of ``method``.

        :raises WatcherUnavailable: if there is no socket, no permission or no answer in time.
        :raises RingfleetError: the error that the watcher returned.
        """
        try:
            with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as conn:
                conn.settimeout(self.timeout_s)
                conn.connect(self.path)
                conn.sendall(envelope.request(method, params).encode('utf-8') + b'\n')
                text = self._line(conn)
        except FileNotFoundError as exc:
            raise WatcherUnavailable('The watcher is not running, or this host is not a member of the fleet: no socket %s' % self.path,
                                     _REMEDY) from exc
        except PermissionError as exc:
            raise WatcherUnavailable('No permission for the socket %s' % self.path,
                                     'Run this as root, or as a member of the group of the socket. In Ansible, set become.') from exc
        except ConnectionRefusedError as exc:
            raise WatcherUnavailable('The watcher is not running: nothing listens on %s' % self.path, _REMEDY) from exc
        except socket.timeout as exc:
            raise WatcherUnavailable('The watcher did not answer %s within %d s' % (method, self.timeout_s),
                                     _REMEDY) from exc
        except OSError as exc:
            raise WatcherUnavailable('The watcher cannot be reached on %s: %s' % (self.path, exc), _REMEDY) from exc
        return envelope.parse_answer(text)

    @staticmethod
    def _line(conn):
        chunks, size = [], 0
        while not chunks or not chunks[-1].endswith(b'\n'):
            chunk = conn.recv(1 << 16)
            if not chunk:
                raise WatcherUnavailable('The watcher closed the connection before it answered', _REMEDY)
            chunks.append(chunk)
            size += len(chunk)
            if size > envelope.MAX_BYTES:
                raise ProtocolError('The answer is larger than %d bytes' % envelope.MAX_BYTES, 'Request less data at once.')
        return b''.join(chunks).decode('utf-8')

    def poll(self, until, method, /, timeout_s, every_s=0.3, patience_s=0.0, **params):
        """Repeat a request until ``until(answer)`` is true or ``timeout_s`` has passed. Returns the last answer.

        Tolerates a restart of the watcher and short failures of the ring: the operation itself continues.

        :param patience_s: also tolerate another host that does not answer, but give up after failures for so long.
        :raises WatcherUnavailable, StoreUnavailable: if the last request failed like this.
        """
        heard = time.monotonic()
        deadline = heard + timeout_s
        while True:
            try:
                answer = self.call(method, **params)
            except (WatcherUnavailable, StoreUnavailable, EngineError) as exc:
                now = time.monotonic()
                if now >= deadline or (now - heard >= patience_s if patience_s else isinstance(exc, EngineError)):
                    raise
            else:
                heard = time.monotonic()
                if until(answer) or heard >= deadline:
                    return answer
            time.sleep(every_s)


def deploy_socket(path):
    """The socket for the setting ``deploy_group``, beside the watcher's socket."""
    return path + '.deploy'


def deploying(client, timeout_s=None):
    """A Client for the methods that deploy. Root uses the watcher's socket; others that of ``deploy_group``, if they are members."""
    path = deploy_socket(client.path)
    return Client(path if os.geteuid() and os.access(path, os.W_OK, effective_ids=True) else client.path, timeout_s or client.timeout_s)


def argument_spec(**options):
    """The argument spec of a module: its own options and the socket."""
    return dict(options, socket={'type': 'path', 'default': SOCKET})


def person():
    """The user who is logged in, also behind sudo."""
    return os.environ.get('SUDO_USER') or getpass.getuser()


def asker():
    """The author that a module names in its requests."""
    return '%s by Ansible' % getpass.getuser()


def iso_times(value, key=''):
    """An answer of the watcher with its times as ISO 8601 text instead of milliseconds since the epoch, and '' for no time.

    Their keys are ``at`` and ``until``, or end with that.
    """
    if isinstance(value, dict):
        return {name: iso_times(each, name) for name, each in value.items()}
    if isinstance(value, list):
        return [iso_times(each) for each in value]
    if key.rpartition('_')[2] not in ('at', 'until') or not isinstance(value, int):
        return value
    return datetime.fromtimestamp(value / 1000.0, timezone.utc).isoformat(timespec='milliseconds').replace('+00:00', 'Z') if value else ''


class ModuleClient(Client):
    """The client of the Ansible modules, whose results are read by people and other tools."""

    def call(self, method, /, **params):
        """Like Client.call, with ``iso_times``."""
        return iso_times(super().call(method, **params))


def run(module, work):
    """Run a module: return the result of ``work(client)`` to Ansible, or report its error."""
    report(module, lambda: work(ModuleClient(module.params['socket'])))
