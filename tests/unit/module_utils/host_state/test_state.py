# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host is compared with its wanted state, and only differences are changed. systemd is replaced by a recorder; the lab tests the real one."""

from __future__ import annotations

import os
import pathlib
import subprocess
import typing

import pytest

from ansible_collections.ringfleet.core.plugins.module_utils.host_state import state, units
from ansible_collections.ringfleet.core.plugins.module_utils.host_state.host import Host, HostError

EMPTY = {"stopped": [], "users": [], "folders": [], "archives": [], "links": [], "ssh_keys": [], "absent": [], "files": [], "units": []}
ROOT = {"owner": "root", "group": "root"}


def file(path: pathlib.Path, **more: object) -> dict[str, object]:
    return {"path": str(path), "content": "a\n", "secret": None, "mode": "0640", "validate": [], "reload": "", **ROOT, **more}


def archive(path: pathlib.Path, source: pathlib.Path | None, **more: object) -> dict[str, object]:
    return {"path": str(path), "file": str(source or ""), "strip_components": 0, "python": False, "link": "", **more}


@pytest.fixture(autouse=True)
def _lock(tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(state, "LOCK", str(tmp_path_factory.mktemp("lock") / "lock"))


def ensure(check_mode: bool = False, **wanted: object) -> dict[str, typing.Any]:
    return state.ensure(Host(check_mode), {**EMPTY, **wanted})


@pytest.fixture
def packed(tmp_path: pathlib.Path) -> pathlib.Path:
    """An archive with top/tool.py."""
    (tmp_path / "content" / "top").mkdir(parents=True)
    (tmp_path / "content" / "top" / "tool.py").write_text("A = 1\n", encoding="utf-8")
    subprocess.run(["tar", "-C", str(tmp_path / "content"), "-cf", str(tmp_path / "a.tar"), "top"], check=True)
    return tmp_path / "a.tar"


def test_check_mode_predicts_the_changes_and_a_second_run_changes_nothing(tmp_path: pathlib.Path, packed: pathlib.Path) -> None:
    (tmp_path / "old").touch()
    wanted = {"folders": [{"path": str(tmp_path / "f"), "mode": "0750", **ROOT}], "files": [file(tmp_path / "f" / "a")], "absent": [str(tmp_path / "old")],
              "archives": [archive(tmp_path / "tool-1", packed)], "links": [{"path": str(tmp_path / "tool-1" / "agent"), "target": "top*"}],
              "ssh_keys": [{"path": str(tmp_path / "f" / "key"), "comment": "h1"}]}
    predicted = ensure(check_mode=True, **wanted)
    assert (predicted["changed"], (tmp_path / "old").exists(), (tmp_path / "f").exists()) == (True, True, False)
    done = ensure(**wanted)
    assert [text.split()[0] for text in done["changes"]] == [text.split()[0] for text in predicted["changes"]] == [
        "create", "unpack", "link", "generate", "remove", "write"]
    assert ((tmp_path / "f").stat().st_mode & 0o777, (tmp_path / "f" / "a").stat().st_mode & 0o777) == (0o750, 0o640)
    assert os.readlink(tmp_path / "tool-1" / "agent") == "top"
    assert ensure(**wanted) == {"changed": False, "changes": [], "outdated": [], "missing": [], "diff": []}


def test_wrong_permissions_are_corrected(tmp_path: pathlib.Path) -> None:
    ensure(files=[file(tmp_path / "a")])
    (tmp_path / "a").chmod(0o666)
    assert ensure(files=[file(tmp_path / "a")])["changes"] == [f"change access to {tmp_path / 'a'}"]
    assert (tmp_path / "a").stat().st_mode & 0o777 == 0o640


def test_the_diff_shows_text_but_no_secrets(tmp_path: pathlib.Path) -> None:
    done = ensure(files=[file(tmp_path / "a", content="new\n"), file(tmp_path / "b", secret="planted")])
    assert [(each["after_header"], each["before"], each["after"]) for each in done["diff"]] == [(str(tmp_path / "a"), "", "new\n")]
    assert (tmp_path / "b").read_text(encoding="utf-8") == "planted"


def test_a_file_that_is_refused_does_not_replace_the_old_one(tmp_path: pathlib.Path) -> None:
    ensure(files=[file(tmp_path / "a")])
    with pytest.raises(HostError, match="grep -q good"):
        ensure(files=[file(tmp_path / "a", content="bad\n", validate=["grep", "-q", "good", "%s"])])
    assert [(path.name, path.read_text(encoding="utf-8")) for path in tmp_path.iterdir()] == [("a", "a\n")]


def test_nothing_changes_while_an_archive_is_missing(tmp_path: pathlib.Path) -> None:
    done = ensure(archives=[archive(tmp_path / "tool-1", None)], files=[file(tmp_path / "a")])
    assert (done["missing"], done["changed"], list(tmp_path.iterdir())) == ([str(tmp_path / "tool-1")], False, [])


def test_an_interrupted_unpacking_is_repeated(tmp_path: pathlib.Path, packed: pathlib.Path) -> None:
    (tmp_path / "tool-1.partial" / "rest").mkdir(parents=True)
    ensure(archives=[archive(tmp_path / "tool-1", packed, strip_components=1, python=True)])
    assert sorted(path.name for path in (tmp_path / "tool-1").iterdir()) == ["__pycache__", "tool.py"]


def test_the_previous_version_is_kept_and_older_ones_are_removed(tmp_path: pathlib.Path, packed: pathlib.Path) -> None:
    for number in (1, 2, 3):
        ensure(archives=[archive(tmp_path / f"tool-{number}", packed, link=str(tmp_path / "tool"))])
    assert sorted(path.name for path in tmp_path.glob("tool*")) == ["tool", "tool-2", "tool-3"]
    assert os.readlink(tmp_path / "tool") == str(tmp_path / "tool-3")


class Systemd:
    """Answers systemctl. ``pid``: main process of all units, 0 if they do not run."""

    def __init__(self, pid: int) -> None:
        self.pid, self.calls = pid, []

    def run(self, *argv: str, remedy: str = "") -> str:
        if argv[1] != "show":
            self.calls.append(" ".join(argv[1:]))
            return ""
        shown = "ActiveState={}\nUnitFileState=enabled\nMainPID={}\nNeedDaemonReload=no".format("active" if self.pid else "inactive", self.pid)
        return "\n\n".join(f"Id={name}\n{shown}" for name in argv[4:])


@pytest.fixture
def systemd(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> Systemd:
    """A systemd whose units run as a process with the configuration of the first run."""
    made = Systemd(0)
    for module in (state, units):
        monkeypatch.setattr(module, "run", made.run)
    monkeypatch.setattr(units, "FOLDER", str(tmp_path))
    return made


def unit(**more: object) -> dict[str, object]:
    return {"name": "x.service", "content": "Environment=RINGFLEET_CONFIG=@config@\n", "config": "one", "start": True, **more}


def test_a_service_is_restarted_only_if_its_configuration_differs(tmp_path: pathlib.Path, systemd: Systemd) -> None:
    assert ensure(units=[unit()])["changes"] == [f"write {tmp_path / 'x.service'}", "start x.service"]
    digest = (tmp_path / "x.service").read_text(encoding="utf-8").strip().rpartition("=")[2]
    with subprocess.Popen(["cat"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, env={"RINGFLEET_CONFIG": digest, "PATH": os.environ["PATH"]}) as process:
        # The kernel shows the environment of a process only some time after it was started.
        process.stdin.write(b"\n")
        process.stdin.flush()
        process.stdout.readline()
        systemd.pid, systemd.calls = process.pid, []
        assert (ensure(units=[unit()])["changed"], systemd.calls) == (False, [])
        assert ensure(units=[unit(config="two", start=False)])["outdated"] == ["x.service"]
        assert systemd.calls == ["daemon-reload"]
        # Without its content, the unit is compared with its file.
        assert ensure(units=[unit(content=None)])["changes"] == ["restart x.service"]


@pytest.mark.parametrize("kind", ["--types=tmpfs", "--bind"])
@pytest.mark.parametrize("below", ["", "node"])
def test_a_mount_point_is_emptied(tmp_path: pathlib.Path, below: str, kind: str) -> None:
    folder = tmp_path / "the state"
    disk = folder / below
    disk.mkdir(parents=True)
    subprocess.run(["mount", kind, disk, disk], check=True)
    try:
        (disk / "data").mkdir()
        for each in (disk / "data" / "rows", folder / "file"):
            each.touch()
        assert [ensure(check_mode, absent=[str(folder)])["changed"] for check_mode in (True, False, False)] == [True, True, False]
        assert list(tmp_path.rglob("*")) == sorted({folder, disk})
    finally:
        subprocess.run(["umount", disk], check=True)
