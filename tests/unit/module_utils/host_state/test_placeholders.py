# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host that ringfleet leaves keeps no placeholders. Docker is replaced by a recorder."""

from __future__ import annotations

import json
import pathlib

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files import moved_note
from ansible_collections.ringfleet.core.plugins.module_utils.lib.files.moved_note import note
from ansible_collections.ringfleet.core.plugins.module_utils.host_state import placeholders
from ansible_collections.ringfleet.core.plugins.module_utils.host_state.host import Host, HostError
from ansible_collections.ringfleet.core.plugins.module_utils.workloads import placeholders as watcher

VOLUMES = [
    {"Name": "shop_db", "Options": {"device": "/var/lib/ringfleet/moved/shop has moved to h2"}},
    # A person has copied the labels.
    {"Name": "restored", "Options": None},
]


@pytest.fixture
def ran(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> list[str]:
    """The commands that change something."""
    found = []

    def run(*argv: str) -> str:
        if argv[1] in ("rm", "volume") and "rm" in argv:
            found.append(" ".join(argv))
        if argv[:3] == ("docker", "volume", "inspect"):
            assert argv[3:] == ("shop_db", "restored")
            return json.dumps(VOLUMES)
        return {"volume": "shop_db\nrestored\n", "ps": "1234\n"}.get(argv[1], "")

    (tmp_path / "uploads").write_text(note("shop has moved to h2"))
    (tmp_path / "new").write_text("of a person")
    paths = [str(tmp_path / name) for name in ("uploads", "new", "gone")]
    (tmp_path / "record").write_text(json.dumps({"shop": {"volumes": {}, "paths": paths}}))
    monkeypatch.setattr(placeholders, "run", run)
    monkeypatch.setattr(placeholders, "RECORD", str(tmp_path / "record"))
    return found


def test_only_placeholders_are_removed(ran: list[str], tmp_path: pathlib.Path) -> None:
    placeholders.ensure_absent(Host(check_mode=True))
    assert (ran, (tmp_path / "uploads").exists()) == ([], True)
    host = Host()
    placeholders.ensure_absent(host)
    assert ran == ["docker rm 1234", "docker volume rm shop_db"]
    assert sorted(path.name for path in tmp_path.iterdir()) == ["new", "record"]
    assert host.changes == ["remove the placeholder of volume shop_db", f"remove the placeholder {tmp_path}/uploads"]


def test_a_host_without_docker_and_without_placeholders_is_no_error(monkeypatch: pytest.MonkeyPatch, tmp_path: pathlib.Path) -> None:
    def run(*_argv: str) -> str:
        raise HostError("Cannot run docker")

    monkeypatch.setattr(placeholders, "run", run)
    monkeypatch.setattr(placeholders, "RECORD", str(tmp_path / "record"))
    host = Host()
    placeholders.ensure_absent(host)
    assert host.changes == []


def test_both_programs_know_the_same_placeholders() -> None:
    assert (placeholders.LABEL, placeholders.NOWHERE) == (watcher.LABEL, watcher._NOWHERE)
    assert (placeholders.NOTE, placeholders.LONGEST) == (moved_note.NOTE, moved_note.LONGEST)
