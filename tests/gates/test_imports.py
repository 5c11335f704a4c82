# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Modules load only the client of the watcher and the files that change a host, not the watcher itself.

This keeps them small and free of dependencies on the host."""

from __future__ import annotations

import sys
from pathlib import Path

from gates import imports
from gates.part import ROOT

PLUGINS = ROOT / "plugins"
# workload_check and fence_check work on hosts without a watcher, by the same rules.
MODULES = sorted(path for path in (PLUGINS / "modules").glob("*.py") if path.stem not in ("__init__", "workload_check", "fence_check"))
UTILS = PLUGINS / "module_utils"
# The files that a module may import. Whatever these import is allowed too.
CLIENT_FILES = ("model.py", "errors.py", "rpc/client.py", "rpc/durations.py", "rpc/history.py", "rpc/operations.py", "host_state/preflight.py",
                "host_state/state.py", "host_state/identity.py", "rpc/recovery.py", "migrations/steps.py")


def allowed(plugins: Path) -> set[Path]:
    """The client files, everything that they import, and the ``__init__.py`` of their packages."""
    client_files = {plugins / "module_utils" / name for name in CLIENT_FILES}
    files = set(client_files)
    for file in client_files:
        files |= imports.closure(file, plugins)[0]
    return files | {path.parent / "__init__.py" for path in files}


def test_modules_load_only_the_client_files() -> None:
    loaded = {module.stem: imports.closure(module, PLUGINS)[0] - allowed(PLUGINS) for module in MODULES}
    assert {name: sorted(str(path.relative_to(PLUGINS)) for path in files) for name, files in loaded.items() if files} == {}


def test_modules_need_only_the_standard_library() -> None:
    wrong = []
    for module in MODULES:
        files, _foreign = imports.closure(module, PLUGINS)
        names = {found.name for path in {module, *files} for found in imports.imports(path, PLUGINS) if not found.typing_only}
        foreign = {name for name in names if imports.source_of(name, PLUGINS) is None and name.split(".")[0] not in sys.stdlib_module_names}
        wrong += [f"{module.stem}: {name}" for name in sorted(foreign - {"ansible.module_utils.basic.AnsibleModule"})]
    assert wrong == []


def test_the_client_files_import_no_other_folder() -> None:
    folders = {path.relative_to(UTILS).parts[0] for path in allowed(PLUGINS)}
    assert folders <= {"__init__.py", "model.py", "errors.py", "from_dict.py", "notation.py", "version.py", "tunnel_range.py", "rpc",
                       "host_state", "migrations"}


def test_there_are_modules() -> None:
    assert MODULES


def test_indirect_imports_are_found_through_relative_imports_and_packages(tmp_path: Path) -> None:
    room = tmp_path / "module_utils" / "room"
    room.mkdir(parents=True)
    (room / "__init__.py").touch()
    (room / "a.py").write_text("from ..b import thing\nfrom . import c\n", encoding="utf-8")
    (room / "c.py").write_text("def f():\n    import docker\n", encoding="utf-8")
    (tmp_path / "module_utils" / "b.py").write_text("import json\n", encoding="utf-8")
    (tmp_path / "modules").mkdir()
    module = tmp_path / "modules" / "m.py"
    module.write_text("from ansible_collections.ringfleet.core.plugins.module_utils.room.a import x\n", encoding="utf-8")
    files, foreign = imports.closure(module, tmp_path)
    assert {path.name for path in files} == {"__init__.py", "a.py", "b.py", "c.py"}
    assert foreign == {"json", "docker"}
