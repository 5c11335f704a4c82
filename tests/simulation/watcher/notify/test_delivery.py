# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Messages arrive once, in order, and with the present state."""

from __future__ import annotations

from dataclasses import replace

from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify.journal import Message
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify.result import Fate, SendResult
from simulator.fixtures.notifications import CHAT, MAIL, notifying, titles, told
from simulator.fixtures.exclusive import cut_off


def queue(fleet, *names, age_s=60):
    """Let messages wait, as an older version writes them."""
    journal, at = fleet["h1"].watcher.notify_api._journal, fleet["h1"].clock.wall() - age_s * 1000
    journal.put(replace(journal.now, messages={**journal.now.messages, **{name: Message.from_dict({
        "at": at + number, "title": name, "body": f"PROBLEM: {name}\nSeen by h1.", "level": "failure", "reached": []}) for number, name in enumerate(names)}}))


def arrived(fleet, url=CHAT):
    return [each.removesuffix(" (delayed)") for each in titles(fleet, url)]


def before_each_try(host, call):
    """``call(url)`` may return a result in place of that of the service."""
    courier = host.watcher.notify_api._courier
    send = courier.send
    courier.send = lambda url, message: message and call(url) or send(url, message)


def test_a_message_that_has_waited_for_hours_comes_once_and_ends_with_the_present_state():
    fleet = notifying()
    queue(fleet, "alpha", age_s=7200)
    fleet.run(60)
    assert titles(fleet) == ["alpha (delayed)"]
    assert "PROBLEM: alpha" in told(fleet)[0].body
    assert "All is well" in told(fleet)[0].body.splitlines()[-1]


def test_failures_keep_the_order():
    fleet, failures = notifying(), [SendResult(Fate.UNREACHABLE, "away"), *[SendResult(Fate.REFUSED, "no")] * 2]
    before_each_try(fleet["h1"], lambda _url: failures and failures.pop())
    queue(fleet, "alpha", "beta", "gamma")
    fleet.run(120)
    assert arrived(fleet) == ["alpha", "beta", "gamma"]


def test_refused_messages_block_no_other_and_are_not_lost():
    fleet = notifying()
    fleet.services.refused = {"alpha", "gamma"}
    queue(fleet, "alpha", "beta", "gamma")
    fleet.run(90)
    assert arrived(fleet) == ["beta"]
    fleet.services.refused.clear()
    fleet.run(330)
    assert sorted(arrived(fleet)) == ["alpha", "beta", "gamma"]
    assert "All is well" in told(fleet)[-1].body.splitlines()[-1]


def test_an_unconfirmed_message_is_neither_repeated_at_once_nor_given_up():
    fleet = notifying()
    fleet.services.silent.add(CHAT)
    queue(fleet, "alpha")
    fleet.run(280)
    assert arrived(fleet) == ["alpha"]
    fleet.services.silent.clear()
    fleet.run(60)
    assert (arrived(fleet), fleet["h1"].call("notify.info")["waiting"]) == (["alpha"] * 2, [])


def test_a_delivery_is_noted_before_the_next_begins():
    fleet, noted = notifying(urls=(CHAT, MAIL)), []
    before_each_try(fleet["h1"], lambda _url: noted.append(len(fleet["h1"].host_files.read_record("notifications")["messages"]["alpha"]["reached"])))
    queue(fleet, "alpha")
    fleet.run(20)
    assert noted == [0, 1]


def test_the_next_sender_knows_what_the_former_could_not_write_to_the_ring():
    fleet = notifying()
    queue(fleet, "alpha")
    cut_off(fleet["h1"], alone=False)
    fleet.run(120)
    assert (fleet["h2"].watcher.election.sender, arrived(fleet).count("alpha")) == ("h2", 1)


def test_the_next_sender_waits_for_a_message_that_is_on_its_way():
    fleet = notifying()

    def hand_over(_url):
        fleet["h1"].watcher.election._is_failing = lambda: True
        fleet.run(90)

    before_each_try(fleet["h1"], hand_over)
    queue(fleet, "alpha", "beta")
    # The simulator has no threads, so the slow pass runs here.
    watcher = fleet["h1"].watcher
    watcher.loop._tasks = [each for each in watcher.loop._tasks if each.name != "notifications"]
    watcher.notifier.run()
    fleet.run(60)
    assert [host for url, host, _message in fleet.services.got if url == CHAT] == ["h1", "h2"]
    assert arrived(fleet) == ["alpha", "beta"]
