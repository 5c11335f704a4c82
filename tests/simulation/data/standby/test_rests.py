# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The greatest age must cover the rest after a pause. Otherwise the rest costs the failover."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, TransferTimeout
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.standby import fleet_with, keep_writing, state, write, write_and_copy


class Database:
    """The changes take ``paused_s`` in a pause. ``in_pause`` is called then, for each backup."""

    def __init__(self, paused_s, **labels):
        self.fleet = fleet_with(**{"ringfleet.standby": "1m", "ringfleet.standby.failover": "immediate", **labels})
        self.host, self.paused_s, self.pauses, self.in_pause = self.fleet["h1"], paused_s, [], lambda: None
        self._copy, self.host.transfer.copy = self.host.transfer.copy, self._slowly

    def _slowly(self, row, ident, number, path, *arguments, limit_s=None, **options):
        sent = self._copy(row, ident, number, path, *arguments, **options)
        if number == 0 and state(self.host) == "running" and self.is_busy:
            self.fleet.time.pass_(0.01)
            write(self.host, f"row {self.fleet.time.now}")
        elif number == 0 and state(self.host) == "paused":
            if row.host == "h2":
                self.pauses.append(min(self.paused_s, limit_s or self.paused_s))
                self.fleet.time.pass_(self.pauses[-1])
            self.in_pause()
            if self.pauses and self.pauses[-1] < self.paused_s:
                raise TransferTimeout("it took too long")
        return sent

    is_busy = True

    def until_pause(self):
        count = len(self.pauses)
        while len(self.pauses) == count:
            write_and_copy(self.host)

    def must_fail_over(self):
        said = self.fleet["h3"].call("standby.info")["copies"], self.fleet["h3"].call("fleet.status")["problems"]
        power_off(self.host)
        self.fleet.run(150)
        assert self.fleet.row("db").owner != "h1", str(([(each["stretched_s"], each["reason"]) for each in said[0]], said[1], self.pauses))


def test_a_short_pause_that_fails_does_not_spoil_the_copies_of_a_stretched_period():
    db = Database(13)
    db.until_pause()

    def fail():
        raise EngineError("Connection reset by peer")

    db.paused_s, db.in_pause = 2, fail
    db.until_pause()
    db.in_pause = lambda: None
    keep_writing(db.host, 30)
    db.must_fail_over()


def test_a_stop_and_start_during_the_rest_does_not_cost_the_failover():
    """It writes now and then. Its pause is long because it has many files to search."""
    db = Database(0)
    db.is_busy, data, searched = False, db.host.watcher.standby._sender._local, []
    has_changed = data.has_changed

    def search(*arguments):
        if state(db.host) == "paused" and not searched:
            searched.append(db.fleet.time.pass_(13))
        return has_changed(*arguments)

    data.has_changed = search
    while not searched:
        keep_writing(db.host, 10)
    db.fleet.run(20)
    db.host.engine.stop(db.host.engine.inspect("db")["Id"], 1)
    db.fleet.run(30)
    db.host.engine.start(db.host.engine.inspect("db")["Id"])
    db.fleet.run(10)
    keep_writing(db.host, 330)
    db.must_fail_over()


def test_a_cancelled_backup_whose_pause_fails_does_not_cost_the_failover():
    db = Database(0.1)
    db.until_pause()
    standby = db.host.watcher.standby
    db.paused_s, db.in_pause = 45, lambda: standby.withdraw("db")
    standby.ask(db.fleet.row("db"))
    db.until_pause()
    standby.withdraw("db")
    db.paused_s = 0.1
    keep_writing(db.host, 330)
    db.must_fail_over()


@pytest.mark.parametrize("labels", [{}, {"ringfleet.standby.max_age": "5m"}], ids=["default", "max_age in a label"])
def test_one_long_pause_does_not_cost_the_failover(labels):
    db = Database(13, **labels)
    db.until_pause()
    db.paused_s = 0.1
    keep_writing(db.host, 400)
    db.must_fail_over()


def test_data_that_a_person_accepts_during_a_long_pause_is_copied_soon():
    db = Database(13)
    db.in_pause = lambda: db.host.watcher.standby.outdate("db")
    db.until_pause()
    db.in_pause, db.paused_s = lambda: None, 0.1
    keep_writing(db.host, 80)
    db.must_fail_over()
