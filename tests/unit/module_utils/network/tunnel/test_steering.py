# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists of CPUs are written as the kernel reads them."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.network.tunnel.steering import cpu_mask


@pytest.mark.parametrize(("cpus", "mask"), [({0, 1}, "00000003"), ({31}, "80000000"), ({0, 32}, "00000001,00000001"), ({64}, "00000001,00000000,00000000")])
def test_a_mask_has_groups_of_32_cpus(cpus: set[int], mask: str) -> None:
    assert cpu_mask(cpus) == mask
