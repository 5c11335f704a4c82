# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The benchmark has a stand-in for the files of a host, which must keep up with the product."""

from __future__ import annotations

import pytest
from bench.corpus import reasons_of


@pytest.mark.parametrize("is_privileged", [False, True])
def test_a_project_with_a_bind_mount_is_judged(is_privileged):
    inspected = {"HostConfig": {"Privileged": is_privileged}, "NetworkSettings": {"Networks": {"shop_default": {}}},
                 "Mounts": [{"Type": "bind", "Source": "/srv/shop/data", "Destination": "/data"}]}
    assert bool(reasons_of({"project": "shop", "services": {"db": {"inspect": inspected, "ports": []}}})) == is_privileged
