# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps of docs/tutorial.md, as its reader understands them.

Bold phrases say where to type and what else to do. A block of shell is typed, a block of text has lines of its output, and any other block is a file."""

from __future__ import annotations

import re
from dataclasses import dataclass

from gates.part import ROOT

PAGE = ROOT / "docs" / "tutorial.md"
MACHINE, EACH, FIRST, TERMINAL, OWNER = PLACES = ("on your machine", "on each server", "on h1", "in a second terminal", "on the shop's new host")
FAILS, POWER_OFF, POWER_ON = EVENTS = ("this deployment fails", "cut the power of h2", "switch h2 on")
_STEP = re.compile(r"(.*?)^```(\w+)\n(.*?)^```\n(?:\n```text\n(.*?)^```\n)?", re.MULTILINE | re.DOTALL)


@dataclass(frozen=True)
class Step:
    section: str
    place: str
    events: frozenset[str]
    # Empty if the text is typed.
    file: str
    text: str
    output: str

    def missing_in(self, output: str) -> list[str]:
        """The lines that the page shows and a real output lacks. Three dots stand for any text."""
        return [line for line in self.output.splitlines() if not re.search(".*".join(map(re.escape, line.split("..."))), output)]


def steps(page: str) -> list[Step]:
    """Raises ValueError for an instruction that the test would skip."""
    found, section, place = [], "", ""
    for prose, language, text, output in _STEP.findall(page):
        bold = [each.lower() for each in re.findall(r"\*\*(.*?)\*\*", prose)]
        named = re.search(r" as `([^`]+)`:\s*\Z", prose)
        if set(bold) - {*PLACES, *EVENTS} or (language == "sh") == bool(named):
            raise ValueError(f"Use only the bold phrases of PLACES and EVENTS, and name each file directly before its block: {prose}")
        section = [section, *re.findall(r"^## \d+\. (.*)", prose, re.MULTILINE)][-1]
        place = [place, *(each for each in bold if each in PLACES)][-1]
        found.append(Step(section, place, frozenset(bold) & frozenset(EVENTS), named.group(1) if named else "", text, output))
    return found
