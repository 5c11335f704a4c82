# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeded histories of a PostgreSQL whose log is streamed, in each failover mode.

The model is the list of its commits. After a failover it has a prefix of them, and lacks no more than "ringfleet status" announced.
Neither is it down for much longer.
"""

from __future__ import annotations

import itertools
import random

from simulator.fake_postgres import ROWS_IN_A_SEGMENT
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.streaming import database, fleet_with
from simulator.invariants.safety import Violation
from simulator.way_back.judge import require

# The last one is refused for a database.
_MODES = ("fast", "manual", "wait", "immediate")
_ROUNDS = 2
# The announced downtime is an estimate.
_LATE_S = 30


class StreamHistory:
    """``told``: what has happened so far."""

    def __init__(self, seed):
        self._chance, self._mode = random.Random(seed), _MODES[seed % len(_MODES)]
        self._fleet = fleet_with(**{"ringfleet.standby.failover": self._mode})
        # [(virtual second, row)]
        self._commits, self._numbers = [], itertools.count(1)
        self.told, self.seconds = [self._mode], 0

    def problem(self):
        """Run it. Returns the violation of a rule, or ''."""
        began = self._fleet.time.now
        actions = (self._move, self._restart, self._restart_watcher, self._lose_backup, self._checkpoint)
        try:
            for _round in range(_ROUNDS):
                for action in (*self._chance.choices(actions, k=2), self._lose_host):
                    self.told.append(f"{action.__name__[1:]} (owner {self._owner().name})")
                    action()
                    self._work(self._chance.choice((6, 15)))
                    require(database(self._owner()).rows() == [row for _at, row in self._commits], "its rows are not its commits")
            self._until(lambda: self._work(5) or self._cost()["lost_s"] == 1, "its log is not streamed again")
        except Violation as exc:
            return f"{exc}, after: {'; '.join(self.told)}"
        finally:
            self.seconds = self._fleet.time.now - began
        return ""

    def _owner(self):
        return self._fleet[self._fleet.row("db").owner]

    def _other(self):
        return self._chance.choice([each for each in self._fleet.hosts.values() if each is not self._owner()])

    def _cost(self):
        return self._other().call("fleet.status")["costs"][0]

    def _commit(self):
        self._commits.append((self._fleet.time.now, str(next(self._numbers))))
        database(self._owner()).commit(self._commits[-1][1])

    def _work(self, seconds):
        for _second in range(seconds):
            self._commit()
            self._fleet.run(1)

    def _until(self, condition, problem, limit_s=300):
        end = self._fleet.time.now + limit_s
        while not condition():
            require(self._fleet.time.now < end, problem)
            self._fleet.run(1)

    def _leave(self, host, limit_s=300):
        self._until(lambda: self._owner() is not host and not self._fleet.row("db").move, f"it has not left {host.name}", limit_s)

    def _move(self):
        host = self._owner()
        host.call("move.ask", name="db", target=self._other().name)
        self._leave(host)

    def _restart(self):
        self._owner().engine.restart(self._fleet.row("db").instance, 1)

    def _restart_watcher(self):
        self._chance.choice((self._owner(), self._other())).boot()

    def _checkpoint(self):
        """Segments leave the log before any host has them."""
        for _row in range(2 * ROWS_IN_A_SEGMENT):
            self._commit()
        database(self._owner()).checkpoint()

    def _lose_backup(self):
        host = self._other()
        power_off(host)
        self._work(20)
        power_on(host)
        self._work(15)

    def _lose_host(self):
        host, cost, at = self._owner(), self._cost(), self._fleet.time.now
        self.told.append(cost["text"])
        require(cost["failover"] == self._mode.replace("immediate", "wait"), f"its mode is {cost['failover']}")
        self._commit()
        power_off(host)
        if self._mode == "manual":
            self._fleet.run(60)
            require(self._owner() is host, "it has failed over without use-copy")
            self._other().call("standby.use", name="db")
        self._leave(host, (cost["downtime_s"] or 0) + _LATE_S)
        rows = database(self._owner()).rows()
        self._commits, lost = self._commits[:len(rows)], self._commits[len(rows):]
        require(rows == [row for _at, row in self._commits], "its rows are no prefix of its commits")
        require(all(at - when <= cost["lost_s"] for when, _row in lost), f"it has lost {len(lost)} rows, more than announced")
        power_on(host)
        self._work(30)
