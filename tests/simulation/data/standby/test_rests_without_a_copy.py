# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ordinary events that leave a host without a usable copy during the rest after a pause."""

from __future__ import annotations

from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import copies_of
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, TransferTimeout
from simulator.fake_images import image_of
from simulator.fixtures import ledger
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.project import up


class Shop:
    """A Compose project on h1 that is copied every minute, and writes all the time."""

    def __init__(self, **labels):
        self.labels = {"db": {"ringfleet.standby": "1m", "ringfleet.standby.failover": "immediate", **labels}}
        self.fleet = ledger.fleet_with_shop(self.labels)
        self.host, self.pauses = self.fleet["h1"], []
        copy = self.host.transfer.copy
        self._late = False

        def slowly(*arguments, **options):
            sent = copy(*arguments, **options)
            if not self.host.freezer.frozen:
                self._late = False
                self.fleet.time.pass_(0.01)
                self.host.host_files.write(ledger.ROWS, f"row {self.fleet.time.now}")
                return sent
            if self.pauses:
                seconds = self.pauses.pop(0)
                self._late = seconds > 30
                self.fleet.time.pass_(min(seconds, 30))
            if self._late:
                raise TransferTimeout("it took too long")
            return sent

        self.host.transfer.copy = slowly

    def live(self, seconds):
        for _step in range(seconds // 5):
            self.host.host_files.write(ledger.ROWS, f"row {self.fleet.time.now}")
            self.fleet.run(5)

    def pause(self, seconds):
        """Live until the next pause, which takes so long."""
        self.pauses = [seconds]
        while self.pauses:
            self.live(5)

    def deploy(self):
        """``docker compose up -d`` with a new image."""
        for host in self.fleet.hosts.values():
            host.engine.add_image(image_of("db:2"))
        ledger.down(self.host)
        up(self.host, {"db": ("db:2", *ledger.SERVICES["db"][1:])}, self.labels)

    def must_fail_over(self):
        said = [(each["host"], each["age_s"], each["reason"]) for each in self.fleet["h3"].call("standby.info")["copies"]]
        said.append(self.fleet["h3"].call("fleet.status")["problems"])
        power_off(self.host)
        for _step in range(10):
            if self.fleet.row("shop").owner == "h1":
                self.fleet.run(10)
        assert self.fleet.row("shop").owner != "h1", str(said)


def test_a_copy_that_failed_without_a_pause_is_tried_again_if_none_is_usable():
    """SSH fails for 20 s at "ringfleet accept-data". h1 dies two minutes later."""
    shop = Shop()
    shop.pause(20)
    shop.live(20)
    shop.host.transfer.refuses = True
    shop.host.call("data.accept", name="shop")
    shop.live(20)
    shop.host.transfer.refuses = False
    shop.live(130)
    shop.must_fail_over()


def test_one_failed_pause_after_a_deployment_does_not_cost_the_failover():
    """The new version migrates its data, so its first pause is long. All later ones would be short."""
    shop = Shop()
    shop.deploy()
    shop.pause(31)
    shop.live(130)
    shop.must_fail_over()


def test_copies_that_are_gone_are_made_again_during_the_rest():
    """Somebody frees disk space on the backup hosts."""
    shop = Shop()
    shop.pause(20)
    shop.live(10)
    for name in ("h2", "h3"):
        shop.fleet[name].host_files.delete("/var/lib/docker/ringfleet/standby/shop")
    for _step in range(70):
        shop.live(5)
        if not copies_of(shop.host.store, "shop").hosts:
            break
    shop.live(130)
    shop.must_fail_over()


def test_a_rest_ends_before_the_greatest_age_in_the_label():
    """One long pause, one that fails, and then only short ones. h1 dies when the first copy is 5 min 15 s old."""
    shop = Shop(**{"ringfleet.standby.max_age": "5m"})
    shop.pause(20)
    taken_at = copies_of(shop.host.store, "shop").newest.taken_at
    shop.pause(31)
    while shop.host.clock.wall() < taken_at + 315_000:
        shop.live(5)
    shop.must_fail_over()


def test_a_backup_host_that_missed_one_copy_gets_it_if_the_other_is_drained():
    """h3 refuses the first copy after a deployment. Then h2 is drained for maintenance."""

    shop = Shop()
    copy = shop.host.transfer.copy

    def only_h2(row, *arguments, **options):
        if row.host == "h3":
            raise EngineError("Connection reset by peer")
        return copy(row, *arguments, **options)

    shop.host.transfer.copy = only_h2
    shop.deploy()
    shop.pause(20)
    shop.host.transfer.copy = copy
    shop.live(20)
    ringfleet(shop.fleet["h2"], "drain", "h2")
    shop.live(130)
    shop.must_fail_over()
