# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connects to the Docker engine."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any
from urllib.parse import quote, urlencode

from ..errors import EngineError, EngineUnavailable, NoSuchContainer
from ..lib.redaction import without_options
from . import reader

try:
    import docker
    import requests.exceptions
except ImportError:  # pragma: no cover - the watcher's environment always has it
    docker = None

# The newest version of the Engine API that ringfleet uses. Later ones leave out fields of inspected
# containers that a move needs, such as the MAC address that the user chose.
NEWEST_API = '1.51'
# With containerd's image store, a path that vanishes fails a whole walk over the files of a
# container (containerd/containerd#11278). That also happens to the mount point of a stopped one.
VANISHED = 'no such file or directory'
# Docker takes an update back if the process has ended before Docker has heard of it.
ENDING = 'Cannot update container'
_PAUSES_S = (0.05, 0.5)


def numbers_of(version: str) -> tuple[int, ...]:
    """A version of the Engine API in a form that can be compared."""
    return tuple(int(each) for each in version.split('.'))


def connect(url: str, timeout_s: float | None) -> Any:
    """A client of the engine at ``url``. Raises as the SDK does."""
    client = docker.APIClient(base_url=url, version='auto', timeout=timeout_s)
    if numbers_of(client.api_version) > numbers_of(NEWEST_API):
        version = max(client.version().get('MinAPIVersion') or '0', NEWEST_API, key=numbers_of)
        client.close()
        client = docker.APIClient(base_url=url, version=version, timeout=timeout_s)
    # Otherwise each request looks for a password in ~/.netrc.
    client.trust_env = False
    return client


@contextmanager
def translated(missing: type[EngineError] = NoSuchContainer) -> Iterator[None]:
    """Raise errors of the SDK as those of ringfleet. The engine's message is kept, without the
    options that may have passwords."""
    try:
        yield
    except docker.errors.NotFound as exc:
        raise missing(without_options(exc.explanation or str(exc))) from exc
    except docker.errors.APIError as exc:
        # Docker still lists a container while it removes it.
        if missing is NoSuchContainer and 'marked for removal' in (exc.explanation or ''):
            raise missing(exc.explanation) from exc
        raise EngineError(without_options('Docker refused: %s' % (exc.explanation or exc))) from exc
    except (docker.errors.DockerException, requests.exceptions.RequestException, OSError,
            # The SDK lets this error of urllib3 pass if Docker stops in the middle of an answer.
            requests.exceptions.BaseHTTPError) as exc:  # type: ignore[attr-defined]
        raise EngineUnavailable('The Docker engine cannot be reached: %s' % exc,
                                reader.REMEDY) from exc


def query(client: Any, path: str, missing: type[EngineError] = NoSuchContainer,
          timeout_s: float | None = None, **parameters: str) -> Any:
    """The answer to a GET request. Raises as reader.get or the SDK does.

    On a Unix socket this bypasses the SDK, which needs several times the CPU time.

    :param timeout_s: replaces that of the client.
    """
    if '//' in path:
        # Docker would redirect a request with an empty name to the list of all objects.
        raise missing('Docker has no %s' % path)
    path = '/v%s%s?%s' % (client.api_version, quote(path, '/:'), urlencode(parameters))
    socket_path = getattr(client.get_adapter(client.base_url), 'socket_path', '')
    if socket_path:
        return reader.get(socket_path, path, missing, timeout_s or client.timeout)
    answer = client.get(client.base_url + path, timeout=timeout_s or client.timeout)
    if not answer.ok:
        kind = docker.errors.NotFound if answer.status_code == 404 else docker.errors.APIError
        raise kind(answer.reason, answer, answer.text.strip())
    return answer.json()


def repeated(call: Callable[[], Any], race: str) -> Any:
    """The result of a call that is repeated while Docker's error has the words ``race``. Raises as
    the SDK does.
    """
    for pause_s in _PAUSES_S:
        try:
            return call()
        except docker.errors.APIError as exc:
            if race not in str(exc.explanation):
                raise
        time.sleep(pause_s)
    return call()


class DaemonInfo:
    """Caches the output of "docker version" and "docker info" until Docker restarts. Docker
    runs several programs for each of them.

    :param ask: returns both answers.
    """

    def __init__(self, ask: Callable[[], tuple[Any, Any]]) -> None:
        self._ask = ask
        # A new list for each connection, so that a late answer of an old daemon is not kept.
        self._known: list[tuple[Any, Any]] | None = None
        self._root = ''

    def read(self) -> tuple[Any, Any]:
        """(version, info). Raises as ``ask`` does."""
        known = self._known
        if known is None:
            return self._ask()
        if not known:
            known.append(self._ask())
        return known[0]

    def root(self) -> str:
        """Docker's folder. Each inspect needs it, so it is kept also without a connection."""
        if self._known is not None or not self._root:
            self._root = self.read()[1]['DockerRootDir']
        return self._root

    @contextmanager
    def same_process(self) -> Iterator[None]:
        """Enable the cache for the lifetime of a connection that ends when Docker stops."""
        self._known = []
        try:
            yield
        finally:
            self._known = None
