# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Devices that other hosts have too do not keep a container on its host."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.devices.shared import (
    pinning,
    present,
    wanted,
    with_drivers,
)


def device(path: str) -> dict[str, Any]:
    return {"Devices": [{"PathOnHost": path, "PathInContainer": path, "CgroupPermissions": "rwm"}]}


def gpu(**request: Any) -> dict[str, Any]:
    return {
        "DeviceRequests": [
            {"Driver": "", "Count": 0, "DeviceIDs": None, "Capabilities": [["gpu"]], **request}
        ]
    }


@pytest.mark.parametrize(
    "host, needed",
    [
        (device("/dev/net/tun"), ("/dev/net/tun",)),
        (device("/dev/dri"), ("/dev/dri",)),
        (device("/dev/dri/renderD128"), ("/dev/dri/renderD128",)),
        # docker run --gpus all; --gpus 2; and "driver: nvidia, device_ids: ['0', '3']" in Compose
        (gpu(Count=-1), ("nvidia/1",)),
        (gpu(Count=2), ("nvidia/2",)),
        (gpu(Driver="nvidia", DeviceIDs=["0", "3"]), ("nvidia/4",)),
        (gpu(Driver="cdi", DeviceIDs=["nvidia.com/gpu=all"], Capabilities=None), ("nvidia/1",)),
        ({"Devices": None, "DeviceRequests": None}, ()),
    ],
)
def test_a_common_device_does_not_pin(host: dict[str, Any], needed: tuple[str, ...]) -> None:
    assert (pinning(host), wanted([host, {}])) == ([], needed)


@pytest.mark.parametrize(
    "host, reason",
    [
        (device("/dev/ttyUSB0"), "it uses the device /dev/ttyUSB0"),
        (device("/dev/driver"), "it uses the device /dev/driver"),
        (
            gpu(DeviceIDs=["GPU-3a23c669-1f69-c64e-cf85-44e9b07e7a2a"]),
            "unsupported option HostConfig.DeviceRequests",
        ),
        (
            gpu(Driver="cdi", DeviceIDs=["vendor.com/device=1"]),
            "unsupported option HostConfig.DeviceRequests",
        ),
        (gpu(Capabilities=[["tpu"]]), "unsupported option HostConfig.DeviceRequests"),
    ],
)
def test_a_device_of_one_host_pins(host: dict[str, Any], reason: str) -> None:
    assert (pinning(host), wanted([host])) == ([reason], ())


def test_a_host_knows_its_devices(tmp_path: Path) -> None:
    assert present(str(tmp_path)) == ()
    (tmp_path / "sys/class/misc/fuse").mkdir(parents=True)
    # Its driver is not loaded yet.
    (tmp_path / "run/tmpfiles.d").mkdir(parents=True)
    (tmp_path / "run/tmpfiles.d/static-nodes.conf").write_text(
        "c! /dev/net/tun 0600 - - - 10:200\n"
    )
    driver, card = (
        tmp_path / "sys/bus/pci/drivers/i915",
        tmp_path / "sys/class/drm/renderD128/device",
    )
    driver.mkdir(parents=True)
    card.mkdir(parents=True)
    (card / "driver").symlink_to(driver)
    (tmp_path / "sys/class/drm/card0-HDMI-A-1").mkdir()
    for number in "01":
        (tmp_path / "proc/driver/nvidia/gpus" / number).mkdir(parents=True)
    found = present(str(tmp_path))
    assert found == (
        "/dev/dri",
        "/dev/dri/renderD128",
        "/dev/dri/renderD128:i915",
        "/dev/dri:i915",
        "/dev/fuse",
        "/dev/net/tun",
        "nvidia/1",
        "nvidia/2",
    )
    assert with_drivers(["/dev/dri", "/dev/fuse"], found) == ("/dev/dri:i915", "/dev/fuse")
    assert with_drivers(["/dev/dri"], ()) == ("/dev/dri",)
