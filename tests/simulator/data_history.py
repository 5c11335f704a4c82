# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeded histories of one database, in which people make mistakes with its data.

The rule: it never runs on older data than the newest that a living host has, unless "ringfleet
status" says so or a person has accepted that. Nor does older data replace a newer standby copy.
Rows are a number that rises while the database runs on the newest data.
"""

from __future__ import annotations

import contextlib
import random

from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, RingfleetError
from ansible_collections.ringfleet.core.plugins.module_utils.names import LABEL_PROJECT, LABEL_SERVICE

from simulator.fixtures import ledger
from simulator.fixtures.exclusive import power_off, power_on
from simulator.invariants.safety import Violation

STEPS = 9
# Longer than the period of the copies, and than the time after which a removal counts.
_STEP_S = 75
_FAILOVER_S = 200
_MODES = ("wait", "immediate", "fast", "manual")


class DataHistory:
    """``told``: what has happened so far. Even seeds have standby copies, with each failover mode in turn."""

    def __init__(self, seed):
        self._chance = random.Random(seed)
        self._labels = None if seed % 2 else {"db": {**ledger.STANDBY["db"], "ringfleet.standby.failover": _MODES[seed // 2 % len(_MODES)]}}
        self._fleet = ledger.fleet_with_shop(self._labels)
        self._hosts = list(self._fleet.hosts.values())
        self._newest, self._copied, self._has_lost_copy, self._snapshots = 1, 0, False, {}
        self.told, self.seconds = [], 0

    def problem(self):
        """Run it. Returns the violation of the rule, or ''."""
        try:
            self._run()
        except Violation as exc:
            return f"{exc}, after: {'; '.join(self.told)}"
        return ""

    def _run(self):
        actions = (self._move, self._move, self._fail, self._down, self._down, self._deploy_anywhere, self._deploy_anywhere, self._deploy_again,
                   self._run_one_off, self._prune, self._roll_back, self._roll_back, self._go_back, self._accept)
        for _step in range(STEPS):
            for host in self._hosts:
                if host.name not in self._snapshots or self._chance.random() < 0.2:
                    self._snapshots[host.name] = ledger.snapshot(host)
            self._write()
            action, host = self._chance.choice(actions), self._chance.choice(self._hosts)
            self.told.append(f"{action.__name__[1:]} ({host.name}, owner {self._fleet.row('shop').owner or 'none'})")
            # People get clear refusals too.
            with contextlib.suppress(RingfleetError):
                action(host)
            self._fleet.run(_STEP_S)
            self.seconds += _STEP_S
            self._check()

    def _owner(self):
        row = self._fleet.row("shop")
        return self._fleet[row.owner or row.previous]

    def _has(self, host):
        """The newest rows of a host, in its volume or in a standby copy."""
        found = [ledger.rows_of(host), ledger.copied(self._fleet).get(host.name)]
        return max(int(each or 0) for each in found)

    def _write(self):
        """Only the newest data gets new rows, so that a larger number always descends from a smaller one.

        After a host was rolled back, an older generation may have the same rows. Status then tells people to remove it.
        """
        host = self._owner()
        if ledger.runs(host) and int(ledger.rows_of(host) or 0) >= max(map(self._has, self._hosts)) and not any(
                "its data here is older than" in each for each in ledger.problems(host)):
            self._newest += 1
            host.host_files.write(ledger.ROWS, str(self._newest))

    def _check(self):
        newest = max(map(self._has, self._hosts))
        for host in filter(ledger.runs, self._hosts):
            rows = int(ledger.rows_of(host) or 0)
            if rows < newest and not all(map(ledger.problems, self._hosts)):
                raise Violation(f"it runs on {host.name} with the rows {rows}, and {newest} exist, but status says nothing")
        copied = max((int(each or 0) for each in ledger.copied(self._fleet).values()), default=self._copied)
        if copied < self._copied and self._fleet.row("shop").owner and not self._has_lost_copy:
            raise Violation(f"the rows {copied} have replaced a copy with {self._copied}")
        self._copied, self._has_lost_copy = copied, False

    # -- what people do ---------------------------------------------------------------------------

    def _move(self, host):
        host.call("move.ask", name="shop", target=host.name)

    def _fail(self, _host):
        host = self._owner()
        power_off(host)
        self._fleet.run(_FAILOVER_S)
        power_on(host)

    def _down(self, _host):
        ledger.down(self._owner())

    def _deploy_anywhere(self, host):
        ledger.deploy(host, self._labels)

    def _deploy_again(self, host):
        """As "ringfleet compose up -d" does."""
        ledger.deploy(self._fleet[host.call("compose.place", name="shop")["host"]], self._labels)

    def _run_one_off(self, _host):
        host, name = self._owner(), f"shop-db-run-{len(self.told)}"
        labels = {LABEL_PROJECT: "shop", LABEL_SERVICE: "db", "com.docker.compose.oneoff": "True"}
        with contextlib.suppress(EngineError):
            host.engine.stop(host.engine.run(name, "db:1", labels, Binds=[f"{ledger.VOLUME}:/var/lib/db"]), 0)

    def _prune(self, host):
        host.engine.prune()

    def _roll_back(self, host):
        # A standby copy on that host goes back with it.
        self._has_lost_copy = host.name in ledger.copied(self._fleet)
        ledger.roll_back(host, self._snapshots[host.name])

    def _go_back(self, host):
        """Take it down, and deploy it on the snapshot of a former host, which has an old generation of the same data."""
        owner = self._owner()
        former = next((each for each in self._hosts if each is not owner and ledger.has_rows(self._snapshots[each.name])), host)
        ledger.down(owner)
        self._fleet.run(_STEP_S)
        self._roll_back(former)
        self._fleet.run(_STEP_S)
        ledger.deploy(former, self._labels)

    def _accept(self, host):
        """The accepted rows become the newest ones, as they do for the person."""
        if ledger.runs(host):
            host.call("data.accept", name="shop")
            self._newest += 1
            host.host_files.write(ledger.ROWS, str(self._newest))
