# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Network storage is told from local file systems."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.mount_table import (
    Mount,
    mounts,
    network_storage,
    storage_below,
)


@pytest.mark.parametrize(
    ("kind", "source"),
    [
        ("nfs4", "nas:/films"),
        ("cifs", "//nas/films"),
        ("fuse.sshfs", "ada@nas:/films"),
        ("ceph", "10.0.0.1:6789,10.0.0.2:6789:/"),
        ("ceph", "ada@b1d8.fs=/films"),
        ("fuse.glusterfs", "nas:/volume"),
    ],
)
def test_network_storage(kind: str, source: str) -> None:
    assert Mount(1, "/films", kind, source).is_network_storage


@pytest.mark.parametrize(
    ("kind", "source"),
    [
        ("ext4", "/dev/disk/by-path/pci-0000:00:1f.2-ata-1"),
        ("fuse.mergerfs", "disk1:disk2"),
        ("fuse.mergerfs", "/mnt/disk1:/mnt/disk2"),
        ("tmpfs", "nas:/films"),
        ("zfs", "tank/films:old"),
        ("btrfs", "/dev/sda1"),
    ],
)
def test_local_file_systems(kind: str, source: str) -> None:
    assert not Mount(1, "/films", kind, source).is_network_storage


def test_this_machine_has_mounted_local_file_systems() -> None:
    assert "/proc" in [each.point for each in mounts()]
    assert network_storage("/proc/self") == network_storage("/") == ""


@pytest.mark.parametrize(("above", "found"), [("autofs", ["/shop/nas"]), ("ext4", [])])
def test_an_idle_automount_may_be_network_storage(above, found, monkeypatch) -> None:
    table = [Mount(1, "/shop/nas", "autofs", "systemd-1"), Mount(2, "/shop/nas", above, "disk")]
    monkeypatch.setitem(storage_below.__globals__, "mounts", lambda: table)
    assert storage_below("/shop") == found
