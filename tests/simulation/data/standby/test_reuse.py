# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A failover takes the files of its copy, and a move those of the older folder, where that is safe."""

from __future__ import annotations

from dataclasses import replace
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import change_copies, copies_of
from ansible_collections.ringfleet.core.plugins.module_utils.data.standby import loans, reuse
from ansible_collections.ringfleet.core.plugins.module_utils.data.standby.folders import folder_of
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, HistoryError, MoveRefused, StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.data import VOLUME as VOLUME_KIND
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.data import Data
from simulator.crash_injection import Crash
from simulator.engine_socket import stop_docker
from simulator.fixtures.dead_docker import impatient
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.standby import VOLUME, fail_over, fleet_with, read, write


@pytest.fixture
def fleet(monkeypatch):
    """Both folders of both backup hosts have a copy. The newer one has "row 2"."""
    monkeypatch.setattr(reuse, "LEAST_BYTES", 1)
    fleet = fleet_with()
    write(fleet["h1"], "row 2")
    fleet.run(310)
    return fleet


def known(fleet):
    return copies_of(fleet["h2"].watcher.store, "db").hosts


def stored(host):
    """The rows in its standby folders."""
    return sorted(text for path, text in host.host_files.content.items() if path.startswith(folder_of(host.engine, "db")) and text.startswith("row"))


def backups(fleet):
    return fleet["h2"], fleet["h3"]


def test_a_failover_takes_the_files_of_its_copy_and_the_other_host_keeps_its_own(fleet):
    for host in backups(fleet):
        def copy_back(path, new, without=(), _real=host.transfer.copy_back):
            assert without
            _real(path, new, without)

        host.transfer.copy_back = copy_back
    power_off(fleet["h1"])
    host = fail_over(fleet)
    [other] = [each for each in backups(fleet) if each is not host]
    assert (read(host), stored(host), host.name in known(fleet)) == ("row 2", ["row 1"], False)
    assert "row 2" in stored(other)
    fleet.run(400)
    assert not [each for each in host.call("fleet.status")["problems"] if "changed" in each or "gone" in each]


def give_no_answer(host, _other):
    host.transfer.call = Mock(side_effect=EngineError("no answer"))


def change_the_others_copy(host, other):
    def call(*arguments, _real=host.transfer.call, **params):
        if arguments[1] == loans.CONFIRM:
            other.host_files.write(folder_of(other.engine, "db", known(host.fleet)[other.name].slot, "volume rows", "stray"), "x")
        return _real(*arguments, **params)

    host.transfer.call = call


def let_the_other_give_up_meanwhile(host, other):
    def call(*arguments, _real=host.transfer.call, **params):
        answer = _real(*arguments, **params)
        if arguments[1] == loans.CONFIRM and other.name in (copies := copies_of(host.watcher.store, "db")).hosts:
            assert other.watcher.loans._drop("db", copies, host.name)
        return answer

    host.transfer.call = call


def hold(host, _other):
    host.settings["history_percent"] = 20
    host.boot()
    host.watcher.keeper._store_point = Mock(side_effect=HistoryError("the repository is full"))
    host.watcher.holds.take("db", known(host.fleet)[host.name], "manual")


OBSTACLES = {
    "no answer": give_no_answer, "changed": change_the_others_copy, "both at once": let_the_other_give_up_meanwhile, "a point waits": hold,
    "reflinks": lambda host, _other: setattr(host.host_files, "has_reflinks", True),
    "another disk": lambda host, _other: setattr(host.host_files, "has_one_mount", False)}


@pytest.mark.parametrize("obstacle", OBSTACLES)
def test_otherwise_a_failover_keeps_its_copy(fleet, obstacle):
    for pair in (backups(fleet), backups(fleet)[::-1]):
        OBSTACLES[obstacle](*pair)
    power_off(fleet["h1"])
    host = fail_over(fleet)
    assert (read(host), stored(host), host.name in known(fleet)) == ("row 2", ["row 1", "row 2"], True)


def test_a_failover_keeps_a_copy_that_is_newer_than_the_other(fleet):
    def copy(row, *given, _real=fleet["h1"].transfer.copy, **options):
        if row.host == "h3":
            raise EngineError("refused")
        return _real(row, *given, **options)

    fleet["h1"].transfer.copy = copy
    write(fleet["h1"], "row 3")
    fleet.run(310)
    power_off(fleet["h1"])
    host = fail_over(fleet)
    assert (host.name, read(host), stored(host)) == ("h2", "row 3", ["row 2", "row 3"])


def test_a_failover_keeps_its_copy_if_the_other_host_may_not_run_the_application(monkeypatch):
    monkeypatch.setattr(reuse, "LEAST_BYTES", 1)
    fleet = fleet_with(**{"ringfleet.require": "host!=h3"})
    fleet.run(100)
    power_off(fleet["h1"])
    host = fail_over(fleet)
    assert (host.name, read(host), stored(host)) == ("h2", "row 1", ["row 1"])


def test_a_host_whose_docker_has_failed_still_sends_its_newest_data(monkeypatch):
    monkeypatch.setattr(reuse, "LEAST_BYTES", 1)
    fleet = impatient(fleet_with())
    fleet.run(100)
    write(fleet["h1"], "row 2")
    stop_docker(fleet["h1"])
    host = fail_over(fleet)
    assert read(host) == "row 2" and [stored(each) for each in backups(fleet)] == [["row 1"], ["row 1"]]


def test_if_it_fails_with_the_files_the_other_host_starts_its_copy(fleet):
    crashed = []
    for host in backups(fleet):
        def move_content(*_folders, host=host):
            crashed.append(host)
            raise EngineError("an error of its disk")

        host.host_files.move_content = move_content
    power_off(fleet["h1"])
    host = fail_over(fleet)
    assert len(crashed) == 1 and host is not crashed[0]
    assert (read(host), stored(host)) == ("row 2", ["row 1", "row 2"])


def runs(fleet):
    return [host for host, state, _ident in fleet.copies("db") if state == "running" and fleet[host].alive]


def test_the_files_of_a_failover_that_does_not_start_stay_and_are_no_copy(fleet):
    for host in backups(fleet):
        host.engine.refuses_start.add("db")
    power_off(fleet["h1"])
    fleet.run_until(lambda: fleet.row("db").previous in ("h2", "h3"))
    first = fleet[fleet.row("db").previous]
    [other] = [each for each in backups(fleet) if each is not first]
    fleet.run(600)
    assert list(known(fleet)) == [other.name] and "row 2" in stored(other)
    assert stored(first) == ["row 1"] and "row 2" in first.host_files.content.values()
    other.engine.refuses_start.clear()
    fleet.run_until(lambda: runs(fleet))
    assert (runs(fleet), read(other)) == ([other.name], "row 2")
    write(other, "row 3")
    fleet.run(1500)
    assert first.name in known(fleet) and "row 2" not in stored(first) + [read(other)] and "row 2" in first.host_files.content.values()


def test_a_copy_that_is_being_deleted_is_not_renamed(fleet):
    for host in backups(fleet):
        def call(*arguments, host=host, _real=host.transfer.call, **params):
            answer = _real(*arguments, **params)
            if arguments[1] == loans.CONFIRM and answer:
                change_copies(host.watcher.store, "db", lambda found: found.without(host.name))
                host.host_files.delete(folder_of(host.engine, "db"))
            return answer

        host.transfer.call = call
    power_off(fleet["h1"])
    assert read(fail_over(fleet)) == "row 2"


def test_a_late_look_at_a_former_copy_does_not_hide_the_transfer_into_its_folder(fleet):
    host, former = fleet["h2"], replace(known(fleet)["h2"], slot=1 - known(fleet)["h2"].slot)
    host.watcher.received.arriving_path("h1", fleet.row("db").instance, 0)
    host.watcher.received.mark_if_changed("db", former)
    assert folder_of(host.engine, "db", former.slot) + ".arrived" not in host.host_files.content


@pytest.mark.parametrize("meanwhile", ["nothing", "a stranger writes", "the volume is emptied"])
def test_after_a_restart_of_the_watcher_a_failover_goes_on_unless_its_files_have_changed(fleet, meanwhile):
    for host in backups(fleet):
        def sync(host=host):
            if read(host) and not any(each.crashes for each in backups(fleet)):
                host.fuse.at = ("put_move", "before")

        host.host_files.sync = sync
    power_off(fleet["h1"])
    fleet.run_until(lambda: any(each.crashes for each in backups(fleet)))
    [first] = [each for each in backups(fleet) if each.crashes]
    fleet.time.pass_(1)
    if meanwhile == "a stranger writes":
        write(first, "row of a stranger")
    elif meanwhile == "the volume is emptied":
        first.host_files.delete(VOLUME)
    host = fail_over(fleet)
    assert (host is first, read(host)) == (meanwhile == "nothing", "row 2")


# {mishap: (the part of a host, its method, the error after its call)}
MISHAPS = {
    "killed before the renaming": ("transfer", "copy_back", Crash()), "rsync fails": ("transfer", "copy_back", EngineError("no space left")),
    "the ring answers late": ("store", "_cas", StoreUnavailable("timeout")), "killed in the renaming": ("host_files", "move_content", Crash())}


@pytest.mark.parametrize("mishap", MISHAPS)
def test_an_interrupted_failover_needs_the_other_host_only_if_it_was_renaming(fleet, mishap):
    (part, method, error), first, needs_other = MISHAPS[mishap], [], mishap == "killed in the renaming"
    for host, other in (backups(fleet), backups(fleet)[::-1]):
        owner = getattr(host, part)
        real = getattr(owner, method)

        def fail(*given, owner=owner, _real=real, **options):
            setattr(owner, method, _real)
            _real(*given, **options)
            raise error

        def restore(*given, host=host, other=other, fail=fail, _real=host.watcher.received.restore):
            if not first:
                first.append(host)
                setattr(getattr(host, part), method, fail)
                other.engine.refuses_start.update([] if needs_other else ["db"])
            return _real(*given)

        host.watcher.received.restore = restore
    power_off(fleet["h1"])
    fleet.run_until(lambda: runs(fleet), 900)
    [name] = runs(fleet)
    assert (fleet[name] not in first, read(fleet[name])) == (needs_other, "row 2")


def test_the_old_data_of_an_interrupted_renaming_is_whole(fleet):
    fleet["h1"].host_files.write(VOLUME + "-log", "log 2")
    fleet.run(310)
    for host in backups(fleet):
        def move_content(folder, new, files=host.host_files, _real=host.host_files.move_content):
            files.move_content, first = _real, files.children(folder)[0]
            files.rename(first, new + first[len(folder):])
            raise Crash()

        host.host_files.move_content = move_content
    power_off(fleet["h1"])
    fleet.run_until(lambda: runs(fleet), 900)
    [host] = [each for each in backups(fleet) if each.crashes]
    [old] = [tuple(each["paths"].values()) for each in host.call("data.info")["data"] if each["kind"] == "left behind"]
    assert sorted(text for path, text in host.host_files.content.items() if path.startswith(old)) == ["log 2", "row 2"]


def test_nobody_deletes_a_copy_while_its_files_are_renamed(fleet):
    refused = []
    for host in backups(fleet):
        def move_content(*folders, host=host, _real=host.host_files.move_content):
            with pytest.raises(MoveRefused, match="is moving here"):
                host.call("data.delete", copy="standby/db")
            refused.append(host)
            return _real(*folders)

        host.host_files.move_content = move_content
    power_off(fleet["h1"])
    assert [fail_over(fleet)] == refused


def test_no_copy_arrives_while_files_are_renamed(fleet):
    refused = []
    for host in backups(fleet):
        def move_content(*folders, host=host, _real=host.host_files.move_content):
            with pytest.MonkeyPatch.context() as patched, pytest.raises(MoveRefused, match="used by a failover"):
                patched.setattr(host.watcher.received._store, "read", lambda _kind, _name: replace(fleet.row("db"), move=""), raising=False)
                host.watcher.received.arriving_path("h1", fleet.row("db").instance, 0)
            refused.append(host)
            return _real(*folders)

        host.host_files.move_content = move_content
    power_off(fleet["h1"])
    assert [fail_over(fleet)] == refused


def move(fleet):
    """To h2. Returns what the volume there had when each transfer began, and the time since which it compared."""
    transfer, seen = fleet["h1"].transfer, []

    def replace(path, files, _real=fleet["h2"].host_files.replace):
        seen[-1] = (read(fleet["h2"]), seen[-1]) if VOLUME.startswith(path) else None
        _real(path, files)

    def copy(row, ident, number, path, since_ns, _real=transfer.copy, **options):
        seen.append(since_ns)
        return _real(row, ident, number, path, since_ns, **options)

    transfer.copy, fleet["h2"].host_files.replace = copy, replace
    write(fleet["h1"], "row 3")
    fleet["h2"].call("move.ask", name="db", target="h2")
    assert read(fail_over(fleet)) == "row 3"
    return next(filter(None, seen))


def test_a_move_begins_with_the_older_folder_and_compares_all_of_it(fleet):
    files = fleet["h2"].host_files
    calls = Mock(move_content=Mock(side_effect=files.move_content))
    files.copy_permissions, files.move_content = calls.copy_permissions, calls.move_content
    assert move(fleet) == ("row 1", 1)
    # Otherwise other users of the host could read the files.
    assert [each[0] for each in calls.mock_calls[:2]] == ["copy_permissions", "move_content"]
    assert stored(fleet["h2"]) == ["row 2"]


def test_the_second_round_of_a_move_does_not_touch_an_empty_volume(fleet):
    host = fleet["h2"]
    host.host_files.copy_permissions = Mock()
    for new in ("/of the first round", "/empty"):
        host.watcher.reuse.before_move("db", Data(VOLUME_KIND, "/var/lib/db", "db", volume="rows"), new)
    assert (host.host_files.copy_permissions.call_count, known(fleet)["h2"].emptied) == (1, 1)


def test_a_copy_into_the_folder_that_a_move_has_emptied_does_not_count(fleet):
    host, before = fleet["h2"], known(fleet)["h2"]

    def copy(row, *given, _real=fleet["h1"].transfer.copy, **options):
        sent = _real(row, *given, **options)
        if row.host == "h3" and not known(fleet)["h2"].emptied:
            host.watcher.reuse.before_move("db", Data(VOLUME_KIND, "/var/lib/db", "db", volume="rows"), "/of a move that is aborted")
        return sent

    fleet["h1"].transfer.copy = copy
    write(fleet["h1"], "row 3")
    fleet.run_until(lambda: known(fleet)["h2"].emptied, 400)
    assert (known(fleet)["h2"].number, stored(host)) == (before.number, ["row 2"])
    fleet.run(70)
    assert stored(host) == ["row 2", "row 3"]


@pytest.mark.parametrize("obstacle", ["transfer", "another disk"])
def test_otherwise_a_move_sends_all(fleet, obstacle):
    host = fleet["h2"]
    if obstacle == "transfer":
        host.host_files.delete(folder_of(host.engine, "db", 1 - known(fleet)["h2"].slot) + ".arrived")
    else:
        host.host_files.has_one_mount = False
    assert move(fleet) == (None, 1)
    assert stored(host) == ["row 1", "row 2"]
