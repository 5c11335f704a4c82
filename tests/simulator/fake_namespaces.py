# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The network namespaces of the containers of a simulated host. Nothing sends packets."""

from __future__ import annotations

from collections.abc import Container, Sequence
from contextlib import AbstractContextManager, nullcontext
from dataclasses import replace

from ansible_collections.ringfleet.core.plugins.module_utils.network.shared.way import Rules
from ansible_collections.ringfleet.core.plugins.module_utils.network.switch.ruleset import Diversion, Flow, targets_of


class FakeDiverter:
    """``rules``: None if the namespace has no table. ``flows``: the connections that wait; tests add them."""

    def __init__(self) -> None:
        self.rules: Sequence[Diversion] | None = None
        self.flows: set[Flow] = set()

    @staticmethod
    def exists() -> bool:
        """A simulated container has the same process after a restart."""
        return True

    def waiting(self) -> set[Flow]:
        return self.flows

    def load(self, diversions: Sequence[Diversion]) -> None:
        self.rules = diversions
        self.flows = {each for each in self.flows if targets_of(each, diversions) == ()}

    def close(self) -> None:
        self.rules, self.flows = None, set()


class FakeNamespaces:
    """``rules``: {process: the last Rules of its container}."""

    def __init__(self) -> None:
        self.rules: dict[int, Rules] = {}
        self.ended: list[int] = []
        # {process: its ports}, for containers that do not listen at port 80.
        self.listening: dict[int, frozenset[int]] = {}
        # Processes of the containers that are answering a request.
        self.busy: set[int] = set()
        self.diverters: dict[int, FakeDiverter] = {}

    def diverter(self, pid: int) -> FakeDiverter:
        """Its rules outlast the watcher."""
        return self.diverters.setdefault(pid, FakeDiverter())

    def end_idle(self, pid: int, _own: Container[str], _waited_s: float) -> bool:
        return pid not in self.busy

    def ports(self, pid: int) -> frozenset[int]:
        """A container listens from its start, unless a test decides otherwise."""
        return self.listening.get(pid, frozenset({80}))

    @staticmethod
    def wait(seconds: float) -> None:
        """No program has to notice anything."""

    def end_unused(self, pid: int) -> None:
        """Simulated containers have no connections, so this only notes the process."""
        self.ended.append(pid)

    @staticmethod
    def muted(_address: str) -> AbstractContextManager[None]:
        """No helper refuses anything."""
        return nullcontext()

    def apply(self, pid: int, rules: Rules, port: int, address: str) -> None:
        """Like shared_networks.namespaces.Namespaces."""
        assert pid and port and address
        before = self.rules.get(pid, rules)
        self.rules[pid] = replace(rules, ip=rules.ip or before.ip, nft=rules.nft or before.nft)
