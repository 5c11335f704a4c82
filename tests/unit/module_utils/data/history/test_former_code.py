# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Large mounted code on a real disk: it is packed with the real tar, and taken back file by file."""

from __future__ import annotations

import os
import shutil
import struct
from pathlib import Path
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.spec_store import Spec
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.catalogue import History
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.manifest import stored_apart
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.restic import IMAGE_FILE
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError, HistoryError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.clock import SystemClock
from ansible_collections.ringfleet.core.plugins.module_utils.runner.restore.former_code import FormerCode
from ansible_collections.ringfleet.core.plugins.module_utils.runner.restore.former_files import FilePlan
from ansible_collections.ringfleet.core.plugins.module_utils.runner.restore.journal import Journal, Restore
from ansible_collections.ringfleet.core.plugins.module_utils.runner.restore.places import Places
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.code import Code
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.data import Data
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import FOLDER, HostFiles
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.mounts import Mounts


class Project:
    def __init__(self, home):
        self.home, self.app, self.files = home, home / "shop/app", HostFiles(str(home))
        self.code = Code(self.files, Mock(containers=list), Mock(by_containers=list), SystemClock())
        self.journal, self.spec, self.tar = Journal(self.files), None, b""
        self.write({"index.php": "1", "-odd\nname": "1", "was a file": "1", "was a folder/x": "1", "app.jar": "1" * (5 << 20), ".env": "V=1"})
        (self.app / "index.php").chmod(0o750)
        (self.app / "link").symlink_to("index.php")

    def write(self, texts):
        for name, text in texts.items():
            (self.app / name).parent.mkdir(parents=True, exist_ok=True)
            (self.app / name).write_text(text)

    def tree(self):
        return {str(each.relative_to(self.app)): (each.lstat().st_mode, os.readlink(each) if each.is_symlink() else each.read_text()[:9])
                for each in self.app.rglob("*") if each.is_symlink() or each.is_file()}

    def deploy(self):
        data = Data(FOLDER, str(self.app), read_only=True)
        config = {"HostConfig": {}, "Labels": {"com.docker.compose.project.working_dir": str(self.app.parent)}}
        self.spec = Spec({"containers": [{"name": "web", "config": config}], "data": [data.to_dict()], "paths": [], "volumes": [], "files": "",
                          **self.code.for_request(Mounts(only_read=(data.path,)), str(self.app.parent))}, "", {})
        self.tar = b"".join(self.code.packed(str(self.app), self.spec.request))

    def _bring(self, _key, _size, _places, folder, _what):
        Path(folder).mkdir()
        Path(folder, IMAGE_FILE).write_bytes(self.tar)
        return iter(())

    def roll_back(self):
        point, history = str(self.home / "point"), History(places=dict.fromkeys(stored_apart(self.spec), ("h1",)))
        with pytest.raises(StopIteration) as end:
            next(FormerCode(self.code, Mock(bring=self._bring), self.files).gather(FilePlan(), self.spec, None, point, lambda: history, True))
        places = Places(engine=None, journal=self.journal, local=Mock(), records=self.files, transfer=None)
        return self.journal.rename_all(places.prepare(Restore("a" * 12, "shop"), self.spec, point, None, end.value.value))


@pytest.fixture
def project(tmp_path):
    return Project(tmp_path)


def test_every_kind_of_change_is_taken_back_and_that_can_be_undone(project):
    project.deploy()
    former, outside = project.tree(), project.home / "outside"
    outside.mkdir()
    (outside / "x").write_text("of another application")
    for name in ("was a file", "was a folder/x", "link", "-odd\nname"):
        (project.app / name).unlink()
    (project.app / "was a folder").rmdir()
    (project.app / "was a folder").symlink_to(outside)
    (project.app / "link").symlink_to("app.jar")
    project.write({"index.php": "2", "was a file/x": "2", "app.jar": "2" * (5 << 20), ".env": "V=2", "new/x": "2"})
    present = project.tree()
    entry = project.roll_back()
    assert (project.tree(), project.code.changed(project.spec.request)) == (former, [])
    assert [each.read_text() for each in outside.iterdir()] == ["of another application"]
    project.journal.undo_renames(project.journal.settle(entry))
    for each in entry.near:
        project.files.delete(each)
    assert project.tree() == present


def test_a_link_does_not_return_in_the_place_of_a_folder_with_data(project):
    (project.app / "storage").symlink_to("was a folder")
    project.deploy()
    (project.app / "storage").unlink()
    project.write({"storage/db/rows": "orders"})
    project.code = Code(project.files, Mock(containers=list), Mock(by_containers=lambda: [str(project.app / "storage/db")]), SystemClock())
    with pytest.raises(HistoryError, match="storage has data"):
        project.roll_back()


def test_many_files_need_few_writes_of_the_journal_and_few_words(project, monkeypatch):
    project.write({f"vendor/{number}/x.php": "1" for number in range(300)})
    project.deploy()
    former = project.tree()
    project.write({f"vendor/{number}/x.php": "2" for number in range(300)})
    monkeypatch.setattr(project.files, "write_record", writes := Mock())
    entry = project.roll_back()
    assert (project.tree(), writes.call_count, entry.kept) == (former, 3, (f"{project.app.parent}/.app.ringfleet-{'a' * 12}",))


def test_code_that_changes_while_it_is_packed_is_not_stored(project):
    project.deploy()
    chunks = project.code.packed(str(project.app), project.spec.request)
    next(chunks)
    project.write({"index.php": "2"})
    with pytest.raises(FilesError, match="has changed"):
        list(chunks)


def test_other_stored_code_than_that_of_the_version_is_refused(project):
    project.deploy()
    first = project.spec
    project.write({"index.php": "2"})
    project.deploy()
    project.spec = first
    with pytest.raises(HistoryError, match="not that of its version"):
        project.roll_back()


def test_no_release_behind_a_link_is_overwritten(project):
    project.app.rename(project.home / "release 1")
    project.app.symlink_to(project.home / "release 1")
    project.deploy()
    project.write({"index.php": "release 2"})
    with pytest.raises(HistoryError, match="a symbolic link"):
        project.roll_back()


def test_a_link_to_an_older_release_is_noticed(project):
    project.app.rename(project.home / "release 2")
    (project.home / "release 1").mkdir()
    project.app.symlink_to(project.home / "release 2")
    project.deploy()
    project.app.unlink()
    project.app.symlink_to(project.home / "release 1")
    assert project.code.changed(project.spec.request) == [str(project.app)]


def test_no_file_stays_open(project):
    project.write({f"vendor/{number}/x.php": "1" for number in range(50)})
    before = len(os.listdir("/proc/self/fd"))
    project.deploy()
    assert not project.files.begins_with(str(project.app), b"")
    assert len(os.listdir("/proc/self/fd")) <= before


def test_a_library_returns_with_its_certificates_and_a_deleted_key_does_not(project):
    project.write({"certifi/core.py": "1", "certifi/cacert.pem": "all", "tls/revoked.pem": "key", "tls/README": "1"})
    project.deploy()
    for name in ("certifi/core.py", "certifi/cacert.pem", "tls/revoked.pem"):
        (project.app / name).unlink()
    project.roll_back()
    assert [name for name in project.tree() if name.endswith(".pem")] == ["certifi/cacert.pem"]


def test_a_file_returns_with_its_acl(project):
    # The owner and the user 33 may read it, and its group may not.
    acl = struct.pack("<I" + "HHi" * 5, 2, 1, 6, -1, 2, 4, 33, 4, 0, -1, 16, 4, -1, 32, 0, -1)
    os.setxattr(project.app / "index.php", "system.posix_acl_access", acl)
    project.deploy()
    project.write({"index.php": "2"})
    project.roll_back()
    assert os.getxattr(project.app / "index.php", "system.posix_acl_access") == acl


def test_a_failure_before_the_stop_leaves_the_files_of_a_running_application(project, monkeypatch):
    project.write({f"vendor/{number}.php": "1" for number in range(9)})
    project.deploy()
    project.write({f"vendor/{number}.php": "2" for number in range(9)})
    monkeypatch.setattr(project.journal, "rename_all", project.journal.settle)
    assert project.roll_back().done == 1


@pytest.mark.parametrize("is_empty", [False, True], ids=["control: one file is left", "empty"])
def test_the_folder_that_a_failed_build_has_emptied_comes_back(project, is_empty):
    project.deploy()
    former = project.tree()
    shutil.rmtree(project.app)
    project.app.mkdir()
    project.write({} if is_empty else {"x": "2"})
    project.roll_back()
    assert project.tree() == former


@pytest.mark.parametrize("source", ["app/storage", "storage"], ids=["control: by its own path", "through a link"])
def test_what_a_container_mounts_writable_stays(project, source):
    (project.app.parent / "storage").symlink_to("app/storage")
    path = str(project.app.parent / source)
    engine = Mock(containers=lambda: [Mock(mounts=(path,), labels={})], inspect=lambda _id: {"Mounts": [{"Source": path, "RW": True}]})
    project.code = Code(project.files, engine, Mock(by_containers=list), SystemClock())
    project.write({"storage/rows": "old"})
    project.deploy()
    project.write({"index.php": "2", "storage/rows": "new"})
    project.roll_back()
    assert [(project.app / name).read_text() for name in ("index.php", "storage/rows")] == ["1", "new"]


def test_a_change_is_seen_whose_time_is_a_tick_too_early(project):
    """The clock of file times is coarse."""
    changed_ms = max(each.lstat().st_ctime_ns for each in project.app.rglob("*")) // 10**6
    project.code._clock = Mock(wall=lambda: changed_ms + 8)
    project.deploy()
    project.code.digest_in = lambda *_arguments: {"content": "other"}
    assert project.code.changed(project.spec.request) == [str(project.app)]
