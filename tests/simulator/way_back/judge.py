# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the commands that go back, and compares what they announce and do with the model."""

from __future__ import annotations

import itertools
import random
from collections.abc import Callable
from datetime import UTC, datetime, timedelta, timezone

from simulator.fixtures.history import ROWS
from simulator.invariants.safety import Violation
from simulator.way_back.model import KEPT_S, PERIOD_S, Model, Moment, Run, State
from simulator.way_back.site import CONF, Json, Reply, Site

# Until a copy has become a point, and that is outside with its images.
STORED_S = 45
_ZONE = timezone(timedelta(hours=2))


def require(condition: object, problem: str) -> None:
    """:raises Violation: the condition is false."""
    if not condition:
        raise Violation(problem)


class Judge:
    """``doubts``: why "latest" may ask a person to choose, in the words of the refusal."""

    def __init__(self, site: Site, model: Model, chance: random.Random, tell: Callable[[str], None]) -> None:
        self.site, self.model, self._chance, self._tell = site, model, chance, tell
        self.doubts: set[str] = set()
        self.had_wrong_clock = False
        self._numbers = itertools.count(1001)
        self._during: list[int] = []
        self._hourly: list[int] = []
        self.watch(site)

    def watch(self, site: Site) -> None:
        """The application is now that of this fleet."""
        self.site, site.on_tick = site, self._tick

    def _tick(self) -> None:
        self._during.append(self.site.home().clock.wall())
        self.model.note(self._during[-1])

    def write(self) -> None:
        """Let the database write, if it runs."""
        if self.site.setup.has_data and self.site.runs():
            self.model.has_rows(next(self._numbers))
            self.site.home().host_files.write(ROWS, str(self.model.rows))

    def wait(self, seconds: int) -> None:
        """Let the application work."""
        for _second in range(seconds):
            self.site.run(1)
            self.check_state()
            self.model.run.unseen_s -= self.site.runs()
            self.write()

    def until(self, condition: Callable[[], object], limit_s: int, problem: str) -> None:
        """Wait without writes. :raises Violation: the limit has passed."""
        end = self.site.time.now + limit_s
        while not condition():
            require(self.site.time.now < end, f"{problem} after {limit_s} s")
            self.site.run(max(2, limit_s // 30))

    def check_state(self) -> None:
        """Nothing changes unless a person asks for it."""
        found = self.site.state()
        require(found in (None, self.model.state), f"it has {found} in place of {self.model.state}")

    def check_copy(self) -> None:
        """The present rows get a standby copy."""
        self.until(lambda: self.site.copied() == self.model.rows, 3 * PERIOD_S, "the rows have no standby copy")

    def check_kept(self, hosts: int = 1, limit_s: int = STORED_S) -> None:
        """All that is promised is on so many hosts, and outside."""
        def is_kept(rows: int) -> bool:
            places = self.site.places_of(rows)
            return len(places) >= (hosts if hosts == 1 else hosts + ("offsite" in places)) and ("offsite" in places) == self.site.setup.has_offsite

        for rows, why in self.model.promised.items():
            self.until(lambda rows=rows: is_kept(rows), limit_s, f"too few repositories have {why} (rows {rows})")  # type: ignore[misc]
        points = [each for each in self.site.points() if each["has_data"]]
        lost = self.model.lost_periods(self._hourly, [each["taken_at"] for each in points])
        require(not lost, f"no point is left of {lost}, against the rules {sorted(self.model.rules)}")
        self._hourly = [each["taken_at"] for each in points if each["why"] == "hourly"]

    def _moments(self, point: Json) -> list[Moment]:
        found = self.model.moments.get(point["taken_at"] // 1000, [])
        return found[:1] if point["why"] == "restore" else found

    def own_points(self) -> list[Json]:
        """The points with data that this application has made, in their true order."""
        return sorted((each for each in self.site.points() if each["has_data"] and self._moments(each)), key=lambda each: self._moments(each)[-1].number)

    def point_with(self, rows: int) -> str:
        """The id of a point that must exist."""
        found = [each["id"] for each in self.own_points() if rows in self._rows_of(each)]
        require(found, f"history lists no point with the rows {rows}")
        return str(found[0])

    def is_young(self, point: Json) -> bool:
        """Whether a point is within its 14 days."""
        return bool(point["why"] != "hourly" and self.site.home().clock.wall() - point["taken_at"] < KEPT_S * 1000)

    def latest(self, points: list[Json]) -> Json | None:
        """The newest of these on its branch. After a restore, that is the restored one until the next one is made."""
        since, restored = self.model.restored
        own = [each for each in points if (moment := self._moments(each)[-1]).branch == self.model.branch and moment.number > since]
        return own[-1] if own else next((each for each in points if each["id"] == restored), None)

    def _type(self, *words: str) -> Reply:
        host = self._chance.choice(self.site.living())
        host.clock.time_zone = _ZONE
        self._during = []
        reply = self.site.ringfleet(host, *words)
        self._tell(f"  {host.name}$ ringfleet {' '.join(words)}: {reply.text}")
        return reply

    def backup(self) -> str:
        """Returns the point. It has the present rows, and is where the command says."""
        reply = self._type("backup", "shop")
        require(reply.is_success, f"backup has failed: {reply.text}")
        places = self.site.places_of(self.model.rows)
        require(places >= set(reply.answer["places"]), f"backup names {reply.answer['places']}, but the rows are on {sorted(places)}")
        self.model.promise(self.model.rows, "a backup")
        return str(reply.answer["id"])

    def _go_back(self, words: list[str], refusals: set[str]) -> Reply | None:
        """What holds for each command. Returns None after a refusal. :param refusals: words of those that the manual allows now."""
        site = self.site
        before = (site.state(), site.rows(), site.runs())
        conf = site.home().host_files.content.get(CONF)
        reply = self._type(*words, "--yes")
        if not reply.is_success:
            is_broken = "broken" in reply.answer.get("point", {}).get("version", "") and words[0] == "restore"
            require(is_broken or any(each in reply.text for each in refusals), f"{words[0]} has refused: {reply.text}")
            if is_broken and before[0] is None:
                # There is no former application that could run again.
                return reply
            self.until(lambda: (site.state(), site.rows(), site.runs()) == before, 6, f"a refused {words[0]} has left a change")
            return None
        found, point = self._found(), reply.answer["point"]
        require(site.runs() and site.home().name == reply.answer["host"], f"it does not run on {reply.answer['host']}")
        require(not found.version.is_broken, f"{words[0]} reports success with {found}")
        require({found.version.db.tag, found.version.web.tag} == set(point["version"].split(", ")), f"{point['version']} was announced, and {found} runs")
        require(conf is None or conf in site.home().host_files.content.values(), f"the replaced file with {conf} is gone")
        if point["has_data"]:
            had = [each.state.rows for each in self._moments(point)]
            require(found.rows in had, f"it has got the rows {found.rows}, but had {had} at the announced time")
            require(not before[1] or "put aside" in reply.text.split("runs on")[0], "the question does not name the present data")
            self.model.promise(before[1], "the data before a restore")
        else:
            require(found.rows == before[1], f"the rows {before[1]} were to stay, and are now {found.rows}")
        return reply

    def _found(self) -> State:
        found = self.site.state()
        if found is None:
            raise Violation("a service is missing")
        return found

    def _follow(self, point: Json, copied: int, is_recovery: bool = False) -> None:
        """Tell the model of a result that has been checked."""
        model, found = self.model, self._found()
        if found.version != model.run.version:
            model.begin(Run(found.version, unseen_s=0), model.rows if point["has_data"] and model.rows else copied)
        model.run.is_edit = False
        if point["has_data"]:
            moment = next(each for each in self._moments(point) if each.state.rows == found.rows)
            if moment.branch != model.branch or is_recovery or "new data" in self.doubts:
                model.abandon_after(moment.run)
                model.run.may_be_gone = False
            model.has_rows(found.rows)
            model.restored = (model.ticks, point["id"])
            self.doubts.clear()
        # The last ticks of the command may have copied the result. A recovery goes on with other applications.
        for wall_ms in self._during if is_recovery else self._during[-2:]:
            model.note(wall_ms)

    def rollback(self, with_data: bool, is_named: bool = False) -> None:
        """It gives the last healthy version before the present one, or the named one, with the last copy of its data."""
        model, copied = self.model, self.site.copied()
        runs, options, refusals = model.former_runs(), ["--with-data"] * with_data, set()
        tags = [each.version.web.tag for each in model.runs]
        named = [run for run, tag in zip(model.runs[:-1], tags, strict=False) if run.is_sure and tags.count(tag) == 1]
        if is_named and named:
            runs = [self._chance.choice(named)]
            options += ["--to", runs[0].version.web.tag]
        if not any(run.is_sure and run.version != model.run.version for run in runs):
            refusals |= {"No former version", "No repository has"}
        if any(run.may_be_gone for run in runs):
            refusals.add("No repository has")
        if any(run.version == model.run.version for run in runs):
            refusals.add("last healthy version already")
        if any(run.lacks_health and run.version.is_broken for run in model.runs[:-1]):
            refusals.add("did not become healthy")
        if with_data and not all(run.last_copy for run in runs):
            refusals.add("No point has the data")
        reply = self._go_back(["rollback", "shop", *options], refusals)
        if reply is None:
            return
        found = self._found()
        fitting = [run for run in runs if run.version == found.version]
        require(fitting, f"rollback gives {found.version} in place of {[run.version for run in runs]}")
        require(reply.answer["point"]["has_data"] == (with_data and self.site.setup.has_data), "rollback disregards the choice about data")
        if reply.answer["point"]["has_data"]:
            require(any(found.rows in run.rows[run.rows.index(run.last_copy) if run.last_copy else 0:] for run in fitting),
                    f"rollback gives the rows {found.rows}, but the last copy of that version had {[run.last_copy for run in fitting]}")
        self._follow(reply.answer["point"], copied)

    def restore(self, to: str, wanted: Callable[[Reply], bool], refusals: set[str]) -> bool:
        """It gives the version and the rows of one moment. Returns False after a refusal."""
        reply = self._go_back(["restore", "shop", "--to", to], refusals)
        if reply:
            require(wanted(reply), f"restore --to {to} takes the wrong point, with {self._found()}: {reply.text}")
            self._check_point(reply.answer["point"])
            self._follow(reply.answer["point"], 0)
        return reply is not None

    def _check_point(self, point: Json) -> None:
        moments, found = self._moments(point), self._found()
        had = [each.state for each in moments] if self.site.setup.has_data else [self.model.state]
        had += [State(version, each.state.rows) for each in moments for version in each.unedited]
        require(found in had, f"point {point['id']} gives {found}, but the application had {had}")

    def restore_point(self, ident: str) -> bool:
        """By its id."""
        return self.restore(ident, lambda reply: reply.answer["point"]["id"] == ident, set())

    def restore_latest(self, last_copy: int = 0) -> bool:
        """:param last_copy: its rows, if the data is gone."""
        known, copied = self.own_points(), self.site.copied()
        latest, is_running = self.latest(known), self.site.runs()

        def is_latest(reply: Reply) -> bool:
            point, rows = reply.answer["point"], self.site.rows()
            if last_copy or not self.site.setup.has_data:
                return rows == last_copy
            if latest and is_running and copied > rows and copied > self._rows_at_restore():
                require("--to copy" in reply.text, f"restore takes the rows {rows}, and does not name the copy with {copied}")
            # A point may have been stored while the command waited.
            both = sorted([*known, point], key=lambda each: self._moments(each)[-1].number)
            return self._rows_of(self.latest(both)) >= {rows}

        return self.restore("latest", is_latest, self.doubts if known else {"no restore point"})

    def _rows_of(self, point: Json | None) -> set[int]:
        return {each.state.rows for each in self._moments(point)} if point else set()

    def _rows_at_restore(self) -> int:
        return max((each.state.rows for found in self.model.moments.values() for each in found if each.number <= self.model.restored[0]), default=0)

    def restore_copy(self) -> None:
        """The newest standby copy."""
        self.check_copy()
        rows = self.model.rows
        self.write()
        self.restore("copy", lambda _reply: self.site.rows() == rows, set())

    def restore_time(self, point: Json) -> None:
        """By the second of a point, in UTC or in the zone of the host."""
        at_s = point["taken_at"] // 1000
        self.wait(2)
        zone, word = self._chance.choice(((UTC, " UTC"), (_ZONE, " local")))
        self.restore(f"{datetime.fromtimestamp(at_s, zone):%F %T}{word}", lambda reply: self.site.rows() in self._rows_of(point), set())

    def restore_future(self) -> None:
        """A person types the time that ``date`` shows, which is ahead of UTC."""
        self.restore(f"{datetime.fromtimestamp(self.site.home().clock.wall() // 1000, _ZONE):%F %T}", lambda _reply: False, {"has no time zone"})

    def recover(self, latest: Json | None) -> dict[str, Json]:
        """The application returns with this point, or a person must choose. Returns all results."""
        self._during = []
        results = self.site.recover()
        result = results.get("shop", {"outcome": "missing", "reason": "it is not named"})
        self._tell(f"  recover: {result}")
        if result["outcome"] == "restored":
            point = next((each for each in self.site.points() if each["id"] == result["point"]), {"id": "", "taken_at": 0, "why": "", "has_data": False})
            require(self.site.runs(), "recover reports success, but it does not run")
            require(not latest or self.site.rows() in self._rows_of(latest), f"recover gives {self._found()}, not the rows {self._rows_of(latest)}")
            self._check_point(point)
            self._follow(point, 0, is_recovery=True)
        else:
            require(result["outcome"] in ("failed", "in doubt") and any(each in result["reason"] for each in self.doubts), f"recover: {result}")
            require(latest and latest["id"] in result["reason"], f"recover does not offer the newest real point: {result['reason']}")
            self.doubts.add("new data")
            self.restore_point(latest["id"] if latest else "")
        return results
