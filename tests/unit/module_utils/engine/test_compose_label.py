# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What Compose 5.3 and newer write into labels."""

from __future__ import annotations

import pytest

from ansible_collections.ringfleet.core.plugins.module_utils.engine.compose_label import manifest_digest, uses_manifest
from ansible_collections.ringfleet.core.plugins.module_utils.names import workload_of


def manifest(ident, architecture="amd64", kind="image", available=True):
    return {"ID": ident, "Kind": kind, "Available": available, "ImageData": {"Platform": {"architecture": architecture}}}


@pytest.mark.parametrize(("version", "expected"), [("2.40.3", False), ("5.3.1", False), ("5.4.0", True), ("v5.10.0-desktop.1", True), ("", False)])
def test_manifests_count_from_version_5_4(version, expected):
    assert uses_manifest({"com.docker.compose.version": version}) == expected


@pytest.mark.parametrize(("manifests", "expected"), [
    (None, "index"),
    ([manifest("proof", kind="attestation"), manifest("arm", "arm64"), manifest("own")], "own"),
    ([manifest("own", available=False), manifest("emulated", "arm64")], "emulated"),
    ([manifest("arm", "arm64"), manifest("risc", "riscv64")], "index"),
])
def test_the_digest_is_that_of_the_manifest_that_the_host_runs(manifests, expected):
    assert manifest_digest({"Id": "index", "Manifests": manifests}, "amd64") == expected


def test_the_container_of_a_hook_is_no_member_of_its_project():
    assert workload_of("quirky_bell", {"com.docker.compose.project": "shop", "com.docker.compose.hook": "pre_start"}) == "quirky_bell"
