# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deploys good and bad versions in turn under steady requests, and compares that with "docker compose up -d --wait".

Traefik runs on the application's host. Clients ask it, and the published port at another host. DEPLOY=wordpress chooses one project."""

from __future__ import annotations

import os
from statistics import median
from time import monotonic, sleep

from integration import updates
from integration.client import get
from integration.deployments import Deployments
from integration.fleet import Fleet
from lab import hosts as lab_hosts, proxies, wordpress

from bench import fleet, proxy
from bench.clients import addresses

ROUNDS, PLAIN_ROUNDS = int(os.environ.get("ROUNDS", "4")), 2
PORT, PROXY_PORT = 9210, proxy.PORTS[0]
PLAIN = "docker compose up -d --wait"
PUBLIC = {"networks": ["default", "proxy"], "labels": ["ringfleet.managed=true", f"traefik.docker.network={proxy.NETWORK}", *proxy.labels(PROXY_PORT)]}
DATABASE = {"image": wordpress.NAME, "command": "blog db", "volumes": ["rows:/data"], "restart": "always",
            "labels": ["ringfleet.standby=15m", "ringfleet.auto_rollback=true"],
            "healthcheck": {"test": "mariadb -e 'select 1'", "interval": "2s", "start_period": "120s"}}
WORDPRESS = {**PUBLIC, "image": wordpress.NAME, "command": ["sh", "-c", f"{updates.CRASH_IF_BAD}; exec blog web"], "stop_signal": "SIGWINCH", "init": False,
             "depends_on": {"db": {"condition": "service_healthy"}},
             "healthcheck": {"test": "curl -fso /dev/null localhost/wp-login.php", "interval": "2s", "start_period": "60s"}}
PROJECTS = {
    "wordpress": {"db": DATABASE, "web": updates.server(PORT, 0, updates.ROLLBACK, volumes=["uploads:/var/lib/wordpress/wp-content/uploads"], **WORDPRESS)},
    "wordpress-start-first": {"db": DATABASE, "web": updates.server(PORT, 0, updates.START_FIRST, **WORDPRESS)},
    "slow": {"web": updates.server(PORT, 15, updates.ROLLBACK, **PUBLIC)},
    "slow-start-first": {"web": updates.server(PORT, 15, updates.START_FIRST, container_name=f"{fleet.PREFIX}-slow", **PUBLIC)},
}


def run(hosts):
    """The lines of all projects."""
    lab, image, lines = Fleet(hosts), wordpress.ensure(), []
    lab_hosts.load(hosts[0], proxies.ensure("traefik"))
    # Otherwise the fleet copies the image during the first rounds.
    lab.each(lambda host: lab_hosts.load(host.name, image))
    lab[1].sh("sh", "-c", f"docker network inspect {proxy.NETWORK} || docker network create {proxy.NETWORK}")
    with proxy.traefik(hosts, "docker", proxy.NETWORK, ()):
        for kind in os.environ.get("DEPLOY", "").split() or PROJECTS:
            projects, name = Deployments(lab), f"{fleet.new_name()}-{kind}"
            try:
                lines += [f"{kind}: {line}" for line in _compare(lab, projects, name, PROJECTS[kind])]
            finally:
                projects.remove()
    return lines


def _compare(lab, projects, name, services):
    host, (first, second, *_others) = lab[1], addresses([each.name for each in lab.hosts])
    path = "/wp-login.php" if "db" in services else "/"
    places = (first, PROXY_PORT, path), (second, PORT, path)

    def settle():
        lab.until(lambda: updates.is_idle(host, name) and all(get(*each) for each in places), "answers")
        # Traefik may drop a route two seconds after the last change.
        sleep(3)

    def measure(version, *command):
        with updates.SteadyRequests(*places, every_s=0.5) as requests:
            began = monotonic()
            status, output = updates.deploy(host, name, version, *command)
            seconds = monotonic() - began
            assert status == version.startswith(updates.BAD), output
            settle()
        print(f"  {name} {version}: {seconds:.1f} s, {len(requests.failed)} failed {requests.failed[:2]}, waited {max(requests.waits):.1f} s", flush=True)
        return seconds, requests

    projects.write(host, name, {"compose.yaml": {"services": services, "volumes": {"rows": {}, "uploads": {}},
                                                 "networks": {"proxy": {"name": proxy.NETWORK, "external": True}}}})
    assert (done := updates.deploy(host, name, "first", PLAIN))[0] == 0, done
    if "db" in services:
        host.run_in(f"{name}-web-1", "blog install")
    lab.wait_for_adoption(name)
    fleet.wait_for_rest([each.name for each in lab.hosts])
    settle()
    plain = [measure(f"plain{number}", PLAIN) for number in range(PLAIN_ROUNDS)]
    ours = [measure(f"{updates.BAD if number % 2 else 'good'}{number}") for number in range(ROUNDS)]
    for title, rounds in (("Compose", plain), ("good versions", ours[::2]), ("bad versions", ours[1::2])):
        waits, seconds = [one for _seconds, each in rounds for one in each.waits], median(each[0] for each in rounds)
        yield (f"{title}: {sum(len(each[1].failed) for each in rounds)} of {len(waits)} requests failed, the longest took {max(waits):.1f} s, "
               f"the command {seconds:.1f} s ({seconds / median(each[0] for each in plain):.2f} times Compose)")
