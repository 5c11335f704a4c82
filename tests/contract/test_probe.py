# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A probe meets what Docker refuses at the start, and never runs."""

from __future__ import annotations

import socket

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import ContainerLocked, EngineError, EngineUnavailable
from ansible_collections.ringfleet.core.plugins.module_utils.failover.rehearsal.creation import stand_in
from ansible_collections.ringfleet.core.plugins.module_utils.failover.rehearsal.probe import NO_PROGRAM, is_refusal, probe_of


def create(bench, **options) -> str:
    original = bench.request(HostConfig=options)
    request = probe_of(stand_in(original, bench.image), [original])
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


@pytest.mark.parametrize("bench", ["fake", pytest.param("docker", marks=pytest.mark.lab)], indirect=True)
def test_a_log_driver_needs_its_collector(bench, collector):
    server, log = collector
    error = error_of(bench, LogConfig=log)
    assert "failed to initialize logging driver" in error and is_refusal(error)
    server.listen()
    if bench.time:
        bench.engine.collectors.add(log["Config"]["syslog-address"])
    assert NO_PROGRAM in error_of(bench, LogConfig=log)


@pytest.mark.lab
@pytest.mark.parametrize("bench", ["docker"], indirect=True)
def test_a_silent_collector_locks_the_probe_which_has_the_result_later(bench, collector):
    server, log = collector
    server.listen()
    log["Config"]["syslog-address"] = log["Config"]["syslog-address"].replace("tcp", "tcp+tls")
    ident = create(bench, LogConfig=log)
    with pytest.raises(EngineUnavailable):
        bench.engine.try_start(ident)
    with pytest.raises(ContainerLocked):
        bench.engine.inspect(ident)
    server.close()
    assert "failed to initialize logging driver" in bench.engine.inspect(bench.name)["State"]["Error"]
