# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands on the pages for users, for the tests that run or parse them."""

from __future__ import annotations

import re
import shlex
from collections.abc import Iterator

from gates.part import ROOT

PAGES = [ROOT / "README.md", *sorted((ROOT / "docs").glob("*.md"))]
_CODE = re.compile(r"^ *```\w*\n(?s:(.*?))^ *```$|^ {4,}(.*)$|`([^`\n]+)`", re.MULTILINE)
_COLLECTION = "ringfleet.core."


def code(text: str) -> list[str]:
    """The lines of the code blocks and the inline code of a page, in their order and without prompts."""
    return [line.strip().removeprefix("$ ") for found in _CODE.findall(text) for line in "".join(found).splitlines()]


def commands(text: str, program: str) -> list[list[str]]:
    """The arguments of each call of a program, without comments, redirections and the brackets around optional words."""
    return [shlex.split(re.sub(r"[\[\]]| [<>].*", "", line), comments=True)[1:] for line in code(text) if line.startswith(f"{program} ")]


def playbook_runs(text: str) -> Iterator[tuple[str, str]]:
    """(playbook, the value of an option -e). An option in the text belongs to the last command of its section."""
    for section in re.split(r"^#+ ", text, flags=re.MULTILINE):
        playbooks: list[str] = []
        for line in code(section):
            if line.startswith(("ansible-playbook ", "-e ")) or re.match(r"ringfleet_\w+=", line):
                words = shlex.split(line, comments=True)
                playbooks = [word.removeprefix(_COLLECTION) for word in words if word.startswith(_COLLECTION)] or playbooks
                assert playbooks, f"no playbook for {line}"
                yield from ((playbook, word) for playbook in playbooks for word in words if "=" in word)
