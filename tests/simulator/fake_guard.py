# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The guard of a simulated host: the real decisions (guard/fence.py) on virtual time and on containers of the fake engine."""
from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.guard.contact import Callers, ContactFence
from ansible_collections.ringfleet.core.plugins.module_utils.guard.fence import KILL, Fence
from ansible_collections.ringfleet.core.plugins.module_utils.guard.orders import Receipt


class GuardFiles:
    """The files between watcher and guard, like guard.orders.Post. They survive a crash of either."""

    def __init__(self):
        self._orders = None
        self._receipt = Receipt()
        self._notice = {}

    def give(self, orders):
        self._orders = orders

    def orders(self):
        return self._orders

    def publish(self, notice):
        self._notice = notice

    def notice(self):
        return self._notice

    def acknowledge(self, receipt):
        self._receipt = receipt

    def receipt(self):
        return self._receipt


class FakeProcesses:
    """The processes of the fake engine's containers. A container with the label ``simulator.term=ignore`` ignores SIGTERM."""

    def __init__(self, engine):
        self._engine = engine

    def of(self, idents):
        return {ident: (ident,) for ident in idents if ident in self._engine.boxes and self._engine.boxes[ident]['State']['Status'] in ('running', 'paused')}

    def signal(self, ident, pid, number):
        box = self._engine.boxes[ident]
        if number == KILL or box['Config']['Labels'].get('simulator.term') != 'ignore':
            exit_process(self._engine, ident, 128 + number)


def exit_process(engine, ident, code=0):
    """Let the process of a container exit, without a stop by the user."""
    box = engine.boxes[ident]
    box['State'].update(Status='exited', Pid=0, ExitCode=code)
    engine._emit('die', box)


class FakeGuard:
    """The guard of one host.

    ``up``: whether it runs. ``files``: its GuardFiles.
    """

    def __init__(self, host):
        self._host = host
        self.files = GuardFiles()
        self.up = True
        self.boot()

    def boot(self):
        """Start the guard without memory; it reads its orders again."""
        boot_id = self._host.boot_id
        self._fence = ContactFence(boot_id, Fence(boot_id, FakeProcesses(self._host.engine)), self, self.files.receipt())
        self._callers, self._answers = Callers(), {}

    def answer(self, caller):
        """The fields of a Probe that the guard sends to a host."""
        return {'notice': self.files.notice(), 'silent': self._callers.note(caller.address if caller else '', self._host.clock.boottime())}

    def ask(self, address, now):
        """Like guard.contact.Dialer."""
        if not self._host.probe(address, 0).error:
            self._answers[address] = now

    def answers(self, _now):
        """Like guard.contact.Dialer."""
        found, self._answers = self._answers, {}
        return found

    def step(self):
        """Run one round."""
        if self.up and self._host.alive:
            self.files.acknowledge(self._fence.step(self.files.orders(), self._host.clock.boottime()))
