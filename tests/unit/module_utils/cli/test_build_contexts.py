# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which commands of Compose build images, and from which files."""

from __future__ import annotations

from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.compose_words import split
from ansible_collections.ringfleet.core.plugins.module_utils.cli.deploy.images import contexts

# As "docker compose config" prints it.
CONFIG = {"name": "shop", "services": {
    "db": {"image": "postgres:18"},
    "web": {"build": {"context": "/srv/shop/src", "dockerfile": "../Dockerfile",
                      "additional_contexts": {"lib": "/srv/lib", "base": "docker-image://base"}}},
    "tool": {"build": {"context": "https://example.org/tool.git", "dockerfile": "Dockerfile"}}}}


@pytest.mark.parametrize(("command", "is_missing", "builds"), [
    ("build", False, True), ("up -d --build", False, True), ("run --build web", False, True),
    ("up -d", True, True), ("up -d", False, False), ("up -d --no-build", True, False),
    ("restart", True, False)])
def test_only_a_command_that_builds_has_contexts(command: str, is_missing: bool,
                                                 builds: bool) -> None:
    docker: Any = SimpleNamespace(ask=lambda *_words: SimpleNamespace(returncode=is_missing))
    assert contexts(docker, CONFIG, split(command.split())) == [
        "/srv/lib", "/srv/shop/Dockerfile", "/srv/shop/src"] * builds
