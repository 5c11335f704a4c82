# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out which tests reach the lines in which errors will be planted. Also a plugin of pytest."""

from __future__ import annotations

import ast
import builtins
import json
import os
import time
from collections.abc import Generator, Iterable
from pathlib import Path

import pytest

# Names the file to which each test that passes adds a line: [its id, CPU seconds, "module:line" of each probe that it has reached].
VARIABLE = "MUTANTS_REACHED"
# Names a file with the ids of the tests to run, in their order. An error may remove some, because they are generated from a run of the product.
CHOSEN = "MUTANTS_CHOSEN"
# Programs that a test starts do not have this plugin.
_PROBE = "getattr(__import__('builtins'), 'mutants_reached', id)(%r)"
_FUNCTIONS = (ast.FunctionDef, ast.AsyncFunctionDef)
_reached: set[str] = set()
_failed: set[str] = set()


def probed(source: str, module: str, lines: Iterable[int]) -> str:
    """The source with a probe before the statement in each line. A line outside of functions counts as reached by every function."""
    tree = ast.parse(source)
    functions = [each for each in ast.walk(tree) if isinstance(each, _FUNCTIONS)]
    blocks = [block for function in functions for node in ast.walk(function) for _name, block in ast.iter_fields(node)
              if isinstance(block, list) and block and isinstance(block[0], ast.stmt)]
    places = []
    for line in set(lines):
        around = [(block, each) for block in blocks for each in block if each.lineno <= line <= (each.end_lineno or 0)]
        if around:
            places.append((*max(around, key=lambda pair: (pair[1].lineno, pair[1].col_offset)), line))
        else:
            places += [(each.body, each.body[min(ast.get_docstring(each) is not None, len(each.body) - 1)], line) for each in functions]
    for block, statement, line in places:
        block.insert(block.index(statement), ast.parse(_PROBE % f"{module}:{line}").body[0])
    return ast.unparse(tree) + "\n"


@pytest.hookimpl(trylast=True)
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Keep only the chosen tests."""
    if CHOSEN in os.environ:
        known = {each.nodeid: each for each in items}
        items[:] = [known[each] for each in json.loads(Path(os.environ[CHOSEN]).read_text(encoding="utf-8")) if each in known]


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    """A test that fails without any error must not count as having noticed one."""
    if not report.passed:
        _failed.add(report.nodeid)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, object, object]:
    """Record what a test has reached."""
    vars(builtins)["mutants_reached"] = _reached.add
    _reached.clear()
    began = time.process_time()
    result = yield
    if item.nodeid not in _failed and VARIABLE in os.environ:
        with open(os.environ[VARIABLE], "a", encoding="utf-8") as stream:
            stream.write(json.dumps([item.nodeid, time.process_time() - began, sorted(_reached)]) + "\n")
    return result
