# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The watcher is killed at each step of each operation, and the command ends with the truth."""

from __future__ import annotations

import io
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import client
from ansible_collections.ringfleet.core.plugins.modules import recover
from simulator.fixtures import replicas
from simulator.fixtures.command_line import connect
from simulator.fixtures.drill import settled, traces
from simulator.fixtures.history import (
    CONTAINER,
    deploy,
    fleet_with_history,
    new_fleet,
    points,
    read,
    running,
    write,
)
from simulator.fixtures.kills import kill_at_each_step


@pytest.fixture
def kills(monkeypatch):
    return kill_at_each_step(monkeypatch)


def command(fleet, *words):
    """Whether it reports success, and its result. A failure must name the restart, and the list must agree."""
    out, err, began, run = io.StringIO(), io.StringIO(), fleet.time.now, fleet.run
    with pytest.MonkeyPatch.context() as monkeypatch:
        connect(monkeypatch, fleet["h3"])
        monkeypatch.setattr(fleet, "run", lambda seconds: run(seconds) if fleet.time.now < began + 300 else pytest.fail(err.getvalue()))
        code = main(list(words), out, err)
    assert code == 0 or (code, "was restarted" in out.getvalue()) == (1, True), (err.getvalue(), out.getvalue())
    fleet.run(1)
    listed = [each for each in fleet["h2"].call("operation.info", ended=True)["operations"] if each["kind"] not in ("move", "replicas")]
    assert listed[0]["outcome"] == ("failed" if code else "done")
    return code == 0, out.getvalue()


def test_backup(kills):
    fleet = fleet_with_history()
    for number, step in enumerate(kills):
        write(fleet["h1"], "x" * (number + 1))
        is_done, text = command(fleet, "backup", "shop")
        asked = [each for each in points(fleet) if each["why"] == "manual"]
        assert (is_done, len(asked), asked[0]["size"], asked[0]["places"]) == (True, number + 1, 2 * (number + 1), ["h2", "h3"]), step
        assert f"Point {asked[0]['id']} of shop is on h2, h3." in text


def test_restore(kills):
    fleet = fleet_with_history()
    point = points(fleet)[0]["id"]
    for step in kills:
        write(fleet["h1"], "later")
        is_done, _text = command(fleet, "restore", "shop", "--to", point, "--yes")
        assert (read(fleet["h1"]), running(fleet["h1"]), fleet.row("shop").locked_by) == ("first" if is_done else "later", {CONTAINER: "db:1"}, ""), step


def test_rollback(kills):
    fleet, is_done = fleet_with_history(), True
    fleet.run(20)
    for step in kills:
        if is_done:
            deploy(fleet["h1"], "db:2")
            fleet.run(5)
        is_done, _text = command(fleet, "rollback", "shop", "--to", "db:1", "--yes")
        assert (read(fleet["h1"]), running(fleet["h1"])) == ("first", {CONTAINER: "db:1" if is_done else "db:2"}), step


def test_rollback_of_replicas(kills):
    fleet, is_done = new_fleet(), True
    replicas.deploy(fleet["h1"], "web:1", "2")
    fleet.run(30)
    for step in kills:
        if is_done:
            replicas.deploy(fleet["h1"], "web:2", "2")
            replicas.settle(fleet)
        is_done, _text = command(fleet, "rollback", "shop", "--to", "web:1", "--yes")
        replicas.settle(fleet)
        assert list(replicas.healthy(fleet).values()) == ["web:1" if is_done else "web:2"] * 2, step


def test_restore_as_a_copy(kills):
    fleet = fleet_with_history()
    for number, step in enumerate(kills):
        is_done, text = command(fleet, "restore", "shop", "--as", f"copy{number}")
        found = [each.state for each in fleet["h3"].engine.matching("com.docker.compose.project", f"copy{number}")]
        assert found == ["running"] if is_done else ("may be incomplete" if found else "No copy was made") in text, step


def test_restore_into_a_folder(kills):
    fleet = fleet_with_history()
    for number, step in enumerate(kills):
        is_done, text = command(fleet, "restore", "shop", "--into", f"/then{number}")
        found = [each for path, each in fleet["h3"].host_files.content.items() if path.startswith(f"/then{number}/")]
        assert found.count("first") == 2 if is_done else ("may be incomplete" if found else "No file was written") in text, step


def test_trial(kills):
    fleet = fleet_with_history()
    fleet.run(20)
    for step in kills:
        began = fleet["h3"].clock.wall()
        is_done, _text = command(fleet, "restore", "shop", "--try")
        trial = fleet["h3"].call("history.info", name="shop")["applications"][0]["trial"]
        assert trial["outcome"] == "passed" and (trial["at"] >= began or not is_done), step
        fleet.run_until(lambda: not fleet["h3"].engine.containers())


def test_recover(kills, monkeypatch):
    lost = fleet_with_history(fleet=new_fleet(offsite=True))
    lost.run(60)
    snapshots = {name: dict(each.snapshots) for name, each in lost.repositories.items()}
    for step in kills:
        for name, each in lost.repositories.items():
            each.snapshots = dict(snapshots[name])
        fleet = new_fleet(offsite=True, repositories=lost.repositories, size=1)
        fleet.time.pass_(3600)
        fleet.run(5)
        connect(monkeypatch, fleet["h1"])
        (found,) = recover.recover(Mock(check_mode=False, params={"names": (), "to": "latest"}), client.ModuleClient())["applications"]
        if found["outcome"] == "restored":
            assert (read(fleet["h1"]), running(fleet["h1"])) == ("first", {CONTAINER: "db:1"}), step
        else:
            assert (found["outcome"], "was restarted" in found["reason"], running(fleet["h1"])) == ("failed", True, {}), step


def test_drill(kills):
    for step in kills:
        fleet = settled()
        is_done, _text = command(fleet, "drill", "h1", "h3")
        assert fleet["h1"].call("drill.info")["outcome"] == ("passed" if is_done else "interrupted"), step
        fleet.run_until(lambda fleet=fleet: not traces(fleet))
