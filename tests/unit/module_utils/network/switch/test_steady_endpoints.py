# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A new container replaces its ambassadors only if a proxy would see a difference."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.network.shared.endpoints import Endpoint, steady


@pytest.mark.parametrize("variables, is_same", [(("VIRTUAL_PORT=80", "VIRTUAL_HOST=a"), True), (("VIRTUAL_HOST=b", "VIRTUAL_PORT=80"), False)])
def test_the_order_of_variables_is_no_change(variables, is_same):
    before = [Endpoint("proxy", "web", variables=("VIRTUAL_HOST=a", "VIRTUAL_PORT=80"))]
    assert (steady([Endpoint("proxy", "web", variables=variables)], before, {}) == before) == is_same
