# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Skips commands for the packet filter while no other program has changed it.

The kernel counts the transactions of nftables, and iptables normally uses nftables too. Reading
this generation needs no program. Replacing a table costs more than CPU time: the kernel drops all
packets that wait in a queue, such as those of clients during a move.
"""

from __future__ import annotations

import socket
import struct
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any, NamedTuple, TypeVar

T = TypeVar('T')

# From linux/netlink.h, linux/netfilter/nfnetlink.h and linux/netfilter/nf_tables.h.
_NETLINK_NETFILTER, _NLM_F_REQUEST = 12, 1
_NEWGEN, _GETGEN, _NFTA_GEN_ID = 10 << 8 | 15, 10 << 8 | 16, 1
_REQUEST = struct.pack('=IHH12x', 20, _GETGEN, _NLM_F_REQUEST)
# The type of the answer, and the type and value of its first attribute.
_ANSWER = struct.Struct('=4xH16xH4s')
# The tables of iptables-legacy, whose changes are not counted.
_LEGACY = [Path('/proc/thread-self/net', each + '_tables_names') for each in ('ip', 'ip6')]
# Some commands may fail without an error, so all are repeated after this time.
_VALID_S = 300.0


def generation() -> int | None:
    """A number that grows by one with each change of the packet filter. None if it is unknown."""
    try:
        if any(each.exists() and each.read_bytes() for each in _LEGACY):
            return None
        with socket.socket(socket.AF_NETLINK, socket.SOCK_RAW, _NETLINK_NETFILTER) as kernel:
            kernel.send(_REQUEST)
            kind, attribute, value = _ANSWER.unpack(kernel.recv(_ANSWER.size, socket.MSG_DONTWAIT))
    except (OSError, struct.error):
        return None
    return int.from_bytes(value, 'big') if (kind, attribute) == (_NEWGEN, _NFTA_GEN_ID) else None


class _Done(NamedTuple):
    """``generation``: the one before the work. ``until``: a monotonic second."""

    wanted: object
    generation: int
    until: float
    result: Any


class FilterCache:
    """All parts of a watcher share one, so that their tables do not count as foreign changes.

    Any thread may use it, but only one at a time for each name. In doubt, the work is done again.
    """

    def __init__(self, monotonic: Callable[[], float] = time.monotonic) -> None:
        self._monotonic = monotonic
        self._done: dict[str, _Done] = {}
        # All changes from the first of these generations to the second were made by ``load``.
        self._own = (0, 0)

    def result_of(self, name: str, wanted: object, work: Callable[[], T]) -> T:
        """Call ``work``, unless its last result is still valid. Raises as ``work`` does.

        :param wanted: all that the work depends on, besides the packet filter.
        """
        now, last = generation(), self._done.pop(name, None)
        if last is not None and last.wanted == wanted and self._is_valid(last, now):
            self._done[name] = last
            return last.result
        result = work()
        if now is not None:
            self._done[name] = _Done(wanted, now, self._monotonic() + _VALID_S, result)
        return result

    def load(self, name: str, tables: str, commit: Callable[[], object]) -> None:
        """Call ``commit``, unless the kernel has these tables. Raises as ``commit`` does.

        :param commit: makes exactly one transaction, which touches no table of another name.
        """
        def work() -> None:
            before = generation()
            commit()
            if before is not None and generation() == before + 1:
                first, last = self._own
                self._own = (first if last == before else before, before + 1)

        self.result_of(name, tables, work)

    def forget(self, name: str) -> None:
        """Do not skip the next work of this name."""
        self._done.pop(name, None)

    def _is_valid(self, done: _Done, now: int | None) -> bool:
        first, last = self._own
        is_same = now == done.generation or (now == last and first <= done.generation)
        return is_same and self._monotonic() < done.until
