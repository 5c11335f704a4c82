# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The log of a PostgreSQL reaches other hosts before its backup hosts leave the fleet."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.streams import Span, covered_from
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, ExitRefused
from ansible_collections.ringfleet.core.plugins.module_utils.lib.timestamps import time_of
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow
from simulator.fake_transfer import FakeChannel
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import new_fleet
from simulator.fixtures.streaming import database, fleet_with, protected_on

LATER = [f"later {number}" for number in range(70)]


class Story:
    """The row "good" is in ``second``, and several segments follow."""

    def __init__(self):
        self.fleet = fleet = fleet_with(fleet=new_fleet(size=5), **{"ringfleet.standby.wal.keep": "7d"})
        self.host = fleet["h1"]
        fleet.run(30)
        database(self.host).commit("good")
        self.second = time_of(self.host.clock.wall())
        fleet.run(2)
        database(self.host).commit(*LATER)
        fleet.run(30)
        self.backups = protected_on(self.host)
        self.others = [each for name, each in fleet.hosts.items() if name not in ("h1", *self.backups)]

    def drain(self, *names):
        for name in names:
            self.host.call("drain.start", host=name)
        self.fleet.run_until(lambda: all(self.fleet.tables.rows[HostRow][name].state == "drained" for name in names))

    def waits_for(self, name):
        return self.host.call("exit.check", host=name)["waits_for"]

    def leave(self, name):
        self.fleet.run_until(lambda: not self.waits_for(name), 300)
        self.host.call("exit.leave", host=name, by="ada")
        power_off(self.fleet[name])
        self.fleet.tables.endpoints.pop(self.fleet[name].address, None)

    def restored_rows(self):
        ringfleet(self.host, "restore", "db", "--to", self.second, "--exact", "--yes")
        return database(self.host).rows()


def test_a_second_can_be_restored_after_both_backup_hosts_were_replaced_in_turn():
    story = Story()
    for name in story.backups:
        story.drain(name)
        story.leave(name)
        story.fleet.run(400)
    assert story.host.call("fleet.status")["headline"].startswith("All is well")
    assert all(min(each.first for each in host.watcher.stored_logs.spans("db")) < 2 << 15 for host in story.others)
    assert story.restored_rows() == ["good"]


def test_a_second_can_be_restored_after_both_backup_hosts_have_died_in_turn():
    story = Story()
    for name in story.backups:
        power_off(story.fleet[name])
        story.fleet.run(60)
        story.fleet.tables.endpoints.pop(story.fleet[name].address, None)
        story.host.call("exit.leave", host=name, by="ada", dead=True)
        story.fleet.run(400)
    assert story.restored_rows() == ["good"]


def test_the_exit_waits_while_no_other_host_has_room_for_the_log():
    story = Story()
    for host in story.others:
        host.watcher.log_retention.room_left = lambda: 0
    story.drain(*story.backups)
    story.fleet.run(300)
    assert story.waits_for(story.backups[0]) == "the only copy of the database log of db"
    assert "has no room" in str(story.host.call("fleet.status")["problems"])
    with pytest.raises(ExitRefused, match="database log of db"):
        story.host.call("exit.leave", host=story.backups[0])
    assert not story.host.call("exit.check", host=story.backups[0], abandon=True)["waits_for"]


def test_a_copy_that_breaks_off_continues_and_the_stream_goes_on(monkeypatch):
    story, ask, reads = Story(), FakeChannel.ask, []

    def failing(channel, request, data=b""):
        reads.extend([request] if request["verb"] == "read" else [])
        if request["verb"] == "read" and len(reads) % 3 == 0:
            raise EngineError("no answer")
        return ask(channel, request, data)

    monkeypatch.setattr(FakeChannel, "ask", failing)
    story.drain(*story.backups)
    for name in story.backups:
        story.leave(name)
    monkeypatch.undo()
    story.fleet.run(100)
    database(story.host).commit("last")
    story.fleet.run(2)
    ringfleet(story.host, "restore", "db", "--to", "latest", "--exact", "--yes")
    assert database(story.host).rows() == ["good", *LATER, "last"]
    assert story.restored_rows() == ["good"]


def test_a_log_past_its_time_does_not_hold_up_the_exit():
    story = Story()
    for host in story.others:
        host.watcher.log_retention.room_left = lambda: 0
    story.drain(*story.backups)
    for host in story.fleet.hosts.values():
        host.clock.jump(8 * 86400_000)
    story.fleet.run(70)
    assert "log" not in story.waits_for(story.backups[0])


@pytest.mark.parametrize(("own", "expected"), [([(0, 290)], 0), ([(0, 50), (200, 290)], 200), ([(0, 210), (200, 310)], 0), ([], 300)])
def test_a_host_that_still_gets_the_stream_may_lack_its_end_but_no_part_before(own, expected):
    assert covered_from(Span("h2", "s", 0, 300), [Span("h3", "s", *each) for each in own], is_growing=True) == expected
