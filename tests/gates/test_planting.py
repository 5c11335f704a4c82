# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The errors that "make mutants" plants."""

from __future__ import annotations

import ast
import builtins

import pytest
from mutants.planting import count, plant
from mutants.probes import probed

SOURCE = '''"""A module."""
def f(a, b):
    """Its docstring."""
    if a == b and not a:
        b.append(1)
    return True
'''


def test_each_error_changes_one_place() -> None:
    planted = [plant(SOURCE, number) for number in range(count(SOURCE))]
    sources = [each.source for each in planted]
    assert len(set(sources)) == len(sources) == 6
    assert ast.unparse(ast.parse(SOURCE)) + "\n" not in sources
    assert {each.line for each in planted} == {4, 5, 6}
    assert any("if a != b and (not a):" in each for each in sources)
    assert any("        pass" in each for each in sources)


@pytest.mark.parametrize(("arguments", "lines"), [((1, 2), [1, 4, 6]), (([], []), [1, 4, 5, 6])])
def test_probes_report_the_lines_that_a_call_reaches(arguments: tuple[object, object], lines: list[int], monkeypatch: pytest.MonkeyPatch) -> None:
    reached, module = [], {}
    monkeypatch.setattr(builtins, "mutants_reached", reached.append, raising=False)
    exec(probed(SOURCE, "m", [1, 4, 5, 6]), module)  # pylint: disable=exec-used
    assert (module["f"](*arguments), module["f"].__doc__) == (True, "Its docstring.")
    assert sorted(reached) == [f"m:{each}" for each in lines]
