# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests of the lab that need no Docker engine."""

from __future__ import annotations

import io
import os
import pathlib
import tarfile

import pytest

from lab import engine, hosts, image, inventory, jars, newest, web
from lab.shell import LabError, digest, run, wait_for


def test_the_archive_depends_only_on_the_jars(tmp_path: pathlib.Path) -> None:
    lib = tmp_path / "lib"
    lib.mkdir()
    for name in ("b.jar", "a.jar", "c-osx-x86_64.jar"):
        (lib / name).write_text(name)
    first, second = tmp_path / "first", tmp_path / "second"
    jars.pack(lib, first)
    (lib / "a.jar").touch()
    jars.pack(lib, second)
    assert first.read_bytes() == second.read_bytes()
    with tarfile.open(first) as tar:
        assert tar.getnames() == [f"apache-cassandra-{jars.VERSION}/lib/{name}" for name in ("a.jar", "b.jar")]


def test_the_digest_depends_on_the_boundaries_of_its_parts() -> None:
    assert digest("ab", "c") != digest("a", "bc")
    assert digest("ab") == digest(b"ab")


def test_the_inventory_has_the_fixed_address_of_each_host() -> None:
    group = inventory.build([hosts.name(1), hosts.name(12)], "/a.tar.gz", "00")["ringfleet"]
    assert {n: h["ringfleet_address"] for n, h in group["hosts"].items()} == {hosts.name(1): f"{hosts.SUBNET}.11", hosts.name(12): f"{hosts.SUBNET}.22"}
    assert group["vars"]["ringfleet_cassandra_checksum"] == "sha256:00"


def test_addresses_are_distinct_and_in_the_subnet() -> None:
    addresses = [hosts.address(n) for n in range(1, 51)]
    assert len(set(addresses)) == 50
    assert all(a.startswith(hosts.SUBNET + ".") and 0 < int(a.rsplit(".", 1)[1]) < 255 for a in addresses)


def test_the_image_name_changes_with_its_files(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    before = image.tag()
    (tmp_path / "Dockerfile").write_text("FROM other")
    monkeypatch.setattr(image, "FILES", tmp_path)
    assert image.tag() != before


def test_the_newest_host_gets_the_engine_that_was_built(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(newest, "succeeds", lambda *_argv: True)
    monkeypatch.setattr(newest.dockerd, "FILE", tmp_path / "dockerd-29")
    before = newest._build("base", [])
    newest.dockerd.FILE.touch()
    assert newest._build("base", []) != before


def test_the_web_image_handles_sigterm_and_has_its_applets() -> None:
    with tarfile.open(fileobj=io.BytesIO(web._tree(b"busybox"))) as tar:
        assert tar.getmember("bin/httpd").linkname == "busybox"
        script = tar.extractfile("bin/web")
        assert script is not None and b"trap" in script.read()


def test_the_error_of_a_failed_command_has_its_output() -> None:
    with pytest.raises(LabError, match="no such thing"):
        run("sh", "-c", "echo no such thing >&2; exit 3")


def test_a_timeout_names_the_missing_condition() -> None:
    with pytest.raises(LabError, match="the moon"):
        wait_for("the moon", lambda: False, timeout=0.01, step=0.001)


@pytest.fixture(name="pid_file")
def refusing_dockerd(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> pathlib.Path:
    """The PID file of a dockerd that ends at once."""
    (tmp_path / "dockerd").write_text("#!/bin/sh\necho no space left; exit 1\n")
    (tmp_path / "dockerd").chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(engine, "answers", lambda: False)
    monkeypatch.setattr(engine, "LOG_FILE", tmp_path / "log")
    monkeypatch.setattr(engine, "PID_FILE", tmp_path / "own.pid")
    monkeypatch.setattr(engine, "DAEMONS", {"dockerd": tmp_path / "docker.pid"})
    return tmp_path / "docker.pid"


@pytest.mark.parametrize("content", ["1", ""])
def test_a_stale_pid_file_is_removed_and_a_failed_start_names_its_cause(pid_file: pathlib.Path, content: str) -> None:
    pid_file.write_text(content)
    with pytest.raises(LabError, match="dockerd ended with 1: no space left"):
        engine._start()
    assert not pid_file.exists()


def test_the_pid_file_of_a_running_daemon_stays(pid_file: pathlib.Path) -> None:
    live = engine.DAEMONS[pathlib.Path("/proc/self/comm").read_text().strip()] = pid_file.with_name("live.pid")
    live.write_text(str(os.getpid()))
    with pytest.raises(LabError):
        engine._start()
    assert live.exists()
