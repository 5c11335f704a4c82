# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A workload that needs a device goes only to hosts that have it. People see which these are."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.devices.names import (
    DEVICES,
    as_fact,
    in_words,
)
from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow, LoadReport
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.constraints import (
    Rules,
    unmet_requirements,
)
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.scheduler.placement_labels import (
    move_options,
)
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.status.devices import (
    hosts_with_devices,
)

HERE = ("/dev/dri", "/dev/dri:i915", "/dev/fuse", "nvidia/1")


@pytest.mark.parametrize(
    "device, reasons",
    [
        ("/dev/fuse", ()),
        ("/dev/dri:i915", ()),
        ("nvidia/1", ()),
        ("/dev/dri:amdgpu", ("it has no device /dev/dri with the driver amdgpu",)),
        ("/dev/net/tun", ("it has no device /dev/net/tun",)),
        ("nvidia/2", ("it has no GPU number 2 with the driver nvidia",)),
    ],
)
def test_only_hosts_with_the_device_take_the_workload(
    device: str, reasons: tuple[str, ...]
) -> None:
    rules = Rules.from_texts(move_options({"ringfleet.require": "disk=ssd"}, [device])["rules"])
    facts = {"disk": "ssd", DEVICES: as_fact(HERE)}
    assert unmet_requirements(rules, facts, ()) == reasons
    # An older version does not report its devices.
    assert unmet_requirements(rules, {"disk": "ssd"}, ()) == (f"it has no {in_words(device)}",)


def test_people_see_which_hosts_have_the_device() -> None:
    hosts = [
        HostRow("h3", facts={DEVICES: as_fact(HERE)}),
        HostRow("h2", facts={}),
        HostRow("h1", facts={DEVICES: as_fact(["/dev/fuse"])}),
    ]
    reports = [
        LoadReport("films", rules=move_options({}, ["/dev/dri:i915", "/dev/fuse"])["rules"]),
        LoadReport("web"),
    ]
    assert hosts_with_devices("films", reports, hosts) == {
        "device /dev/dri with the driver i915": ["h3"],
        "device /dev/fuse": ["h1", "h3"],
    }
    assert hosts_with_devices("web", reports, hosts) == {}
