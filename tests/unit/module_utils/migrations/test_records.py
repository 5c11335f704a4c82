# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The records of hosts before 1.8."""

from dataclasses import replace

import pytest

from ansible_collections.ringfleet.core.plugins.module_utils.data.entries import Holding, Place
from ansible_collections.ringfleet.core.plugins.module_utils.data.holdings import Holdings
from ansible_collections.ringfleet.core.plugins.module_utils.migrations.locks import longest
from ansible_collections.ringfleet.core.plugins.module_utils.migrations.records import migrate
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles

PLACES = {"shop": {"lineage": "first", "instance": "c0", "places": {"volume db": ["/db", "f1"], "volume at /cache": ["/abc", "f3"]}}}
CONVERTED = Holding("first", "c0", {"volume db": Place("/db", "f1"), "volume at /cache": Place("/abc", "f3", False)})
LATER = replace(CONVERTED, generation="g5", number=5)


@pytest.fixture
def files(tmp_path):
    made = HostFiles(str(tmp_path))
    made.write_record("places", PLACES)
    return made


@pytest.mark.parametrize(("lineage", "history"), [("first", ("m1", "m2")), ("other", ()), (None, ())])
def test_places_are_converted_with_the_history_of_the_same_data(files, lineage, history):
    files.write_record("ancestry", {"shop": {"lineage": lineage, "seals": ["m1", "m2"]}} if lineage else {})
    migrate(files)
    assert (Holdings(files).of("shop"), files.read_record("places")) == (replace(CONVERTED, history=history), PLACES)


def test_they_are_converted_again_only_after_the_former_version_has_run(files):
    migrate(files)
    for name in ("shop", "blog"):
        Holdings(files).put(name, LATER)
    migrate(files)
    assert Holdings(files).of("shop") == LATER
    files.write_record("last-run", {"a": 1})
    migrate(files)
    assert [Holdings(files).of(name) for name in ("shop", "blog")] == [CONVERTED, LATER]


def test_a_host_without_former_records_is_not_written_to(tmp_path):
    migrate(HostFiles(str(tmp_path)))
    assert list(tmp_path.iterdir()) == []


def test_an_application_gets_the_longest_lock_of_its_containers():
    rows = [{"name": name, "hold_by": by, "hold_for": "backup", "hold_until": until}
            for name, by, until in (("shop-db-1", "bob", 2), ("shop-web-1", "anne", 1), ("web", "anne", 1), ("removed", "anne", 9))]
    assert longest(rows, {"shop-db-1": "shop", "shop-web-1": "shop", "web": "web", "other": "other"}) == {
        "shop": ("bob", "backup", 2), "web": ("anne", "backup", 1)}


def test_a_leftover_record_does_not_erase_newer_ones(files):
    files.write_record("runs", {"seen": {"a": 1}, "at": 2})
    migrate(files)
    assert files.read_record("runs") == {"seen": {"a": 1}, "at": 2}
