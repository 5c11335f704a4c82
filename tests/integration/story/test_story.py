# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What users rely on: a shop with PostgreSQL and a volume of files behind Traefik takes orders all the time.

Its host is drained, it moves, gets standby copies, and loses its host. Then it goes back from two mistakes.
The tests run in this order; each goes on from the one before."""

from __future__ import annotations

import itertools
import json
import time
from pathlib import Path

import pytest
from lab import databases, hosts, own_disk

from integration.clerk import owner_of
from integration.client import Requests, get
from integration.examples import examples_on
from integration.fleet import sh

SOURCE = Path(__file__).with_name("shop")
PREFIX = "story"
SHOP = f"{PREFIX}-shop"
SERVICES = (f"{SHOP}-db-1", f"{SHOP}-web-1")


class Shop:
    """The shop as customers see it, through the Traefik of the first host."""

    def __init__(self, fleet, tls):
        self._fleet, self._tls = fleet, tls
        self.first_host_names = []
        numbers = itertools.count(1)
        self.customer = Requests(lambda: self.ask(next(numbers)), pause_s=0.3)

    def ask(self, query, through=1):
        return get(hosts.address(through), 443, f"/cgi-bin/shop?{query}", self._tls)

    def confirmed(self):
        """The orders that the shop has confirmed."""
        return set(map(int, set(self.customer.answers)))

    def stored(self, kind, through=1):
        """The orders in "rows" or in "invoices"."""
        return set(map(int, self._fleet.until(lambda: self.ask(kind, through), f"the {kind}").split()))

    def host(self):
        return owner_of(self._fleet, SHOP)

    def wait_for_orders(self):
        before = len(self.confirmed())
        self._fleet.until(lambda: len(self.confirmed()) >= before + 5, "new orders")

    def assert_has(self, orders):
        """Assert that the shop has these orders, and an invoice for every row: both volumes are of one moment."""
        rows = self.stored("rows")
        assert orders and orders - rows == set()
        assert rows - self.stored("invoices") == set()

    def host_names(self):
        return [self.host().run_in(each, "cat /etc/hostname") for each in SERVICES]

    def ringfleet(self, *words):
        """Run a command on a host that does not run the shop."""
        return next(host for host in self._fleet.hosts if host is not self.host()).sh("ringfleet", *words)

    def running(self):
        """{host: number of running containers of the shop}, without the hosts that run none."""
        found = {host.name: sum(bool(each and each["State"]["Running"]) for each in map(host.inspect, SERVICES)) for host in self._fleet.hosts}
        return {name: count for name, count in found.items() if count}


@pytest.fixture(scope="module")
def shop(fleet, tmp_path_factory):
    """The shop on the first host, and a Traefik on each host."""
    image = databases.ensure()
    fleet.each(lambda host: hosts.load(host.name, image))
    with examples_on(fleet, PREFIX, tmp_path_factory.mktemp("certificate")) as examples:
        fleet.each(lambda host: examples.start(host, "each/traefik", "traefik"))
        examples.up(fleet[1], SHOP, {"compose.override.yaml": {"networks": {"proxy": {"name": PREFIX}}}}, SOURCE)
        fleet.wait_for_adoption(SHOP)
        made = Shop(fleet, examples.tls)
        made.first_host_names = made.host_names()
        try:
            with made.customer:
                made.wait_for_orders()
                yield made
        finally:
            sh("docker", "start", *(host.name for host in fleet.hosts))
            fleet.wait_until_alive()


def test_a_drain_takes_the_shop_away_with_every_order(fleet, shop):
    try:
        fleet[2].sh("ringfleet", "drain", fleet[1].name)
        assert [row["name"] for row in fleet[1].call("workload.info")["workloads"] if row["owner"] == fleet[1].name] == []
    finally:
        fleet[2].sh("ringfleet", "resume", fleet[1].name)
    shop.wait_for_orders()
    shop.assert_has(shop.confirmed())
    assert shop.running() == {shop.host().name: 2}


def test_it_moves_with_every_order(fleet, shop):
    target = fleet[3] if shop.host() is fleet[2] else fleet[2]
    fleet[1].sh("ringfleet", "move", SHOP, target.name)
    shop.wait_for_orders()
    shop.assert_has(shop.confirmed())
    assert shop.running() == {target.name: 2}
    assert shop.host_names() == shop.first_host_names


def test_the_traefik_of_each_host_leads_to_it(shop):
    orders = shop.confirmed()
    assert [orders - shop.stored("rows", through) for through in (1, 2, 3)] == [set()] * 3


def test_it_loses_its_host_and_comes_back_with_the_orders_of_its_standby_copy(fleet, shop):
    lost, copied, since = shop.host(), shop.confirmed(), time.monotonic()

    def has_new_copies():
        longest_s = time.monotonic() - since
        copies = [each for each in fleet[1].call("standby.info")["copies"] if each["name"] == SHOP and each["age_s"] < longest_s - 2]
        return {each["host"] for each in copies} == {host.name for host in fleet.hosts if host is not lost}

    fleet.until(has_new_copies, "new copies on both other hosts", 300)
    shop.wait_for_orders()
    cut_power(lost)
    with fleet.without(lost):
        confirmed = shop.confirmed()
        fleet.until(lambda: shop.host() is not lost and not fleet.row(SHOP)["move"], "the failover", 400)
        shop.wait_for_orders()
        shop.assert_has(copied)
    fleet.until(lambda: shop.running() == {shop.host().name: 2}, "the shop to run once")
    assert shop.host() is not lost
    assert shop.host_names() == shop.first_host_names
    # The orders after the last copy wait on the lost host.
    fleet.until(lambda: [each for each in lost.call("cleanup.check")["removed"] if each["name"] == SHOP], "the leftover copy")
    lost.call("cleanup.run", name=SHOP)
    assert confirmed - fleet.until(lambda: rows_put_aside(lost), "the data of the lost host") == set()


def test_a_restore_brings_a_dropped_table_back_and_survives_a_power_cut(fleet, shop):
    saved, host = shop.stored("rows"), shop.host()
    point = json.loads(shop.ringfleet("backup", SHOP, "--json"))["id"]
    host.docker("exec", SERVICES[0], "/usr/lib/postgresql/15/bin/psql", "-h", "127.0.0.1", "-U", "postgres", "-c", "DROP TABLE entries")
    shop.ringfleet("restore", SHOP, "--to", point, "--yes")
    # So that the shop waits for this disk, and does not start from a copy.
    host.sh("ringfleet", "away", "--for", "10m")
    cut_power(host)
    sh("docker", "start", host.name)
    fleet.wait_until_alive()
    shop.wait_for_orders()
    shop.assert_has(saved)
    assert (shop.running(), shop.host_names()) == ({host.name: 2}, shop.first_host_names)


def test_a_rollback_undoes_a_deployment_and_keeps_the_orders(fleet, shop):
    def versions():
        return {each["id"] for each in fleet[1].call("history.info", name=SHOP)["applications"][0]["points"] if not each["has_data"]}

    host, orders, before = shop.host(), shop.stored("rows"), versions()
    folder = host.inspect(SERVICES[1])["Config"]["Labels"]["com.docker.compose.project.working_dir"]
    host.sh("sed", "-i", "s/PGHOST: db/PGHOST: dv/", f"{folder}/compose.yaml")
    host.sh("env", "-C", folder, "docker", "compose", "up", "-d", "--no-deps", "web")
    fleet.until(lambda: versions() - before, "the record of the deployment")
    assert "PGHOST=dv" in host.inspect(SERVICES[1])["Config"]["Env"]
    shop.ringfleet("rollback", SHOP, "--yes")
    shop.wait_for_orders()
    shop.assert_has(orders)
    assert "PGHOST: db" in host.sh("cat", f"{folder}/compose.yaml")


def cut_power(host):
    with own_disk.losing_the_cache(host.name):
        hosts.kill(host.name)


def rows_put_aside(host):
    """The rows in the newest data that the shop has left on a host. Like a user who compares it, it opens a copy of the folder."""
    left = [each for each in host.call("cleanup.check")["data"] if each["name"] == SHOP]
    if not left:
        return None
    (folder,) = [now for original, now in max(left, key=lambda each: each["at"])["paths"].items() if original.endswith("_rows/_data")]
    script = "cp -a /aside /data && { database postgres /data >&2 & until database postgres read; do sleep 0.5; done; }"
    return set(map(int, host.docker("run", "--rm", "-v", f"{folder}:/aside:ro", databases.NAME, "timeout", "60", "sh", "-c", script).split()))
