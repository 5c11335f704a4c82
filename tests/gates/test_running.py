# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The order of the parts: quick ones until the first failure, then all lab parts, with the slow ones in the background."""

from __future__ import annotations

import os
import subprocess
import sys
import threading
from pathlib import Path

import pytest

from gates import __main__ as runner
from gates import parts, running
from gates.part import Log, Outcome, Part, Plan
from lab.shell import wait_for


@pytest.fixture
def gates(monkeypatch: pytest.MonkeyPatch, tmp_path: Path):
    """A function that runs fake parts with the given outcomes and returns the exit status."""
    monkeypatch.setattr(runner, "LOGS", tmp_path)
    monkeypatch.setattr(running, "LOGS", tmp_path)
    monkeypatch.setattr("sys.argv", ["gates"])

    def run(**stages: list[Outcome]) -> int:
        made = {name: tuple(Part(f"{name}{number}", "", lambda _log, outcome=outcome: outcome) for number, outcome in enumerate(outcomes))
                for name, outcomes in stages.items()}
        monkeypatch.setattr(parts, "TEST", Plan("make test", **made))
        return runner.main()

    return run


def test_the_summary_adds_up_all_groups(gates, capsys: pytest.CaptureFixture[str]) -> None:
    assert gates(early=[Outcome(3, 0)], background=[Outcome(1, 0)], setup=[Outcome(2, 0)], on_lab=[Outcome(4, 0)]) == 0
    assert capsys.readouterr().out.splitlines()[-1] == "10 passed, 0 failed"


@pytest.mark.parametrize("group", ["early", "setup"])
def test_a_failure_in_a_required_group_ends_the_run_and_the_rest_is_listed_as_not_run(gates, capsys: pytest.CaptureFixture[str], group: str) -> None:
    assert gates(on_lab=[Outcome(4, 0)], **{group: [Outcome(3, 0), Outcome(0, 0), Outcome(5, 0)]}) == 1
    out = capsys.readouterr().out
    assert out.splitlines()[-1] == "3 passed, 1 failed"
    assert "no test ran" in out and out.count("not run") == 2


def test_a_failed_lab_part_does_not_stop_the_others(gates, capsys: pytest.CaptureFixture[str]) -> None:
    assert gates(background=[Outcome(1, 1), Outcome(2, 0)], setup=[Outcome(1, 0)], on_lab=[Outcome(3, 1), Outcome(4, 0)]) == 1
    assert capsys.readouterr().out.splitlines()[-1] == "11 passed, 2 failed"


def test_the_summary_names_its_share_and_what_it_leaves_out(gates, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    shares = tuple(Plan(f"share {number}", on_lab=(Part(f"part{number}", "", lambda _log: Outcome(1, 0)),)) for number in (1, 2, 3))
    monkeypatch.setattr(parts, "SHARES", shares)
    monkeypatch.setattr(parts, "PLANS", shares)
    monkeypatch.setattr("sys.argv", ["gates", "--share", "2"])
    assert gates() == 0
    out = capsys.readouterr().out
    assert "\nshare 2: 0 min" in out
    assert out.splitlines()[-2:] == ["not in this run: share 1, share 3 (see make parts)", "1 passed, 0 failed"]


def test_a_failure_in_one_plan_fails_a_run_of_all(gates, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]) -> None:
    monkeypatch.setattr(parts, "SHARES", (Plan("share 1", on_lab=(Part("last", "", lambda _log: Outcome(2, 0)),)),))
    monkeypatch.setattr(runner.lab, "has_registry", lambda: False)
    monkeypatch.setattr("sys.argv", ["gates", "--all"])
    assert gates(early=[Outcome(1, 1)]) == 1
    assert capsys.readouterr().out.splitlines()[-1] == "3 passed, 1 failed"


def test_background_parts_run_at_idle_priority(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(running, "LOGS", tmp_path)
    begun, go_on, own = threading.Event(), threading.Event(), os.sched_getscheduler(0)

    def background(log: Log) -> Outcome:
        begun.set()
        assert go_on.wait(30)
        # Its commands must have idle priority too, compared with all processes and not only with those of their session.
        log.run(["chrt", "-p", "0"])
        compared = running.SESSION_PRIORITIES.read_text(encoding="ascii").strip() == "0"
        return Outcome(int(compared and os.sched_getscheduler(0) == os.SCHED_IDLE and "SCHED_IDLE" in log.read()), 0)

    run = running.Run()
    with run.in_background([Part("background", "", background)]):
        assert begun.wait(30)
        assert os.sched_getscheduler(0) == own
        go_on.set()
    assert run.done["background"][0] == Outcome(1, 0)


def test_the_lab_is_removed_while_two_parts_run_in_the_background(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(running, "LOGS", tmp_path)
    together, run = threading.Barrier(3, timeout=30), running.Run()
    background = tuple(Part(name, "", lambda _log: Outcome(1 + together.wait(), 0)) for name in ("first", "second"))
    run.follow(Plan("", background=background, setup=(Part("lab", "", lambda _log: Outcome(1, 0)),)), together.wait)
    assert [outcome.green for outcome, _seconds in run.done.values()] == [True] * 3


def test_an_interrupt_kills_the_background_parts(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    monkeypatch.setattr(running, "LANES", 1)
    monkeypatch.setattr(running, "LOGS", tmp_path)
    begun, ran = threading.Event(), []

    def first(log: Log) -> Outcome:
        begun.set()
        ran.append(log.run(["sleep", "300"]))
        return Outcome(1, 0)

    def second(_log: Log) -> Outcome:
        ran.append("second")
        return Outcome(1, 0)

    run = running.Run()
    with pytest.raises(KeyboardInterrupt), run.in_background([Part("first", "", first), Part("second", "", second)]):
        assert begun.wait(30)
        raise KeyboardInterrupt
    assert ran == [-9]


def test_sigterm_kills_the_running_commands(tmp_path: Path) -> None:
    program = "import pathlib, sys; from gates import part, running; running.interrupt_on_sigterm(); part.Log(pathlib.Path(sys.argv[1])).run(sys.argv[2:])"
    sleeper = f"cd {tmp_path}; echo $$ > pid.new; mv pid.new pid; exec sleep 300"
    run = subprocess.Popen([sys.executable, "-c", program, str(tmp_path / "log"), "sh", "-c", sleeper], stderr=subprocess.DEVNULL)
    try:
        wait_for("the command", (tmp_path / "pid").exists, 30)
        run.terminate()
        assert run.wait(30) != 0
        assert not Path(f"/proc/{(tmp_path / 'pid').read_text(encoding='ascii').strip()}").exists()
    finally:
        run.kill()
        run.wait()
