# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts without a watcher, for tests that call the workloads of one host directly."""

from __future__ import annotations

import pytest
from simulator.fake_store import MemoryStore, Tables
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.workloads import Workloads
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_engine import FakeEngine
from simulator.fake_host_files import FakeHostFiles
from simulator.fake_images import image_of
from simulator.fake_transfer import one_after_the_other
from simulator.wiring import ledger_of, starter_of, stops_of


class BareHost:
    """The engine, the files and the workloads of a host that has the images web:1 and db:1."""

    def __init__(self, name):
        self.time = VirtualTime()
        self.clock = VirtualClock(self.time)
        self.engine, self.host_files = FakeEngine(name, self.clock), FakeHostFiles(self.clock)
        self.workloads = Workloads(self.engine, self.host_files, one_after_the_other, self.clock, name)
        self.data = self.workloads.data
        self.tables = Tables()
        self.store = MemoryStore(self.tables)
        self.ledger = ledger_of(name, self.store, self.host_files, self.workloads, self.clock)
        self.starter = starter_of(name, self.store, self.engine, self.workloads, self.host_files, self.ledger, stops_of(self.host_files, self.clock))
        for image in ('web:1', 'db:1'):
            self.engine.add_image(image_of(image))

    def run(self, name, *binds, labels=None, **options):
        """``docker run -d``. Returns the id."""
        return self.engine.run(name, 'web:1', labels, Binds=list(binds), **options)

    def find(self, name):
        """(the Workload of this name, its inspected containers)."""
        (found,) = [each for each in self.workloads.list() if each.name == name]
        return found, found.inspected(self.engine)

    def request(self, name):
        """The creation request of a workload."""
        return self.workloads.request(*self.find(name))


@pytest.fixture
def here():
    return BareHost('h1')


@pytest.fixture
def there():
    return BareHost('h2')
