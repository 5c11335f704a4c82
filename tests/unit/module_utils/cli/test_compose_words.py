# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Command lines of Docker Compose, and the folder of the project that they mean."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.compose_words import compose_files, folder_of, split


@pytest.mark.parametrize("line, of_project, command", [
    ("up -d --build", [], "up"),
    ("-f a.yaml -fb.yaml --file=c.yaml -f=d.yaml ps -a", ["--file=a.yaml", "--file=b.yaml", "--file=c.yaml", "--file=d.yaml"], "ps"),
    ("-p shop --ansi never logs -f", ["--project-name=shop"], "logs"),
    ("--profile debug --env-file prod.env --compatibility --parallel 3 exec db -p", ["--env-file=prod.env", "--compatibility"], "exec"),
    ("-p exec up", ["--project-name=exec"], "up"),
    ("--verbose", [], ""),
    ("", [], ""),
])
def test_the_command_and_the_options_of_the_project_are_found(line: str, of_project: list[str], command: str) -> None:
    words = split(line.split())
    assert (words.of_project(), words.command) == (of_project, command)


@pytest.mark.parametrize("line, deletes", [
    ("down -v", True), ("down --volumes", True), ("down -t 5 -v", True),
    ("down", False), ("down --remove-orphans", False), ("--dry-run down -v", False), ("run -v /a:/b web", False),
])
def test_a_command_that_deletes_volumes_is_noticed(line: str, deletes: bool) -> None:
    assert split(line.split()).deletes_volumes == deletes


@pytest.mark.parametrize("line, environment, files, folder", [
    ("up", {}, ["compose.yaml", "compose.override.yaml"], ""),
    ("-f conf/prod.yaml -f compose.yaml up", {}, ["conf/prod.yaml", "compose.yaml"], "conf"),
    ("--project-directory conf -f compose.yaml up", {}, ["compose.yaml"], "conf"),
    ("up", {"COMPOSE_FILE": "conf/prod.yaml:compose.yaml"}, ["conf/prod.yaml", "compose.yaml"], "conf"),
    ("up", {"COMPOSE_FILE": "conf/prod.yaml,x.yaml", "COMPOSE_PATH_SEPARATOR": ","}, ["conf/prod.yaml", "x.yaml"], "conf"),
    ("-f - up", {}, [], "sub"),
])
def test_the_folder_is_found_as_compose_does(tmp_path: Path, line: str, environment: dict[str, str], files: list[str], folder: str) -> None:
    for name in ("compose.yaml", "compose.override.yaml", "docker-compose.yml"):
        (tmp_path / name).touch()
    (tmp_path / "sub").mkdir()
    # Compose looks for its file in the folders above, too.
    here = str(tmp_path / "sub" if "-f -" in line or line == "up" and not environment else tmp_path)
    words = split(line.split())
    assert compose_files(words, here, environment) == [str(tmp_path / name) for name in files]
    assert folder_of(words, here, environment) == str(tmp_path / folder)


def test_an_override_file_need_not_be_named_like_the_compose_file(tmp_path: Path) -> None:
    for name in ("compose.yaml", "docker-compose.override.yml", "docker-compose.override.yaml"):
        (tmp_path / name).touch()
    assert compose_files(split(["up"]), str(tmp_path), {}) == [str(tmp_path / "compose.yaml"), str(tmp_path / "docker-compose.override.yml")]


def test_without_a_file_it_is_the_current_folder() -> None:
    assert folder_of(split(["up"]), "/proc", {}) == "/proc"


@pytest.mark.parametrize("text", [
    "COMPOSE_FILE=conf/prod.yaml", "\ufeffCOMPOSE_FILE=conf/prod.yaml\r\nA=1\r\n", "export COMPOSE_FILE = 'conf/prod.yaml' # live\n",
    "COMPOSE_FILE=x.yaml\nCOMPOSE_FILE=conf/prod.yaml:y.yaml # live\n#COMPOSE_FILE=z.yaml\n", 'COMPOSE_FILE="conf/prod.yaml,y"\nCOMPOSE_PATH_SEPARATOR=,',
    "STAGE=prod\nCOMPOSE_FILE=${FOLDER:-conf}/${STAGE}.yaml"])
def test_the_compose_file_may_be_named_in_an_env_file(tmp_path: Path, text: str) -> None:
    (tmp_path / ".env").write_bytes(text.encode())
    (tmp_path / "other.env").write_text("COMPOSE_FILE=other.yaml")
    first = [compose_files(split(line.split()), str(tmp_path), environment)[0]
             for line, environment in (("up", {}), ("--env-file other.env up", {}), ("up", {"COMPOSE_FILE": "mine.yaml"}))]
    assert first == [str(tmp_path / name) for name in ("conf/prod.yaml", "other.yaml", "mine.yaml")]


def test_a_one_off_container_gets_the_new_files_and_images() -> None:
    found = [split([command]) for command in ("run", "build", "exec")]
    assert [(each.deploys, each.for_update) for each in found] == [(True, True), (False, True), (False, False)]
