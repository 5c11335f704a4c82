# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Writes that fail at the end of a deployment or a restore are repeated, or reported."""

from __future__ import annotations

import json
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history import timelines
from ansible_collections.ringfleet.core.plugins.module_utils.deploy.supervision import standings
from ansible_collections.ringfleet.core.plugins.module_utils.deploy.supervision.failure import (
    ComposeEnd,
)
from ansible_collections.ringfleet.core.plugins.module_utils.deploy.supervision.way_back import (
    WayBack,
)
from ansible_collections.ringfleet.core.plugins.module_utils.engine import images
from ansible_collections.ringfleet.core.plugins.module_utils.errors import (
    EngineError,
    FilesError,
    HistoryError,
    StoreUnavailable,
)
from ansible_collections.ringfleet.core.plugins.module_utils.runner.restore.present import Present
from ansible_collections.ringfleet.core.plugins.module_utils.runner.restore.restorer import Restorer
from simulator.fixtures.history import CONTAINER, begin, fleet_with_history, restore, running
from simulator.fixtures.supervision import BACK, Shop

NOTE = "not in its history yet: no quorum"
RECORDS = [standings._RECORD, timelines._RECORD]


def fail(monkeypatch, owner, method, times):
    """Let the first calls of a method fail. Returns the arguments of all calls."""
    real, calls = getattr(owner, method), []

    def call(*arguments):
        calls.append(arguments)
        if len(calls) <= times:
            raise StoreUnavailable("no quorum")
        return real(*arguments)

    monkeypatch.setattr(owner, method, call)
    return calls


@pytest.mark.parametrize("times", [2, 1000])
@pytest.mark.parametrize("image, config, outcome", [
    ("web:2", BACK, "done"), ("broken:2", BACK, "failed"),
    ("broken:2", {"failure_action": "pause"}, "failed")])
def test_a_deployment_records_its_version_or_says_why_not(monkeypatch, image, config, outcome,
                                                          times):
    shop, calls, real = Shop(config), [], Restorer.take_back

    def arm(*arguments):
        nonlocal calls
        calls = fail(monkeypatch, WayBack, "_record", times)
        return real(*arguments)

    if (image, config) == ("broken:2", BACK):
        # The bad version is recorded first.
        monkeypatch.setattr(Restorer, "take_back", arm)
    else:
        calls = fail(monkeypatch, WayBack, "_record", times)
    ended = shop.deploy(image, ComposeEnd.SUCCEEDED)
    assert len(calls) > 2
    assert (ended.outcome, NOTE in ended.message) == (outcome, times > 2)


def test_a_deployment_reports_containers_that_it_cannot_keep_stopped(monkeypatch):
    shop = Shop({"failure_action": "pause"})
    monkeypatch.setattr(WayBack, "keep_down", Mock(side_effect=HistoryError("h2 has it")))
    assert "may yet be started: h2 has it." in shop.deploy("broken:2", ComposeEnd.FAILED).message


def test_records_are_written_when_the_disk_has_room_again(monkeypatch):
    shop = Shop()
    files = shop.host.host_files
    write, lost = files.write_record, {}

    def refuse(name, content):
        if name not in RECORDS:
            return write(name, content)
        lost[name] = content
        raise FilesError("the disk is full")

    with monkeypatch.context() as patch:
        patch.setattr(files, "write_record", refuse)
        shop.deploy("web:2", ComposeEnd.SUCCEEDED)
        shop.fleet.run(200)
    shop.fleet.run(30)
    assert {name: files.read_record(name) for name in RECORDS} == json.loads(json.dumps(lost))


@pytest.mark.parametrize("times", [2, 1000])
def test_a_restore_records_its_version_or_says_why_not(monkeypatch, times):
    fleet = fleet_with_history()
    progress = begin(fleet)
    fleet.run_until(fleet["h1"].watcher.operations.all)
    calls = fail(monkeypatch, Present, "record", times)
    fleet.run_until(lambda: progress()["outcome"] != "open")
    assert len(calls) > 2
    assert (progress()["outcome"], NOTE in progress()["message"]) == ("done", times > 2)


def test_an_undone_restore_logs_an_image_that_does_not_get_its_name_back(monkeypatch, caplog):
    fleet = fleet_with_history()
    monkeypatch.setattr(images, "for_creation", Mock(side_effect=EngineError("no space")))
    monkeypatch.setattr(fleet["h1"].engine, "create", Mock(side_effect=EngineError("no space")))
    restore(fleet, "failed")
    assert "its image has not got the name db:1 back: no space" in caplog.text
    fleet.run(10)
    assert running(fleet["h1"]) == {CONTAINER: "db:1"}
