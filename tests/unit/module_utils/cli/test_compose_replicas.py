# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which commands of Compose concern all replicas, and how they end."""

from __future__ import annotations

import os
import signal
import subprocess
import sys

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.compose_replicas import AllReplicas, concerns_all
from ansible_collections.ringfleet.core.plugins.module_utils.cli.compose_words import split
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ScaleRefused


@pytest.mark.parametrize(("typed", "expected"), [
    ("up -d", True), ("up --build -Vd web", True), ("-f a.yaml up --wait", True), ("down", True), ("stop web", True),
    ("--dry-run up -d", False), ("logs -f", False), ("exec web sh", False), ("ps", False)])
def test_only_changes_concern_all(typed: str, expected: bool) -> None:
    assert concerns_all(split(typed.split())) == expected


@pytest.mark.parametrize("typed", ["up", "up --build web", "up --detach=false", "watch", "create"])
def test_a_command_that_would_keep_a_replica_out_of_service_is_refused(typed: str) -> None:
    with pytest.raises(ScaleRefused, match="ringfleet compose up -d"):
        concerns_all(split(typed.split()))


@pytest.mark.parametrize(("number", "prefix", "rest", "status"), [
    (signal.SIGTERM, [], b"", 143), (signal.SIGHUP, [], b"", 129), (signal.SIGINT, [], b"", 130), (signal.SIGHUP, ["nohup"], b"h2\n", 0)])
def test_a_signal_reaches_compose_and_no_further_replica_is_touched(number: int, prefix: list[str], rest: bytes, status: int) -> None:
    program = f"""
import os, sys
from {AllReplicas.__module__} import AllReplicas
def become(host):
    os.execvp("sh", ["sh", "-c", "echo %s; exec cat" % host])
sys.exit(AllReplicas(None, "shop", become, len).run("stop", ["h1", "h2"]))
"""
    with subprocess.Popen(["env", "--default-signal", *prefix, sys.executable, "-c", program], stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                          env={**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)}) as process:
        assert process.stdout.readline() == b"h1\n"
        process.send_signal(number)
        if not status:
            process.stdin.close()
        assert (process.stdout.read(), process.wait()) == (rest, status)
