# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A mirror follows two folders that other hosts patch, with real files and rsync."""

import os
import random
import shutil
import threading
import time
from contextlib import suppress
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer import mirror
from ansible_collections.ringfleet.core.plugins.module_utils.data.transfer.ssh import SshTransfer
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError

from unit.module_utils.data.transfer.test_exact_copies import everything

PAGE, PAGES = 16 << 10, 64


class Host:
    """Two standby folders, each with a large file, and their mirror."""

    def __init__(self, top):
        self.transfer = SshTransfer(SimpleNamespace(state_dir=str(top)))
        self.slots, self.mirror = [top / "0", top / "1"], top / "mirror"
        self.mirror.mkdir()
        for slot in self.slots:
            (slot / "db").mkdir(parents=True)
            for name, size in (("db/large", PAGE * PAGES), ("db/cold", PAGE * PAGES), ("db/small", 100), ("photo", 100)):
                (slot / name).write_bytes(random.Random(name).randbytes(size))
                os.utime(slot / name, (0, 1))
            self.adopt(slot)

    def adopt(self, slot):
        status = (slot / "db/large").stat()
        self.ask(slot, verb="adopt", names=["db/large"], notes=[{}], access=[[status.st_mode, status.st_uid, status.st_gid]])

    def ask(self, slot, data=b"", **request):
        self.transfer.patched.answer(str(slot), request, data)

    def patch(self, slot, page, data, pages=PAGES, holes=()):
        """The file keeps its time."""
        self.ask(slot, data, verb="write", name="db/large", ranges=[(page * PAGE, len(data))], holes=holes, note={"size": pages * PAGE, "modified_ns": 10**9})

    def update(self, slot):
        self.transfer.mirror(str(slot), str(self.mirror))

    def assert_exact(self, slot):
        self.update(slot)
        assert everything(self.mirror) == everything(slot)


@pytest.fixture
def host(tmp_path, monkeypatch):
    monkeypatch.setattr(mirror, "_LARGE", PAGE)
    monkeypatch.setattr(mirror, "MARGIN_NS", 20 * 10**6)
    return Host(tmp_path)


def rewrite(path, data):
    """As rsync does, with the same size and time."""
    before = path.stat().st_mtime_ns
    with path.open("r+b") as file:
        file.write(data)
    os.utime(path, ns=(0, before))


def replace_folder(host, slot, dice):
    shutil.rmtree(slot / "other", ignore_errors=True)
    (slot / "other").unlink(missing_ok=True)
    if dice.random() < 0.5:
        (slot / "other").symlink_to("db")
        return
    (slot / "other").mkdir()
    (slot / "other/small").write_bytes(dice.randbytes(100))
    os.utime(slot / "other/small", (0, 1))


CHANGES = [
    *[lambda host, slot, dice: host.patch(slot, dice.randrange(PAGES), dice.randbytes(PAGE))] * 4,
    lambda host, slot, dice: host.patch(slot, 0, b"", pages=dice.randrange(2, 2 * PAGES)),
    lambda host, slot, dice: host.patch(slot, 0, b"", holes=[(dice.randrange(PAGES - 2) * PAGE, 2 * PAGE)]),
    lambda host, slot, dice: (time.sleep(0.01), rewrite(slot / "db/large", dice.randbytes(9)), host.adopt(slot)),
    lambda host, slot, dice: ((slot / "db/large").chmod(dice.choice([0o600, 0o640])), host.adopt(slot)),
    lambda host, slot, dice: rewrite(slot / "db/small", dice.randbytes(9)),
    replace_folder,
]


@pytest.mark.parametrize("seed", range(4))
def test_it_is_exact_after_an_undisturbed_update_whatever_came_before(host, seed):
    dice = random.Random(seed)

    def disturbed(slot):
        with suppress(EngineError):
            host.update(slot)

    for _round in range(12):
        threads = [threading.Thread(target=disturbed, args=[dice.choice(host.slots)]) for _each in range(dice.randrange(2))]
        for each in threads:
            each.start()
        for _change in range(dice.randrange(6)):
            dice.choice(CHANGES)(host, dice.choice(host.slots), dice)
            time.sleep(dice.uniform(0, 0.01))
        for each in threads:
            each.join()
        time.sleep(0.03)
        host.assert_exact(dice.choice(host.slots))


def test_what_has_not_changed_keeps_its_inode_and_times_and_only_patched_chunks_are_read(host, monkeypatch):
    def stamps():
        return [((host.mirror / name).stat().st_ino, (host.mirror / name).stat().st_ctime_ns) for name in ("db/cold", "photo")]

    host.update(host.slots[0])
    before, real = stamps(), os.pread
    for number in range(6):
        slot, read = host.slots[number % 2], []
        host.patch(slot, 3, b"%d" % number)
        time.sleep(0.03)
        monkeypatch.setattr(os, "pread", lambda *arguments, read=read: read.append(arguments[1]) or real(*arguments))
        host.assert_exact(slot)
    assert (stamps(), read) == (before, [PAGE, PAGE])


def test_a_file_keeps_the_capabilities_that_a_write_removes(host):
    for each in (b"old", b"new"):
        rewrite(host.slots[0] / "db/cold", each)
        os.setxattr(host.slots[0] / "db/cold", "security.capability", bytes.fromhex("0100000200200000" + "00" * 12))
        host.assert_exact(host.slots[0])


def test_names_that_are_no_hard_links_any_more_are_separated(host):
    slot = host.slots[0]
    os.link(slot / "photo", slot / "secret")
    host.update(slot)
    shutil.copy2(slot / "secret", slot / "new")
    (slot / "new").chmod(0o600)
    (slot / "new").rename(slot / "secret")
    host.assert_exact(slot)


def test_hard_links_that_stay_are_not_copied_again(host):
    for slot in host.slots:
        os.link(slot / "photo", slot / "same")
    host.update(host.slots[0])
    before = (host.mirror / "photo").stat().st_ctime_ns
    for slot in host.slots * 2:
        host.assert_exact(slot)
    assert (host.mirror / "photo").stat().st_ctime_ns == before


def test_more_large_files_than_fit_into_a_command(host, monkeypatch):
    monkeypatch.setattr(mirror, "_LARGE", 0)
    for top in (host.slots[0], host.mirror):
        (folder := top.joinpath(*["x" * 250] * 4)).mkdir(parents=True)
        for number in range(2500):
            (folder / str(number)).touch()
    host.assert_exact(host.slots[0])


def test_a_new_hole_takes_no_room(host):
    host.update(host.slots[0])
    host.patch(host.slots[0], 0, b"", holes=[(0, PAGES * PAGE)])
    host.assert_exact(host.slots[0])
    assert (host.mirror / "db/large").stat().st_blocks < PAGE // 512


def test_a_write_that_bypasses_the_journal_is_found(host):
    slot = host.slots[0]
    host.update(slot)
    host.patch(slot, 1, b"patched")
    host.update(slot)
    time.sleep(0.03)
    with (slot / "db/large").open("r+b") as file:
        file.write(b"by rsync")
    host.assert_exact(slot)
