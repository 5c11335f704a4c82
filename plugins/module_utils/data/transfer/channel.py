# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# pylint: disable=ansible-bad-function  # run_command needs an AnsibleModule.
"""Requests with binary data on an SSH connection that stays open. Every wait has a limit."""

from __future__ import annotations

import contextlib
import json
import os
import select
import struct
import subprocess
from collections.abc import Callable
from typing import Any, ContextManager

from ...errors import EngineError, RingfleetError
from ...lib.ssh import refusal

Message = tuple[dict[str, Any], bytes]
_SIZES = struct.Struct('!II')
_LARGEST = 8 << 20
_SILENT_S, _IDLE_S = 10.0, 60.0


class Channel:
    """Connects when needed. :param command: a context in which the command of ssh is valid."""

    def __init__(self, host: str, command: Callable[[], ContextManager[list[str]]],
                 silent_s: float = _SILENT_S) -> None:
        self._host = host
        self._command = command
        self._silent_s = silent_s
        self._process: subprocess.Popen[bytes] | None = None
        self._has_ended = False

    def ask(self, request: dict[str, Any], data: bytes = b'') -> Message:
        """The answer of the other watcher. :raises EngineError: it refuses, or there is none."""
        if self._has_ended:
            raise EngineError('The connection to %s is closed' % self._host)
        try:
            with contextlib.ExitStack() as connecting:
                ssh = self._process = self._process or subprocess.Popen(
                    connecting.enter_context(self._command()), stdin=subprocess.PIPE,
                    stdout=subprocess.PIPE, stderr=subprocess.PIPE)
                answer, data = self._exchange(ssh, (request, data))
        except OSError as exc:
            raise EngineError('ssh cannot be started: %s' % exc) from exc
        if 'error' in answer:
            raise EngineError(answer['error'])
        return answer, data

    def _exchange(self, ssh: Any, message: Message) -> Message:
        try:
            _send(ssh.stdin.fileno(), message, self._silent_s)
            return _receive(ssh.stdout.fileno(), self._silent_s)
        except (OSError, ValueError) as exc:
            self._process = None
            raise refusal(self._host, _end(ssh), 255) from exc

    def interrupt(self) -> None:
        """Let all requests fail at once. Only this method is for other threads."""
        self._has_ended = True
        if process := self._process:
            process.kill()

    def close(self) -> None:
        """End the connection."""
        self.interrupt()
        if self._process:
            _end(self._process)
        self._process = None


def _end(ssh: Any) -> str:
    """Returns its errors. A shared connection may keep its pipes open for much longer."""
    with ssh:
        ssh.kill()
        ssh.wait()
        os.set_blocking(ssh.stderr.fileno(), False)
        return str((ssh.stderr.read() or b'').decode('utf-8', 'replace'))


def serve(source: int, target: int, answer: Callable[[dict[str, Any], bytes], Message]) -> None:
    """Answer requests until the connection ends. The other host reports that, if it matters."""
    with contextlib.suppress(ConnectionError, TimeoutError):
        while True:
            request = _receive(source, _IDLE_S)
            try:
                reply = answer(*request)
            except RingfleetError as exc:
                reply = {'error': str(exc)}, b''
            _send(target, reply, _IDLE_S)


def _send(file: int, message: Message, limit_s: float) -> None:
    text, data = json.dumps(message[0]).encode(), message[1]
    left = memoryview(_SIZES.pack(len(text), len(data)) + text + data)
    os.set_blocking(file, False)
    while left:
        _wait(file, select.POLLOUT, limit_s)
        left = left[os.write(file, left):]


def _receive(file: int, limit_s: float) -> Message:
    text, data = _SIZES.unpack(_read(file, _SIZES.size, limit_s))
    if text + data > _LARGEST:
        raise ConnectionError('the message is too large')
    both = _read(file, text + data, limit_s)
    return json.loads(both[:text]), both[text:]


def _read(file: int, size: int, limit_s: float) -> bytes:
    parts = []
    while size:
        _wait(file, select.POLLIN, limit_s)
        parts.append(os.read(file, min(size, 1 << 18)))
        if not parts[-1]:
            raise ConnectionError('the connection has ended')
        size -= len(parts[-1])
    return b''.join(parts)


def _wait(file: int, event: int, limit_s: float) -> None:
    ready = select.poll()
    ready.register(file, event)
    if not ready.poll(limit_s * 1000):
        raise TimeoutError()
