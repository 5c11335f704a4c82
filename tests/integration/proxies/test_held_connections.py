# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No request fails during "ringfleet compose up -d" and "restart", at a published port and behind real proxies."""

from __future__ import annotations

from contextlib import ExitStack
from functools import partial

from lab import hosts

from integration.client import Requests, get
from integration.examples import examples_on

PORT = 18474
# It starts more slowly than Caddy waits by default, and dies without finishing its requests.
SERVICE = {"command": ["sh", "-c", "sleep 4; exec nginx -e stderr"], "stop_signal": "SIGKILL", "ports": [f"{PORT}:80"],
           "healthcheck": {"retries": 60}, "environment": {"VERSION": "${VERSION:-1}"}, "deploy": {"update_config": {"order": "${ORDER:-stop-first}"}}}


def test_requests_wait_or_reach_a_twin(fleet, name, tmp_path):
    # This host has the newest Docker, which refuses direct access to containers.
    home = fleet[2]
    with examples_on(fleet, name, tmp_path) as examples, ExitStack() as stack:
        wiki = examples.start(home, "wiki", "nginx", **SERVICE)
        for host, program in zip(fleet.hosts, ("caddy", "traefik", "nginx"), strict=False):
            examples.start(host, f"each/{program}", program)
        fleet.wait_for_adoption(wiki)
        requests = [partial(get, hosts.address(each), 443, tls=examples.tls) for each in (1, 2, 3)]
        requests += [partial(get, hosts.address(each), PORT) for each in (1, 2)]
        for each in requests:
            fleet.until(each, "the first answer")
        clients = [stack.enter_context(Requests(each, 0.2)) for each in requests]

        def have_met(containers):
            return all(len({page.split()[0] for page in set(each.answers)}) == containers for each in clients)

        # The last deployment adds the twin and the new container.
        for variables, command, containers in (("VERSION=2", "up -d", 2), ("VERSION=2", "restart", 2), ("VERSION=3 ORDER=start-first", "up -d", 4)):
            home.sh("sh", "-c", f"cd /srv/{wiki} && printf '%s\\n' {variables} > .env && ringfleet compose {command}")
            assert [each.failed for each in clients] == [[]] * len(clients), f"{variables} {command}"
            fleet.until(partial(have_met, containers), "answers of the new containers")
        fleet.until(lambda: "ringfleet_switch" not in home.sh("nft", "list", "tables"), "the removal of the rules")
        assert all(each() for each in requests)
    assert [each.failed for each in clients] == [[]] * len(clients)
