# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every playbook begins by naming what the controller lacks, and demands only what it will use."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest
import yaml
from ansible import release
from cryptography.hazmat.primitives.asymmetric import ec

from ansible_collections.ringfleet.core.plugins.filter.controller_problems import (
    controller_problems,
)

ROOT = Path(__file__).resolve().parents[3]


@pytest.fixture
def without_pip(monkeypatch: pytest.MonkeyPatch) -> None:
    """The controller has the Python of the system, without pip."""
    monkeypatch.setitem(sys.modules, "pip", None)
    monkeypatch.setattr(sys, "prefix", sys.base_prefix)


@pytest.mark.parametrize(("version", "refused"), [("2.9.27", True), ("2.21.9", True), ("2.22.0", False), ("2.23.0rc1", False)])
def test_an_old_ansible_is_refused(monkeypatch: pytest.MonkeyPatch, version: str, refused: bool) -> None:
    monkeypatch.setattr(release, "__version__", version)
    required = yaml.safe_load((ROOT / "meta" / "runtime.yml").read_text(encoding="utf-8"))["requires_ansible"]
    command = f"pipx install --force 'ansible-core{required.removesuffix('.0')}'"
    assert [version in each and command in each for each in controller_problems(False)] == [True] * refused


@pytest.mark.usefixtures("without_pip")
def test_pip_is_demanded_only_for_a_download(tmp_path: Path) -> None:
    (problem,) = controller_problems(True, cache=str(tmp_path))
    assert "sudo apt install python3-pip" in problem
    assert controller_problems(False, cache=str(tmp_path)) == []
    assert controller_problems(True, wheels="/srv/wheels", cache=str(tmp_path)) == []
    (tmp_path / "wheels-0123456789ab").mkdir()
    assert controller_problems(True, cache=str(tmp_path)) == []


def test_an_old_cryptography_is_refused_only_for_an_installation(monkeypatch: pytest.MonkeyPatch) -> None:
    # Before version 43, the only argument is the algorithm.
    monkeypatch.setattr(ec, "ECDSA", lambda algorithm: None)
    (problem,) = controller_problems(True)
    assert "pip install --upgrade cryptography" in problem
    assert controller_problems(False) == []


@pytest.mark.parametrize("path", sorted((ROOT / "playbooks").glob("*.yml")), ids=lambda path: path.stem)
def test_every_playbook_begins_with_the_check(path: Path) -> None:
    play = yaml.safe_load(path.read_text(encoding="utf-8"))[0]
    first = play["roles"][0] if "roles" in play else play["tasks"][0]["ansible.builtin.import_role"]
    assert first.get("role", first.get("name")) == "ringfleet.core.fleet"
    assert first.get("tasks_from") in (None, "controller")
    assert play.get("vars", {}).get("fleet_installs", False) == (path.stem in ("join", "rotate", "upgrade"))


def test_join_without_pip_ends_before_it_connects_to_a_host(tmp_path: Path) -> None:
    (tmp_path / "sitecustomize.py").write_text("import sys\nsys.modules['pip'] = None\n", encoding="utf-8")
    (tmp_path / "hosts").write_text(f"[ringfleet]\nh[1:3] ansible_ssh_executable=/bin/false ringfleet_cache={tmp_path}\n", encoding="utf-8")
    done = subprocess.run(["ansible-playbook", "-i", str(tmp_path / "hosts"), "ringfleet.core.join"],
                          capture_output=True, text=True, check=False, env={**os.environ, "PYTHONPATH": str(tmp_path)})
    assert done.returncode != 0
    assert "Nothing was changed on any host. The controller needs pip" in done.stdout, done.stdout + done.stderr
    assert "-m ensurepip" in done.stdout
    assert "Check the machine that runs Ansible" in done.stdout.rpartition("TASK [")[2]
