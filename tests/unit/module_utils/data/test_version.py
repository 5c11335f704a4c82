# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files of a project belong to its version, and which services they declare."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.spec_store import Spec
from ansible_collections.ringfleet.core.plugins.module_utils.data.version import (
    Version,
    absent_from,
    version_of,
)
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.archive import Content

COMPOSE = """include: [db/compose.yaml]
services:
  web:  # was old.yaml
    env_file: web.env
    volumes: ["./site.yml:/site.yml:ro", ./template.yml:/template.yml]
    depends_on: {cache: {required: false}}
"""
FILES = {
    "compose.yaml": COMPOSE, ".env": "# see old.env\nA=1\n# B\nB=more.env\n", "more.env": "",
    "db/compose.yaml": "services: {db: {env_file: [db.env]}}", "db/db.env": "", "web.env": "A=1",
    "site.yml": "rules:\n- rules.yml\n", "rules.yml": "", "template.yml": "", "old.yaml": "",
    "old.env": "", ".env.test": ""}


def version(files: dict[str, str]) -> Version:
    labels = {"com.docker.compose.project": "shop", "com.docker.compose.service": "web",
              "com.docker.compose.project.working_dir": "/srv/shop",
              "com.docker.compose.project.config_files": "/srv/shop/compose.yaml"}
    config = {"Image": "web:1", "Labels": labels,
              "HostConfig": {"Binds": ["/srv/shop/site.yml:/site.yml:ro"]}}
    request = {"containers": [{"name": "shop-web-1", "config": config}], "data": [], "volumes": []}
    return version_of(Spec(request, "", {"web:1": SimpleNamespace(layers=["a"])}),
                      {f"/srv/shop/{name}": Content(text.encode()) for name, text in files.items()})


@pytest.mark.parametrize("changes, digest", [
    ({}, "07fbbf72e7cf0a94"),
    ({"compose.yaml": "\ufeff" + COMPOSE.replace("\n", "\r\n")}, "8a3aa5686015db89"),
    ({"compose.yaml": COMPOSE.replace("web.env", ".env.${STAGE}")}, "848f0d89e5f0b0d2"),
    ({"compose.yaml": COMPOSE + "---\nservices: {web: {env_file: !override [old.env]}}"}, "541002aaafce84cf"),
    ({"template.yml": "{% if a %}\nfile: old.yaml\n"}, "f31158919865ee9a"),
])
def test_digests_are_those_that_fleets_have_stored(changes: dict[str, str], digest: str) -> None:
    """They come from commit 8b20fec0. With others, an upgrade would look like a deployment."""
    assert version({**FILES, **changes}).digest(b"k" * 32) == digest


@pytest.mark.parametrize("changes, absent", [
    ({}, {"db"}), ({"compose.yaml": "services: ["}, {"db", "cache"}),
    ({"db/compose.yaml": "services: ["}, {"db", "cache"}),
    ({"compose.yaml": COMPOSE.partition("\n")[2], "template.yml": "{% if a %}"}, set()),
])
def test_a_service_without_a_container_is_absent_while_it_may_be_declared(
        changes: dict[str, str], absent: set[str]) -> None:
    old = replace(version(FILES), services={"db": "db", "cache": "cache"})
    assert absent_from(old, version({**FILES, **changes})) == absent
