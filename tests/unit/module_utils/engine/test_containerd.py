# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers and images in containerd's image store. The output is that of containerd 2.1."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.containerd import (
    Containerd,
    disk_of,
    repository_of,
)
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.data import layer_of

ID = "c" * 64
LAYER = "/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots/42/fs"
MOUNTS = f"""mount -t overlay overlay /mnt -o index=off,workdir={LAYER[:-2]}work,upperdir={LAYER},\
lowerdir=/var/lib/containerd/io.containerd.snapshotter.v1.overlayfs/snapshots/41/fs:/x/fs
"""
PULLED, BUILT = "registry:5000/shop/web@sha256:" + "a" * 64, "shop-web@sha256:" + "a" * 64
LABELS = (
    "containerd.io/distribution.source.docker.io=library/nginx,shop/base,"
    "containerd.io/distribution.source.registry=shop/web,containerd.io/uncompressed=sha256:2"
)


class Ctr:
    """Answers like containerd's client, or with '' while containerd is down."""

    def __init__(self) -> None:
        self.calls: list[tuple[str, ...]] = []
        self.down = self.hangs = False
        self.now = 0.0

    def __call__(self, *arguments: str) -> str | None:
        self.calls.append(arguments)
        if self.hangs:
            return None
        if self.down:
            return ""
        if arguments[0] == "snapshots":
            return MOUNTS if arguments[-1] == ID else ""
        return f"DIGEST\tSIZE\tAGE\tLABELS\nsha256:1\t2kB\t3 days\t{LABELS}\n"


@pytest.fixture
def ctr() -> Ctr:
    return Ctr()


@pytest.mark.parametrize(
    "inspected",
    [
        {"GraphDriver": {"Name": "overlayfs", "Data": None}},
        # The Engine API 1.52 and newer.
        {"Storage": {"RootFS": {"Snapshot": {"Name": "overlayfs"}}}},
    ],
)
def test_the_layer_of_a_container_is_found_once(ctr: Ctr, inspected: dict[str, Any]) -> None:
    containerd = Containerd(ctr)
    for _again in range(2):
        assert layer_of(containerd.with_layer(dict(inspected, Id=ID))) == LAYER
    assert len(ctr.calls) == 1


def test_the_layer_is_looked_for_again_after_an_error(ctr: Ctr) -> None:
    containerd, inspected = Containerd(ctr), {
        "Id": ID,
        "GraphDriver": {"Name": "overlayfs", "Data": None},
    }
    ctr.down = True
    assert layer_of(containerd.with_layer(inspected)) == ""
    ctr.down = False
    assert layer_of(containerd.with_layer(inspected)) == LAYER


def test_containerd_is_not_asked_about_dockers_own_store(ctr: Ctr) -> None:
    overlay2 = {
        "Id": ID,
        "GraphDriver": {
            "Name": "overlay2",
            "Data": {"UpperDir": "/var/lib/docker/overlay2/1/diff"},
        },
    }
    image = {"RepoDigests": [BUILT], "GraphDriver": {"Name": "overlay2"}}
    assert Containerd(ctr).with_layer(overlay2) == overlay2
    assert Containerd(ctr).without_local_digests(image) == image
    assert ctr.calls == []


def test_only_images_of_a_registry_keep_their_digest(ctr: Ctr) -> None:
    image = {
        "RepoDigests": [BUILT, PULLED, "nginx@sha256:1"],
        "GraphDriver": {"Name": "overlayfs"},
        "RootFS": {"Layers": ["sha256:1", "sha256:2"]},
    }
    containerd = Containerd(ctr, lambda: ctr.now)
    for _again in range(2):
        found = containerd.without_local_digests(image)
        assert found["RepoDigests"] == [PULLED, "nginx@sha256:1"]
    assert [each[-1] for each in ctr.calls] == ['labels."containerd.io/uncompressed"==sha256:2'] * 3
    # The other image may have been pushed since.
    ctr.now = 3600.0
    containerd.without_local_digests(image)
    assert len(ctr.calls) == 4
    ctr.down = True
    assert Containerd(ctr).without_local_digests(image) == image


def test_a_hanging_containerd_is_left_alone_for_a_while(ctr: Ctr) -> None:
    containerd = Containerd(ctr, lambda: ctr.now)
    inspected = {"Id": ID, "GraphDriver": {"Name": "overlayfs", "Data": None}}
    ctr.hangs = True
    for _again in range(3):
        assert layer_of(containerd.with_layer(inspected)) == ""
    assert len(ctr.calls) == 1
    ctr.hangs, ctr.now = False, 3600.0
    assert layer_of(containerd.with_layer(inspected)) == LAYER


@pytest.mark.parametrize(
    "reference, repository",
    [
        ("nginx@sha256:1", "library/nginx"),
        ("shop/web@sha256:1", "shop/web"),
        ("ghcr.io/shop/web@sha256:1", "shop/web"),
        ("localhost/web@sha256:1", "web"),
        ("registry:5000/web@sha256:1", "web"),
    ],
)
def test_the_repository_of_an_image(reference: str, repository: str) -> None:
    assert repository_of(reference) == repository


@pytest.mark.parametrize(("is_a_service", "folder"), [(True, "/var/lib/containerd"), (False, "/srv/docker/containerd")])
def test_the_disk_of_the_images_is_that_of_containerd(monkeypatch: pytest.MonkeyPatch, is_a_service: bool, folder: str) -> None:
    with monkeypatch.context() as patch:
        patch.setattr("os.path.exists", lambda _path: is_a_service)
        found = [disk_of({"DockerRootDir": "/srv/docker", "DriverStatus": [status]})
                 for status in (["Backing Filesystem", "extfs"], ["driver-type", "io.containerd.snapshotter.v1"])]
    assert (found[0], found[1].startswith(folder)) == ("", True)
