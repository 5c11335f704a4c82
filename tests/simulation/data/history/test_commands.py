# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands and modules for restore points and old data, on virtual time."""

from __future__ import annotations

import io
import re
import shlex
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, HistoryError
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import client
from ansible_collections.ringfleet.core.plugins.modules import backup, data, history_info, maintenance, restore, rollback
from gates.part import ROOT
from simulator.fixtures import ledger
from simulator.fixtures.command_line import connect
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import CONTAINER, deploy, fleet_with_history, new_fleet, points, problems, read, running, write

OPTIONS = {"name": "shop", "to": "latest", "copy": None, "into": None, "trial": False, "exact": False, "if_absent": False, "with_data": False, "timeout": 600,
           "expires": None, "open": None, "only": [], "force": False}


@pytest.fixture
def fleet(monkeypatch):
    """The update to db:2 has destroyed the data."""
    made = fleet_with_history(fleet=new_fleet(offsite=True))
    made.run(20)
    deploy(made["h1"], "db:2")
    write(made["h1"], "destroyed")
    made.run(70)
    connect(monkeypatch, made["h3"])
    return made


def command(*words):
    out = io.StringIO()
    return main(list(words), out, out), out.getvalue()


def task(function, check=False, **params):
    return function(Mock(check_mode=check, params={**OPTIONS, **params}), client.ModuleClient())


def test_history_shows_points_and_deployments(fleet):
    code, text = command("history", "shop")
    rows = {tuple(re.split(" {2,}", line)[2:]) for line in text.splitlines()[1:] if "  " in line}
    assert "If all hosts burnt now, you would lose the changes to shop in the last" in text
    assert (code, rows) == (0, {
        ("db:2", "18 bytes", "h2, h3, offsite", "automatic"), ("db:1", "-", "h1, h2, offsite", "deployed, healthy"),
        ("db:2", "-", "h1, h2, offsite", "deployed, healthy: image db:2; file compose.yaml"),
        ("db:1", "10 bytes", "h2, h3, offsite", "before the deployment of db:2")})
    power_off(fleet["h2"])
    code, text = command("history")
    assert (code, text.splitlines()[1].split()[:2], "The points on h2 are unknown" in text) == (1, ["shop", "2"], True)


def test_a_rollback_shows_what_it_will_do_and_asks(fleet):
    code, text = command("rollback", "shop", "--with-data")
    assert (code, read(fleet["h1"]), "add --yes" in text) == (2, "destroyed", True)
    assert re.search(r"will run db:1.*present version \(db:2\).*copied \d+ s before the deployment", text, re.DOTALL)
    assert command("rollback", "shop", "--with-data", "--yes")[0] == 0
    assert (read(fleet["h1"]), running(fleet["h1"])) == ("first", {CONTAINER: "db:1"})


def test_a_rollback_right_after_a_deployment_goes_back_one_version(fleet):
    deploy(fleet["h1"], "db:3")
    assert (command("rollback", "shop", "--yes")[0], running(fleet["h1"])) == (0, {CONTAINER: "db:2"})


def test_the_commands_of_the_manual_work(fleet):
    text = "".join((ROOT / "docs" / page).read_text(encoding="utf-8") for page in ("backup.md", "recover.md"))
    for line in dict.fromkeys(re.findall(r"(?:^ {4}|`)ringfleet ((?:backup|restore|rollback|password)[^`\n]*)", text, re.MULTILINE)):
        words = [{"2 hours ago": "1 minute ago", "yesterday local": "today local"}.get(each, each) for each in shlex.split(line)]
        code, output = command(*words, *["--yes"] * (words[0] in ("restore", "rollback")))
        assert code == 0, (words, output)
        fleet.run(40)


def test_a_backup_says_where_the_point_is_not(fleet):
    fleet.repositories["s3:outside"].failure = "connection refused"
    fleet["h2"].restic.lacks = "restic is not installed"
    assert "is on h3. It is not on h2. It is not outside the fleet yet" in command("backup", "shop")[1]


def test_a_backup_does_not_wait_for_a_host_that_has_missed_its_copy(fleet):
    transfer, real = fleet["h1"].transfer, fleet["h1"].transfer.copy
    transfer.copy = lambda row, *args, **options: (real if row.host == "h2" else Mock(side_effect=EngineError("away")))(row, *args, **options)
    asked = fleet["h1"].call("history.backup", name="shop")["asked"]
    fleet.run(20)
    transfer.copy = real
    fleet.run(60)
    found = fleet["h3"].call("history.asked", name="shop", asked=asked)
    assert ("h3" in found["point"]["places"], found["waiting"], problems(fleet)) == (False, [], [])


def test_a_backup_waits_for_a_slow_host_that_has_newer_copies(fleet):
    host, seen = fleet["h3"], []

    def slowly():
        host.restic.meanwhile = lambda: None
        keeper = host.replace_task("restore points", lambda: None)
        write(fleet["h1"], "later")
        fleet.run(70)
        seen.append((ledger.copied(fleet)["h3"], fleet["h2"].call("history.asked", name="shop", asked=asked)["waiting"]))
        host.replace_task("restore points", keeper)

    host.restic.meanwhile = slowly
    asked = fleet["h1"].call("history.backup", name="shop")["asked"]
    fleet.run(20)
    assert seen == [("later", ["h3"])]


def test_a_backup_that_no_host_can_store_says_why(fleet):
    for host in fleet.hosts.values():
        host.restic.lacks = "restic is not installed"
    code, text = command("backup", "shop")
    assert (code, "restic is not installed" in text) == (2, True)


def test_modules_change_nothing_in_check_mode(fleet):
    before = points(fleet, None)
    for function, params in ((backup.backup, {}), (restore.restore, {}), (restore.restore, {"copy": "then"}), (rollback.rollback, {})):
        assert task(function, True, **params)["changed"]
    assert task(rollback.rollback, True)["diff"] == {"before": "db:2\n", "after": "db:1\n"}
    fleet.run(30)
    assert (points(fleet, None), running(fleet["h1"]), running(fleet["h3"])) == (before, {CONTAINER: "db:2"}, {})


def test_modules_back_up_restore_and_roll_back(fleet):
    point = task(backup.backup)["point"]
    assert task(history_info.info)["applications"][0]["points"][0]["id"] == point["id"]
    task(rollback.rollback, with_data=True)
    assert (task(restore.restore, if_absent=True)["changed"], read(fleet["h1"])) == (False, "first")
    assert (task(restore.restore, to=point["id"])["host"], read(fleet["h1"])) == ("h1", "destroyed")
    with pytest.raises(HistoryError, match="its oldest"):
        task(restore.restore, to="2020-01-01")


def changes(function, **params):
    """Whether a task changes something twice in check mode, and twice after that."""
    return [task(function, check, **params)["changed"] for check in (True, True, False, False)]


@pytest.mark.parametrize("state", ["absent", "taken_back"])
def test_the_module_data_handles_old_data(fleet, monkeypatch, state):
    ledger.move(fleet, "h2")
    connect(monkeypatch, fleet["h1"])
    (copy,) = (each["copy"] for each in fleet["h1"].call("data.info")["data"] if each["kind"] == "left behind")
    assert changes(data.handle_old, state=state, copy=copy) == [True, True, True, False]
    assert ledger.rows_of(fleet["h1"]) == ("destroyed" if state == "taken_back" else None)


def test_the_module_data_starts_an_old_copy_and_accepts_it(fleet, monkeypatch):
    assert changes(data.decide, state="from_copy") == [False] * 4
    power_off(fleet["h1"])
    fleet.run(60)
    assert changes(data.decide, state="from_copy") == [True, True, True, False]
    fleet.run_until(lambda: fleet.row("shop").owner != "h1" and not fleet.open_moves())
    connect(monkeypatch, fleet[fleet.row("shop").owner])
    assert changes(data.decide, state="accepted") == [True, True, True, False]


def test_the_module_maintenance(fleet):
    for state in ("away", "back"):
        assert changes(maintenance.ensure, state=state, duration=1800) == [True, True, True, False]
        assert bool(fleet["h3"].watcher.members.own().maintenance_until) == (state == "away")


def test_modules_name_a_newer_copy_and_a_version_that_they_pass_over(fleet):
    write(fleet["h1"], "newer")
    fleet.run(70)
    assert "A standby copy is newer (2" in task(restore.restore, True)["msg"]
    for image in ("broken:1", "db:3"):
        deploy(fleet["h1"], image)
        fleet.run(20)
    assert "Passing over broken:1" in task(rollback.rollback)["msg"]


def test_history_tells_versions_with_the_same_images_apart(fleet):
    deploy(fleet["h1"], "db:2", {"note": "another build"})
    fleet.run(70)
    rows = [re.split(" {2,}", line) for line in command("history", "shop")[1].splitlines()[1:] if "  " in line]
    newer, older = (row[0] for row in rows if row[-1].startswith("deployed") and row[2].startswith("db:2"))
    assert {row[2] for row in rows} == {"db:1", f"db:2 ({older})", f"db:2 ({newer})"}
    assert rows[0][2] == f"db:2 ({newer})"


def test_a_backup_does_not_miss_the_host_to_which_the_application_has_moved(fleet):
    assert command("move", "shop", "h2")[0] == 0
    assert "It is not on h2" not in command("backup", "shop")[1]
