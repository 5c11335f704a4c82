# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The tutorial stays readable for its test on the lab, which runs only in one share."""

from __future__ import annotations

import pytest

from gates.tutorial import EVENTS, PAGE, PLACES, steps


def test_each_block_of_the_page_is_a_step_or_its_output():
    page = PAGE.read_text(encoding="utf-8")
    found = steps(page)
    assert sum(4 if each.output else 2 for each in found) == page.count("```")
    assert {each.place for each in found} == set(PLACES)
    assert tuple(event for each in found for event in each.events) == EVENTS


@pytest.mark.parametrize("page", ["**On h4**:\n\n```sh\nls\n```\n", "Save this:\n\n```yaml\na: 1\n```\n"])
def test_an_unknown_instruction_is_an_error(page):
    with pytest.raises(ValueError, match="bold phrases"):
        steps(page)


def test_a_line_that_the_output_lacks_is_found():
    (step,) = steps("```sh\nls\n```\n\n```text\nPoint ... is on h1.\n[1]\n```\n")
    assert step.missing_in("Point 9d41 is on h1.\n1\n") == ["[1]"]
