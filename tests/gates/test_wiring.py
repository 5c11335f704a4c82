# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No part of the watcher asks one that is built after it."""

from __future__ import annotations

import ast

from gates.part import ROOT

WIRING = ROOT / "plugins/module_utils/watcher/wiring.py"
# The loop and the API stand by, the heartbeat and the load tell of all parts, and a copy that arrives wakes the history.
LOOKING_AHEAD = {"_may_run", "_admit", "_observations", "_work", "_before_copy"}


def attributes(node, context):
    return {each.attr for each in ast.walk(node) if isinstance(each, ast.Attribute) and isinstance(each.ctx, context)
            if isinstance(each.value, ast.Name) and each.value.id == "self"}


def too_early(source):
    """The attributes that ``__init__`` and its ``_build`` methods use before they are set, also through other methods."""
    watcher = next(each for each in ast.parse(source).body if isinstance(each, ast.ClassDef))
    methods = {each.name: each for each in watcher.body if isinstance(each, ast.FunctionDef)}

    def used(node, seen):
        for name in attributes(node, ast.Load) - seen:
            yield from used(methods[name], seen | {name}) if name in methods else [name]

    def statements(method):
        for each in method.body:
            called = next(iter(attributes(each, ast.Load)), "") if isinstance(each, ast.Expr) else ""
            if not called.startswith("_register"):
                yield from statements(methods[called]) if called.startswith("_build") else [each]

    built, found = set(), set()
    for each in statements(methods["__init__"]):
        found |= set(used(each, LOOKING_AHEAD)) - built
        built |= attributes(each, ast.Store)
    return found


def test_parts_are_built_before_those_that_ask_them():
    assert too_early(WIRING.read_text(encoding="utf-8")) == set()


def test_a_lambda_that_hides_a_cycle_is_found():
    source = "class W:\n def __init__(self):\n  self._build()\n  self.b = B(self.a)\n def _build(self):\n  self.a = A(lambda: self.b.ask())\n"
    assert too_early(source) == {"b"}
