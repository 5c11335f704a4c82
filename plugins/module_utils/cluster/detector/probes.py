# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Probes the guards of the other hosts: whether they answer, and how long a connection takes. Placement prefers hosts with short route times."""
from __future__ import annotations

import json
import socket
import struct
from dataclasses import dataclass, field

TIMEOUT_S = 2.0
# Weight of the newest probe in the smoothed time, so that about the last six count.
_NEWEST = 0.3
# The field tcpi_rtt of struct tcp_info in linux/tcp.h.
_ROUND_TRIP_US = struct.Struct('=68xI')


@dataclass(frozen=True)
class Probe:
    """The result of one probe: the connect time in milliseconds and the answer of the guard, or ``error``. ``notice``: from the watcher there."""
    connect_ms: float = None
    host: str = ''
    boot_id: str = ''
    error: str = ''
    notice: dict = field(default_factory=dict)
    # {address: seconds since it last connected to that guard}
    silent: dict = field(default_factory=dict)


def probe(address, port, timeout_s=TIMEOUT_S):
    """Connect to a guard and read the line that it answers. Returns a Probe, also after an error."""
    try:
        with socket.create_connection((address, port), timeout=timeout_s) as conn:
            # The kernel's figure. A clock would include this thread's wait for the CPU, and a busy host would then choose its targets by chance.
            connect_ms = _ROUND_TRIP_US.unpack(conn.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, _ROUND_TRIP_US.size))[0] / 1000.0
            text = conn.makefile('r', encoding='utf-8').readline()
        answer = json.loads(text)
        silent = {caller: float(seconds) for caller, seconds in dict(answer['silent']).items()} if 'silent' in answer else {}
        return Probe(connect_ms, str(answer['host']), str(answer['boot_id']), notice=answer.get('notice') or {}, silent=silent)
    except (OSError, ValueError, KeyError, TypeError) as exc:
        return Probe(error='%s: %s' % (type(exc).__name__, exc))


def smoothed(before, newest):
    """The smoothed time after a new probe. ``before`` is None at the first one."""
    return newest if before is None else before + _NEWEST * (newest - before)


@dataclass(frozen=True)
class Answers:
    """The answers of one guard so far.

    ``answered``: the monotonic second of its last answer. ``unanswered``: the start of the first probe since then that failed, None if none did.
    ``boot_id``, ``notice``: from the last answer. ``error``: why the last probe failed, or ''.
    """
    answered: float = None
    unanswered: float = None
    boot_id: str = ''
    error: str = ''
    notice: dict = field(default_factory=dict)


class Routes:
    """Smoothed route times from this host to the others, and the answers of their guards. Probes may run in several threads.

    :param clock: ``monotonic()`` seconds.
    :param send_probe: function from (address, port) to a Probe; a simulator passes its own.
    """

    def __init__(self, port, clock, send_probe=probe):
        self._port = port
        self._clock = clock
        self._send_probe = send_probe
        self._times = {}
        self._answers = {}

    def measure(self, rows):
        """Probe the hosts of these HostRows once, update their route times, and drop all other hosts."""
        for row in rows:
            found = self.ask(row)
            if found.host == row.host:
                self._times[row.host] = smoothed(self._times.get(row.host), found.connect_ms)
        for known in (self._times, self._answers):
            for host in set(known) - {row.host for row in rows}:
                known.pop(host, None)

    def ask(self, row):
        """Probe the host of one HostRow. Returns the Probe. The answer of a guard with another host name counts as an error.

        The route time is not updated: some hosts are probed every 1 to 3 s and others every 10 s, so their averages would cover different periods.
        """
        began = self._clock.monotonic()
        found = self._send_probe(row.address, self._port)
        before = self._answers.get(row.host, Answers())
        if not found.error and found.host == row.host:
            self._answers[row.host] = Answers(self._clock.monotonic(), boot_id=found.boot_id, notice=found.notice)
            return found
        error = found.error or 'the guard at this address belongs to %s' % found.host
        # A later probe in another thread may have been answered before this one failed.
        if before.answered is None or before.answered <= began:
            since = began if before.unanswered is None else before.unanswered
            self._answers[row.host] = Answers(before.answered, since, before.boot_id, error)
        return found

    def all(self):
        """{host: smoothed milliseconds} of every host that has ever answered, rounded to microseconds."""
        return {host: round(time_ms, 3) for host, time_ms in sorted(self._times.copy().items())}

    def answers_of(self, host):
        """The Answers of a host."""
        return self._answers.get(host, Answers())
