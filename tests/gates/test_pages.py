# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages of labels and settings are complete."""

from __future__ import annotations

import re

from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems.kinds import BY_CODE
from ansible_collections.ringfleet.core.plugins.module_utils.names import USER_LABELS

from gates.pages import PAGE, updated
from gates.part import ROOT


def test_the_page_of_settings_is_up_to_date() -> None:
    """To write it: ``PYTHONPATH=tests .cache/venv/bin/python -m gates.pages``."""
    page = PAGE.read_text(encoding="utf-8")
    assert page == updated(page)


def test_the_page_of_labels_has_each_label_once() -> None:
    text = (ROOT / "docs" / "reference.md").read_text(encoding="utf-8")
    assert sorted(re.findall(r"^\| `(ringfleet\.[\w.]+)", text, re.MULTILINE)) == sorted(USER_LABELS)


def test_each_kind_of_problem_has_an_entry_and_is_used() -> None:
    text = (ROOT / "docs" / "problems.md").read_text(encoding="utf-8")
    assert sorted(re.findall(r"^\| `([\w-]+)` \| (\w+) \|", text, re.MULTILINE)) == sorted((each.code, each.severity) for each in BY_CODE.values())
    used = {name for path in (ROOT / "plugins").rglob("*.py") for name in re.findall(r"\bkinds\.(\w+)", path.read_text(encoding="utf-8"))}
    assert [code for code in BY_CODE if code.upper().replace("-", "_") not in used] == []
