# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Restores on real files."""

from __future__ import annotations

import base64
import contextlib
import os
from dataclasses import replace
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.spec_store import Spec
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.manifest import files_in
from ansible_collections.ringfleet.core.plugins.module_utils.data.standby.folders import name_of
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.runner.restore.former_files import FilePlan
from ansible_collections.ringfleet.core.plugins.module_utils.runner.restore.journal import Journal, Restore
from ansible_collections.ringfleet.core.plugins.module_utils.runner.restore.places import Places
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.data import Data
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import FOLDER, HostFiles


@pytest.fixture
def files(tmp_path):
    for name in ("data", "restored"):
        (tmp_path / name).mkdir()
        (tmp_path / name / "rows").write_text(name)
    return HostFiles(str(tmp_path))


def entry_in(folder):
    return Restore("id", "shop", renames=((f"{folder}/data", f"{folder}/aside/data"), (f"{folder}/restored", f"{folder}/data")))


def content(folder):
    return {str(each.parent.relative_to(folder)): each.read_text() for each in folder.rglob("rows")}


@pytest.mark.parametrize("unrecorded", [0, 1])
def test_a_rename_that_the_journal_lacks_is_neither_repeated_nor_forgotten(files, tmp_path, unrecorded):
    entry = entry_in(tmp_path)
    for path, new in entry.renames[:unrecorded + 1]:
        files.rename(path, new)
    journal = Journal(files)
    journal.undo_renames(journal.settle(replace(entry, done=unrecorded)))
    assert content(tmp_path) == {"data": "data", "restored": "restored"}


@pytest.mark.parametrize("is_written", [False, True])
def test_what_has_appeared_in_a_place_is_not_overwritten(files, tmp_path, is_written):
    entry = entry_in(tmp_path)
    files.rename(*entry.renames[0])
    (tmp_path / "data").mkdir()
    if is_written:
        (tmp_path / "data" / "rows").write_text("appeared")
    with pytest.raises(FilesError, match="exists") if is_written else contextlib.nullcontext():
        Journal(files).rename_all(replace(entry, done=1))
    assert content(tmp_path) == {"aside/data": "data", **({"data": "appeared", "restored": "restored"} if is_written else {"data": "restored"})}


def test_the_files_of_a_point_are_never_written_through_a_link(files, tmp_path):
    os.symlink(tmp_path / "data", tmp_path / "link")
    archive = files.pack([f"{tmp_path}/link", f"{tmp_path}/link/rows"])
    (tmp_path / "data" / "rows").write_text("newer")
    files.extract(archive, f"{tmp_path}/point")
    assert [(tmp_path / path).read_text() for path in ("data/rows", f"point{tmp_path}/data/rows")] == ["newer", "data"]


@pytest.mark.parametrize("is_large", [False, True])
def test_a_lost_project_comes_back_with_its_mounted_files_and_links(files, tmp_path, is_large):
    shop, link, point = tmp_path / "srv/shop", tmp_path / "etc/live/cert.pem", tmp_path / "point"
    texts = {shop / "compose.yaml": "services", shop / "nginx.conf": "server", shop / "src/main.c": "main", tmp_path / "etc/archive/1.pem": "key"}
    for path, text in texts.items():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)
    link.parent.mkdir()
    link.symlink_to("../archive/1.pem")
    paths, project = [str(shop / "compose.yaml" if is_large else shop), str(shop / "nginx.conf"), str(link)], Data(FOLDER, str(shop), read_only=True)
    labels = {"com.docker.compose.project.working_dir": str(shop), "com.docker.compose.project.config_files": "compose.yaml"}
    archive = files.pack(paths)
    spec = Spec({"containers": [{"name": "web", "config": {"Labels": labels}}], "data": [], "paths": paths, "files": base64.b64encode(archive),
                 "project": [project.to_dict()] * is_large}, "", {})
    files.extract(archive, files_in(str(point)))
    shop.rename(point / name_of(project))
    files.delete(str(tmp_path / "etc"))
    if is_large:
        shop.mkdir()
    journal = Journal(files)
    places = Places(engine=None, journal=journal, local=Mock(), records=files, transfer=None)
    journal.rename_all(places.prepare(Restore("a" * 12, "shop"), spec, str(point), None, FilePlan()))
    assert ({path: path.read_text() for path in texts}, link.is_symlink(), link.read_text()) == (texts, True, "key")
