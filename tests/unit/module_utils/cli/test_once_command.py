# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command "ringfleet once" with real processes, and a watcher whose answers the test chooses."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
import sys
import time

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import main
from ansible_collections.ringfleet.core.plugins.module_utils.errors import OutcomeUnknown, StoreUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.lib.job_processes import of_run
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import envelope
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.server import Server

GRANTED = {"granted": True, "reason": ""}
CODE = f"from {main.__package__} import main, once, timer; once._RENEW_S, once._BEGIN_S, timer._CGROUP = 0.05, %d, %r; raise SystemExit(main.main())"


class Watcher:
    """``answers``: by method; the last one repeats. ``calls``: the parameters, by method."""

    def __init__(self, path):
        self.path, self.calls = path, {}
        self.cgroup, self.programs = "/dev/null", "/usr/bin:/bin"
        self.answers = {"job.begin": [GRANTED]}

    def answer(self, text, _on_bug):
        ident, method, params = envelope.parse_request(text)
        self.calls.setdefault(method, []).append(params)
        answers = self.answers.get(method, [True])
        found = answers.pop(0) if len(answers) > 1 else answers[0]
        return envelope.failure(ident, found) if isinstance(found, Exception) else envelope.result(ident, found)

    def start(self, *words, patience_s=300):
        return subprocess.Popen([sys.executable, "-Bc", CODE % (patience_s, self.cgroup), "--socket", self.path, "once", "dump", *words], text=True,
                                cwd=main.__file__.partition("ansible_collections")[0], env={**os.environ, "PATH": self.programs},
                                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)

    def end(self):
        return self.calls["job.end"][-1]["exit_status"], self.calls["job.end"][-1]["is_interrupted"]

    def processes(self):
        return of_run(self.calls["job.begin"][0]["ident"])


@pytest.fixture
def watcher(tmp_path):
    made = Watcher(str(tmp_path / "s"))
    server = Server(made.path, made, pytest.fail)
    server.start()
    yield made
    server.stop()


def result(process, text=""):
    """Waits for all processes that share its output."""
    return (*process.communicate(text, timeout=300), process.returncode)


def test_the_job_has_the_streams_and_gives_the_status(watcher):
    process = watcher.start("--", "sh", "-c", 'cat; yes | head -1; echo "$PATH $*" >&2; exit 7', "-", "compose", "--", "--password=hunter2")
    assert result(process, "input\n") == ("input\ny\n", "/usr/bin:/bin:/usr/local/bin compose -- --password=hunter2\n", 7)
    assert watcher.end() == (7, False) and "hunter2" not in str(watcher.calls)


def test_a_host_that_skips_is_silent(watcher):
    watcher.answers["job.begin"] = [{"granted": False, "reason": "it runs"}]
    assert result(watcher.start("--", "echo", "ran")) == ("", "", 0)
    assert result(watcher.start("-v", "--", "echo", "ran")) == ("", "Job dump is skipped: it runs.\n", 0)


def test_without_a_quorum_it_fails(watcher):
    watcher.answers["job.begin"] = [StoreUnavailable("No quorum")]
    assert result(watcher.start("--", "echo", "ran", patience_s=0)) == ("", "Job dump does not run on this host: No quorum\n", 2)
    assert "job.abandon" in watcher.calls


def test_requests_are_repeated_with_the_same_id(watcher):
    watcher.answers = {"job.begin": [OutcomeUnknown("?"), GRANTED], "job.renew": [StoreUnavailable("?"), True], "job.end": [StoreUnavailable("?"), None]}
    assert result(watcher.start("--", "sleep", "0.3")) == ("", "", 0)
    assert len(watcher.calls["job.end"]) == 2 and len({each["ident"] for calls in watcher.calls.values() for each in calls}) == 1


def test_a_missing_program_is_a_failed_run(watcher):
    _out, err, status = result(watcher.start("--", "PASSWORD=hunter2", "true"))
    assert (status, watcher.end(), "hunter2" in err) == (127, (127, False), False)


def test_a_signal_ends_all_processes(watcher):
    process = watcher.start("--", "sh", "-c", "(setsid sleep 600 &); env -i sleep 600 & echo ready; wait")
    process.stdout.readline()
    process.terminate()
    assert (result(process), watcher.end()) == (("", "", 143), (143, True))


@pytest.mark.parametrize("answer", [False, StoreUnavailable("No quorum")])
def test_a_job_without_a_lease_is_killed(watcher, answer):
    process = watcher.start("--lease", "8", "--", "sh", "-c", "trap '' TERM; sleep 600 & echo ready; wait")
    process.stdout.readline()
    watcher.answers["job.renew"] = [answer]
    _out, err, status = result(process)
    assert "was stopped" in err and status and watcher.end() == (status, True)


def test_a_job_that_outlives_the_command_is_found(watcher):
    process = watcher.start("--", "sh", "-c", "echo ready; read line")
    process.stdout.readline()
    process.kill()
    assert process.wait() == -signal.SIGKILL and watcher.processes()
    result(process)
    assert not watcher.processes() and "job.end" not in watcher.calls


@pytest.mark.parametrize("hours_ago, timer, output", [
    pytest.param(0, "SubState=running", "ran\n", id="a retry on the same host"),
    (1, "SubState=running", ""), (25, "SubState=running", "ran\n"), (-25, "SubState=running", "ran\n"),
    pytest.param(1, "SubState=waiting", "ran\n", id="started by hand"),
    pytest.param(1, "SubState=running\nTimersMonotonic={ OnBootUSec=5min ; next_elapse=0 }", "ran\n", id="not only by the calendar")])
@pytest.mark.skipif(not shutil.which("systemd-analyze"), reason="needs systemd's calendar")
def test_a_timer_does_not_make_up_for_a_time_that_another_host_has_served(watcher, tmp_path, hours_ago, timer, output):
    """The daily time was two hours ago, when this host was off. systemd-analyze is the real one."""
    calendar = time.strftime("*-*-* %H:%M:00 UTC", time.gmtime(time.time() - 7200))
    (tmp_path / "dump.service").write_text("TriggeredBy=dump.timer\nNRestarts=0\n")
    (tmp_path / "dump.timer").write_text(f"TimersCalendar={{ OnCalendar={calendar} ; next_elapse=n/a }}\n"
                                         f"TimersCalendar={{ OnCalendar=2020-01-01 00:00:00 ; next_elapse=n/a }}\n{timer}\n")
    (tmp_path / "systemctl").write_text(f'#!/bin/sh\nfor unit; do :; done; cat "{tmp_path}/$unit"\n')
    (tmp_path / "systemctl").chmod(0o755)
    (tmp_path / "cgroup").write_text("0::/system.slice/dump.service\n")
    watcher.cgroup, watcher.programs = f"{tmp_path}/cgroup", f"{tmp_path}:/usr/bin:/bin"
    watcher.answers["job.info"] = [{"jobs": [{"name": "dump", "host": "h2" if hours_ago else "h1",
                                              "began_at": int(time.time() - hours_ago * 3600) * 1000}]}]
    watcher.answers["watcher.status"] = [{"host": "h1"}]
    # The first answer gets lost, and the job then has the run of this very command.
    watcher.answers["job.info"].append({"jobs": [{"name": "dump", "host": "h1", "began_at": int(time.time()) * 1000}]})
    watcher.answers["job.begin"] = [OutcomeUnknown("no answer"), GRANTED]
    assert result(watcher.start("--", "echo", "ran")) == (output, "", 0)
    assert ("job.begin" in watcher.calls) == bool(output)
