# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The standby copies of former releases start, and become points, as they would have."""

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import StandbyCopies
from unittest.mock import Mock
from ansible_collections.ringfleet.core.plugins.module_utils.migrations.copies import stamp_all, stamped
from ansible_collections.ringfleet.core.plugins.module_utils.model import WorkloadRow

COPY = {"number": 1, "spec_hash": "old", "taken_at": 5000, "generation": 7, "deployment": "d1", "position": {"step": 3}}


@pytest.mark.parametrize(("copy", "copies", "starts", "why"), [
    ({}, {}, True, ""),
    ({}, {"deployment": "d2"}, False, "deployment"),
    ({}, {"active_since": 4}, True, "deployment"),
    ({}, {"ended": 7}, True, "last-copy"),
    ({"is_superseded": True, "taken_at": -9000, "made_at": 5000}, {}, False, "other-data"),
    ({"deployment": "", "spec_hash": "present"}, {"deployment": ""}, True, ""),
    ({"deployment": ""}, {"deployment": ""}, False, "deployment")])
def test_a_copy_keeps_its_meaning(copy, copies, starts, why):
    stored = stamped({"hosts": {"h2": {**COPY, **copy}}, "deployment": "d1", "max_age_s": 60, **copies}, "present")
    found = StandbyCopies.from_dict(stored)
    assert (not found.flaw(WorkloadRow("shop"), found.newest, 5000), found.newest.kept_for, found.newest.taken_at) == (starts, why, 5000)
    assert stamped(stored, "present") == stored


def test_only_the_last_copy_of_a_version_becomes_a_point():
    stored = stamped({"hosts": {"h2": COPY, "h3": {**COPY, "generation": 6}}, "deployment": "d2"}, "present")
    assert {host: each["kept_for"] for host, each in stored["hosts"].items()} == {"h2": "deployment", "h3": ""}


@pytest.mark.parametrize("number, is_stamped", [(11, True), (12, False)])
def test_a_later_upgrade_leaves_the_revisions_of_copies_alone(number, is_stamped):
    session = Mock(**{"execute.return_value": []})
    stamp_all(session, number)
    assert session.execute.called == is_stamped
