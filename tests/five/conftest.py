# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fleet of five real hosts: the three of the lab and two more, which are removed at the end."""
from __future__ import annotations

import pytest
from integration.fleet import join, sh, unique_name
from lab import hosts, inventory

LAB_SIZE, SIZE = 3, 5


@pytest.fixture(scope='session')
def first_nodes():
    """A function that returns the process IDs of the ring nodes of the first three hosts, and its result before the others join."""
    for three in join(hosts.up(LAB_SIZE)):
        def pids(three=three):
            return three.each(lambda host: host.sh('systemctl', 'show', '-p', 'MainPID', '--value', 'ringfleet-node.service'))
        yield pids, pids()


@pytest.fixture(scope='session')
def five(first_nodes):
    """The five joined hosts."""
    names = hosts.up(SIZE)
    try:
        yield from join(names)
    finally:
        sh('docker', 'rm', '-f', '-v', *names[LAB_SIZE:])
        inventory.write(names[:LAB_SIZE])


@pytest.fixture
def name(five):
    """A unique container name; the container is removed after the test."""
    yield from unique_name(five)
