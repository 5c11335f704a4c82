# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A deployment with "order: start-first" ends early, while its twin runs or is about to start.

The twin is a container of the new version with the application's networks and secrets, and may work on its queues. It must be removed, or be reported.
"""
import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.deployment import START_TWINS, TWINS_STARTED
from simulator.fixtures.deploying import START_FIRST, Command, twins
from simulator.fixtures.history import skip
from simulator.fixtures.supervision import Shop


def assert_no_hidden_twin(shop):
    shop.fleet.run(60)
    skip(shop.fleet, 7200)
    status = shop.fleet["h2"].call("fleet.status")
    assert not twins(shop) or status["problems"], status["headline"]


@pytest.mark.parametrize("is_late", [False, True], ids=["control: before the silence", "after the silence"])
def test_the_command_is_silent_during_a_long_migration(is_late):
    """The watcher of the command's host is down for 50 s. Compose has a connection of its own, and goes on."""
    shop = Shop(START_FIRST)
    command = Command(shop, "web:2")
    assert command.wait_for(START_TWINS)
    if not is_late:
        command.start_twin()
    shop.fleet.run(50)
    if is_late:
        command.start_twin()
    assert command.end(TWINS_STARTED) == "failed"
    assert_no_hidden_twin(shop)


@pytest.mark.parametrize("is_full", [False, True], ids=["control: with room", "with a full disk"])
def test_the_watcher_restarts(is_full):
    def refuse(*_arguments):
        raise FilesError("No space left on device")

    shop = Shop(START_FIRST)
    with pytest.MonkeyPatch.context() as patch:
        if is_full:
            patch.setattr(shop.host.host_files, "write_record", refuse)
        command = Command(shop, "web:2")
        assert command.wait_for(START_TWINS)
        command.start_twin()
        shop.fleet.run(2)
    shop.host.boot()
    assert_no_hidden_twin(shop)
