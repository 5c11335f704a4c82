# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The index of versions agrees with their comparison."""

from __future__ import annotations

import itertools

from ansible_collections.ringfleet.core.plugins.module_utils.data.history.points import Point, is_same_version
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.version_labels import VersionLabels

KINDS = [{"version": version, "release": release, "digest": digest} for version in ("a:1", "a:2") for release in "rs" for digest in ("", "d", "e")]


def test_an_id_is_added_only_if_other_versions_have_the_same_images():
    for kinds in itertools.product(KINDS, repeat=3):
        versions = [Point(str(number), "shop", **kind) for number, kind in enumerate(kinds)]
        labels = VersionLabels(versions)
        for point in (Point("p", "shop", **kind) for kind in KINDS):
            alike = [each for each in versions if each.version == point.version]
            own = [each for each in alike if is_same_version(each, point)]
            assert labels.of(point) == (f"{point.version} ({own[0].id})" if own and own != alike else point.version)
