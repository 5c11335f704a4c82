# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which real files belong to a version, and how a restore takes them back."""

from __future__ import annotations

import base64
import stat
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.spec_store import Spec
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.manifest import files_in
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.version_reader import VersionReader, changes
from ansible_collections.ringfleet.core.plugins.module_utils.engine.images import ImageIdentity
from ansible_collections.ringfleet.core.plugins.module_utils.errors import HistoryError
from ansible_collections.ringfleet.core.plugins.module_utils.runner.restore.former_files import Fetched, FormerFiles
from ansible_collections.ringfleet.core.plugins.module_utils.runner.restore.journal import Journal, Restore
from ansible_collections.ringfleet.core.plugins.module_utils.runner.restore.places import Places
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles

FIRST = {"compose.yaml": "include: [more/db.yml]  # not wiki.yml", "more/db.yml": "env_file: ./db.env", "more/db.env": "A=1", "wiki.yml": "1",
         "README": "1", "conf/private/site.conf": "1", "conf/access.log.1": "1", "conf/tls": "-----BEGIN CERTIFICATE-----", "modes/a": "a", "modes/b": "b"}


class Project:
    def __init__(self, home):
        self.home, self.folder, self.files = home, home / "shop", HostFiles(str(home))
        self.reader = VersionReader(Mock(containers=list), self.files)
        self.write(FIRST)
        (self.folder / "mode").symlink_to("modes/a")

    def write(self, texts):
        for name, text in texts.items():
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text(text)

    def spec(self, *variables):
        paths = [str(self.folder / each) for each in ("", "conf", "mode")]
        labels = {"com.docker.compose.project.working_dir": paths[0], "com.docker.compose.project.config_files": "compose.yaml"}
        config = {"Image": "web", "Env": variables, "Labels": labels, "HostConfig": {"Binds": [f"{each}:{each}" for each in paths[1:]]}}
        return Spec({"containers": [{"name": "web", "config": config}], "data": [], "volumes": [], "paths": paths,
                     "files": base64.b64encode(self.files.pack(paths))}, "", {"web": ImageIdentity("1")})

    def take_back(self, spec):
        point, journal = Fetched(spec, str(self.home / "point")), Journal(self.files)
        self.files.extract(base64.b64decode(spec.request["files"]), files_in(point.folder))
        plan = FormerFiles(self.reader, self.files).gather(point, point, point, self.spec(), True, with_keys=True)
        places = Places(engine=None, journal=journal, local=Mock(), records=self.files, transfer=None)
        return journal.rename_all(places.prepare(Restore("a" * 12, "shop"), spec, point.folder, None, plan))


@pytest.fixture
def project(tmp_path):
    return Project(tmp_path)


def test_differences_have_names_and_no_values(project):
    old = project.reader.of(project.spec("PASSWORD=Q1", "SAME=1"))
    project.write({name: text + " " for name, text in FIRST.items()})
    assert changes(old, project.reader.of(project.spec("SAME=1", "PASSWORD=Q2", "Q3")), 9) == (
        "variable PASSWORD; files a, compose.yaml, db.env, db.yml and site.conf")


def test_only_the_files_of_the_version_are_taken_back(project):
    old = project.spec()
    project.write({name: text + " " for name, text in FIRST.items()})
    (project.folder / "mode").unlink()
    (project.folder / "mode").symlink_to("modes/b")
    project.take_back(old)
    assert {name for name, text in FIRST.items() if (project.folder / name).read_text() != text} == {
        "wiki.yml", "README", "conf/access.log.1", "conf/tls", "modes/b"}
    assert changes(project.reader.of(old), project.reader.of(project.spec())) == ""


def test_a_replaced_file_is_kept_outside_the_mount_and_stays_private(project):
    (project.folder / "conf/private").chmod(0o700)
    old = project.spec()
    project.write({"conf/private/site.conf": "secret"})
    (kept,) = map(Path, project.take_back(old).kept)
    assert (kept.read_text(), stat.S_IMODE(kept.parent.stat().st_mode), project.folder / "conf" in kept.parents) == ("secret", 0o700, False)


def test_nothing_is_replaced_through_a_newer_link(project):
    old, shared = project.spec(), project.home / "shared"
    (project.folder / "conf/private").rename(shared)
    (project.folder / "conf/private").symlink_to(shared)
    (shared / "site.conf").write_text("of another application")
    with pytest.raises(HistoryError, match="a link now leads"):
        project.take_back(old)
    assert [each.read_text() for each in shared.iterdir()] == ["of another application"]
