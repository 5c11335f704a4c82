# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""An unknown or ambiguous value is refused or reported, with the spellings that work."""

from __future__ import annotations

import argparse
import json
import tracemalloc
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils import notation, settings
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import seconds
from ansible_collections.ringfleet.core.plugins.module_utils.engine import labels, wal_label
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ConfigError, LabelError
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import durations, envelope
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.registry import Registry
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.workload import merged_labels

SETTINGS = {"host": "h1", "address": "10.0.0.1", "contact_points": ["10.0.0.1"]}


def test_letter_case_matters_only_for_a_lone_m() -> None:
    found = [notation.duration_s(each) for each in ("1M", '"6 M"', "1m", "1MIN", "1H30M", "2D")]
    assert found == [None, None, 60, 60, 5400, 172800]


def test_options_and_settings_refuse_a_capital_m() -> None:
    with pytest.raises(argparse.ArgumentTypeError, match="2min.*60d"):
        seconds("2M")
    with pytest.raises(ConfigError, match="data_grace_s.*2min.*60d"):
        settings.from_dict({**SETTINGS, "data_grace_s": "2M"})

    class Module:
        params, fail_json = {"timeout": "2M"}, Mock()

        def _load_params(self) -> None:
            pass

    durations.with_durations(Module)()._load_params()
    assert "2min" in Module.fail_json.call_args.kwargs["msg"]


@pytest.mark.parametrize(("label", "value", "spelling"), [
    ("standby.wal.keep", "1M", "30d"), ("standby", "15M", "15min"),
    ("standby.max_age", "1M", "1min"), ("standby.max_age", "soon", "15m"),
    ("auto_rollback", "ture", "true or false"), ("mesh", "flase", "true or false"),
    ("volumes", "emtpy", "empty"), ("docker", "true", "any")])
def test_a_label_is_reported(label: str, value: str, spelling: str) -> None:
    written = {"ringfleet.managed": "true", "ringfleet.standby.wal": "true", f"ringfleet.{label}": value}
    (text,) = labels.unknown("web", written)
    assert value in text and spelling in text
    assert labels.parse(written).managed


def test_a_retention_on_a_service_that_does_not_stream_is_reported() -> None:
    (text,) = labels.unknown("web", {"ringfleet.standby.wal.keep": "7d"})
    assert "only on the service that has the label ringfleet.standby.wal" in text


def test_clear_labels_are_not_reported() -> None:
    assert labels.unknown("web", {
        "ringfleet.auto_rollback": "True", "ringfleet.mesh": '"OFF"', "ringfleet.docker": "Any",
        "ringfleet.volumes": "", "ringfleet.standby": "1H30M"}) == ()


def test_an_ambiguous_label_keeps_the_copies_and_the_log() -> None:
    written = {"ringfleet.standby": "15M", "ringfleet.standby.max_age": "30M",
               "ringfleet.standby.wal.keep": "1M"}
    assert (labels.standby_s(written), labels.standby_max_age_s(written)) == (900, 1800)
    assert wal_label.keep_s(written) == 31 * 86400


@pytest.mark.parametrize(("label", "one", "other", "disagree"), [
    ("managed", "true", "True", False), ("mode", "start-first", "Start_First", False),
    ("standby", "1h", "1H", False), ("require", "zone=a", "zone=A", True)])
def test_services_agree_in_any_letter_case(label: str, one: str, other: str,
                                           disagree: bool) -> None:
    containers = {"db": {f"ringfleet.{label}": one}, "web": {f"ringfleet.{label}": other}}
    assert bool(merged_labels(containers)[1]) == disagree


@pytest.mark.parametrize("pattern", ["(" * 5000 + ")" * 5000, "a{99999999999}"],
                         ids=["deep", "large"])
def test_a_pattern_past_the_limits_of_python_is_an_invalid_label(pattern: str) -> None:
    with pytest.raises(LabelError, match="regular expression"):
        labels.parse_log_standard(f"1/m {pattern}")


@pytest.mark.parametrize(("name", "value"), [
    ("settle_s", 10 ** 400), ("settle_s", float("nan")), ("lease_ttl_s", float("inf")),
    ("event_ttl_s", 10 ** 12), ("metrics_port", 70000)], ids=lambda each: str(each)[:12])
def test_an_absurd_setting_is_refused(name: str, value: float) -> None:
    with pytest.raises(ConfigError, match=f"{name}: must be a number up to"):
        settings.from_dict({**SETTINGS, name: value})


def test_deep_settings_are_refused(tmp_path: Path) -> None:
    (tmp_path / "deep").write_text("[" * 200_000)
    with pytest.raises(ConfigError, match="not valid JSON"):
        settings.load(f"{tmp_path}/deep")


def answer(value: str) -> Any:
    registry = Registry()

    def size(value: list[object]) -> int:
        return len(value)

    registry.add("size", size, {"value": list})
    text = envelope.request("size", {"value": "VALUE"}).replace('"VALUE"', value)
    return json.loads(registry.answer(text, pytest.fail))


@pytest.mark.parametrize(("value", "limit"), [
    ("[" * 500 + "]" * 500, "64 levels"), ("[1%s]" % ("0" * 400), "64 bits"),
    ("[1e999]", "finite"), ("[NaN]", "finite")], ids=["deep", "large", "infinite", "no number"])
def test_a_request_past_a_limit_is_refused(value: str, limit: str) -> None:
    assert limit in answer(value)["error"]["message"]


def test_too_many_values_are_refused_before_they_take_memory() -> None:
    value = "[%s[]]" % ("[]," * 5_000_000)
    tracemalloc.start()
    try:
        message = answer(value)["error"]["message"]
        assert ("500000 values" in message, tracemalloc.get_traced_memory()[1] < 50e6) == (
            True, True)
    finally:
        tracemalloc.stop()


def test_brackets_in_texts_do_not_count() -> None:
    assert answer(json.dumps(["\\", '"' + "[," * 600_000, '\\"[']))["result"] == 3
