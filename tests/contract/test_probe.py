# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A probe meets what Docker refuses at the start, and never runs."""

from __future__ import annotations

import socket

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.failover.rehearsal.collectors import collector_of
from ansible_collections.ringfleet.core.plugins.module_utils.failover.rehearsal.creation import stand_in
from ansible_collections.ringfleet.core.plugins.module_utils.failover.rehearsal.probe import NO_PROGRAM, is_refusal, probe_of
from ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.host import Endpoint, Host
from simulator.fake_host import FakeHost


def create(bench, **options) -> str:
    original = bench.request(HostConfig=options)
    request = probe_of(stand_in(original, bench.image), bench.name)
    # With its label, a watcher of the lab could remove it.
    return bench.engine.create({"name": bench.name, "config": dict(request["config"], Labels={})}, "", {"Name": "no"})


def error_of(bench, **options) -> str:
    ident = create(bench, **options)
    with pytest.raises(EngineError) as caught:
        bench.engine.try_start(ident)
    state = bench.engine.inspect(ident)["State"]
    bench.engine.remove(ident)
    assert (state["Status"], is_refusal(state["Error"])) == ("created", is_refusal(str(caught.value)))
    return str(caught.value)


def test_with_options_that_work_only_the_program_is_missing(bench):
    error = error_of(bench, Init=True, CapAdd=["NET_ADMIN"], Sysctls={"net.core.somaxconn": "512", "net.ipv4.conf.eth0.rp_filter": "0"})
    assert NO_PROGRAM in error and not is_refusal(error)


def test_an_unknown_sysctl_is_refused(bench):
    error = error_of(bench, Sysctls={"net.core.unknown": "1"})
    assert "net/core/unknown" in error.replace(".", "/") and is_refusal(error)


@pytest.fixture
def collector():
    """(a socket that does not listen yet, the LogConfig for it)."""
    with socket.socket() as server:
        server.bind(("127.0.0.1", 0))
        yield server, {"Type": "syslog", "Config": {"syslog-address": "tcp://%s:%d" % server.getsockname()}}


@pytest.mark.parametrize("is_fake", [True, False])
def test_a_collector_must_listen(collector, is_fake):
    server, log = collector
    host = FakeHost("") if is_fake else Host()
    assert "refused" in host.connection_error(collector_of(log), 5)
    server.listen()
    if is_fake:
        host.collectors.add(log["Config"]["syslog-address"])
    assert host.connection_error(collector_of(log), 5) == ""


def test_a_collector_must_answer_a_handshake(collector):
    collector[0].listen()
    assert "timed out" in Host.connection_error(Endpoint("tls", *collector[0].getsockname()), 0.1)


@pytest.mark.parametrize(("error", "refuses"), [
    ("", True), ("context canceled", True), ("executable file not found in $PATH: No such file or directory", False),
    ('exec: "runsc": executable file not found in $PATH', True)])
def test_only_its_own_missing_program_passes(error, refuses):
    assert is_refusal(error) == refuses


@pytest.mark.parametrize(("driver", "options", "endpoint"), [
    ("syslog", {"address": "tcp+tls://logs.example"}, Endpoint("tls", "logs.example", 514)),
    ("syslog", {"address": "unixgram:///run/logs"}, Endpoint("unixgram", "/run/logs")),
    ("syslog", {"address": "tcp://logs.example:x"}, None), ("gelf", {"address": "udp://logs.example:1"}, None),
    ("fluentd", {}, Endpoint("tcp", "127.0.0.1", 24224)), ("fluentd", {"async": "True"}, None), ("awslogs", {}, None),
    ("splunk", {"url": "https://localhost"}, Endpoint("tls", "localhost", 443)), ("splunk", {"url": "https://logs.example"}, None),
    ("splunk", {"url": "https://localhost", "verify-connection": "false"}, None)])
def test_no_probe_gets_a_log_driver_that_connects(driver, options, endpoint):
    log = {"Type": driver, "Config": {f"{driver}-{key}": value for key, value in options.items()}}
    assert (collector_of(log), probe_of({"config": {"HostConfig": {"LogConfig": log}}}, "probe")) == (endpoint, None)
