# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Three web servers under load. Clients use the published port, or a proxy that looks the servers up by name."""

from __future__ import annotations

import json
from collections import Counter
from contextlib import ExitStack
from functools import partial

import pytest
from lab import hosts, proxies

from integration.client import Requests, get
from integration.deployments import Deployments
from integration.fleet import IMAGE

PORT, PROXY_PORT = 8391, 8392
PROXY = "resolver 127.0.0.11 valid=1s ipv6=off; server { set $name web; location / { proxy_pass http://$name; } }"


class Shop:
    """A project in the same folder of all hosts. Its server answers with its version and the id of its container."""

    def __init__(self, fleet, name):
        self.fleet, self.name, self.deployments = fleet, name, Deployments(fleet)
        self.image = proxies.ensure("nginx")

    def compose(self, host, words):
        """The output of ``ringfleet compose``, with its exit status in the last line."""
        return host.sh("sh", "-c", f"cd /srv/{self.name} && ringfleet compose {words} 2>&1; echo exit $?").strip()

    def deploy(self, host, version, image=""):
        self.deployments.write(host, self.name, {"site.conf": f'server {{ return 200 "{version} $hostname"; }}', "compose.yaml": {
            "services": {"web": {
                "image": image or self.image, "restart": "unless-stopped", "ports": [f"{PORT}:80"], "environment": {"VERSION": version},
                "volumes": ["./site.conf:/etc/nginx/conf.d/default.conf:ro"], "labels": {"ringfleet.managed": "true"},
                "healthcheck": {"test": ["CMD", "cat", "/run/nginx.pid"], "interval": "1s"}}},
            "networks": {"default": {"name": self.name, "external": True}}}})
        return self.compose(host, "up -d")

    def start_proxy(self, host):
        self.deployments.up(host, f"{self.name}-proxy", {"site.conf": PROXY, "compose.yaml": {
            "services": {"proxy": {"image": self.image, "ports": [f"{PROXY_PORT}:80"], "volumes": ["./site.conf:/etc/nginx/conf.d/default.conf:ro"]}},
            "networks": {"default": {"name": self.name, "external": True}}}})

    def wait_for(self, version, count):
        """Wait until ``count`` replicas each answer a fair share of the requests. Returns their pages."""
        def pages(port):
            found = Counter(get(hosts.address(1), port) for _request in range(20 * count))
            assert ([page.split()[0] for page in found], min(found.values()) >= 10) == ([version] * count, True), found
            return set(found)
        return [self.fleet.until(partial(pages, port), "the replicas") for port in (PORT, PROXY_PORT)]


@pytest.fixture
def shop(fleet, name):
    made = Shop(fleet, name)
    hosts.load(fleet[1].name, made.image)
    fleet[1].docker("network", "create", name)
    yield made
    fleet[1].sh("ringfleet", "resume", fleet[2].name)
    fleet[1].sh("timeout", "60", "ringfleet", "scale", name, "0", check=False)
    made.deployments.remove()
    for host in fleet.hosts:
        fleet.until(lambda host=host: host.sh("sh", "-c", f"docker network rm {name} || ! docker network inspect {name}"), "the helpers to leave")


def clients_of(fleet, stack, numbers):
    requests = [partial(get, hosts.address(1), PROXY_PORT), *(partial(get, hosts.address(number), PORT) for number in numbers)]
    for each in requests:
        fleet.until(each, "the first answer")
    return [stack.enter_context(Requests(each)) for each in requests]


def test_no_request_fails_while_replicas_are_added_updated_and_drained(fleet, shop, name):
    assert shop.deploy(fleet[1], "one").endswith("exit 0")
    shop.start_proxy(fleet[1])
    fleet.wait_for_adoption(name)
    with ExitStack() as stack:
        clients = clients_of(fleet, stack, (1, 2, 3))
        checked = fleet[2].module("scale", True, name=name, replicas=3)
        assert (checked["changed"], '+    "replicas": "3"' in checked["output"], len(fleet.copies(f"{name}-web-1"))) == (True, True, 1), checked
        scaled = fleet[2].module("scale", name=name, replicas=3)
        assert (scaled["failed"], scaled["changed"], scaled.get("healthy")) == (False, True, 3), scaled
        shop.wait_for("one", 3)
        for host in fleet.hosts:
            host.sh("systemctl", "restart", "ringfleet-watcher")
        for host in fleet.hosts:
            fleet.until(lambda host=host: host.call("replicas.info", name=name)["healthy"] == 3, "the new watchers")

        output = shop.deploy(fleet[2], "two")
        assert output.endswith("3 of 3 replicas are healthy.\nexit 0"), output
        pages = shop.wait_for("two", 3)
        again = fleet[3].module("compose", project_dir=f"/srv/{name}")
        assert (again["failed"], again["changed"]) == (False, False), again
        assert shop.wait_for("two", 3) == pages
        fleet[3].sh("sh", "-c", f"echo >> /srv/{name}/site.conf")
        assert fleet[3].module("compose", True, project_dir=f"/srv/{name}")["changed"]
        fleet[3].sh("truncate", "--size=-1", f"/srv/{name}/site.conf")

        output = shop.deploy(fleet[2], "two", IMAGE)
        assert (output.endswith("exit 1"), "the update has stopped" in output) == (True, True), output
        assert f"{name}@{fleet[2].name}: unhealthy" in fleet.until(lambda: fleet[2].sh("ringfleet", "why", name), "an answer")
        shop.wait_for("two", 2)
        # From another host, on the broken replica.
        output = shop.deploy(fleet[3], "two")
        assert (output.endswith("exit 0"), f"On {fleet[2].name}:" in output) == (True, True), output

        fleet[1].sh("ringfleet", "drain", fleet[2].name)
        shop.wait_for("two", 2)
        fleet[1].sh("ringfleet", "resume", fleet[2].name)
        shop.wait_for("two", 3)
    assert [each.failed for each in clients] == [[]] * 4
    assert {page.split()[0] for each in clients for page in each.answers} == {"one", "two"}
    assert json.loads(fleet[1].sh("ringfleet", "logs", name, "--json"))["host"].count(",") == 2
    assert shop.compose(fleet[1], "down").endswith("exit 0")
    assert fleet.copies(f"{name}-web-1") == []


def test_a_monitoring_agent_sees_its_own_host(fleet, name):
    fleet[1].run(name, "--label=ringfleet.replicas=all", "--pid=host", "--volume=/:/host:ro", "--volume=/etc/machine-id:/id:ro", "--stop-timeout=0")
    try:
        for host in fleet.hosts:
            seen = fleet.until(partial(host.run_in, name, "cat /id /host/etc/hostname"), "the agent")
            assert seen == host.sh("cat", "/etc/machine-id", "/etc/hostname")
    finally:
        fleet[1].sh("timeout", "60", "ringfleet", "scale", name, "0", check=False)


def test_only_open_requests_fail_if_a_host_is_lost(fleet, shop, name):
    assert shop.deploy(fleet[1], "one").endswith("exit 0")
    shop.start_proxy(fleet[1])
    fleet.wait_for_adoption(name)
    fleet[1].sh("ringfleet", "scale", name, "all")
    shop.wait_for("one", 3)
    with ExitStack() as stack:
        clients = clients_of(fleet, stack, (1, 2))
        with fleet.without(fleet[3]):
            shop.wait_for("one", 2)
        shop.wait_for("one", 3)
    # Each client has one open request at a time.
    assert max(len(each.failed) for each in clients) <= 1, [each.failed for each in clients]
    assert shop.compose(fleet[2], "stop").endswith("exit 0")
    assert [state for _host, state, _id in fleet.copies(f"{name}-web-1")] == ["exited"] * 3
    assert shop.compose(fleet[2], "up -d").endswith("exit 0")
    shop.wait_for("one", 3)
