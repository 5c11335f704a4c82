# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A switch whose watcher does not come up leaves the host as it was."""

import os
import signal
from types import SimpleNamespace

import pytest

from ansible_collections.ringfleet.core.plugins.module_utils.host_state import archives, files, units, way_back
from ansible_collections.ringfleet.core.plugins.module_utils.host_state.host import Host, HostError, run
from ansible_collections.ringfleet.core.plugins.module_utils.version import PROTOCOL

UP = {"has_checked": True, "registered": True, "failures": {}, "message": ""}


class Machine:
    """``statuses``, ``processes``: of the watcher at each look. The last repeats. ``restarts``: the program at each."""

    def __init__(self, root, monkeypatch):
        self.root, self.statuses, self.processes, self.restarts, self.stopped, slept = root, [UP], [7], [], [], []
        for name in ("venv-old", "venv-new", "venv-newer", "units"):
            (root / name).mkdir()
        (root / "venv").symlink_to(root / "venv-old")
        self.write("watcher.json", "units/ringfleet-watcher.service", text="old")
        for module, values in ((units, {
            "FOLDER": str(root / "units"), "process_of": lambda _name: self.next(self.processes), "ensure_units": lambda *_given: [],
            "restart": lambda _name: self.restarts.append(self.state()[0]), "ensure_stopped": lambda _host, names: self.stopped.extend(names),
        }), (way_back, {
            "FOLDER": str(root / "former"), "LOCK": str(root / "lock"), "RECORD": str(root / "protocol.json"),
            "_status": lambda: self.next(self.statuses),
            "run": lambda *argv: argv[0] == "sync" and run(*argv),
            "subprocess": SimpleNamespace(run=lambda *_given, **_options: SimpleNamespace(stdout="the log")),
            "signal": SimpleNamespace(SIGHUP=signal.SIGHUP, SIG_IGN=None, signal=lambda *_given: None),
            "time": SimpleNamespace(monotonic=lambda: sum(slept), sleep=slept.append, time=lambda: 0.0),
        })):
            for name, value in values.items():
                monkeypatch.setattr(module, name, value)

    @staticmethod
    def next(values):
        return values.pop(0) if len(values) > 1 else values[0]

    def write(self, *names, text):
        for name in names:
            (self.root / name).write_text(text)

    def state(self):
        return (os.path.basename(os.readlink(self.root / "venv")), (self.root / "watcher.json").read_text(),
                {each.name: each.read_text() for each in (self.root / "units").iterdir()})

    def switch(self, version="new", error=None):
        archive = {"path": str(self.root / f"venv-{version}"), "link": str(self.root / "venv")}
        (self.root / f"venv-{version}").mkdir(exist_ok=True)
        with way_back.switching({"archives": [archive], "files": [{"path": str(self.root / "watcher.json")}],
                                 "units": [{"name": "ringfleet-mesh.service"}, {"name": way_back.WATCHER}]}):
            archives.ensure_archive(Host(), archive)
            self.write("watcher.json", "units/ringfleet-mesh.service", f"units/{way_back.WATCHER}", text=version)
            if error:
                raise error


OLD = ("venv-old", "old", {way_back.WATCHER: "old"})


@pytest.fixture
def machine(tmp_path, monkeypatch):
    return Machine(tmp_path, monkeypatch)


@pytest.mark.parametrize(("error", "processes", "status", "text"), [
    (HostError("restart failed"), [7], UP, "restart failed"), (OSError("No space left"), [7], UP, "No space left"),
    (None, [7, 8], {"message": "silent"}, "has ended"), (None, [7], dict(UP, registered=False, message="no ring"), "After 60 s: no ring"),
    (None, [7], dict(UP, failures={"starts": "a bug"}), "After 60 s")])
def test_the_host_goes_back_by_itself(machine, error, processes, status, text):
    machine.processes, machine.statuses = processes, [UP, status]
    with pytest.raises(HostError, match=f"{text}.* the log"):
        machine.switch(error=error)
    assert (machine.state(), machine.restarts, machine.stopped) == (OLD, ["venv-old"], ["ringfleet-mesh.service"])


def test_a_task_that_failed_before_does_not_count(machine):
    machine.statuses = [dict(UP, failures={"offsite": "no answer"})]
    machine.switch()
    assert machine.state()[:2] == ("venv-new", "new")


def test_after_two_switches_it_goes_back_to_the_program_of_the_fleet(machine):
    machine.switch()
    machine.switch("newer")
    way_back.take_back(Host(), only_if_interrupted=True)
    assert machine.state()[0] == "venv-newer"
    for _again in range(2):
        way_back.take_back(Host(), only_if_interrupted=False)
    assert (machine.state(), (machine.root / "venv").is_dir(), len(machine.restarts)) == (OLD, True, 1)


def test_a_switch_or_a_way_back_that_was_cut_off_is_undone_by_the_next_run(machine, monkeypatch):
    with pytest.raises(KeyboardInterrupt):
        machine.switch(error=KeyboardInterrupt())
    monkeypatch.setattr(way_back, "point", lambda *_given: 1 / 0)
    with pytest.raises(ZeroDivisionError):
        way_back.take_back(Host(), only_if_interrupted=False)
    monkeypatch.setattr(way_back, "point", files.point)
    way_back.take_back(Host(), only_if_interrupted=True)
    assert machine.state() == OLD


def test_there_is_no_way_back_after_its_end(machine):
    machine.switch()
    way_back.forget(Host())
    way_back.take_back(Host(), only_if_interrupted=False)
    assert (machine.state()[0], machine.restarts) == ("venv-new", [])


def test_copies_from_before_a_migration_are_never_used_after_it(machine, monkeypatch):
    machine.switch()
    machine.write("protocol.json", text=f'{{"number": {PROTOCOL}}}')
    monkeypatch.setattr(way_back, "PROTOCOL", PROTOCOL + 1)
    way_back.take_back(Host(), only_if_interrupted=False)
    assert machine.state()[0] == "venv-new"
    machine.switch("newer")
    way_back.take_back(Host(), only_if_interrupted=False)
    assert machine.state()[:2] == ("venv-new", "new")


def test_a_switch_within_a_protocol_is_taken_back_too(machine):
    machine.write("protocol.json", text=f'{{"number": {PROTOCOL}}}')
    machine.switch()
    way_back.take_back(Host(), only_if_interrupted=False)
    assert machine.state() == OLD
