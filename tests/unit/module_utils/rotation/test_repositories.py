# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Points get to the new password, with real restic."""

from __future__ import annotations

import shutil
from dataclasses import replace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history import lineage
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.restic import Location, Restic
from ansible_collections.ringfleet.core.plugins.module_utils.errors import RotationRefused
from ansible_collections.ringfleet.core.plugins.module_utils.rotation import repositories
from lab.restic import program

pytestmark = pytest.mark.extended


@pytest.fixture
def restic():
    return Restic(str(program().parent), has_scope=False)


@pytest.fixture
def old(restic, tmp_path):
    made = Location(f"{tmp_path}/old", "old", f"{tmp_path}/cache")
    restic.init(made)
    return made


def test_a_hosts_repository_has_both_passwords_and_then_only_the_new(restic, old):
    new = replace(old, password="new")
    assert repositories.change_password(restic, new, ["between", "old"], True) and restic.key_of(old)
    assert repositories.change_password(restic, new, ["old"], False) and not restic.key_of(old)
    assert not repositories.change_password(restic, new, ["old"], False) and restic.key_of(new)


def test_a_place_with_the_former_master_key_is_refused(restic, old, tmp_path):
    new = replace(old, repository=shutil.copytree(old.repository, f"{tmp_path}/new"), password="new")
    with pytest.raises(RotationRefused, match="other keys"):
        repositories.source_of(restic, old, new, True)
    restic.add_key(replace(new, password="old"), "new")
    with pytest.raises(RotationRefused, match="copy of its files"):
        repositories.source_of(restic, old, new, True)


@pytest.mark.parametrize("lost", ["data/*/*", "index/*", "snapshots/*"])
def test_only_this_fleet_is_copied_and_a_damaged_snapshot_is_named(restic, old, tmp_path, lost):
    new = replace(old, repository=f"{tmp_path}/new", password="new")
    restic.init(new)
    restic.backup_image(old, [b"damaged"], {"fleet": "ours", "image": "damaged"})
    name = "damaged"
    for file in list(tmp_path.glob(f"old/{lost}")):
        file.unlink()
        if lost == "snapshots/*":
            file.write_text("unreadable" * 9)
            name = f"snapshot {file.name[:8]}"
    shutil.rmtree(old.scratch)
    for fleet in ("ours", "theirs"):
        restic.backup_image(old, [fleet.encode()], {"fleet": fleet, "image": fleet})
    files = set(tmp_path.glob("old/**/*"))
    with pytest.raises(RotationRefused, match=f"lacks {name}"):
        repositories.copy(restic, old, new, "ours", False)
    assert repositories.copy(restic, old, new, "ours", True) == (0, [name])
    assert ([each.tags["image"] for each in restic.scan(new, {})], set(tmp_path.glob("old/**/*"))) == (["ours"], files)


def test_only_the_lineage_of_the_right_key_is_found(restic, old):
    texts = [lineage.sealed(key * 32, "ring", [key]) for key in (b"x", b"k")]
    for each in texts:
        lineage.store(restic, old, "ours", each)
    assert [lineage.find(restic, old, b"k" * 32, ring) for ring in ("ring", "other")] == [texts[1], ""]
