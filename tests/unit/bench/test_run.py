# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A run takes hours, so one broken benchmark must neither end it nor hold it up."""

from __future__ import annotations

import re
import threading

import pytest
from bench import __main__ as runner, clients
from bench.fleet import ROOT, BenchError
from lab import hosts


def test_the_run_goes_on_after_any_error_and_fails_at_its_end(monkeypatch, capsys):
    monkeypatch.setenv("LAB_CGROUP", "machine")
    monkeypatch.setattr("sys.argv", ["bench"])
    monkeypatch.setattr(runner, "BENCHMARKS", {"broken": runner.Benchmark(lambda: {}["renamed"], needs_hosts=False),
                                               "next": runner.Benchmark(lambda: ["ratio 0.5"], needs_hosts=False)})
    assert runner.main() == 1
    output, errors = capsys.readouterr()
    assert "ratio 0.5" in output and "KeyError: 'renamed'" in errors and errors.endswith("failed: broken\n")


def test_clients_give_up_a_service_that_stays_down(monkeypatch):
    asked = threading.Event()
    monkeypatch.setattr(clients, "_answers", lambda _address, _port: asked.set())
    monkeypatch.setattr(clients, "LAST_ANSWER_S", 0)
    with pytest.raises(BenchError, match="1 of 1 clients"), clients.Clients([80], [hosts.name(1)]):
        asked.wait()


def test_the_readme_lists_each_benchmark():
    table = (ROOT / "tests" / "README.md").read_text(encoding="utf-8").partition("| benchmark |")[2]
    listed = [name for cell in re.findall(r"^\| ([^|]+) \|", table, re.MULTILINE) for name in cell.split(", ")]
    assert sorted(listed) == sorted(runner.BENCHMARKS)
