# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Real Apprise with servers on this machine, and the fake of the simulator."""

from __future__ import annotations

import html
import json
import os
import socket
import threading
from base64 import b64encode
from http.server import BaseHTTPRequestHandler, HTTPServer
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ConfigError
from ansible_collections.ringfleet.core.plugins.module_utils.lib.commands import run_program
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify.journal import Message
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify.receivers import Courier, receivers_of
from ansible_collections.ringfleet.core.plugins.module_utils.watcher.notify.result import Fate, SendResult
from gates.part import ROOT
from lab.receivers import Http, Mail, own_authority
from simulator.fake_courier import FakeCourier, Services

HOSTILE = "<script>alert(1)</script> **bold** [link](http://example.com) Grüße $(id) {{ 7*7 }} %s"
TOKEN = "planted-token"
SENT, SHORT = SendResult(), Message(0, "title", "body", "info")


@pytest.fixture(scope="module")
def authority(tmp_path_factory):
    return own_authority(tmp_path_factory.mktemp("authority"))


@pytest.fixture
def closed_port():
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))
        yield held.getsockname()[1]


def real(commands=None, file=os.devnull, **variables):
    def run(argv, text, environment, timeout_s):
        ([] if commands is None else commands).append((argv, environment))
        return run_program(argv, text, dict(environment, PYTHONPATH=os.fspath(ROOT / ".cache"), PYTHONDONTWRITEBYTECODE="1"), timeout_s)

    return Courier(run, has_scope=False, environment_file=file, environment=variables)


@pytest.mark.parametrize("kind", ["real", "fake"])
def test_only_what_a_service_accepts_counts_as_sent(kind):
    services, commands = Services(), []
    courier = real(commands) if kind == "real" else FakeCourier(SimpleNamespace(name="h1", alone=False), services)
    with Http() as server:
        url, ping = f"json://{server.place}/{TOKEN}", f"http://{server.place}/{TOKEN}"
        assert [courier.send(url, Message(0, "title", "body", "failure")), courier.ping(ping)] == [SENT, SENT]
        server.status, services.away = 503, {url, ping}
        failures = [courier.send(url, Message(0, "title", "body", "failure")), courier.ping(ping)]
    assert (["503" in each.reason and each.fate == Fate.UNREACHABLE for each in failures], len(server.got + services.got)) == ([True, True], 2)
    assert TOKEN not in f"{failures} {commands}"


def test_a_failure_to_connect_shows_no_part_of_the_url():
    with Http() as server:
        url = f"ntfy://admin:{TOKEN}@{server.place}/{TOKEN}-topic"
    for _fate, failure in (real().send(url, Message(0, "title", "body", "info")), real().ping(url.replace("ntfy", "http"))):
        assert ("onnection" in failure, TOKEN in failure, server.place in failure) == (True, False, False), failure


def test_text_stays_text_in_a_mail():
    with Mail() as server:
        assert real().send(f"{server.url}&format=html", Message(0, "fleet: h1 is down", f"first\n{HOSTILE}", "failure")) == SENT
    (mail,) = server.got
    page = mail.get_body(("html",)).get_content()
    assert (mail["Subject"], "<script>" in page) == ("fleet: h1 is down", False)
    assert HOSTILE in html.unescape(page).replace("\xa0", " ")


@pytest.mark.parametrize(("form", "has"), [("text", HOSTILE), ("markdown", r"\<script\>alert\(1\)"),
                                           ("markdown", r"\*\*bold\*\* \[link\]"), ("html", "&lt;script&gt;")])
def test_text_stays_text_in_each_format_and_mentions_nobody(form, has):
    with Http() as server:
        assert real().send(f"json://{server.place}/?format={form}", Message(0, "title", f"{HOSTILE} @everyone <!channel> <@1> shop@h2", "info")) == SENT
    body = json.loads(server.got[0][1])["message"]
    assert (has in body, [each for each in ("@everyone", "<!channel", "@1", "shop@h2") if each in body]) == (True, ["shop@h2"]), body


def test_text_stays_text_in_a_chat_that_always_renders_markdown():
    with Http() as server:
        assert real().send(f"mmost://{server.place}/{TOKEN}", Message(0, "title", HOSTILE, "info")) == SENT
    assert r"\*\*bold\*\* \[link\]" in json.loads(server.got[0][1])["text"]


@pytest.mark.parametrize("line", ["shop went from h1 to h2", "Grüße 日本語 😀", '"a" \\ *b* @c'], ids=["ascii", "wide", "escaped"])
def test_a_message_is_cut_to_the_bytes_that_ntfy_takes(line):
    with Http() as server:
        assert real().send(f"ntfy://{server.place}/fleet", Message(0, "title", f"{line}\n" * 400 + "last", "info")) == SENT
    ((_path, request),) = server.got
    *kept, note, last = json.loads(request)["message"].replace("\u200b", "").split("\n")
    assert 3900 < len(request.encode()) < 4096
    assert (set(kept), note, last) == ({line}, f"... and {400 - len(kept)} more lines.", "last")


def test_a_message_that_is_cut_again_counts_all_missing_lines():
    with Http() as server:
        assert real().send(f"mmost://{server.place}/{TOKEN}", Message(0, "title", "*a*\n" * 2000 + "... and 50 more lines.\nlast", "info", omitted=50)) == SENT
    text = json.loads(server.got[0][1])["text"]
    plain = text.replace("\\", "")
    assert len(text) <= 4000
    assert [each.strip() for each in plain.splitlines()[-2:]] == [f"... and {2050 - plain.count('*a*')} more lines.", "last"]


@pytest.mark.parametrize("kind", ["real", "fake"])
def test_a_missing_answer_differs_from_a_refusal(kind):
    services = Services()
    courier = real() if kind == "real" else FakeCourier(SimpleNamespace(name="h1", alone=False), services)
    with Http() as silent, Http() as refusing:
        url = f"json://{silent.place}/?rto=1&retry=2"
        silent.delay_s, services.silent = 600, {url}
        assert (courier.send(url, SHORT).fate, len(silent.got + services.got)) == (Fate.UNCONFIRMED, 1)
        refusing.status, services.refused = 400, {"body"}
        assert courier.send(f"json://{refusing.place}", SHORT).fate == Fate.REFUSED


def test_a_slow_answer_counts():
    with Http() as server:
        server.delay_s = 4.5
        assert real().send(f"ntfy://{server.place}/fleet", SHORT) == SENT


def test_a_service_that_hangs_before_it_has_the_message_is_unreachable():
    with socket.create_server(("127.0.0.1", 0)) as server:
        assert real().send(f"jsons://127.0.0.1:{server.getsockname()[1]}/?cto=0.2&rto=0.2", SHORT).fate == Fate.UNREACHABLE


def test_a_mail_that_some_recipients_got_is_partly_sent():
    with Mail() as server:
        assert (real().send(f"{server.url}&cc=gone@example.com", SHORT).fate, len(server.got)) == (Fate.PARTLY_SENT, 1)


def test_an_own_authority_counts_once_the_host_trusts_it(authority):
    file, tls = authority
    with Http(tls=tls) as server, Mail(tls=tls) as mail:
        def results(courier):
            return [courier.send(f"ntfys://{server.place}/local", SHORT), courier.send(mail.url, SHORT), courier.ping(f"https://{server.place}")]

        for each in results(real()):
            assert "its certificate is not trusted" in each.reason and "/usr/local/share/ca-certificates" in each.reason
        trusting = real(SSL_CERT_FILE=str(file), CURL_CA_BUNDLE=__file__)
        assert results(trusting) == [SENT] * 3
        assert "a name in the URL that the certificate has" in trusting.ping(f"https://localhost:{server.port}").reason


def test_the_proxy_of_the_host_carries_messages_pings_and_mail(authority, closed_port, tmp_path):
    (file, tls), commands, place = authority, [], f"127.0.0.1:{closed_port}"
    with Http(tls=tls) as server, Mail(tls=tls) as mail, Http() as proxy:
        (tmp_path / "environment").write_text(f'export HTTPS_PROXY="http://localhost:{TOKEN}%40@{proxy.place}"\n#no_proxy=*\nSSL_CERT_FILE={file} # ours\n')
        courier, proxy.tunnel_port = real(commands, tmp_path / "environment"), server.port
        assert [courier.send(f"ntfys://{place}/fleet", SHORT), courier.ping(f"https://{place}")] == [SENT] * 2
        proxy.tunnel_port = mail.port
        assert courier.send(mail.url.replace(str(mail.port), str(closed_port)), SHORT) == SENT
        proxy.status = 407
        reason = courier.send(f"ntfys://{place}/fleet", SHORT).reason
    assert proxy.got == [(place, "Basic " + b64encode(f"localhost:{TOKEN}@".encode()).decode())] * 3
    assert ("through the proxy" in reason, "407" in reason, TOKEN in f"{reason} {commands}") == (True, True, False), reason


@pytest.mark.parametrize(("status", "no_proxy"), [(200, "example.com, 127.0.0.0/8"), (403, ""), (200, "")])
def test_a_service_in_the_own_network_needs_no_proxy(status, no_proxy):
    with Http() as server, Http() as proxy:
        proxy.status = status
        assert real(http_proxy=proxy.place, NO_PROXY=no_proxy).send(f"json://{server.place}", SHORT) == SENT
    assert (len(server.got), proxy.got) == (1, [])


def test_a_full_disk_does_not_turn_a_delivery_into_a_failure():
    courier = real()
    courier._scope = ["sh", "-c", 'exec "$@" 2>/dev/full', "sh"]
    with Http() as server:
        assert courier.send(f"json://{server.place}", SHORT) == SENT


def test_a_program_that_cannot_start_has_sent_nothing(closed_port):
    courier = real()
    courier._scope = ["/nonexistent"]
    assert courier.send(f"json://127.0.0.1:{closed_port}", SHORT).fate == Fate.UNREACHABLE


def test_the_password_of_a_malformed_proxy_stays_secret(closed_port):
    reason = real(https_proxy=f"http://localhost:{TOKEN}/x@127.0.0.1:{closed_port}").ping(f"https://127.0.0.1:{closed_port}").reason
    assert ("proxy" in reason, TOKEN in reason) == (True, False), reason


@pytest.mark.parametrize(("scheme", "advice"), [("mqtt", "paho-mqtt"), ("xmpp", "slixmpp"), ("https", "jsons://")])
def test_the_advice_fits_the_kind_of_url(scheme, advice):
    with pytest.raises(ConfigError, match=advice):
        real().check(receivers_of(f"{scheme}://localhost:{TOKEN}@example.com/fleet", ""))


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


def test_a_redirect_does_not_give_the_service_the_login_of_the_proxy(closed_port):
    logins = []

    class Redirecting(BaseHTTPRequestHandler):
        def do_GET(self):
            logins.append(self.headers.get("Proxy-Authorization"))
            self.send_response(200 if self.path.endswith("/") else 301)
            self.send_header("Location", f"{self.path}/")
            self.end_headers()

    with HTTPServer(("127.0.0.1", 0), Redirecting) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        result = real(http_proxy=f"http://localhost:{TOKEN}@127.0.0.1:{closed_port}").ping(f"http://127.0.0.1:{server.server_port}/ping")
        server.shutdown()
    assert (result, logins) == (SENT, [None, None])
