# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures how long services take to answer. One client per service sends one request after the other."""

from __future__ import annotations

import http.client
import threading
import time
from types import TracebackType

from lab import hosts as lab_hosts

from bench.fleet import BenchError

# Pause between two requests, their time-out, and the time from which they count as slow.
EVERY_S = 0.05
TIMEOUT_S = 10.0
SLOW_S = 1.0
# At the end, clients wait so long for services that do not answer yet.
LAST_ANSWER_S = 120.0


def addresses(hosts: list[str]) -> list[str]:
    """The addresses of hosts of the lab."""
    return [lab_hosts.address(int(host.removeprefix(lab_hosts.PREFIX))) for host in hosts]


class Clients:
    """Sends requests to each service while the ``with`` block runs. A request fails if no host answers it. Raises BenchError if a service stays down.

    :param ports: for each service. :param hosts: the hosts where a client looks for its service, one after the other.
    """

    def __init__(self, ports: list[int], hosts: list[str]) -> None:
        self._over = threading.Event()
        self._given_up = threading.Event()
        self._longest = [0.0] * len(ports)
        self._bad = [0] * len(ports)
        self._failed = [0] * len(ports)
        self._threads = [threading.Thread(target=self._ask, args=(number, [(address, port) for address in addresses(hosts)]))
                         for number, port in enumerate(ports)]

    def __enter__(self) -> Clients:
        for thread in self._threads:
            thread.start()
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, trace: TracebackType | None) -> None:
        self._over.set()
        deadline = time.monotonic() + (0 if error else LAST_ANSWER_S)
        for thread in self._threads:
            thread.join(deadline - time.monotonic())
        waiting = sum(thread.is_alive() for thread in self._threads)
        self._given_up.set()
        for thread in self._threads:
            thread.join()
        if waiting and not error:
            raise BenchError(f"{waiting} of {len(self._threads)} clients still get no answer after {LAST_ANSWER_S:g} s")

    def waits(self) -> list[float]:
        """For each service, how long its client waited for an answer at most, in seconds, with all its attempts."""
        return list(self._longest)

    def bad(self) -> int:
        """Number of requests that failed or took more than a second."""
        return sum(self._bad)

    def failed(self) -> int:
        """Number of requests that failed."""
        return sum(self._failed)

    def _ask(self, number: int, places: list[tuple[str, int]]) -> None:
        since = None
        while not (self._over if since is None else self._given_up).is_set():
            began = time.monotonic()
            since = since or began
            # The last known place comes first, so that a service that stays there needs one request.
            found = next((place for place in places if _answers(*place)), None)
            ended = time.monotonic()
            self._bad[number] += found is None or ended - began > SLOW_S
            self._failed[number] += found is None
            if found is not None:
                places = [found, *(place for place in places if place != found)]
                self._longest[number] = max(self._longest[number], ended - since)
                since = None
            time.sleep(EVERY_S)


def _answers(address: str, port: int) -> bool:
    connection = http.client.HTTPConnection(address, port, timeout=TIMEOUT_S)
    try:
        connection.request("GET", "/")
        return connection.getresponse().status == 200
    except (OSError, http.client.HTTPException):
        return False
    finally:
        connection.close()
