# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What people are told, by whom, and how often."""

from __future__ import annotations

import hashlib
from argparse import Namespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import notify
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.leases import lease_rules
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError
from ansible_collections.ringfleet.core.plugins.module_utils.failover import copy_delay
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems import kinds
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems.problem import Problem
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify import batching
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify.result import Fate, SendResult
from simulator.fixtures import history
from simulator.fixtures.exclusive import cut_off, power_off, power_on, reconnect
from simulator.fixtures.host_down import ALWAYS, add_pinned_and_stopped, fleet_of
from simulator.fixtures.notifications import CHAT, MAIL, PING, notifying, titles, told


def problem_of(host, *texts):
    """Returns a list. The host reports what is in it."""
    found = list(texts)
    host.watcher.own_problems.watch(lambda: [Problem(kinds.DISK_FULL, text, subject=str(number)) for number, text in enumerate(found)])
    return found


def test_a_quiet_fleet_only_calls_the_monitor_every_minute():
    fleet = notifying()
    fleet.services.got.clear()
    fleet.run(300)
    assert fleet.services.got == [(PING, "h1", None)] * 5


def test_a_lost_sender_with_30_applications_is_one_message_and_so_is_its_return():
    fleet = notifying()
    for number in range(29):
        fleet["h1"].engine.run(f"app-{number}", "web:1", {"ringfleet.managed": "true", "simulator.cores": "0.01", "simulator.memory": "1000"}, None, ALWAYS)
    fleet.run(20)
    power_off(fleet["h1"])
    fleet.run(200)
    pings = len(told(fleet, PING))
    fleet.run(120)
    assert (titles(fleet), len(told(fleet, PING))) == (["h1 is down, 30 failovers"], pings)
    body = told(fleet)[0].body
    assert body.startswith("h1 is down. All applications run on the other hosts.\nCannot tolerate the loss of another host.\n"
                           "PROBLEM: host h1: down. Check its power and network.")
    assert body.count("FAILOVER: ") == body.count(" went from h1 to h") == 30
    power_on(fleet["h1"])
    fleet.run(200)
    assert (titles(fleet)[1:], told(fleet)[1].level, len(told(fleet, PING)) > pings) == (["2 problems over"], "success", True)
    assert {host for url, host, _message in fleet.services.got if url == CHAT} == {"h2"}
    events = [(event["event"], event["host"]) for host in fleet.hosts.values() for _argv, event, _environment in host.hook.runs]
    assert [events.count((kind, "h1")) for kind in ("problem_began", "problem_ended", "failover", "failover_done", "host_down")] == [1, 1, 30, 30, 1]


@pytest.mark.parametrize("delay_s", [0, *(pytest.param(each, marks=pytest.mark.extended) for each in (3, 6, 9, 12))])
def test_a_failover_of_a_database_says_what_it_lost(delay_s):
    fleet = notifying(history.fleet_with_history())
    fleet.run(delay_s)
    history.write(fleet["h1"], "not copied")
    power_off(fleet["h1"])
    fleet.run(500)
    first, message = told(fleet)
    assert first.title == "ringfleet: h1 is down"
    assert f"FAILOVER: shop went from h1 to {fleet.row('shop').owner}, without what it wrote after 20" in message.body
    assert "ringfleet accept-data shop" in message.body


@pytest.mark.parametrize(("lost", "delay_s"), [(["h1"], 0), (["h1"], 7), (["h3"], 3), (["h1", "h2"], 0)])
def test_that_a_host_is_down_is_told_within_a_minute(lost, delay_s):
    fleet = notifying()
    fleet.run(delay_s)
    for name in lost:
        power_off(fleet[name])
    if len(lost) > 1:
        cut_off(fleet["h3"], alone=False)
    fleet.run(60)
    (message,) = told(fleet)
    assert ("No answer from h1 and h2" if len(lost) > 1 else f"host {lost[0]}: down") in message.body


def bad_day():
    """Who was told what, and when, apart from the texts of the problems."""
    fleet, seen = notifying(history.fleet_with_history(), urls=(CHAT, MAIL)), []
    fleet["h2"].engine.run("crashes", "db:1", {"ringfleet.managed": "true"}, {"Test": ["CMD", "false"]}, ALWAYS)
    for step, seconds in ((lambda: None, 200), (lambda: power_off(fleet["h1"]), 330), (lambda: power_on(fleet["h1"]), 200),
                          (lambda: [cut_off(each, alone=False) for each in fleet.hosts.values()], 120),
                          (lambda: [reconnect(each) for each in fleet.hosts.values()], 120)):
        step()
        fleet.run(seconds)
        seen.append([(each["key"], each["cause"]) for each in fleet["h3"].call("fleet.status")["problem_details"]])
    hooks = [(event["event"], event["host"], event["code"]) for host in fleet.hosts.values() for _argv, event, _environment in host.hook.runs]
    return seen, hooks, [(url, host, each and (each.at, each.title, each.level)) for url, host, each in fleet.services.got], told(fleet)


def test_other_words_change_no_behaviour(monkeypatch):
    *expected, messages = bad_day()
    create = Problem.__init__

    def reworded(self, kind, text, remedy="", *more, **named):
        create(self, kind, hashlib.sha256(text.encode()).hexdigest(), remedy[::-1], *more, **named)

    monkeypatch.setattr(Problem, "__init__", reworded)
    monkeypatch.setattr(lease_rules, "in_words", lambda _seconds: "warten")
    monkeypatch.setattr(copy_delay, "NEWER_DATA", "noch %d")
    *found, others = bad_day()
    assert found == expected
    assert (len(messages) >= 6, "host h1: down" in str(messages), "host h1: down" in str(others)) == (True, True, False)


def test_a_rollback_is_told():
    fleet = notifying(history.fleet_with_history())
    history.deploy(fleet["h1"], "db:2")
    fleet.run(90)
    history.restore(fleet, rollback=True, with_data=True)
    fleet.run(100)
    assert titles(fleet) == ["1 restore"]
    assert "RESTORE: shop runs on h1 as in point " in told(fleet)[0].body
    assert "That is db:1 with the data of 20" in told(fleet)[0].body


def test_a_lost_quorum_is_told_once_and_ends_no_other_problem():
    fleet = notifying()
    problem_of(fleet["h2"], "its disk is nearly full")
    fleet.run(100)
    for host in fleet.hosts.values():
        cut_off(host, alone=False)
    fleet.run(300)
    assert titles(fleet) == ["1 new problem", "the state of the fleet is unknown"]
    assert "The ring is out of reach" in told(fleet)[1].body
    for host in fleet.hosts.values():
        reconnect(host)
    fleet.run(200)
    assert (len(told(fleet)), "OVER: the state of the fleet is unknown" in told(fleet)[2].body, "its disk" in told(fleet)[2].body) == (3, True, False)


def test_the_last_host_tells_that_it_is_alone():
    fleet = notifying()
    for name in ("h1", "h2"):
        power_off(fleet[name])
    cut_off(fleet["h3"], alone=False)
    fleet.run(200)
    assert ["No answer from h1 and h2." in each.body for each in told(fleet)] == [True]


def test_a_service_that_is_away_gets_the_message_later_and_delays_no_other():
    fleet = notifying(urls=(CHAT, MAIL))
    fleet.services.away.add(CHAT)
    texts = problem_of(fleet["h3"], "its disk is nearly full")
    fleet.run(100)
    texts.clear()
    fleet.run(100)
    assert (titles(fleet), titles(fleet, MAIL)) == ([], ["1 new problem", "1 problem over"])
    fleet["h1"].up = False
    fleet.run(15)
    fleet.services.away.clear()
    fleet.run(200)
    assert titles(fleet)[:2] == ["1 new problem (delayed)", "1 problem over (delayed)"]
    assert titles(fleet)[2:] == titles(fleet, MAIL)[2:]
    assert "host h1: watcher down. Run" in told(fleet)[2].body


def test_a_service_that_stays_away_is_a_problem_without_its_url():
    fleet = notifying(urls=(CHAT, MAIL))
    fleet.services.away.add(CHAT)
    problem_of(fleet["h3"], "its disk is nearly full")
    fleet.run(800)
    fleet["h1"].boot()
    fleet.run(150)
    assert titles(fleet, MAIL) == ["1 new problem"] * 2
    assert "PROBLEM: host h1: URL 1 of ringfleet_notify cannot be reached: it answers with status 503" in told(fleet, MAIL)[1].body
    assert "secret-topic" not in str((fleet.tables.rows, fleet["h1"].call("notify.info"), fleet["h2"].call("fleet.status")))


def test_a_problem_that_comes_and_goes_is_not_told_each_time(monkeypatch):
    monkeypatch.setattr(batching, "FLAP_S", 300)
    fleet = notifying()
    texts = problem_of(fleet["h2"])
    for number, (lasts_s, rests_s) in enumerate([(30, 100), *[(30, 30)] * 4, *[(100, 100)] * 4]):
        texts.append(f"application web has crashed {number} times in {number + 1} min: exit code {number}")
        fleet.run(lasts_s)
        texts.clear()
        fleet.run(rests_s)
        assert number or not told(fleet)
    assert titles(fleet) == ["1 new problem", "1 problem over", "1 new problem"]
    assert "It comes and goes" in told(fleet)[2].body
    fleet.run(260)
    assert titles(fleet)[3:] == ["1 problem over"]


def test_restarts_of_all_watchers_repeat_nothing():
    fleet = notifying()
    fleet["h1"].engine.run("crashes", "web:1", {"ringfleet.managed": "true"}, {"Test": ["CMD", "false"]}, ALWAYS)
    fleet.run_until(lambda: told(fleet))
    for host in fleet.hosts.values():
        host.boot()
        fleet.run(120)
    assert titles(fleet) == ["1 new problem"]


def test_a_sender_that_is_cut_off_is_replaced_and_both_sides_are_told_in_the_end():
    fleet = notifying()
    cut_off(fleet["h1"])
    fleet["h1"].gossips = False
    fleet.run(200)
    assert titles(fleet) == ["h1 is down, 1 failover"]
    reconnect(fleet["h1"])
    fleet["h1"].gossips = True
    fleet.run(400)
    bodies = "\n".join(each.body for each in told(fleet))
    lines = ("PROBLEM: host h1: down", "OVER: host h1: down", "PROBLEM: the state of", "OVER: the state of", "FAILOVER")
    assert [bodies.count(each) for each in lines] == [1] * 5


def test_a_full_disk_does_not_silence_the_only_host_with_urls(monkeypatch):
    fleet = notifying(hosts=("h3",))

    def refuse(error):
        def call(*_arguments):
            raise error
        return call

    write = fleet["h3"].host_files.write_record
    monkeypatch.setattr(fleet["h3"].host_files, "write_record", lambda name, content: (
        refuse(FilesError("No space left")) if name == "notifications" else write)(name, content))
    monkeypatch.setattr(fleet["h3"].watcher.election, "_publish", refuse(OSError("No space left")))
    problem_of(fleet["h3"], "its disk is full")
    fleet.run(200)
    assert (titles(fleet), fleet["h3"].watcher.loop.failures()) == (["1 new problem"], {})


def test_a_clock_that_is_set_back_does_not_repeat_the_end_of_a_problem():
    fleet = notifying()
    fleet["h1"].clock.jump(3600 * 1000)
    fleet.run(150)
    fleet["h1"].clock.jump(-3600 * 1000)
    fleet.run(200)
    assert titles(fleet) == ["2 new problems", "2 problems over"]


def test_a_sender_without_urls_leaves_the_messages_to_one_that_has_them():
    fleet = notifying(notifying(urls=()), hosts=("h3",))
    fleet["h3"].up = False
    fleet.run(150)
    fleet["h3"].up = True
    fleet["h3"].boot()
    fleet.run(150)
    assert ["PROBLEM: host h3: watcher down" in each.body for each in told(fleet)] == [True, False]


def test_a_sender_that_reaches_no_service_hands_over(monkeypatch):
    fleet = notifying()
    monkeypatch.setattr(fleet["h1"].watcher.notify_api._courier, "send", lambda *_arguments: SendResult(Fate.UNREACHABLE, "no route"))
    power_off(fleet["h3"])
    fleet.run(300)
    assert [(host, message.title) for url, host, message in fleet.services.got if url == CHAT] == [("h2", "ringfleet: h3 is down (delayed)")]
    assert "Open: host h3: down" in told(fleet)[0].body.splitlines()[-1]


def test_a_pause_ends_no_risk_and_many_problems_hide_no_return():
    fleet = notifying()
    power_off(fleet["h3"])
    fleet.run(120)
    fleet["h1"].call("fleet.pause", reason="work")
    fleet.run(120)
    assert titles(fleet) == ["h3 is down", "1 new problem"]
    power_on(fleet["h3"])
    problem_of(fleet["h3"], *(f"application a{each} is missing" for each in range(20)))
    fleet.run(120)
    assert "OVER: host h3: down" in told(fleet)[2].body


@pytest.mark.parametrize("is_well", [True, False])
def test_the_test_sends_from_every_host(is_well):
    fleet = notifying(hosts=("h1", "h2"))
    fleet.services.away.update([] if is_well else [PING])
    _answer, text, well = notify.notify(fleet["h3"], Namespace(test=True))
    assert (titles(fleet), well) == (["test from h1", "test from h2"], is_well)
    assert text.splitlines()[2:] == ["h2: URL 1 of ringfleet_notify (ntfy): sent",
                                     "h2: ringfleet_ping_url: " + ("sent" if is_well else "FAILED: it answers with status 503"), "h3: has no URL"]


def test_a_refused_recipient_is_a_problem(monkeypatch):
    fleet = notifying()
    monkeypatch.setattr(fleet["h1"].watcher.notify_api._courier, "send", lambda *_arguments: SendResult(Fate.PARTLY_SENT, "one is refused"))
    problem_of(fleet["h3"], "its disk is nearly full")
    fleet.run(300)
    assert [each["code"] for each in fleet["h3"].call("fleet.status")["problem_details"]] == ["recipient-refused", "disk-full"]
    monkeypatch.undo()
    fleet["h1"].call("notify.test", host="h1")
    fleet.run(20)
    assert len(fleet["h3"].call("fleet.status")["problems"]) == 1


def test_a_risk_is_not_over_when_it_comes_true():
    fleet = fleet_of(3)
    add_pinned_and_stopped(fleet)
    notifying(fleet)
    power_off(fleet["h1"])
    fleet.run(150)
    assert not any("\nOVER" in each.body for each in told(fleet))
    assert "2 consequences" in titles(fleet)[-1] and "STILL: host h1: down\n  - pending: pinned" in told(fleet)[-1].body


def is_over(fleet):
    return any("\nOVER" in each.body for each in told(fleet))


def test_a_second_broken_version_ends_no_problem():
    fleet = notifying(fleet_of(3, unhealthy=True))
    engine = fleet["h1"].engine
    engine.health_s = 90
    engine.remove_running("web")
    engine.run("web", "web:1", {"ringfleet.managed": "true"}, {"Test": ["CMD", "false"]}, ALWAYS)
    fleet.run(200)
    assert titles(fleet) == ["1 new problem"]


def test_nor_does_the_death_of_a_host():
    fleet = history.fleet_with_history()
    fleet["h3"].transfer.refuses = True
    fleet["h3"].clock.jump(-120000)
    history.write(fleet["h1"], "later")
    notifying(fleet).run(30)
    assert "[clock-off]" in str(told(fleet))
    power_off(fleet["h3"])
    fleet.run(200)
    assert not is_over(fleet)


def test_a_failover_is_told_by_a_sender_whose_clock_is_ahead():
    fleet = notifying(hosts=("h3",))
    fleet["h3"].clock.jump(120000)
    fleet.run(150)
    power_off(fleet["h1"])
    fleet.run(200)
    assert "FAILOVER: web" in str(told(fleet))
