# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Other collections can still import the files of plugins/module_utils by their former paths."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import yaml

from gates.part import ROOT

PREFIX = "ansible_collections.ringfleet.core.plugins.module_utils."
UTILS = ROOT / "plugins" / "module_utils"
RUNTIME = yaml.safe_load((ROOT / "meta" / "runtime.yml").read_text(encoding="utf-8"))
MODULE = f"""
from ansible.module_utils.basic import AnsibleModule
from {PREFIX}migration.state_machine import DONE
from {PREFIX}mesh.routes import published
AnsibleModule({{}}).exit_json(found=[DONE, published.__name__])
"""


def test_modules_and_other_plugins_have_the_same_redirects() -> None:
    for_modules = {PREFIX + old: PREFIX + each["redirect"].removeprefix("ringfleet.core.")
                   for old, each in RUNTIME["plugin_routing"]["module_utils"].items()}
    for_others = {old: each["redirect"] for old, each in RUNTIME["import_redirection"].items()}
    assert for_modules == {old: new for old, new in for_others.items() if not (UTILS / new.removeprefix(PREFIX).replace(".", "/")).is_dir()}


def run(*command: str) -> str:
    done = subprocess.run(command, capture_output=True, text=True, stdin=subprocess.DEVNULL, check=False,
                          env={**os.environ, "PYTHONPATH": "", "ANSIBLE_COLLECTIONS_PATH": str(ROOT / ".cache")})
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def test_a_plugin_imports_each_former_path() -> None:
    pairs = {old: each["redirect"] for old, each in RUNTIME["import_redirection"].items()}
    assert run(sys.executable, "-c", f"""
from importlib import import_module
from ansible.plugins.loader import init_plugin_loader
init_plugin_loader()
print([old for old, new in {pairs!r}.items() if import_module(old) is not import_module(new)])""") == "[]\n"


def test_a_module_imports_former_paths(tmp_path: Path) -> None:
    (tmp_path / "old.py").write_text(MODULE, encoding="utf-8")
    printed = run(sys.executable, "-m", "ansible", "adhoc", "localhost", "-M", str(tmp_path), "-m", "old")
    assert '"done"' in printed and '"published"' in printed
