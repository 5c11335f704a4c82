# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which applications are known databases."""
from __future__ import annotations

from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.hazards import hazard_of


@pytest.mark.parametrize(("image", "variable", "shared", "is_hazard"), [
    ("postgres", "", (), True), ("registry:5000/library/mariadb:11", "", (), True), ("mongo@sha256:ab", "", (), True),
    ("shop-db", "PGDATA=/data", (), True), ("caddy", "", ("/mnt/nfs",), True), ("shop", "POSTGRES_PASSWORD=x", (), False),
    ("postgres:5000/traefik", "", (), False), ("mongo-express", "", (), False), ("redis:8", "", (), False)])
def test_what_must_not_run_twice(image, variable, shared, is_hazard):
    container = {"Name": "/db", "Config": {"Image": image, "Env": [variable], "Labels": {}}}
    assert bool(hazard_of([container], SimpleNamespace(data=(), shared=shared), None)) == is_hazard
