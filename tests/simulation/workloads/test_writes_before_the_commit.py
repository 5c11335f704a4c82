# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Something happens after the last copy of a move, while its target is slow to commit."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.data import arriving
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.state_machine import STOPPED
from simulator.fake_images import image_of
from simulator.fixtures.standby import read, state, write
from simulator.fleet import Fleet


def running() -> Fleet:
    """The database ``db`` runs on h1."""
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.engine.add_image(image_of("db:1"))
    write(fleet["h1"], "row 1")
    fleet["h1"].engine.run("db", "db:1", {"ringfleet.managed": "true"}, Binds=["rows:/var/lib/db"])
    fleet.run(10)
    return fleet


def copied() -> Fleet:
    """The database has stopped on h1, and its last copy is on h2, whose watcher hangs."""
    fleet = running()
    copy = fleet["h1"].transfer.copy

    def copy_and_hang(*args: object, **options: object) -> int:
        fleet["h2"].watcher.migrations.advance = lambda *_args: None
        return int(copy(*args, **options))

    fleet["h1"].transfer.copy = copy_and_hang
    ident = fleet["h1"].call("move.ask", name="db", target="h2")["id"]
    fleet.run_until(lambda: fleet.tables.moves[ident].source_step == STOPPED)
    fleet.run(1)
    return fleet


def finish(fleet: Fleet) -> tuple[str, str, str]:
    """Let h2 continue. Returns where the database runs in the end, its state and its data."""
    fleet.run(0.5)
    del fleet["h2"].watcher.migrations.advance
    fleet.run_until(lambda: not fleet.open_moves())
    owner = fleet[fleet.row("db").owner]
    return owner.name, state(owner), read(owner)


@pytest.mark.parametrize("restarts", [False, True], ids=["seen", "while the watcher restarts"])
def test_the_row_of_a_job_that_is_gone_again_ends_the_move(restarts: bool) -> None:
    fleet = copied()
    job = fleet["h1"].engine.run("job", "db:1", Binds=["rows:/data"])
    write(fleet["h1"], "row 2")
    fleet["h1"].engine.remove_running(job)
    if restarts:
        fleet["h1"].boot()
    assert finish(fleet) == ("h1", "running", "row 2")


def test_a_job_that_has_not_written_yet_ends_the_move() -> None:
    fleet = copied()
    fleet["h1"].engine.run("job", "db:1", Binds=["rows:/data"])
    assert finish(fleet) == ("h1", "running", "row 1")


def test_a_start_by_a_person_ends_the_move() -> None:
    fleet = copied()
    fleet["h1"].engine.start("db")
    write(fleet["h1"], "row 2")
    assert finish(fleet) == ("h1", "running", "row 2")


@pytest.mark.parametrize("bind", ["rows:/data:ro", "other:/data"])
def test_a_container_that_cannot_write_to_the_data_does_not_end_the_move(bind: str) -> None:
    fleet = copied()
    fleet["h1"].engine.run("job", "db:1", Binds=[bind])
    assert finish(fleet) == ("h2", "running", "row 1")


def test_a_write_on_the_target_ends_the_move() -> None:
    fleet = copied()
    write(fleet["h2"], "an import")
    assert finish(fleet) == ("h1", "running", "row 1")


@pytest.mark.parametrize("restarts", [False, True], ids=["seen", "while the watcher restarts"])
def test_all_of_many_files_are_checked_after_a_container_has_run_on_the_target(monkeypatch: pytest.MonkeyPatch, restarts: bool) -> None:
    monkeypatch.setattr(arriving, "QUICK", 0)
    fleet = copied()
    job = fleet["h2"].engine.run("job", "db:1", Binds=["rows:/data"])
    write(fleet["h2"], "an import")
    fleet["h2"].engine.remove_running(job)
    if restarts:
        fleet["h2"].boot()
        fleet["h2"].watcher.migrations.advance = lambda *_args: None
    assert finish(fleet) == ("h1", "running", "row 1")


def test_a_move_whose_data_cannot_be_searched_starts_the_workload_again() -> None:
    def fail(*_args: object) -> bool:
        raise FilesError("it cannot be read")

    fleet = running()
    fleet["h1"].watcher.migrations._source.last_copies._changed = fail
    fleet["h1"].call("move.ask", name="db", target="h2")
    fleet.run(30)
    assert (fleet.open_moves(), fleet.row("db").owner, state(fleet["h1"])) == ([], "h1", "running")
