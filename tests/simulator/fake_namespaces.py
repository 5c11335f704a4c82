# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The network namespaces of the containers of a simulated host. Nothing sends packets."""

from __future__ import annotations

from contextlib import AbstractContextManager, nullcontext
from dataclasses import replace

from ansible_collections.ringfleet.core.plugins.module_utils.network.shared.way import Rules


class FakeNamespaces:
    """``rules``: {process: the last Rules of its container}."""

    def __init__(self) -> None:
        self.rules: dict[int, Rules] = {}
        self.ended: list[int] = []
        # {process: its ports}, for containers that do not listen at port 80.
        self.listening: dict[int, frozenset[int]] = {}
        # Processes of the containers that are answering a request.
        self.busy: set[int] = set()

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
        self.rules[pid] = replace(rules, ip=rules.ip or self.rules.get(pid, rules).ip)
