# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Standby copies cost the visitors behind Traefik nothing, and a dead watcher leaves nothing frozen."""

from __future__ import annotations

import time
from functools import partial

import pytest
from lab import hosts

from integration.client import Requests, get
from integration.examples import examples_on
from integration.fleet import IMAGE

FREEZE = """
import sys
from ringfleet.guard.freezer import Freezer
from ringfleet.cluster.load.cgroup import Cgroups
freezer, ident = Freezer("/var/lib/ringfleet/guard/orders.json", open("/proc/sys/kernel/random/boot_id").read().strip(), "ringfleet"), sys.argv[1]
freezer.freeze({ident: freezer.control_of(ident, Cgroups().of_process(int(sys.argv[2])))}, 3)
print(freezer.has_held())
"""


def test_no_request_fails_while_copies_are_made_and_short_jobs_start(fleet, name, tmp_path):
    """Each job makes Traefik read all containers again. It drops those that Docker calls unhealthy, as it does after "docker pause"."""
    host = fleet[2]
    with examples_on(fleet, name, tmp_path) as examples:
        examples.start(host, "each/traefik", "traefik")
        wiki = examples.start(
            host, "wiki", "nginx", volumes=["./rows:/rows"], labels={"ringfleet.standby": "1m"},
            healthcheck={"interval": "30s"}, command=["sh", "-c", "while sleep 1; do date > /rows/date; done & exec nginx -e stderr"])
        request = partial(get, hosts.address(2), 443, tls=examples.tls)
        fleet.until(request, "the first answer")
        began = time.monotonic()

        def copied():
            host.docker("run", "--rm", IMAGE, "sleep", "0")
            copies = [each for each in host.call("standby.info")["copies"] if each["name"] == wiki]
            return len(copies) == 2 and all(8 < each["age_s"] < time.monotonic() - began and each["pause_ms"] for each in copies) and copies

        with Requests(request) as visitor:
            copies = fleet.until(copied, "new copies", 240)
        assert (visitor.failed, len(visitor.answers), copies[0]["pause_ms"]) == ([], 1, copies[1]["pause_ms"])


@pytest.mark.parametrize("number", [1, 3], ids=["cgroup v1", "cgroup v2"])
def test_the_guard_thaws_what_a_dead_watcher_has_frozen(fleet, name, number):
    host = fleet[number]
    ident = host.docker("run", "-d", "--name", name, "--label", "rflab=it", IMAGE)
    assert host.sh("/opt/ringfleet/venv/bin/python", "-c", FREEZE, ident, str(host.inspect(name)["State"]["Pid"])) == "True\n"
    assert fleet.until(lambda: host.run_in(name, "echo thawed") == "thawed\n", "the guard")
