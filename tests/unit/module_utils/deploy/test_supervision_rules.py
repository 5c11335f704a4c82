# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Policies, and when a new container counts as ready."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.deploy.policy import policy_of
from ansible_collections.ringfleet.core.plugins.module_utils.deploy.supervision import verdict
from ansible_collections.ringfleet.core.plugins.module_utils.deploy.supervision.baseline import Baseline


@pytest.mark.parametrize(("text", "seconds"), [("1m30.5s", 90.5), ("500ms", 0.5), ("0s", 0), ("1h0m0s", 3600), ("${UNSET}", 5), (None, 5)])
def test_monitor(text, seconds):
    assert policy_of({"monitor": text}).monitor_s == seconds


@pytest.mark.parametrize(("former", "once_published", "published", "now", "age_s", "expected"), [
    pytest.param([80, 9000], [80], [80], [9000], 50, False, id="only the metrics"),
    pytest.param([80, 9000], [80], [80], [80], 0, True, id="the published port"),
    pytest.param([80, 41234], [], [], [80, 45678], 0, True, id="ephemeral"),
    pytest.param([80], [], [], [45678], 50, False, id="only ephemeral"),
    pytest.param([80], [80], [3000], [3000], 0, True, id="moved"),
    pytest.param([80, 9000], [], [], [9000], 5, False, id="one is late"),
    pytest.param([80, 9000], [], [], [80], 20, True, id="one is dropped"),
    pytest.param([], [], [], [], 0, True, id="a worker"),
    pytest.param([], [], [80], [], 0, False, id="a new service"),
    pytest.param([], [80], [80], [], 0, True, id="never used")])
def test_ports(former, once_published, published, now, age_s, expected):
    container = {"Config": {}, "HostConfig": {"PortBindings": {f"{each}/tcp": [] for each in published}}}
    before = Baseline(ports={"web": former}, exposed={"web": once_published})
    assert verdict.accepts_connections("web", container, now, before, age_s) == expected


def test_a_slow_health_check_extends_the_limit():
    check = {"Test": ["CMD", "true"], "StartPeriod": 120e9, "Interval": 10e9, "Timeout": 5e9}
    assert verdict.ready_limit_s({"Config": {"Healthcheck": check}, "State": {"Health": {"Status": "starting"}}}) == 165
