# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The real restic and the simulator's behave alike; and what only the real one can show."""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
import threading
import time
from pathlib import Path

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.restic import IMAGE_FILE, Location, Restic
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, HistoryError, NoRepository
from lab import restic as lab_restic
from simulator.clock import VirtualClock, VirtualTime
from simulator.fake_host_files import FakeHostFiles
from simulator.fake_restic import FakeRestic

TAGS = {"fleet": "one", "version": "a:1, b:2 = ü%", "empty": ""}
AT = 1_700_000_000_000


class Real:
    rename = staticmethod(os.rename)

    def __init__(self):
        self.restic = Restic(str(lab_restic.program().parent), has_scope=False)

    @staticmethod
    def write(path, text):
        Path(path).parent.mkdir(parents=True, exist_ok=True)
        Path(path).write_text(text, encoding="utf-8")

    @staticmethod
    def read(folder):
        return {str(each.relative_to(folder)): each.read_text(encoding="utf-8") for each in Path(folder).rglob("*") if each.is_file()}

    @staticmethod
    def damage(where):
        pack = largest_pack(where)
        pack.write_bytes(b"x" * 64 + pack.read_bytes()[64:])


def largest_pack(where):
    return max(Path(where.repository).glob("data/*/*"), key=lambda each: each.stat().st_size)


class Fake:
    def __init__(self):
        self._files = FakeHostFiles(VirtualClock(VirtualTime()))
        self.restic, self.write = FakeRestic(self._files, {}), self._files.edit
        self.rename = self._files.rename

    def damage(self, where):
        found = self.restic.local[where.repository]
        found.damaged.update(found.snapshots)

    def read(self, folder):
        return {path[len(folder) + 1:]: text for path, text in self._files.content.items() if path.startswith(folder + "/")}


def location(folder, name="repository", password="the password"):
    return Location(f"{folder}/{name}", password, f"{folder}/scratch")


def inside(folder):
    return lambda: contextlib.nullcontext(str(folder))


@pytest.mark.parametrize("kind", [Fake, pytest.param(Real, marks=pytest.mark.lab)])
def test_points_and_images_are_stored_copied_restored_and_forgotten(kind, tmp_path):
    host, where, other = kind(), location(tmp_path), location(tmp_path, "other", "another one")
    restic = host.restic
    with pytest.raises(NoRepository):
        restic.snapshots(where, TAGS)
    for each in (where, other):
        restic.init(each)
    host.write(f"{tmp_path}/0/-volume db/rows", "rows")
    host.write(f"{tmp_path}/application/point.json", "{}")
    restic.backup(where, inside(tmp_path / "0"), ["-volume db", "../application"], TAGS, AT)
    restic.backup_image(where, [b"an ", b"image"], {"fleet": "two"})
    (point,), (image,) = restic.snapshots(where, {"fleet": "one"}), restic.snapshots(where, {"fleet": "two"})
    assert (point.tags, point.added > 0) == (TAGS, True)
    restic.copy(where, other, [point.id])
    restic.forget(where, [point.id])
    restic.prune(where, True)
    assert restic.snapshots(where, {"fleet": "one"}) == []
    restic.restore(other, restic.snapshots(other, TAGS)[0].id, f"{tmp_path}/restored")
    restic.restore(where, image.id, f"{tmp_path}/restored")
    assert host.read(f"{tmp_path}/restored") == {"-volume db/rows": "rows", "application/point.json": "{}", IMAGE_FILE: "an image"}
    with pytest.raises(HistoryError, match="wrong password"):
        restic.snapshots(location(tmp_path, password="mistyped"), TAGS)


@pytest.mark.parametrize("kind", [Fake, pytest.param(Real, marks=pytest.mark.lab)])
def test_snapshots_travel_in_a_folder_with_all_their_tags_and_arrive_once(kind, tmp_path):
    host, where, other = kind(), location(tmp_path), location(tmp_path, "other")
    for each in (where, other):
        host.restic.init(each)
    host.restic.backup_image(where, [b"an image"], TAGS)
    host.restic.export(where, location(tmp_path, "sent"), [host.restic.snapshots(where, TAGS)[0].id, "f" * 64])
    host.rename(f"{tmp_path}/sent", f"{tmp_path}/received")
    for _again in range(2):
        host.restic.copy(location(tmp_path, "received"), other, ())
    assert [(each.tags, each.size) for each in host.restic.snapshots(other, TAGS)] == [(TAGS, 8)]


@pytest.mark.lab
def test_the_same_data_from_two_hosts_is_stored_outside_once(tmp_path):
    restic, data, outside = Real().restic, os.urandom(8 << 20), location(tmp_path, "outside", "its own")
    restic.init(outside)
    for where in (location(tmp_path, "h2"), location(tmp_path, "h3")):
        restic.init(where)
        restic.backup_image(where, [data], TAGS)
        restic.copy(where, outside, ())
    assert len(restic.snapshots(outside, TAGS)) == 2
    assert sum(each.stat().st_size for each in tmp_path.glob("outside/data/*/*")) < 1.1 * len(data)


@pytest.mark.parametrize("kind", [Fake, pytest.param(Real, marks=pytest.mark.lab)])
def test_damage_is_found_and_mended_by_a_copy(kind, tmp_path):
    host, where, outside, text = kind(), location(tmp_path), location(tmp_path, "outside"), os.urandom(5000).hex()
    restic = host.restic
    for each in (where, outside):
        restic.init(each)
    restic.backup_image(where, [text.encode()], TAGS)
    restic.copy(where, outside, ())
    (sent,) = restic.scan(outside, {})
    host.damage(outside)
    damage = restic.check(outside, 1, 1)
    assert "ciphertext verification failed" in damage.cause
    assert restic.check(outside, int(damage.packs[0][:2], 16) % 12 + 1, 12).packs == damage.packs
    restic.repair(outside, damage.packs)
    assert (restic.broken(outside, TAGS), restic.broken(outside, {"fleet": "two"})) == ([sent.id[:8]], [])
    restic.tag(where, [restic.snapshots(where, TAGS)[0].id], {"again": "1"})
    restic.copy(where, outside, ())
    with pytest.raises(ZeroDivisionError):
        restic.restore(outside, sent.id, f"{tmp_path}/cancelled", lambda done: done / 0)
    restic.restore(outside, sent.id, f"{tmp_path}/restored")
    assert (restic.check(outside, 1, 1), host.read(f"{tmp_path}/restored")) == (None, {IMAGE_FILE: text})


@pytest.mark.lab
def test_a_lost_pack_and_a_damaged_snapshot_are_found(real, tmp_path):
    where = location(tmp_path)
    real.backup_image(where, [os.urandom(5000)], TAGS)
    (file,) = Path(where.repository).glob("snapshots/*")
    largest_pack(where).unlink()
    real.repair(where, real.check(where, 1, 12).packs)
    assert real.broken(where, TAGS) == [file.name[:8]]
    file.write_bytes(bytes(200))
    assert real.check(where, 1, 12).unreadable == (file.name[:8],)
    with pytest.raises(NoRepository):
        real.check(location(tmp_path, "none"), 1, 12)


@pytest.fixture
def real(tmp_path):
    found = Real().restic
    found.init(location(tmp_path))
    return found


def is_reading(folder):
    for link in Path("/proc").glob("[0-9]*/fd/*"):
        with contextlib.suppress(OSError):
            if os.readlink(link).startswith(f"{folder}/"):
                return True
    return False


@pytest.mark.lab
def test_a_point_reads_only_the_files_that_have_changed_in_its_folder(real, tmp_path):
    """The two folders of a standby copy take turns. restic finds the last point of each by its path."""
    for slot in "01":
        for name in ("old", "new"):
            Real.write(tmp_path / slot / "volume" / name, name)
    for number in range(4):
        Real.write(tmp_path / str(number % 2) / "volume/new", f"row {number}")
        real.backup(location(tmp_path), inside(tmp_path / str(number % 2)), ["volume"], {**TAGS, "number": str(number)}, AT + number * 3600_000)
    variables = {"RESTIC_REPOSITORY": location(tmp_path).repository, "RESTIC_PASSWORD": location(tmp_path).password}
    listed = subprocess.run([lab_restic.program(), "snapshots", "--json", "--no-cache"], env=variables, capture_output=True, check=True).stdout
    assert [each["summary"]["files_unmodified"] for each in json.loads(listed)] == [0, 0, 1, 1]


@pytest.mark.lab
def test_a_point_is_exact_although_its_folder_is_renamed_and_replaced_meanwhile(real, tmp_path):
    data, ended = tmp_path / "0" / "volume", threading.Event()
    data.mkdir(parents=True)
    for number in range(60):
        (data / f"large {number}").write_bytes(os.urandom(1 << 19))
    (data / "z").write_text("the point")
    os.link(data / "z", data / "z linked")
    os.symlink(b"\xff", bytes(data / "z link"))
    os.truncate(data / "large 0", 1 << 26)
    os.chown(data, 70, 71)
    data.chmod(0o710)
    Real.write(tmp_path / "application" / "point.json", "{}")

    def replace():
        while not ended.is_set() and not is_reading(data):
            time.sleep(0.01)
        (tmp_path / "0").rename(tmp_path / "held")
        Real.write(data / "z", "the next copy")

    renaming = threading.Thread(target=replace)
    renaming.start()
    try:
        real.backup(location(tmp_path), inside(tmp_path / "0"), ["volume", "../application"], TAGS, AT)
    finally:
        ended.set()
        renaming.join()
    real.restore(location(tmp_path), real.snapshots(location(tmp_path), TAGS)[0].id, f"{tmp_path}/restored")
    found = tmp_path / "restored" / "volume"
    assert ((found / "z").read_text(), (found / "z").stat().st_nlink, os.readlink(bytes(found / "z link"))) == ("the point", 2, b"\xff")
    assert (found.stat().st_uid, found.stat().st_gid, found.stat().st_mode & 0o777, len(list(found.iterdir()))) == (70, 71, 0o710, 63)
    assert (found / "large 0").stat().st_blocks * 512 < 1 << 24


@pytest.mark.lab
def test_half_of_an_image_is_not_stored(real, tmp_path):
    def chunks():
        yield os.urandom(1 << 20)
        raise EngineError("Docker has stopped")

    with pytest.raises(EngineError):
        real.backup_image(location(tmp_path), chunks(), TAGS)
    assert real.snapshots(location(tmp_path), TAGS) == []
    # Its lock keeps nothing from working.
    real.prune(location(tmp_path), False)


@pytest.mark.lab
@pytest.mark.parametrize("said", ["vault@nas: Permission denied (publickey).", "ssh: connect to host nas port 22: Connection refused",
                                  "Host key verification failed."])
def test_the_error_of_an_sftp_repository_is_that_of_ssh(real, tmp_path, monkeypatch, said):
    """restic itself only says that the connection was closed."""
    (tmp_path / "ssh").write_text(f"#!/bin/sh\nprintf '%s\\n' 'Warning: Permanently added nas' '{said}' >&2; sleep 1; exit 255\n")
    (tmp_path / "ssh").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    with pytest.raises(HistoryError) as raised:
        real.snapshots(Location("sftp:vault@nas:points", "the password", f"{tmp_path}/scratch"), TAGS)
    assert str(raised.value).endswith(said)


@pytest.mark.parametrize("shown, problem", [("restic 0.14.0 compiled with go1.19", 'this host has "restic 0.14.0"'), ("restic 1.0.0 compiled", "")])
def test_an_old_restic_is_not_used(tmp_path, shown, problem):
    (tmp_path / "restic").write_text(f"#!/bin/sh\necho {shown}\n")
    (tmp_path / "restic").chmod(0o755)
    assert Restic(str(tmp_path)).problem().rpartition(", and ")[2] == problem
