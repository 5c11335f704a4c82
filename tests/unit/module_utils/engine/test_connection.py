# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connections to engines of different versions, and to one that a person has stopped."""

from __future__ import annotations

from pathlib import Path

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.connection import DaemonInfo, connect
from ansible_collections.ringfleet.core.plugins.module_utils.engine.daemon.shutdown import Listener, check_not_stopped
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineUnavailable
from simulator.docker_api import DockerApi

SOCKET = "unix:///var/run/docker.sock"


@pytest.mark.parametrize(
    "newest, oldest, used",
    [
        ("1.41", "1.12", "1.41"),
        ("1.51", "1.24", "1.51"),
        ("1.55", "1.40", "1.51"),
        ("1.70", "1.60", "1.60"),
    ],
)
def test_the_version_of_the_api_is_one_that_both_sides_know(
    tmp_path: Path, newest: str, oldest: str, used: str
) -> None:
    with DockerApi(tmp_path, newest) as api:
        api.answers["GET /version"]["MinAPIVersion"] = oldest
        assert connect(api.url, 5).api_version == used


UNIT, STARTED = "usr/lib/systemd/system/docker.service", "run/docker/netns"
ACTIVE, PID = "run/systemd/units/invocation:docker.service", "run/docker.pid"


def host(folder: Path, *files: str) -> str:
    """The root folder of a host with these files."""
    for each in files:
        (folder / each).parent.mkdir(parents=True, exist_ok=True)
        (folder / each).touch()
    return str(folder)


def test_a_docker_that_a_person_has_stopped_is_not_started(tmp_path: Path) -> None:
    with pytest.raises(EngineUnavailable, match="is stopped on this host"):
        check_not_stopped(SOCKET, host(tmp_path, UNIT, STARTED))


@pytest.mark.parametrize(
    "url, files",
    [
        (SOCKET, [UNIT, STARTED, ACTIVE]),
        # Started by hand.
        (SOCKET, [UNIT, STARTED, PID]),
        # Docker has not run since the boot.
        (SOCKET, [UNIT]),
        # systemd does not start it.
        (SOCKET, [STARTED]),
        ("tcp://127.0.0.1:2375", [UNIT, STARTED]),
    ],
)
def test_any_other_engine_is_asked(tmp_path: Path, url: str, files: list[str]) -> None:
    assert check_not_stopped(url, host(tmp_path, *files)) is None


def test_docker_info_is_remembered_only_until_the_daemon_ends():
    answers = iter(range(9))
    daemon = DaemonInfo(lambda: (next(answers), None))
    with pytest.raises(EngineUnavailable), daemon.same_process():
        assert [daemon.read()[0], daemon.read()[0]] == [0, 0]
        raise EngineUnavailable("Docker has ended")
    assert [daemon.read()[0], daemon.read()[0]] == [1, 2]
    with daemon.same_process():
        assert daemon.read()[0] == 3


def daemon(folder: Path) -> Path:
    """The folder in /proc of a dockerd that listens on descriptor 4, and has a client on 9."""
    process = Path(host(folder, UNIT, STARTED, ACTIVE, "proc/7/net/unix", "proc/7/fd/0"), "proc/7")
    (folder / PID).write_text("7")
    (process / "net/unix").write_text(
        "Num RefCount Protocol Flags Type St Inode Path\n"
        "00: 00000002 00000000 00010000 0001 01 400 /run/docker.sock\n"
        "00: 00000002 00000000 00010000 0001 01 500 /run/docker/metrics.sock\n"
        "00: 00000003 00000000 00000000 0001 03 600\n"
        "00: 00000003 00000000 00000000 0001 03 900 /run/docker.sock\n")
    for link, target in {"cwd": "/", "fd/4": "socket:[400]", "fd/5": "socket:[500]", "fd/9": "socket:[900]"}.items():
        (process / link).symlink_to(target)
    return process


def test_a_daemon_that_shuts_down_gets_no_requests_and_its_stops_are_no_events(tmp_path: Path) -> None:
    process, listener = daemon(tmp_path), Listener(SOCKET, str(tmp_path))
    events = listener.until_shutdown(["start", "kill"])
    assert next(events) == "start"
    (process / "fd/4").unlink()
    for call in (listener.check, events.__next__):
        with pytest.raises(EngineUnavailable, match="shutting down"):
            call()
    (process / "cwd").unlink()
    assert listener.check() is None


@pytest.mark.parametrize("url, pid", [("unix:///run/other.sock", "7"), (SOCKET, "8"), (SOCKET, "")])
def test_the_shutdown_of_another_daemon_does_not_count(tmp_path: Path, url: str, pid: str) -> None:
    process = daemon(tmp_path)
    (tmp_path / PID).write_text(pid)
    events = Listener(url, str(tmp_path)).until_shutdown(["start", "kill"])
    next(events)
    (process / "fd/4").unlink()
    assert list(events) == ["kill"]
