# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The metadata of the collection matches its content."""

from __future__ import annotations

import ast
import os
import re
import subprocess
import tarfile
from pathlib import Path

import yaml

from gates.part import CACHE, ROOT, Log

FOLDERS = ("plugins", "roles", "playbooks", "inventories", "tests", "molecule", "changelogs", "docs", "meta")
MODULES = sorted(path.stem for path in (ROOT / "plugins" / "modules").glob("*.py") if path.name != "__init__.py")


def _yaml(name: str) -> dict:
    return yaml.safe_load((ROOT / name).read_text(encoding="utf-8"))


def test_the_expected_folders_have_content() -> None:
    assert [folder for folder in FOLDERS if not any((ROOT / folder).iterdir())] == []


def test_the_action_group_lists_every_module_that_asks_the_watcher() -> None:
    """Its members share the option for the watcher's socket."""
    asking = [name for name in MODULES if "argument_spec(" in (ROOT / "plugins" / "modules" / f"{name}.py").read_text(encoding="utf-8")]
    assert sorted(_yaml("meta/runtime.yml")["action_groups"]["ringfleet"]) == asking


def _declares_attributes(module: str) -> bool:
    tree = ast.parse((ROOT / "plugins" / "modules" / f"{module}.py").read_text(encoding="utf-8"))
    (text,) = [node.value for node in tree.body if isinstance(node, ast.Assign) and ast.unparse(node.targets[0]) == "DOCUMENTATION"]
    documentation = yaml.safe_load(ast.literal_eval(text))
    shared = any(name.endswith((".attributes", ".info")) for name in documentation.get("extends_documentation_fragment", []))
    return {"check_mode", "diff_mode"} <= set(documentation.get("attributes", {})) or shared


def test_modules_document_check_mode_and_diff_mode() -> None:
    assert [module for module in MODULES if not _declares_attributes(module)] == []


def test_requires_ansible_matches_the_tested_version() -> None:
    (pinned,) = [line for line in (ROOT / "tests" / "requirements.txt").read_text(encoding="utf-8").splitlines() if line.startswith("ansible-core==")]
    series = pinned.partition("==")[2].rpartition(".")[0]
    assert _yaml("meta/runtime.yml")["requires_ansible"] == f">={series}.0"


def test_every_place_has_the_same_version() -> None:
    """The program on the hosts, any archive that a page names, and the newest release in the changelog."""
    version = _yaml("galaxy.yml")["version"]
    assert f"VERSION = '{version}'\n" in (ROOT / "plugins" / "module_utils" / "version.py").read_text(encoding="utf-8")
    pages = [*(ROOT / "docs").rglob("*.md"), ROOT / "README.md"]
    assert {found for page in pages for found in re.findall(r"ringfleet-core-([\d.]+)\.tar", page.read_text(encoding="utf-8"))} <= {version}
    released = _yaml("changelogs/changelog.yaml")["releases"]
    assert max(released, key=lambda one: tuple(map(int, one.split(".")))) == version, "run antsibull-changelog release"
    assert set(re.findall(r"^v([\d.]+)$", (ROOT / "CHANGELOG.rst").read_text(encoding="utf-8"), re.MULTILINE)) == set(released)


def test_galaxy_metadata_has_no_dependencies_and_valid_tags() -> None:
    galaxy = _yaml("galaxy.yml")
    assert galaxy["dependencies"] == {}
    assert all(tag.isalnum() and tag.islower() for tag in galaxy["tags"])


def test_nothing_points_to_a_repository_that_anybody_could_create() -> None:
    found = subprocess.run(["git", "grep", "-niE", r"(github|gitlab)\.com[/:]ringfleet|collection install ringfleet\.core|name: ringfleet\.core$"],
                           cwd=ROOT, capture_output=True, text=True, check=False)
    assert (found.returncode, found.stdout) == (1, "")


def test_the_archive_contains_the_collection_without_its_development_files(tmp_path: Path) -> None:
    assert Log(CACHE / "logs" / "archive.log").run(["ansible-galaxy", "collection", "build", "--output-path", str(tmp_path), "."]) == 0
    (archive,) = tmp_path.iterdir()
    with tarfile.open(archive) as tar:
        names = set(tar.getnames())
    tops = {name.split("/")[0] for name in names}
    assert {"README.md", "LICENSE", "meta", "plugins", "roles", "playbooks", "docs", "changelogs", "MANIFEST.json", "FILES.json"} <= tops
    assert not {"tests", "molecule", ".cache", ".git", ".ci", "Makefile"} & tops
    assert _links_that_leave(names) == []


def _links_that_leave(shipped: set[str]) -> list[str]:
    """Relative links from a shipped page to a file that is not shipped."""
    pages = sorted(name for name in shipped if name.endswith(".md"))
    linked = [(page, target) for page in pages for target in re.findall(r"\]\(([\w./-]+)(?:#[\w-]*)?\)", (ROOT / page).read_text(encoding="utf-8"))]
    return [f"{page}: {target}" for page, target in linked if os.path.normpath(Path(page).parent / target) not in shipped]
