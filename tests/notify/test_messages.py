# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fleet tells a mail server and an HTTP server what happens to it."""

from __future__ import annotations

import json
import time

import pytest
from integration.fleet import Fleet
from lab import hosts, inventory
from lab.receivers import Http, Mail, own_authority

TOKEN = "planted-token"


class Inbox:
    """The messages since the last call of ``clear``."""

    def __init__(self, fleet, http, mail, monitor):
        self.fleet, self.http, self.mail, self.monitor = fleet, http, mail, monitor

    def clear(self):
        self.http.got.clear()
        self.mail.got.clear()

    def posts(self):
        return [json.loads(body) for _path, body in self.http.got]

    def mails(self):
        return [f"{each['Subject']}\n{each.get_body(('plain',)).get_content()}".replace("\xa0", " ") for each in self.mail.got]

    def mail_with(self, text, limit_s=400):
        return self.fleet.until(lambda: next((each for each in self.mails() if text in each), None), f"a mail with {text!r}", limit_s)

    def post_with(self, text):
        return self.fleet.until(lambda: [each for each in self.posts() if text in each["message"]], f"a post with {text!r}")


@pytest.fixture(scope="module")
def inbox(tmp_path_factory):
    names = hosts.up(3)
    inventory.write(names)
    fleet, gateway = Fleet(names), hosts.address(1).rpartition(".")[0] + ".1"
    authority, tls = own_authority(tmp_path_factory.mktemp("authority"), gateway)
    fleet.each(lambda host: host.sh("sh", "-c", 'echo "$0" > /usr/local/share/ca-certificates/own.crt && update-ca-certificates', authority.read_text()))
    with Http(gateway, tls) as http, Mail(gateway, tls) as mail, Http(gateway, tls) as monitor:
        variables = {"ringfleet_notify": [f"jsons://{http.place}/{TOKEN}", mail.url], "ringfleet_ping_url": f"https://{monitor.place}/{TOKEN}"}
        code, output = fleet.playbook("join", "--diff", "-e", json.dumps(variables))
        assert (code, TOKEN in output) == (0, False), output
        made = Inbox(fleet, http, mail, monitor)
        yield made
        print(*made.mails(), sep="\n\n")
    for host in fleet.hosts:
        host.relay.close()
    # The next part of this share needs bare hosts.
    hosts.down()


def test_every_host_reaches_every_url_and_keeps_them_secret(inbox):
    fleet = inbox.fleet
    output = fleet[2].sh("ringfleet", "notify", "--test")
    assert output.count(": sent\n") == 9, output
    titles = [f"ringfleet: test from {each.name}" for each in fleet.hosts]
    assert [each["title"] for each in inbox.posts() if "test" in each["title"]] == titles
    assert [each["Subject"] for each in inbox.mail.got if "test" in each["Subject"]] == titles
    pings = len(inbox.monitor.got)
    fleet.until(lambda: len(inbox.monitor.got) > pings, "a call of the monitor")
    code, output = fleet.playbook("join", "--limit", fleet[3].name, "-e", json.dumps({"ringfleet_notify": [f"nosuch://{TOKEN}"]}))
    assert (code != 0, "URL 1 of ringfleet_notify (nosuch)" in output, TOKEN in output) == (True, True, False), output
    for host in fleet.hosts:
        assert TOKEN not in host.sh("sh", "-c", "ps axww; journalctl --all; ringfleet notify; cat /var/lib/ringfleet/*.json; true")


def test_a_killed_sender_is_reported_once_and_the_messages_wait_for_a_receiver_that_is_down(inbox):
    fleet = inbox.fleet
    lost = next(each for each in fleet.hosts if each.name == fleet[1].call("notify.info")["sender"])
    for name in ("one", "two", "three"):
        lost.run(name)
    fleet.wait_for_adoption("one", "two", "three")
    inbox.clear()
    inbox.http.status, back_at = 503, time.monotonic() + 300
    with fleet.without(lost):
        mail = inbox.mail_with(f"host {lost.name}: down")
        assert mail.startswith(f"ringfleet: {lost.name} is down"), mail
        for name in ("one", "two", "three"):
            inbox.mail_with(f"FAILOVER: {name} went")
        whole = "\n".join(inbox.mails())
        assert (whole.count(f"PROBLEM: host {lost.name}: down"), whole.count("FAILOVER: "), inbox.posts()) == (1, 3, []), whole
    inbox.mail_with(f"OVER: host {lost.name}: down")
    time.sleep(max(0, back_at - time.monotonic()))
    inbox.http.status = 200
    inbox.post_with(f"OVER: host {lost.name}: down")
    fleet.until(lambda: len(inbox.posts()) >= len(inbox.mails()), "all messages")
    assert [each["title"].removesuffix(" (delayed)") for each in inbox.posts()] == [each["Subject"].removesuffix(" (delayed)") for each in inbox.mail.got]
    present = inbox.post_with(f"PROBLEM: host {lost.name}: down")[0]["message"].splitlines()[-1]
    assert (present.startswith("NOW"), f"{lost.name} is down" in present) == (True, False), present


def test_a_failing_copy_and_then_a_lost_quorum_are_told_once(inbox):
    fleet = inbox.fleet
    inbox.clear()
    fleet[3].sh("systemctl", "stop", "ssh")
    fleet[1].run("db", "-v", "db:/data", "--label", "ringfleet.standby=1m")
    inbox.mail_with(f"the data of db could not be copied to {fleet[3].name}")
    # Without the ring, any host may become the sender. It knows only the messages that it has read before.
    fleet.until(lambda: all("the data of db" in host.sh("cat", "/var/lib/ringfleet/notifications.json") for host in fleet.hosts), "the journal on all hosts")
    fleet[3].sh("systemctl", "start", "ssh")
    for host in fleet.hosts[1:]:
        host.sh("systemctl", "stop", "ringfleet-node")
    try:
        assert "The ring" in inbox.mail_with("PROBLEM: the state of the fleet is unknown")
    finally:
        fleet.each(lambda host: host.sh("systemctl", "start", "ringfleet-node"))
    for text in ("OVER: the state of the fleet is unknown", "OVER: host %s: the data of db could not be copied" % fleet[1].name):
        inbox.mail_with(text)
        inbox.post_with(text)
    whole = "\n".join(inbox.mails())
    assert [whole.count(each) for each in ("PROBLEM: the state of", f"PROBLEM: host {fleet[1].name}: the data of db could not be copied")] == [1, 1], whole
