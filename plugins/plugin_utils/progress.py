# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The progress messages of a drain."""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.lib.fingerprint import without_figures

# Keys of the module's result that change during the drain.
STATUS = ("host", "state", "total", "moved", "under_way", "left", "blockers", "deadline_at", "ended")


def line(before: dict, after: dict) -> str:
    """One line about the changes between two results of the module drain, or '' without changes.

    :param before: the previous result, or {}.
    """
    # A move can take a step without a change of its text.
    known = set(_moves(before))
    changes = [text for text in _moves(after) if text not in known]
    stayed = {(each["name"], without_figures(each["reason"])) for each in before.get("blockers", [])}
    changes += [
        each["reason"] if each["name"] == after["host"] else f"{each['name']} stays: {each['reason']}"
        for each in after.get("blockers", [])
        if (each["name"], without_figures(each["reason"])) not in stayed
    ]
    if before and after["state"] != before["state"]:
        changes.append(f"the host is {after['state']}")
    if not changes:
        return ""
    return f"{after['host']}: {'; '.join(changes)}; {len(after['left'])} of {after['total']} left"


def _moves(result: dict) -> list[str]:
    """A text for each move of a result."""
    return [
        f"{each['name']} -> {each['target'] or 'other replicas'}: {each['outcome'] if each['outcome'] != 'open' else each['step'] or 'requested'}"
        for each in (*result.get("moved", []), *result.get("under_way", []))
    ]
