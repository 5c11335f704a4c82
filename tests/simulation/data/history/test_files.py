# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files a point has, and which of them a restore brings back."""

from __future__ import annotations


import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.workloads import code
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import LIMIT
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.history import UPLOADS, backup, deploy, fleet_with_history, new_fleet, points, read, write

FOLDER = "/srv/shop/conf"
CONF, KEY = f"{FOLDER}/site.conf", f"{FOLDER}/private.pem"


def binds(mode):
    return ["shop_db:/var/lib/db", f"{UPLOADS}:/uploads", f"{FOLDER}:/conf:{mode}"]


def shop(mode, texts):
    fleet = new_fleet()
    for path, text in texts.items():
        fleet["h1"].host_files.edit(path, text)
    fleet.run(5)
    return fleet_with_history(fleet=fleet, Binds=binds(mode)), fleet["h1"].host_files


def restore(fleet, to):
    return ringfleet(fleet["h3"], "restore", "shop", "--to", to, "--yes")


def undo(fleet):
    fleet.run(20)
    restore(fleet, next(each["id"] for each in points(fleet) if each["why"] == "restore"))


@pytest.mark.parametrize("was_written", [True, False])
def test_a_rollback_with_data_takes_back_a_file_that_the_new_version_has_rewritten(was_written):
    fleet, files = shop("rw", {CONF: "format 1"})
    if was_written:
        files.write(CONF, "format 1")
    fleet.run(70)
    backup(fleet)
    deploy(fleet["h1"], "db:2", Binds=binds("rw"))
    fleet.run(3)
    files.write(CONF, "format 2")
    files.write(f"{FOLDER}/journal", "of format 2")
    write(fleet["h1"], "migrated")
    fleet.run(70)
    said = ringfleet(fleet["h3"], "rollback", "shop", "--with-data", "--yes")
    assert (read(fleet["h1"]), files.content[CONF]) == ("first", "format 1"), said
    assert files.children(FOLDER) == [CONF]
    undo(fleet)
    assert (read(fleet["h1"]), files.content[CONF]) == ("migrated", "format 2")


@pytest.mark.parametrize("lost", [CONF, KEY], ids=["configuration", "key"])
def test_a_restore_brings_back_a_lost_key(lost):
    fleet, files = shop("ro", {CONF: "right", KEY: "right"})
    point = backup(fleet)
    files.delete(lost)
    said = restore(fleet, point["id"])
    assert files.content.get(lost) == "right", said


@pytest.mark.parametrize("seconds", [70, 10])
def test_a_backup_has_the_files_as_they_are(seconds):
    fleet, files = shop("ro", {CONF: "old"})
    files.edit(CONF, "new")
    fleet.run(seconds)
    ringfleet(fleet["h3"], "backup", "shop")
    files.edit(CONF, "ruined")
    said = restore(fleet, next(each["id"] for each in points(fleet) if each["why"] == "manual"))
    assert files.content[CONF] == "new", said


def test_a_read_only_folder_that_is_too_large_for_code_is_restored_if_it_is_empty_and_otherwise_named(monkeypatch):
    monkeypatch.setattr(code, "LARGEST", LIMIT)
    fleet, files = shop("ro", {CONF: "right", f"{FOLDER}/video": "x" * LIMIT})
    point = backup(fleet)["id"]
    files.edit(CONF, "of another program")
    assert f"Not taken back: {FOLDER}." in restore(fleet, point)
    assert files.content[CONF] == "of another program"
    files.delete(FOLDER)
    files.create_empty(FOLDER, "folder")
    assert "Not taken back" not in restore(fleet, point)
    assert files.content[CONF] == "right"


@pytest.mark.parametrize("deleted", ["guest/authorized_keys", "guest"])
def test_a_restore_lets_no_former_user_in(deleted):
    users, profile = f"{FOLDER}/guest/authorized_keys", f"{FOLDER}/guest/profile"
    fleet, files = shop("ro", {CONF: "right", profile: "right", users: "ssh-ed25519 AAAA"})
    point = backup(fleet)["id"]
    files.delete(f"{FOLDER}/{deleted}")
    restore(fleet, point)
    assert users not in files.content and files.content[profile] == "right"


def test_a_folder_that_cannot_be_made_private_is_named():
    fleet, _files = shop("ro", {CONF: "right"})
    backup(fleet)
    assert "Other users" not in ringfleet(fleet["h3"], "restore", "shop", "--into", "/root/shop")
    fleet["h3"].host_files.make_private = lambda _folder: False
    assert "Other users" in ringfleet(fleet["h3"], "restore", "shop", "--into", "/media/stick")
