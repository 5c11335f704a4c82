# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The example inventory works after the secret was stored with the documented command."""

from __future__ import annotations

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys

import pytest

ROOT = pathlib.Path(__file__).resolve().parents[3]
EXAMPLE = ROOT / "inventories" / "example"
PAGES = [ROOT / "docs" / "install.md", *sorted(path for path in EXAMPLE.rglob("*.yml") if "ansible-vault" in path.read_text(encoding="utf-8"))]


def commands(page: pathlib.Path) -> list[str]:
    """The commands on a page that store the secret."""
    return re.findall(r"^#? *(openssl rand .*ansible-vault .*)$", page.read_text(encoding="utf-8"), re.MULTILINE)


@pytest.mark.parametrize("page", [PAGES[0], *(pytest.param(each, marks=pytest.mark.extended) for each in PAGES[1:])], ids=lambda path: path.name)
def test_the_documented_command_gives_every_host_the_secret(page: pathlib.Path, tmp_path: pathlib.Path) -> None:
    inventory = tmp_path / "inventory"
    shutil.copytree(EXAMPLE, inventory)
    (tmp_path / "password").write_text("unit-test\n", encoding="utf-8")
    environment = dict(os.environ, PATH=f"{pathlib.Path(sys.executable).parent}:{os.environ['PATH']}", ANSIBLE_VAULT_PASSWORD_FILE=str(tmp_path / "password"))
    (command,) = commands(page)
    subprocess.run(command, shell=True, cwd=inventory, env=environment, check=True, capture_output=True)
    listed = subprocess.run(["ansible-inventory", "-i", "hosts.yml", "--list"], cwd=inventory, env=environment, check=True, capture_output=True, text=True)
    hosts = json.loads(listed.stdout)["_meta"]["hostvars"]
    assert sorted(hosts) == ["h1", "h2", "h3"]
    for variables in hosts.values():
        assert variables["ringfleet_secret"] == "{{ vault_ringfleet_secret }}"
        assert "vault_ringfleet_secret" in variables
