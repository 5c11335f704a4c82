# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The examples of docs/network.md#https with real reverse proxies and a real ACME server, under load.

Only the images and the address of the certificate authority differ from the examples."""

from __future__ import annotations

import json
import ssl
import time
from contextlib import ExitStack
from functools import partial

import pytest
from lab import hosts, proxies

from integration.client import DOMAIN, Requests, connect, get
from integration.examples import EXAMPLES, examples_on

# The address of this machine on the network of the lab.
CLIENT = f"{hosts.SUBNET}.1"
DIRECTORY = f"https://{hosts.address(1)}:14000/dir"
LOGIN = {"identity": "admin@example.com", "secret": "password-of-the-lab"}


@pytest.fixture
def examples(fleet, name, tmp_path):
    with examples_on(fleet, name, tmp_path) as made:
        yield made


@pytest.fixture
def wiki(fleet, examples):
    """The name of the application, which runs on the first host."""
    name = examples.start(fleet[1], "wiki", "nginx")
    fleet.wait_for_adoption(name)
    return name


def page_of(fleet, wiki):
    """What the present copy answers if it sees the real address of the client."""
    return f"{fleet.row(wiki)['instance'][:12]} {CLIENT}"


def visit(fleet, stack, addresses, tls):
    """A client for each address, from its first answer until the stack is closed."""
    requests = [partial(get, each, 443, tls=tls) for each in addresses]
    for each in requests:
        fleet.until(each, "the first answer")
    return [stack.enter_context(Requests(each)) for each in requests]


@pytest.mark.parametrize("programs", [("nginx", "caddy", "traefik"), pytest.param(("nginx-proxy",) * 2, marks=pytest.mark.registry)], ids="-".join)
def test_an_application_moves_and_fails_over_behind_a_proxy_on_each_host(fleet, examples, wiki, programs):
    for host, program in zip(fleet.hosts, programs, strict=False):
        if program in proxies.RECIPES:
            examples.start(host, f"each/{program}", program)
        else:
            examples.start_original(host, f"each/{program}")
    addresses = [hosts.address(1), hosts.address(2)]

    def all_see_the_present_copy(clients):
        fleet.until(lambda: all(page_of(fleet, wiki) in each.answers for each in clients), "answers of the new copy")

    with ExitStack() as stack:
        clients = visit(fleet, stack, addresses + [hosts.address(3), hosts.VIRTUAL_IP] * (len(programs) == 3), examples.tls)
        for host in (fleet[2], fleet[1]):
            fleet.move(wiki, host)
            all_see_the_present_copy(clients)
        stack.callback(fleet[1].sh, "ringfleet", "resume", fleet[1].name)
        fleet[2].sh("ringfleet", "drain", fleet[1].name)
        assert fleet.row(wiki)["owner"] != fleet[1].name
        fleet.move(wiki, fleet[3])
        all_see_the_present_copy(clients)
    assert [each.failed for each in clients] == [[]] * len(clients)

    with ExitStack() as stack:
        clients = visit(fleet, stack, addresses, examples.tls)
        with fleet.without(fleet[3]):
            fleet.until(lambda: fleet.row(wiki)["owner"] != fleet[3].name, "the failover")
            all_see_the_present_copy(clients)
            stack.close()
    # A request that the lost host had received fails with 502. A 504 would mean that it hung until the time-out of the proxy.
    assert [error for each in clients for error in each.failed if "status 502" not in error] == []


@pytest.fixture
def authority(fleet, examples, name):
    """Trusts an ACME server on the first host. For that server, the domain leads to the second host."""
    image = proxies.ensure("pebble")
    hosts.load(fleet[1].name, image)
    config = {"listenAddress": ":14000", "managementListenAddress": ":15000", "httpPort": 80, "tlsPort": 443,
              "certificate": "/pebble/certificates/fullchain.pem", "privateKey": "/pebble/certificates/privkey.pem"}
    service = {"image": image, "network_mode": "host", "volumes": [".:/pebble:ro"], "extra_hosts": [f"{DOMAIN}:{hosts.address(2)}"]}
    examples.up(fleet[1], f"{name}-acme", {
        "compose.yaml": {"services": {"pebble": service}}, "config.json": json.dumps({"pebble": config}), **examples.certificates})
    root = fleet.until(lambda: get(hosts.address(1), 15000, "/roots/0", examples.tls), "the ACME server")
    return ssl.create_default_context(cadata=root)


def start_one(fleet, examples, program):
    """Start the example with one proxy on the second host. Returns its name."""
    example, volumes, trusted = f"one/{program}", ["./certificates:/trusted:ro"], "/trusted/fullchain.pem"
    if program == "nginx-proxy":
        return examples.start_original(fleet[2], example, acme={"volumes": volumes, "environment": {"ACME_CA_URI": DIRECTORY, "CA_BUNDLE": trusted}})
    if program == "nginx-proxy-manager":
        name = examples.start_original(fleet[2], example, manager={"volumes": volumes, "environment": {
            "LE_SERVER": DIRECTORY, "REQUESTS_CA_BUNDLE": trusted, "IP_RANGES_FETCH_ENABLED": "false",
            "INITIAL_ADMIN_EMAIL": LOGIN["identity"], "INITIAL_ADMIN_PASSWORD": LOGIN["secret"]}})
        add_proxy_host(fleet, fleet[2])
        return name
    caddyfile = f"{{\ncert_issuer acme {DIRECTORY}\n}}\n" + (EXAMPLES / "one" / "caddy" / "Caddyfile").read_text()
    return examples.start(fleet[2], example, program, {"Caddyfile": caddyfile}, volumes=volumes, environment={
        "SSL_CERT_FILE": trusted, "TRAEFIK_CERTIFICATESRESOLVERS_ACME_ACME_CASERVER": DIRECTORY})


def add_proxy_host(fleet, host):
    """What a person enters on the page of Nginx Proxy Manager."""
    def post(path, body, *options):
        return json.loads(host.sh("curl", "-sS", "--fail-with-body", "--json", json.dumps(body), *options, f"http://127.0.0.1:81/api/{path}"))

    token = fleet.until(lambda: post("tokens", LOGIN), "Nginx Proxy Manager")["token"]
    post("nginx/proxy-hosts", {"domain_names": [DOMAIN], "forward_scheme": "http", "forward_host": "wiki", "forward_port": 80,
                               "certificate_id": "new", "meta": {}}, "--oauth2-bearer", token)


@pytest.mark.parametrize("program", ["traefik", "caddy", *(pytest.param(each, marks=pytest.mark.registry) for each in ("nginx-proxy", "nginx-proxy-manager"))])
def test_one_proxy_moves_and_fails_over_with_its_certificate(fleet, examples, wiki, authority, program):
    def certificate():
        with connect(hosts.address(1), 443, authority) as connection:
            return connection.getpeercert()["serialNumber"]

    proxy = start_one(fleet, examples, program)
    everywhere = [*map(hosts.address, (1, 2, 3)), hosts.VIRTUAL_IP]

    def answers_at(addresses):
        fleet.until(lambda: {get(each, 443, tls=authority) for each in addresses} == {page_of(fleet, wiki)}, "answers", 300)

    answers_at(everywhere)
    first = certificate()
    with ExitStack() as stack:
        (client,) = visit(fleet, stack, [hosts.VIRTUAL_IP], authority)
        for host in (fleet[2], fleet[1]):
            fleet.move(wiki, host)
            answers_at(everywhere)
    assert client.failed == []
    fleet.move(proxy, fleet[3])
    answers_at(everywhere)
    assert certificate() == first
    fleet.until(lambda: {each["host"] for each in fleet[1].call("standby.info")["copies"] if each["name"] == proxy}
                >= {fleet[1].name, fleet[2].name}, "copies of the certificate")
    fleet.until(lambda: any(each["name"] == proxy and each["failover"] == "immediate" and each["downtime_s"]
                            for each in fleet[1].call("fleet.status")["costs"]), "a possible failover")
    assert not fleet.row(proxy)["exclusive"]
    began = time.monotonic()
    with fleet.without(fleet[3]):
        answers_at([hosts.VIRTUAL_IP])
        print(f"{program}: the site answers with its certificate {time.monotonic() - began:.1f} s after the power cut (goal: 20 s)")
        assert fleet.row(proxy)["owner"] != fleet[3].name
        # The coordinator records each wait as a decision.
        reasons = [each["reason"] for each in fleet[1].call("decision.info", name=proxy)["decisions"]]
        assert reasons and not [each for each in reasons if "its lease" in each or "newer data" in each]
        answers_at([each for each in everywhere if each != hosts.address(3)])
        assert certificate() == first
