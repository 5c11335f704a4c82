# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One freeze serves both backups, Docker does not notice it, and a copy counts only if it has held."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, StoreUnavailable
from simulator.fixtures.standby import copies, fleet_with, state, write


@pytest.fixture
def host():
    """The host of a database that has changed since its last copies."""
    found = fleet_with()["h1"]
    write(found, "row 2")
    return found


def contents(host):
    return {each["host"]: host.fleet[each["host"]].host_files.content[each["folder"] + "/volume rows/rows"] for each in copies(host.fleet)}


def during_pause(host, action):
    """Keeps the database busy, and calls ``action(backup)`` before each transfer in a pause."""
    copy = host.transfer.copy

    def watched(row, *args, **options):
        if state(host) == "paused":
            action(row.host)
        sent = copy(row, *args, **options)
        if state(host) == "running":
            host.fleet.time.pass_(0.01)
            write(host, "row 3")
        return sent

    host.transfer.copy = watched


def copy_now(host, after_s=300):
    host.fleet.time.pass_(after_s)
    host.watcher.standby.run()


@pytest.mark.parametrize("can_freeze", [True, False])
def test_both_backups_are_served_from_one_pause(host, can_freeze):
    host.freezer.works, host.freezer.freezes, served = can_freeze, 0, []
    during_pause(host, served.append)
    copy_now(host)
    pauses = [each for each in host.engine.queue if each.action == "pause"]
    assert (served, host.freezer.freezes, len(pauses)) == (["h2", "h3"], can_freeze, not can_freeze)
    assert (contents(host), state(host)) == ({"h2": "row 3", "h3": "row 3"}, "running")


def test_a_backup_that_fails_does_not_cost_the_other_its_copy_and_falls_into_step_again(host):
    failing = ["h2"]

    def fail(backup):
        if backup in failing:
            raise EngineError("rsync failed")

    during_pause(host, fail)
    copy_now(host)
    assert contents(host) == {"h2": "row 1", "h3": "row 3"}
    failing.clear()
    copy_now(host, 60)
    host.freezer.freezes = 0
    for _minute in range(5):
        write(host, "row 4")
        copy_now(host, 60)
    assert (host.freezer.freezes, host.watcher.standby.problems()) == (1, {})


def signal(host):
    host.engine.signal("db")
    host.watcher.standby.event(host.engine.queue[-1])


@pytest.mark.parametrize("disturb", [lambda host: host.freezer.thaw(), lambda host: host.engine.restart("db", 1), signal])
def test_a_copy_does_not_count_if_the_application_has_run(host, disturb):
    during_pause(host, lambda _backup: (host.fleet.time.pass_(1), disturb(host)))
    copy_now(host)
    assert (contents(host), state(host), len(host.watcher.standby.problems())) == ({"h2": "row 1", "h3": "row 1"}, "running", 2)


def test_a_dead_watcher_leaves_nothing_frozen(host):
    host.fuse.at = ("freeze", "after")
    host.boot = lambda: setattr(host, "up", False)
    host.fleet.run_until(lambda: state(host) == "paused", 400)
    host.fleet.run(40)
    assert (host.up, host.freezer.frozen) == (False, {})


def test_a_late_tidying_deletes_no_snapshot_that_is_being_sent(host):
    host.host_files.has_reflinks, copy = True, host.transfer.copy

    def tidying(*args, **options):
        if options.get("original"):
            host.watcher.standby._tidy()
        sent = copy(*args, **options)
        host.fleet.time.pass_(0.01)
        write(host, "row 3")
        return sent

    host.transfer.copy = tidying
    copy_now(host)
    assert contents(host) == {"h2": "row 3", "h3": "row 3"}


@pytest.mark.parametrize("is_lasting", [True, False])
def test_a_copy_that_fails_with_the_whole_ring_is_no_further_problem(host, monkeypatch, is_lasting):
    def refuse(*_arguments):
        raise StoreUnavailable("The ring has no quorum")

    def lose_the_ring(_backup):
        if is_lasting:
            monkeypatch.setattr(host.watcher.store, "read", refuse)
        refuse()

    during_pause(host, lose_the_ring)
    copy_now(host)
    assert (len(host.watcher.standby.problems()), state(host)) == (0 if is_lasting else 2, "running")
