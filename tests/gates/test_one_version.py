# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Watchers check a version in one place. Only migrations and the installation know of others."""

from __future__ import annotations

import re

from gates.part import ROOT

UTILS = ROOT / "plugins" / "module_utils"
INSTALLATION = ("migrations/", "ringadmin/schema.py", "host_state/preflight.py", "host_state/way_back.py", "version.py")


def files_with(pattern: str) -> list[str]:
    found = (str(path.relative_to(UTILS)) for path in UTILS.rglob("*.py") if re.search(pattern, path.read_text(encoding="utf-8")))
    return sorted(each for each in found if not each.startswith(INSTALLATION))


def test_one_file_compares_the_protocol() -> None:
    assert files_with(r"import .*\bPROTOCOL\b") == ["cluster/protocol.py"]


def test_the_version_of_a_host_is_only_stored_and_shown() -> None:
    assert files_with(r"\.version import .*\bVERSION\b") == ["cli/main.py", "watcher/wiring.py"]
    assert files_with(r"beat\w*(\(.*\))?\.version\b|\['heartbeat'\]\['version'\]") == ["store/cassandra.py", "watcher/status/api.py"]


def test_no_code_names_a_release_or_falls_back_for_an_unknown_method() -> None:
    assert files_with(r"""SINCE\b *=|= *['"]\d+\.\d+\.\d+['"]""") == []
    assert files_with("METHOD_NOT_FOUND") == ["rpc/envelope.py", "rpc/registry.py"]
