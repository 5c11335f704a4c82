# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a new version uses its data, on real files."""

from __future__ import annotations

import os
import shutil
import sqlite3
import time
from contextlib import closing

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.deploy.trial.stores import left_aside, stores_of
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files import archive
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles

DATA, OLD_FILES, NEW_FILES = "point/volume db", "point/application/files/srv", "point/next/application/files/srv"
SERVER = ("PG_VERSION", "global/pg_control", "base/1/PG_VERSION", "postmaster.opts")


def write(top, folder, *names):
    for name in names:
        (path := top / folder / name).parent.mkdir(parents=True, exist_ok=True)
        if name.endswith(".db"):
            with closing(sqlite3.connect(path)) as database:
                database.execute(f"create table t{time.time_ns()} (n)")
        else:
            path.write_text("x")


def now():
    time.sleep(0.02)
    at = time.time_ns()
    time.sleep(0.02)
    return at


@pytest.mark.parametrize(("control", "mounts", "new", "words"), [
    ({DATA: SERVER}, {}, {DATA: ("postmaster.opts", "base/7/PG_VERSION")}, ""),
    ({DATA: SERVER}, {}, {f"{DATA}/18/docker": SERVER}, "empty database in /data/18/docker"),
    ({DATA: SERVER}, {"anonymous": "/other"}, {"anonymous": SERVER}, "empty database in /other"),
    ({DATA: SERVER}, {}, {"new layer/db": SERVER}, "empty database in /db"),
    ({"old layer": ("app.db",)}, {}, {"new layer": ("app.db",)}, "empty database in /app.db"),
    ({DATA: ("app.db",)}, {}, {DATA: ("app.db", "jobs.db")}, ""),
    ({DATA: ("app.db",)}, {}, {DATA: ("renamed.db",)}, "empty database in /data/renamed.db"),
    ({DATA: ("app.db",), f"{DATA}/backups": ("1.db",)}, {}, {DATA: ("app.db", "backups/2.db")}, ""),
    ({DATA: ("dump.rdb",)}, {"logs": "/logs"}, {}, ""),
    ({DATA: ("index",)}, {"other": "/other"}, {"other": ("index",)}, "empty volume in /other"),
], ids=["same", "below", "new volume", "into its layer", "lost layer", "second file", "renamed file", "backup", "unused volume", "moved files"])
def test_an_empty_begin_is_noticed_and_configuration_is_no_data(tmp_path, control, mounts, new, words):
    def containers(layer, places):
        listed = [{"Source": str(tmp_path / source), "Destination": target, "RW": True} for source, target in {DATA: "/data", **places}.items()]
        return [{"Name": "/db", "Config": {}, "Mounts": listed, "GraphDriver": {"Name": "overlay2", "Data": {"UpperDir": str(tmp_path / layer)}}}]

    files, began = HostFiles(str(tmp_path)), now()
    for folder, names in {OLD_FILES: ("db.conf",), "old layer": ("log",), **control}.items():
        write(tmp_path, folder, *names)
    if (dormant := tmp_path / DATA / "backups/1.db").exists():
        os.utime(dormant, (0, 0))
    before = stores_of(files, containers("old layer", {f"{OLD_FILES}/db.conf": "/db.conf"}), str(tmp_path / "point"))
    shutil.rmtree(tmp_path / "old layer")
    replaced = now()
    for folder, names in {NEW_FILES: ("db.conf",), **new}.items():
        write(tmp_path, folder, *names)
    present = containers("new layer", {f"{NEW_FILES}/db.conf": "/db.conf", **mounts})
    found = left_aside(files, before, stores_of(files, present, str(tmp_path / "point")), began, replaced, present)
    assert found.partition("begins with an ")[2].partition(". ")[0] == words


def test_new_files_are_not_written_through_the_links_of_old_ones(tmp_path):
    write(tmp_path, "host", "real", "conf/gone")
    (tmp_path / "host/conf/app.ini").symlink_to(tmp_path / "host/real")
    (tmp_path / "host/current").symlink_to("conf")
    old = archive.pack(str(tmp_path / "host" / each) for each in ("conf", "conf/app.ini", "conf/gone", "current"))
    new = archive.of_contents({str(tmp_path / "host/current/app.ini"): (b"new", 0o644, 0, 0)})
    HostFiles.extract(archive.overlaid(old, new, [str(tmp_path / "host/conf/gone")]), str(tmp_path / "copy"))
    assert (tmp_path / "host/real").read_text() == "x"
    assert {each.name: each.read_text() for each in (tmp_path / f"copy{tmp_path}/host/conf").iterdir()} == {"app.ini": "new"}
