# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Workloads that arrive at the same time."""

from __future__ import annotations

import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from unittest.mock import MagicMock

from ansible_collections.ringfleet.core.plugins.module_utils.workloads.workloads import Workloads

REQUEST: dict[str, Any] = {
    "files": "", "data": [], "volumes": [], "networks": [], "creatable_networks": [{"Name": "proxy"}],
    "containers": [{"name": "web", "config": {"Image": "web:1", "Labels": {}, "HostConfig": {}}, "copied": ""}],
}


def test_two_workloads_create_their_common_network_once() -> None:
    engine, made = MagicMock(), []

    def create(request: dict[str, Any]) -> None:
        # Docker lists a network only after it was created.
        time.sleep(0.05)
        made.append(request["Name"])

    engine.networks = lambda: dict.fromkeys(made, {})
    engine.create_network = create
    workloads = Workloads(engine, MagicMock(), MagicMock(), MagicMock(), "h1")
    workloads.data = MagicMock()
    workloads._differences = lambda *_arguments: []
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda move: workloads.create(REQUEST, move), ("m1", "m2")))
    assert made == ["proxy"]
