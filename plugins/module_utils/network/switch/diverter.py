# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies Diversions in the network namespace of a client, or in that of the host."""

from __future__ import annotations

import os
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import replace

from ..kernel.commands import Commands
from ..kernel.netns import HOST, entered, path_of
from ..mesh import localhost
from ..mesh.held_packets import QUEUE, REPEAT, HeldPackets
from ..mesh.ruleset import HELD, MARK
from .ruleset import LOOPBACK, REMOVE, Diversion, Flow, flow_of, table, targets_of

_PROGRAMS = Commands('nftables and iptables')
_QUEUE = QUEUE + 1
_MARKED = '-m mark --mark {0:#x}/{0:#x} -m comment --comment ringfleet'
_ENQUEUE = ['%s -t raw %s -j NFQUEUE --queue-num %d' % (chain, _MARKED.format(HELD), _QUEUE)
            for chain in ('PREROUTING', 'OUTPUT')]
# A twin publishes no port. Docker accepts those of other containers here, after DOCKER-USER.
_ADMIT = 'DOCKER %s -j ACCEPT' % _MARKED.format(MARK)


class Diverter:
    """The table and the queue of a namespace. Its methods raise NetworkError.

    :param pid: a process of the client, or HOST.
    """

    def __init__(self, pid: int) -> None:
        self._pid = pid
        self._queue: HeldPackets | None = None
        with entered(pid):
            self._namespace = os.readlink(path_of(HOST))
            # Without a queue, the packets are dropped, and the clients repeat them.
            with suppress(OSError):
                self._queue = HeldPackets(HELD, _QUEUE, flow_of, REPEAT)
            added = {rule: _iptables(command, '-C', rule) or _iptables(command, '-I', rule)
                     for command, rule in _rules(pid)}
        self._admits_twins = added.get(_ADMIT, False)

    def exists(self) -> bool:
        """False once the client has stopped, even if it has started again."""
        try:
            return os.readlink(path_of(self._pid)) == self._namespace
        except OSError:
            return False

    def waiting(self) -> set[Flow]:
        """The connections that wait."""
        return set(self._queue.waiting()) if self._queue else set()

    def load(self, diversions: Sequence[Diversion]) -> None:
        """Apply rules for HOLD_S, and let the connections go on that need not wait any more."""
        if self._pid == HOST:
            diversions = [one for each in diversions for one in self._feasible(each)]
        with entered(self._pid):
            _PROGRAMS.run('nft', '-f', '-', text=table(diversions, self._pid == HOST))
            if self._queue:
                self._queue.release_connections(lambda flow: targets_of(flow, diversions) != ())

    def _feasible(self, wanted: Diversion) -> list[Diversion]:
        """Connections that this host cannot pass to a twin wait instead."""
        if wanted.targets and not self._admits_twins:
            return [replace(wanted, targets=())]
        if wanted.targets and not localhost.is_open():
            return [replace(wanted, targets=(), sources=(LOOPBACK,)), wanted]
        return [wanted]

    def close(self) -> None:
        """Let all connections go on, and remove the rules."""
        try:
            if self.exists():
                self.load(())
                with entered(self._pid):
                    remove_rules(self._pid)
        finally:
            if self._queue:
                self._queue.close()


def remove_rules(pid: int = HOST) -> None:
    """Remove what a Diverter has added to the namespace of this thread."""
    _PROGRAMS.run('nft', '-f', '-', text=REMOVE)
    for command, rule in _rules(pid):
        _iptables(command, '-D', rule)


def _rules(pid: int) -> list[tuple[str, str]]:
    found = [('iptables', rule) for rule in _ENQUEUE]
    if pid == HOST:
        found += [('iptables', _ADMIT), *(('ip6tables', rule) for rule in _ENQUEUE)]
    return found


def _iptables(command: str, action: str, rule: str) -> bool:
    return _PROGRAMS.execute(command, '-w', action, *rule.split()).returncode == 0
