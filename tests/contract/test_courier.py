# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real Apprise with servers on this machine, and the fake of the simulator."""

from __future__ import annotations

import html
import json
import os
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ConfigError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.commands import execute
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify.journal import Message
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify.receivers import Courier, receivers_of
from gates.part import ROOT
from lab.receivers import Http, Mail
from simulator.fake_courier import FakeCourier, Services

HOSTILE = "<script>alert(1)</script> **bold** [link](http://example.com) Grüße $(id) {{ 7*7 }} %s"
TOKEN = "planted-token"


def real(commands=None):
    def run(argv, text, environment, timeout_s):
        ([] if commands is None else commands).append((argv, environment))
        return execute(argv, text, dict(environment, PYTHONPATH=os.fspath(ROOT / ".cache"), PYTHONDONTWRITEBYTECODE="1"), timeout_s)

    return Courier(run, has_scope=False)


@pytest.mark.parametrize("kind", ["real", "fake"])
def test_only_what_a_service_accepts_counts_as_sent(kind):
    services, commands = Services(), []
    courier = real(commands) if kind == "real" else FakeCourier(SimpleNamespace(name="h1", alone=False), services)
    with Http() as server:
        url, ping = f"json://{server.place}/{TOKEN}", f"http://{server.place}/{TOKEN}"
        assert [courier.send(url, Message(0, "title", "body", "failure")), courier.ping(ping)] == ["", ""]
        server.status, services.away = 503, {url, ping}
        failures = [courier.send(url, Message(0, "title", "body", "failure")), courier.ping(ping)]
    assert (["503" in each for each in failures], len(server.got + services.got)) == ([True, True], 2)
    assert TOKEN not in f"{failures} {commands}"


def test_a_failure_to_connect_shows_no_part_of_the_url():
    with Http() as server:
        url = f"ntfy://admin:{TOKEN}@{server.place}/{TOKEN}-topic"
    for failure in (real().send(url, Message(0, "title", "body", "info")), real().ping(url.replace("ntfy", "http"))):
        assert ("onnection" in failure, TOKEN in failure, server.place in failure) == (True, False, False), failure


def test_text_stays_text_in_a_mail():
    with Mail() as server:
        assert real().send(f"{server.url}&format=html", Message(0, "fleet: h1 is down", f"first\n{HOSTILE}", "failure")) == ""
    (mail,) = server.got
    page = mail.get_body(("html",)).get_content()
    assert (mail["Subject"], "<script>" in page) == ("fleet: h1 is down", False)
    assert HOSTILE in html.unescape(page).replace("\xa0", " ")


@pytest.mark.parametrize(("form", "has"), [("text", HOSTILE), ("markdown", r"\<script\>alert\(1\)"),
                                           ("markdown", r"\*\*bold\*\* \[link\]"), ("html", "&lt;script&gt;")])
def test_text_stays_text_in_each_format_and_mentions_nobody(form, has):
    with Http() as server:
        assert real().send(f"json://{server.place}/?format={form}", Message(0, "title", f"{HOSTILE} @everyone <!channel> <@1> shop@h2", "info")) == ""
    body = json.loads(server.got[0][1])["message"]
    assert (has in body, [each for each in ("@everyone", "<!channel", "@1", "shop@h2") if each in body]) == (True, ["shop@h2"]), body


def test_text_stays_text_in_a_chat_that_always_renders_markdown():
    with Http() as server:
        assert real().send(f"mmost://{server.place}/{TOKEN}", Message(0, "title", HOSTILE, "info")) == ""
    assert r"\*\*bold\*\* \[link\]" in json.loads(server.got[0][1])["text"]


def test_a_message_is_cut_to_what_the_service_takes():
    with Http() as server:
        assert real().send(f"ntfy://{server.place}/fleet", Message(0, "title", "line\n" * 2000, "info")) == ""
    assert 0 < len(server.got[0][1]) < 8000
    assert server.got[0][1].endswith(" more lines: see ringfleet status")


@pytest.mark.parametrize("url", [f"nosuch://{TOKEN}", f"tgram://{TOKEN}/", f"mailto://{TOKEN}:x@", f"ntfy://example.com/{TOKEN}/second",
                                 f"ntfy://example.com/{TOKEN}.topic"])
def test_a_url_that_apprise_does_not_understand_is_refused(url):
    with pytest.raises(ConfigError, match="URL 2 of ringfleet_notify") as raised:
        real().check(receivers_of([" ntfys://ntfy.example.com/fleet\n", url], ""))
    assert TOKEN not in str(raised.value)


@pytest.mark.parametrize(("urls", "ping"), [([TOKEN], ""), ([f"ntfy://a/{TOKEN}, ntfy://a/b"], ""),
                                            ([f"ntfy://example.com/{each}" for each in range(11)], ""), ([], f"file:///{TOKEN}")])
def test_other_texts_are_refused_without_their_value(urls, ping):
    with pytest.raises(ConfigError, match="ringfleet_") as raised:
        receivers_of(urls, ping)
    assert TOKEN not in str(raised.value)
