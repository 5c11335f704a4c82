# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Large files that change all the time. Mostly only the copier of h1 runs, so that hours pass at no cost."""

from __future__ import annotations

import math

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import copies_of
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, TransferTimeout
from simulator.fake_postgres import ROWS_IN_A_SEGMENT
from simulator.fixtures import streaming
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import cut_off, power_off, reconnect
from simulator.fixtures.standby import fleet_with, keep_writing, state, write, write_and_copy


class Database:
    """Writes all the time. Its changes take ``running_s`` to reach h2, or ``paused_s`` in a pause."""

    def __init__(self, running_s, paused_s, fleet=None, **labels):
        self.fleet = fleet or fleet_with(**{"ringfleet.standby": "1m", "ringfleet.standby.failover": "immediate", **labels})
        self.host, self.running_s, self.paused_s, self.pauses = self.fleet["h1"], running_s, paused_s, []
        self.is_full = False
        self._copy, self.host.transfer.copy = self.host.transfer.copy, self._slowly

    def _slowly(self, row, ident, number, path, *arguments, limit_s=None, **options):
        if self.is_full and row.host == "h2":
            raise EngineError("No space left on device")
        sent = self._copy(row, ident, number, path, *arguments, **options)
        if (row.host, number) == ("h2", 0):
            is_paused = state(self.host) != "running"
            seconds = min(self.paused_s, limit_s or self.paused_s) if is_paused else self.running_s
            self.fleet.time.pass_(seconds)
            if not is_paused:
                write(self.host, f"row {self.fleet.time.now}")
                return sent
            self.pauses.append(seconds)
            if seconds < self.paused_s:
                raise TransferTimeout("it took too long")
        return sent

    def run(self, seconds):
        ends = self.fleet.time.now + seconds
        while self.fleet.time.now < ends:
            write_and_copy(self.host)

    def only_h2(self):
        self.host.watcher.standby._detector.own_backups = lambda: [self.host.watcher.members.row("h2")]

    @property
    def copies(self):
        return copies_of(self.host.store, "db")

    @property
    def problems(self):
        return str(self.host.call("standby.info")["problems"])

    def age_s(self, host):
        return (self.host.clock.wall() - self.copies.hosts[host].taken_at) / 1000


def test_a_pause_that_cannot_end_in_time_is_not_begun():
    db = Database(55, 55)
    # The other host would get a short pause of its own.
    db.only_h2()
    db.host.freezer.freeze = lambda *_arguments: pytest.fail("it was frozen")
    db.run(900)
    assert "about 55 s, which is more than 30 s (standby_pause_s). Raise that setting" in db.problems
    assert db.copies.stretched_s == 0


def test_a_slow_host_does_not_cost_the_other_its_copies():
    db = Database(55, 55)
    db.run(900)
    assert (db.pauses, "to h2" in db.problems, "to h3" in db.problems) == ([], True, False)
    assert db.age_s("h3") < 200


def test_the_copies_return_when_the_pause_fits_again():
    db = Database(55, 55)
    db.run(300)
    db.running_s = db.paused_s = 0.5
    db.run(200)
    assert (db.problems, db.age_s("h2") < 70) == ("[]", True)


def test_slow_rounds_do_not_count_if_the_pause_takes_a_snapshot():
    db = Database(55, 55)
    db.host.host_files.has_reflinks = True
    db.run(300)
    assert (db.pauses, db.problems, db.copies.stretched_s, db.age_s("h2") < 130) == ([], "[]", 0, True)


@pytest.mark.parametrize("paused_s", [3, 13, 29, 45], ids="{} s".format)
def test_pauses_take_at_most_a_fiftieth_of_the_time(paused_s):
    db = Database(1, paused_s)
    db.run(4 * 3600)
    # The last one is not paid for yet.
    assert 0.017 < sum(db.pauses) / (4 * 3600) and sum(db.pauses[:-1]) / (4 * 3600) <= 0.02
    assert db.copies.max_age_s == 4 * db.copies.stretched_s > 160 * min(paused_s, 30)


def test_a_greatest_age_in_a_label_limits_the_period():
    db = Database(1, 13, **{"ringfleet.standby.max_age": "5m"})
    db.run(900)
    assert (db.copies.max_age_s, db.copies.stretched_s, db.age_s("h2") < 200) == (300, 150, True)


def test_a_greatest_age_in_a_label_causes_no_third_pause_in_vain():
    db = Database(1, 45, **{"ringfleet.standby.max_age": "5m"})
    db.only_h2()
    db.run(1500)
    assert db.pauses == [30, 30]


def test_one_long_pause_after_many_short_ones_stretches_nothing():
    db = Database(0.1, 0.1)
    db.run(3600)
    db.paused_s = 45
    while db.pauses[-1] < 1:
        db.run(5)
    db.paused_s = 0.1
    db.run(70)
    assert (db.problems, db.copies.stretched_s, db.age_s("h2") < 20) == ("[]", 0, True)


def test_a_restart_of_the_watcher_keeps_the_stretched_period():
    db = Database(1, 5)
    db.run(70)
    db.host.boot()
    db.fleet.run(10)
    db.run(120)
    assert db.pauses == [5]
    db.run(200)
    assert db.pauses == [5, 5]


def test_a_person_gets_a_copy_at_once_and_that_adds_no_debt():
    db = Database(1, 13)
    for _number in range(5):
        db.host.watcher.standby.ask(db.fleet.row("db"))
        db.run(5)
    assert (len(db.pauses), db.copies.stretched_s) == (5, 637)


def test_status_shows_the_stretched_period_and_a_move_its_downtime():
    db = Database(3, 4)
    while not db.pauses:
        db.run(5)
    db.fleet.run(30)
    for command in ("status", "copies"):
        assert "(copied only every 2 min, because of its long pauses)" in ringfleet(db.fleet["h3"], command)
    assert "it will be down for about 4 s, plus" in ringfleet(db.fleet["h3"], "move", "db", "h2", "--dry-run")
    said = ringfleet(db.fleet["h3"], "move", "db", "h2")
    assert said.splitlines()[1].startswith("Judging by its last standby copy, it will be down for about 4 s")


@pytest.mark.parametrize(("is_full", "downtime_s"), [(False, 55), (True, None)], ids=["its trial does", "a full disk"])
def test_a_copy_that_is_too_old_says_nothing_about_a_move(is_full, downtime_s):
    db = Database(55, 55)
    db.is_full = is_full
    db.only_h2()
    db.run(400)
    db.running_s = 0
    db.host.watcher.standby.end()
    db.fleet.run(30)
    assert db.host.call("move.check", name="db", target="h2")["downtime_s"] == downtime_s


def test_the_trial_does_not_make_the_pause_longer():
    db = Database(1, 1)

    def copy(row, ident, number, path, since_ns=0, **options):
        # The longer the time since the last round, the more files have changed.
        db.running_s = db.paused_s = 45 * (1 - math.exp((since_ns / 1e6 - db.host.clock.wall()) / 32_000))
        db._slowly(row, ident, number, path, since_ns, **options)
        return 50 << 20

    db.host.transfer.copy = copy
    db.run(3600)
    assert (db.problems, len(db.pauses) > 1, max(db.pauses) < 30) == ("[]", True, True)


def test_a_restart_with_a_higher_limit_brings_a_copy_at_once():
    db = Database(1, 45)
    while not db.pauses:
        db.run(5)
    db.host.settings["standby_pause_s"] = 60
    db.host.boot()
    db.fleet.run(15)
    db.run(60)
    assert (db.pauses, db.problems) == ([30, 45], "[]")


@pytest.mark.parametrize("restarts", [False, True], ids=["control", "restart"])
def test_a_failed_pause_for_one_host_does_not_cost_the_failover(restarts):
    """h2 was full for a while. Its next pause fails, and h1 dies seven minutes later."""
    db = Database(0, 0)
    db.is_full = True
    keep_writing(db.host, 140)
    db.is_full, db.paused_s = False, 45
    if restarts:
        db.host.boot()
    while not db.pauses:
        keep_writing(db.host, 10)
    db.paused_s = 0
    keep_writing(db.host, 420)
    before = db.copies.stretched_s, db.copies.max_age_s, db.host.call("fleet.status")["problems"]
    power_off(db.host)
    db.fleet.run(240)
    assert db.fleet.row("db").owner != "h1", before


@pytest.mark.parametrize("restarts", [False, True], ids=["control", "restart"])
def test_a_failed_copy_stays_a_problem_until_there_is_a_new_one(restarts):
    db = Database(1, 45)
    db.only_h2()
    while not db.pauses:
        db.run(5)
    taken_at = db.copies.hosts["h2"].taken_at
    if restarts:
        db.host.boot()
        db.only_h2()
    db.fleet.run(20)
    db.run(900)
    assert db.copies.hosts["h2"].taken_at > taken_at or "standby_pause_s" in db.problems


@pytest.mark.parametrize("slow", ["sending", "searching"], ids=["control", "many files"])
def test_a_pause_whose_search_for_changes_is_too_long_is_not_begun(slow):
    """The search through a volume with a million files takes 40 s, also in the pause."""
    db = Database(*((40, 40) if slow == "sending" else (0, 0)))
    db.only_h2()
    data, frozen = db.host.watcher.standby._sender._local, []
    has_changed, freeze = data.has_changed, db.host.freezer.freeze

    def search(*arguments):
        db.fleet.time.pass_(40 if slow == "searching" else 0)
        write(db.host, f"row {db.fleet.time.now}")
        return has_changed(*arguments)

    def copy(*arguments, **options):
        # More than "little", so that there are several rounds.
        return db._slowly(*arguments, **options) + (9 << 20)

    data.has_changed, db.host.transfer.copy = search, copy
    db.host.freezer.freeze = lambda *arguments: (frozen.append(db.fleet.time.now), freeze(*arguments))[1]
    db.run(3600)
    assert not frozen, db.problems


@pytest.mark.parametrize("has_gaps", [False, True], ids=["control", "bulk load"])
def test_the_pauses_of_a_streamed_database_stay_within_their_share(has_gaps):
    """Every minute, PostgreSQL recycles a piece of its log before that is shipped."""
    db = Database(0, 0, fleet=streaming.fleet_with())
    began, freeze = db.fleet.time.now, db.host.freezer.freeze
    db.host.freezer.freeze = lambda *arguments: (freeze(*arguments), db.pauses.append(10), db.fleet.time.pass_(10))[0]
    for _number in range(6):
        streaming.database(db.host).commit(*["row"] * (3 * ROWS_IN_A_SEGMENT + 1))
        if has_gaps:
            streaming.database(db.host).checkpoint()
        db.fleet.run(60)
    assert len(db.pauses) <= 2, (db.pauses, db.fleet.time.now - began, db.copies.stretched_s)


@pytest.mark.parametrize("is_cut_off", [False, True], ids=["control", "network fails"])
def test_a_pause_that_fails_with_the_network_stretches_the_greatest_age(is_cut_off):
    db = Database(0, 45, **{"ringfleet.standby.failover": "manual"})

    def copy(*arguments, **options):
        try:
            return db._slowly(*arguments, **options)
        except TransferTimeout:
            if is_cut_off:
                cut_off(db.host)
            raise

    db.only_h2()
    db.host.transfer.copy = copy
    while not db.pauses:
        write(db.host, f"row {db.fleet.time.now}")
        db.fleet.run(1)
    if is_cut_off:
        reconnect(db.host)
    db.paused_s = 0
    keep_writing(db.host, 420)
    found = db.host.call("standby.info")["copies"]
    assert any(each["usable"] for each in found), (db.copies.stretched_s, db.problems, found[0]["reason"])
