# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The command "ringfleet logs -f" shows each line once."""

from __future__ import annotations

import signal
import subprocess
import sys
from concurrent.futures import Future

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import follow, main
from ansible_collections.ringfleet.core.plugins.module_utils.errors import NoSuchContainer, NotPermitted, RingfleetError, WatcherUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.server import DEPLOYING
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.migration import IMAGE, fleet_with
from simulator.fixtures.project import fleet_with_project
from simulator.fixtures.replicas import boxes, fleet_with_replicas
from simulator.live_fleet import LiveFleet


class Reader:
    """Follows on h3. ``hanging``: hosts that never answer."""

    def __init__(self, fleet, name="web", lines=100):
        self.notes, self.hanging, self.loses_answers, self.name = [], set(), False, name
        self.follower = follow.LogFollower(fleet["h3"], name, lines, self.notes.append, self.start, lambda: fleet["h3"].clock.wall() * 10 ** 6)

    def start(self, call):
        future = Future()
        if call.keywords.get("host") not in self.hanging:
            try:
                answer = call()
                if self.loses_answers:
                    raise WatcherUnavailable("no answer")
                future.set_result(answer)
            except RingfleetError as exc:
                future.set_exception(exc)
        return future

    def read(self):
        return [line.shown(self.name).partition(" UTC ")[2] for _round in range(5) for line in self.follower.next_lines()]


@pytest.fixture
def fleet():
    return fleet_with("stop-first", image_on_target=True)


def log(host, name="web"):
    return next(each["log"] for each in host.engine.boxes.values() if each["Name"] == f"/{name}")


def write(host, text, name="web"):
    host.fleet.run(0.5)
    log(host, name).append((host.clock.wall() * 10 ** 6, text))


def test_no_line_is_lost_before_the_first_answer(fleet):
    reader = Reader(fleet, lines=1)
    reader.loses_answers = True
    reader.read()
    for text in "abc":
        write(fleet["h1"], text)
    reader.loses_answers = False
    assert reader.read() == list("abc")


def test_services_are_merged_by_time():
    fleet = fleet_with_project()
    lines = [(f"shop-{service}-1", str(number)) for number, service in enumerate(["web", "db"] * 3)]
    for name, text in lines[:3]:
        write(fleet["h1"], text, name)
    reader = Reader(fleet, "shop", 2)
    shown = reader.read()
    for name, text in lines[3:]:
        write(fleet["h1"], text, name)
    assert shown + reader.read() == [" | ".join(each) for each in lines[1:]]


def test_a_hanging_host_does_not_hold_up_other_replicas():
    fleet = fleet_with_replicas(label="all")
    reader, name = Reader(fleet, "shop"), boxes(fleet["h1"])[0]["Name"][1:]
    reader.read()
    reader.hanging.add("h2")
    for host in ("h3", "h2", "h1"):
        write(fleet[host], "hello", name)
    assert reader.read() == ["h3 | hello", "h1 | hello"]


def test_a_deployment_between_two_rounds_loses_no_line(fleet):
    reader, engine = Reader(fleet), fleet["h1"].engine
    reader.read()
    write(fleet["h1"], "last")
    engine.stop("web", 1)
    engine.remove("web")
    engine.run("web", IMAGE, {"ringfleet.managed": "true"})
    write(fleet["h1"], "first")
    assert reader.read() == ["last", "first"]
    engine.stop("web", 1)
    assert reader.read() == []
    engine.start("web")
    write(fleet["h1"], "again")
    assert reader.read() == ["again"]


@pytest.mark.parametrize("ahead_s", [0, 100, -100])
def test_a_move_repeats_no_line(fleet, ahead_s):
    old = log(fleet["h1"])
    old.append(((fleet["h1"].clock.wall() + ahead_s * 1000) * 10 ** 6, "before"))
    reader = Reader(fleet)
    assert reader.read() == ["before"]
    old.append((old[0][0] + 1, "last"))
    ringfleet(fleet["h1"], "move", "web", "h2")
    log(fleet["h2"])[:] = old
    write(fleet["h2"], "after")
    assert (reader.read(), reader.notes) == (["last", "after"], [])


def test_the_twin_of_a_service_is_followed(fleet):
    reader = Reader(fleet)
    reader.read()
    fleet["h1"].engine.run("twin", IMAGE, {"ringfleet.helper": "twin", "ringfleet.twin_for": "web"})
    log(fleet["h1"], "twin").append((fleet["h1"].clock.wall() * 10 ** 6, "hello"))
    assert reader.read() == ["twin | hello"]


def test_it_follows_a_failover(fleet):
    reader = Reader(fleet)
    reader.read()
    power_off(fleet["h1"])
    reader.read()
    fleet.run_until(lambda: fleet.row("web").owner != "h1" and not fleet.row("web").move)
    write(fleet[fleet.row("web").owner], "after")
    assert (reader.read(), reader.notes) == (["after"], ["Waiting for the log of web on h1: h1 cannot be reached"])


def test_lost_answers_restarts_and_pauses_lose_no_line(fleet):
    reader = Reader(fleet, lines=1)
    reader.read()
    write(fleet["h1"], "1")
    reader.loses_answers = True
    assert reader.read() == []
    reader.loses_answers = False
    assert reader.read() == ["1"]
    fleet["h1"].boot()
    write(fleet["h1"], "2")
    assert reader.read() == ["2"]
    fleet.run(100)
    assert not fleet["h1"].watcher.logs.sessions._idle
    many = [f"{number:0200}" for number in range(12000)]
    log(fleet["h1"]).extend(enumerate(many, fleet["h1"].clock.wall() * 10 ** 6))
    assert reader.read() == many


def test_only_root_reads_and_only_managed_applications(fleet):
    request = {"name": "web", "host": "h2", "session": "s", "positions": {}, "began_ns": 0, "lines": 1}
    with pytest.raises(NotPermitted):
        fleet["h1"].watcher.api.queries(DEPLOYING).call("logs.follow", **request)
    fleet["h2"].engine.run("web", IMAGE, {})
    with pytest.raises(NoSuchContainer):
        fleet["h1"].call("logs.follow", **request)


@pytest.mark.parametrize("end", [lambda process: process.stdout.close(), lambda process: process.send_signal(signal.SIGINT)], ids=["head", "Ctrl-C"])
def test_it_ends_quietly(fleet, tmp_path, end):
    write(fleet["h1"], "hello")
    live = LiveFleet(fleet, tmp_path)
    # Tests in the background ignore this signal.
    code = f"import signal, {main.__name__} as m; signal.signal(signal.SIGINT, signal.default_int_handler); raise SystemExit(m.main())"
    try:
        with subprocess.Popen([sys.executable, "-Bc", code, "--socket", str(tmp_path / "h3.sock"), "logs", "web", "-f", "--tail", "5"], text=True,
                              cwd=main.__file__.partition("ansible_collections")[0], stdout=subprocess.PIPE, stderr=subprocess.PIPE) as process:
            line = process.stdout.readline()
            end(process)
            assert (line.endswith(" UTC hello\n"), process.wait(300), process.stderr.read()) == (True, 0, "")
    finally:
        live.close()
