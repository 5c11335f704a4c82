# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No ``suppress`` hides every error, and with it a failed write to the ring, a disk or Docker."""

from __future__ import annotations

import ast

from gates.part import ROOT

BROAD = {"BaseException", "Exception", "RingfleetError"}
# A call of another process raises any error of that process, which reports it by itself.
REMOTE = {"call", "poll", "_ask"}
# {file below plugins: what it only reads}
READS = {
    "module_utils/cli/follow.py": "the hosts of an application",
    "module_utils/moves/migration/data/arriving.py": "files that the commit compares again",
}


def names(node: ast.AST) -> set[str]:
    return {getattr(each, "id", "") or getattr(each, "attr", "") for each in ast.walk(node)}


def hides_errors(text: str) -> bool:
    return any(
        "suppress" in names(item) and BROAD & names(item) and not REMOTE & names(node.body[0])
        for node in ast.walk(ast.parse(text)) if isinstance(node, ast.With) for item in node.items)


def test_only_a_remote_call_may_suppress_every_error() -> None:
    plugins = ROOT / "plugins"
    assert {str(path.relative_to(plugins)) for path in plugins.rglob("*.py")
            if hides_errors(path.read_text(encoding="utf-8"))} == set(READS)


def test_a_hidden_write_is_found() -> None:
    assert hides_errors("with lock, contextlib.suppress(RingfleetError):\n  store.swap(a, b)")
    assert not hides_errors("with suppress(NoSuchContainer):\n  engine.remove(a)")
