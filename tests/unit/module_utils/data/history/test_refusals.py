# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which errors of a storage mean that it refuses to delete."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history import restic


@pytest.mark.parametrize(("said", "is_refusal"), [
    ("client.RemoveObject: The object is locked by the bucket policy.", True),
    ("api error ObjectLockedByBucketPolicy", True),
    ("client.RemoveObject: Access Denied.", True),
    ("dial tcp: connection refused", False), ("the repository is already locked", False)])
def test_a_lock_of_the_bucket_is_a_refusal(said: str, is_refusal: bool) -> None:
    assert bool(restic._REFUSED.search(f"Remove(<snapshot/4e1d77b0>) failed: {said}")) == is_refusal
