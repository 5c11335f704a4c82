# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of settings in docs/reference.md, made from the code. ``python -m gates.pages`` writes it."""

from __future__ import annotations

import re

from ansible_collections.ringfleet.core.plugins.module_utils.settings import KEYS, LEAST_KILL_S

from gates.part import ROOT

PAGE = ROOT / "docs" / "reference.md"
HEAD = "| Setting | Default | |\n|---|---|---|\n"


def settings_of_playbooks() -> set[str]:
    """The settings that the role writes from variables of their own."""
    text = (ROOT / "roles" / "member" / "vars" / "main.yml").read_text(encoding="utf-8")
    return set(re.findall(r"'(\w+)':", text.partition("member_watcher_config:")[2].partition("combine(")[0]))


def table() -> str:
    """All other settings, as a table. Paths are left out: the playbooks create these files."""
    lines = []
    for name, key in sorted(KEYS.items()):
        is_path = isinstance(key.default, str) and "/" in key.default
        if name not in settings_of_playbooks() and not is_path:
            # The guard needs the last third of a lease, so the lease has a higher limit than its key.
            smallest = 3 * LEAST_KILL_S if name == "lease_ttl_s" else key.least
            least = f" (at least {smallest:g})" if smallest else ""
            lines.append(f"| `{name}` | {_shown(key.default)} | {key.about}{least} |\n")
    return HEAD + "".join(lines)


def _shown(default: object) -> str:
    if isinstance(default, list):
        return ", ".join(f"`{each}`" for each in default)
    return f"{default:g}" if isinstance(default, float) else str(default)


def updated(page: str) -> str:
    """The page with the present table."""
    before, _head, after = page.partition(HEAD)
    return before + table() + re.sub(r"\A(\|.*\n)*", "", after)


if __name__ == "__main__":
    PAGE.write_text(updated(PAGE.read_text(encoding="utf-8")), encoding="utf-8")
