# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the real Compose prints for a project can be read, and given back to it. No engine runs.

The variable RINGFLEET_TEST_COMPOSE names another program than that of the lab.
"""

from __future__ import annotations

import json
import os
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import compose_project, compose_words
from ansible_collections.ringfleet.core.plugins.module_utils.cli.deploy import (
    arguments,
    changes,
    command,
    docker,
)
from ansible_collections.ringfleet.core.plugins.module_utils.deploy.supervision import compose_config
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ConfigError
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles
from lab import compose

pytestmark = pytest.mark.lab
VALUES = {"A": "=", "B": "yes", "C": "1:30", "D": "2020-01-01", "E": "<<", "F": "1_0", "G": "é"}
WEB = {"image": "web:1", "environment": VALUES, "x-made": "2020-01-01T00:00:00Z",
       "deploy": {"update_config": {"order": "start-first", "monitor": "1m30s"}}}


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The present folder. With ONLY_YAML, its Compose ignores the format, as 2.25.0 does."""
    program = os.environ.get("RINGFLEET_TEST_COMPOSE") or compose.plugin()
    (tmp_path / "docker").write_text(f"""#!/bin/sh
[ "$1" = compose ] || {{ echo '[{{}}]'; exit; }}
shift
for each; do shift; [ "$each${{ONLY_YAML:-}}" = --format=json1 ] || set -- "$@" "$each"; done
exec {program} "$@"
""")
    (tmp_path / "docker").chmod(0o755)
    monkeypatch.setenv("PATH", f"{tmp_path}:{os.environ['PATH']}")
    (tmp_path / "shop").mkdir()
    monkeypatch.chdir(tmp_path / "shop")
    return tmp_path / "shop"


def deployment(web: dict[str, Any], **more: Any) -> Any:
    """The DeployCommand of "up -d"."""
    Path("compose.yaml").write_text(json.dumps({"services": {"web": {**WEB, **web}}, **more}))
    words, parsed = compose_words.split(["up", "-d"]), arguments.parse(["-d"])
    project = compose_project.project_of(words)
    runner = docker.Docker(words, project.folder, os.environ)
    selected = changes.selected(runner, "up", parsed, project.config)
    assert selected is not None
    assert selected["services"]["web"]["environment"] == VALUES
    return command.DeployCommand("up", parsed, project.config, selected, client=Mock(),
                                 docker=runner, host="h1", locked_by="", progress=Mock())


@pytest.mark.parametrize("case", ["ssh", "yaml", "ulimits"])
def test_it_starts_first_and_is_watched(folder: Path, monkeypatch: pytest.MonkeyPatch,
                                        case: str) -> None:
    monkeypatch.setenv("ONLY_YAML", "1" * (case == "yaml"))
    web = {"ssh": {"build": {"context": ".", "ssh": ["id=./key"]}}, "yaml": {},
           "ulimits": {"ulimits": {"core": 0, "nofile": {"soft": 0, "hard": 9}, "nproc": 5}}}[case]
    assert deployment(web)._obstacle("web") == ""
    labels = {"com.docker.compose.project.working_dir": str(folder),
              "com.docker.compose.project.config_files": f"{folder}/compose.yaml"}
    files = Mock(real=str, kind=lambda _path: compose_config.FILE,
                 opened=lambda path: Path(path).open("rb"))
    policies = compose_config.PolicyReader(files, compose_config.run_compose).of(
        "shop", [{"Config": {"Labels": labels}}])
    assert policies["web"].monitor_s == 90


@pytest.mark.parametrize("place", [".", "included"])
def test_a_twin_needs_the_variables_of_its_secrets(folder: Path, place: str) -> None:
    (folder / "included").mkdir()
    (folder / "included/compose.yaml").write_text("secrets: {key: {environment: SHOP_KEY}}")
    (folder / place / ".env").write_text("SHOP_KEY=hunter2")
    obstacle = deployment({"secrets": ["key"]}, include=["included/compose.yaml"])._obstacle("web")
    assert obstacle == "" if place == "." else "SHOP_KEY" in obstacle


def test_an_unknown_failure_action_is_refused_before_anything_changes() -> None:
    up = deployment({"deploy": {"update_config": {"failure_action": "rolback"}}})
    up._docker.compose = Mock(side_effect=AssertionError)
    up._client.call.side_effect = AssertionError
    with pytest.raises(ConfigError, match="continue, pause or rollback"):
        up.run()


@pytest.mark.parametrize("variable", ["", "${SET_IN_A_SHELL:?}"], ids=["control", "a variable that root lacks"])
def test_the_volumes_of_profiles_are_found(folder: Path, variable: str) -> None:
    (folder / "tools.yaml").write_text(f"""
services:
  archive: {{image: a, profiles: [tools], volumes: ["archive:/a", "db:/db", "named:/n{variable}", "./folder:/f", "blog:/b:ro", /anonymous]}}
  build: {{image: a, profiles: [tools], volumes: ["cache:/c"], labels: [ringfleet.volumes=empty]}}
volumes: {{archive: , cache: , db: , unused: , blog: {{external: true}}, named: {{name: invoices}}}}
""")
    (folder / "compose.yaml").write_text("include: [tools.yaml]\nservices: {db: {image: a, volumes: ['db:/db']}}")
    labels = {"com.docker.compose.project": "shop", "com.docker.compose.project.working_dir": str(folder),
              "com.docker.compose.project.config_files": f"{folder}/compose.yaml"}
    reader = compose_config.PolicyReader(HostFiles(str(folder)), compose_config.run_compose)
    assert reader.profile_volumes([{"Config": {"Labels": labels}}]) == {
        "shop_archive": True, "invoices": True, "shop_cache": False, f"{folder}/folder": False}
