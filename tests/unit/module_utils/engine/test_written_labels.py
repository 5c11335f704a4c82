# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Labels work as people write them, also with the quotes that a YAML list keeps."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.ringfleet.core.plugins.module_utils.engine import labels
from ansible_collections.ringfleet.core.plugins.module_utils.errors import LabelError
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.workload import (
    merged_labels,
)


@pytest.mark.parametrize(("written", "field", "value"), [
    ({"ringfleet.managed": '"true"'}, "managed", True),
    ({"ringfleet.managed": "'no'"}, "managed", False),
    ({"ringfleet.mode": "Start-First"}, "mode", "start-first"),
    ({"ringfleet.mode": "start_first"}, "mode", "start-first"),
    ({"ringfleet.mode": '"start-first"'}, "mode", "start-first"),
    ({"ringfleet.restart": "On_Failure"}, "restart", "on-failure"),
    ({"ringfleet.on_conflict": '"Replace"'}, "replaces", True),
    ({"ringfleet.priority": '"10"'}, "priority", 10),
    ({"ringfleet.standby": "15 min"}, "exclusive", True),
])
def test_a_clear_value_is_understood(written: dict[str, str], field: str, value: Any) -> None:
    assert getattr(labels.parse(written), field) == value


@pytest.mark.parametrize("written", ["15m", "15min", "15 m", '"15m"', "true", '"true"'])
def test_the_time_between_copies_is_understood(written: str) -> None:
    assert labels.standby_s({"ringfleet.standby": written}) == 900


def test_a_limit_for_log_lines_is_understood() -> None:
    for written in ("10/m ERROR|FATAL", '"10/m ERROR|FATAL"', "10 / min ERROR|FATAL"):
        found = labels.parse_log_standard(written)
        assert (found.count, found.window_s, found.pattern.pattern) == (10, 60.0, "ERROR|FATAL")


@pytest.mark.parametrize("written", [
    {"ringfleet.managed": "perhaps"}, {"ringfleet.mode": "first"}, {"ringfleet.standby": "15"},
    {"ringfleet.restart": "sometimes"}, {"ringfleet.priority": "high"}, {"ringfleet.standby": "9 s"},
    {"ringfleet.log.errors": "10/fortnight ERROR"},
])
def test_an_unclear_value_is_refused(written: dict[str, str]) -> None:
    with pytest.raises(LabelError, match="Label"):
        labels.parse(written)


def test_services_with_the_same_value_in_other_quotes_agree() -> None:
    found, conflicts = merged_labels({
        "a": {"ringfleet.rebalance": "true"}, "b": {"ringfleet.rebalance": '"true"'}})
    assert (labels.parse(found).rebalance, conflicts) == (True, ())


@pytest.mark.parametrize("label", ["ringfleet_managed", "ringfleet-managed", "Ringfleet.managed"])
def test_a_label_with_another_separator_is_reported(label: str) -> None:
    (message,) = labels.unknown("web", {label: "true"})
    assert "Did you mean ringfleet.managed?" in message
