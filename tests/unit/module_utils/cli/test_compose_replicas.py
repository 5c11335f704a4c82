# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which commands of Compose concern all replicas."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.compose_replicas import concerns_all
from ansible_collections.ringfleet.core.plugins.module_utils.cli.compose_words import split
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ScaleRefused


@pytest.mark.parametrize(("typed", "expected"), [
    ("up -d", True), ("up --build -Vd web", True), ("-f a.yaml up --wait", True), ("down", True), ("stop web", True),
    ("--dry-run up -d", False), ("logs -f", False), ("exec web sh", False), ("ps", False)])
def test_only_changes_concern_all(typed: str, expected: bool) -> None:
    assert concerns_all(split(typed.split())) == expected


@pytest.mark.parametrize("typed", ["up", "up --build web", "up --detach=false", "watch", "create"])
def test_a_command_that_would_keep_a_replica_out_of_service_is_refused(typed: str) -> None:
    with pytest.raises(ScaleRefused, match="ringfleet compose up -d"):
        concerns_all(split(typed.split()))
