# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every option of the Engine API is on the new copy after a move, or named before it."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine import create_request
from ansible_collections.ringfleet.core.plugins.module_utils.workloads import networks
from simulator.api_options import CONFIG, ENDPOINT, HOST_CONFIG, NETWORK

# Options that concern only the client, or the image, or Windows.
WITHOUT_EFFECT = {"ConsoleSize", "ContainerIDFile", "OnBuild"}
# What Docker has chosen for a container on its host. Config.MacAddress is the user's choice.
STATE_OF_ENDPOINT = {
    "DNSNames",
    "EndpointID",
    "Gateway",
    "GlobalIPv6Address",
    "GlobalIPv6PrefixLen",
    "IPAddress",
    "IPPrefixLen",
    "IPv6Gateway",
    "MacAddress",
    "NetworkID",
}
STATE_OF_NETWORK = {"Containers", "Created", "Id", "Peers", "Scope", "Services", "Status"}
# Values that differ from the default, for options that need a certain type.
VALUES: dict[str, Any] = {
    "Aliases": ["db"],
    "Devices": [{"PathOnHost": "/dev/fuse"}],
    "Labels": {"a": "b"},
    "LogConfig": {"Type": "local"},
    "MaskedPaths": [],
    "ReadonlyPaths": [],
    "EnableIPv4": False,
    "IPAM": {"Driver": "other"},
    "ConfigFrom": {"Network": "base"},
    "NetworkMode": "host",
    "DeviceRequests": [{"Driver": "nvidia", "Count": -1, "Capabilities": [["gpu"]]}],
}


def container(
    config: dict[str, Any], host: dict[str, Any], endpoint: dict[str, Any]
) -> dict[str, Any]:
    return {
        "Id": "a" * 64,
        "Name": "/web",
        "Config": dict({"Image": "web"}, **config),
        "HostConfig": host,
        "NetworkSettings": {"Networks": {"office": endpoint}},
    }


@pytest.mark.parametrize("option", sorted(set(CONFIG) - WITHOUT_EFFECT))
def test_a_container_keeps_the_option_or_stays(option: str) -> None:
    made = container({option: VALUES.get(option, "x")}, {}, {})
    kept = create_request.request_of(made, {})["config"].get(option) == VALUES.get(option, "x")
    # A restore on its own host also keeps an option that pins it.
    assert kept
    assert (option in create_request._CONFIG) != any(option in reason for reason in create_request.unsupported_options(made))


@pytest.mark.parametrize("option", sorted(set(HOST_CONFIG) - WITHOUT_EFFECT))
def test_a_container_keeps_the_option_of_its_host_or_stays(option: str) -> None:
    value = ["db:ro"] if option == "VolumesFrom" else VALUES.get(option, "x")
    made = container({}, {option: value}, {})
    kept = create_request.request_of(made, {})["config"]["HostConfig"].get(option, made) == value
    assert kept
    assert option in create_request._DEVICES or (option in create_request._HOST) != bool(create_request.unsupported_options(made))


@pytest.mark.parametrize("option", sorted(set(ENDPOINT) - STATE_OF_ENDPOINT))
def test_a_container_keeps_the_option_of_its_network(option: str) -> None:
    value = VALUES.get(option, "x")
    request = create_request.request_of(
        container({}, {"NetworkMode": "office"}, {option: value}), {}
    )
    assert request["networks"]["office"] == {option: value}


@pytest.mark.parametrize(
    "option", sorted(set(NETWORK) - STATE_OF_NETWORK - {"Name", "Labels", "Driver"})
)
def test_a_network_keeps_the_option_or_its_project_stays(option: str) -> None:
    value = VALUES.get(option, True)
    own = {"com.docker.compose.project": "shop"}
    made = {"Name": "shop_default", "Driver": "bridge", "Labels": own, option: value}
    kept = networks.request_of(made, [])
    reasons = networks.blocking_reasons([made], "shop", {}, "h1")
    assert (option in kept and bool(kept[option]) == bool(value)) != any(
        option in reason for reason in reasons
    )
