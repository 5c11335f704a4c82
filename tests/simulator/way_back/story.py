# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Seeded stories in which people deploy, lose things, and go back. See docs/contributing/history-model.md."""

from __future__ import annotations

import itertools
import random
import traceback
from dataclasses import replace

from ansible_collections.ringfleet.core.plugins.module_utils.model import HostRow

from simulator.fake_guard import exit_process
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import ROWS, problems
from simulator.fixtures.project import ALWAYS, FOLDER
from simulator.invariants.safety import Violation
from simulator.way_back.judge import STORED_S, Judge, require
from simulator.way_back.model import DAY_S, HEALTHY_S, HOUR_S, KEPT_S, RULES, SERVICES, Model, Service, Version
from simulator.way_back.site import CONF, Setup, Site

_DEPLOYMENTS = ("compose", "compose", "same_tag", "edit", "edit_and_restart", "hurry", "broken", "label")
_DAILY = ("backup", "stop", "crash_and_prune", "prune_images", "rename", "down", "down_v", "duplicate", "wrong_clock", "time_passes", "move",
          "restart_watchers")
_LOSSES = ("lose_host", "reinstall", "exit", "fire", "fire", "deploy_after_fire", "trial")
_WAYS_BACK = ("rollback", "rollback", "rollback_with_data", "rollback_with_data", "rollback_to", "latest", "latest", "point", "copy", "time")
STEPS = {*_DEPLOYMENTS, *_DAILY, *_LOSSES, *_WAYS_BACK}
_NEED_DATA = {"backup", "label", "down_v", "duplicate", "deploy_after_fire", "trial", "point", "copy", "time"}
_NEIGHBOURS = {"blog": "h4", "wiki": "h5"}
# The hosts begin to copy missing points after two minutes.
_REPLENISHED_S = 420
_ROUNDS = 2


def plot_of(seed: int) -> tuple[Setup, list[str]]:
    """The fleet and the steps of a seed. Each uses few kinds of steps, so that they repeat and meet."""
    chance = random.Random(seed)
    deployments, daily = chance.sample(_DEPLOYMENTS, 3), chance.sample(_DAILY, 2)
    steps = []
    for _round in range(_ROUNDS):
        events = chance.choices(deployments, k=chance.randint(1, 2)) + chance.choices(daily, k=chance.randint(0, 2))
        chance.shuffle(events)
        steps += events + chance.choices(_WAYS_BACK, k=chance.choice((1, 1, 2)))
    losses = chance.choices(_LOSSES, k=chance.choice((0, 1)))
    losses += ["fire"] * (losses == ["trial"] and chance.random() < 0.5)
    at = chance.randrange(1, len(steps))
    steps[at:at] = losses
    is_large = "exit" in losses or "fire" in losses and chance.random() < 0.2
    setup = Setup(size=5 if is_large else 3, has_data=chance.random() < 0.85, is_pinned=chance.random() < 0.2,
                  has_offsite=bool({"fire", "deploy_after_fire", "trial"} & set(losses)) or chance.random() < 0.2,
                  failover=chance.choice(("manual", "wait", "fast", "immediate")))
    steps = [each if setup.has_data or each not in _NEED_DATA else "rollback" for each in steps]
    return setup, [each for each in steps if not (setup.is_pinned and each in ("move", "lose_host"))]


class Story:
    """``told``: what has happened so far."""

    def __init__(self, seed: int) -> None:
        self._setup, self.steps = plot_of(seed)
        self._chance, self._numbers = random.Random(f"story {seed}"), itertools.count(2)
        self.told = [f"{self._setup}: {' '.join(self.steps)}"]
        self._model = Model(Version(Service("db:1"), Service("web:1"), "conf 1", "compose 1"))
        self._judge = Judge(Site(self._setup), self._model, self._chance, self._tell)
        self._began = self._site.time.now

    @property
    def _site(self) -> Site:
        return self._judge.site

    @property
    def _version(self) -> Version:
        return self._model.run.version

    @property
    def seconds(self) -> float:
        """The virtual time so far."""
        return self._site.time.now - self._began

    def _tell(self, text: str) -> None:
        self.told.append(f"{self.seconds:4.0f} {text}")

    def problem(self) -> str:
        """Run it. Returns the violation of the rule in one line, or ''."""
        step = ""
        try:
            for step in ("begin", *self.steps, "end"):
                self._tell(f"{step}, on {self._site.home().name} with {self._version} and the rows {self._model.rows}")
                getattr(self, f"_{step}")()
                self._judge.check_state()
        except Violation as exc:
            self.told += [" ".join(map(str, each.values())) for each in self._site.points()] + problems(self._site)
            return f"{step}: {exc}"
        except Exception as exc:  # pylint: disable=broad-except
            self.told.append(traceback.format_exc())
            return f"{step}: {exc!r}"
        return ""

    def _begin(self) -> None:
        for name, host in _NEIGHBOURS.items() if "fire" in self.steps and self._setup.size > 3 else ():
            self._site[host].engine.add_image(image_of(f"{name}:1"))
            self._site[host].engine.run(name, f"{name}:1", {"ringfleet.managed": "true", "simulator.cores": "0.01"}, None, ALWAYS,
                                        PortBindings={"80/tcp": [{"HostIp": "", "HostPort": "8080"}]})
        self._up()
        self._judge.wait(20)
        require(not self._setup.has_data or self._judge.own_points(), "it has the label ringfleet.standby, but no point")

    def _end(self) -> None:
        self._judge.wait(6)
        self._judge.check_kept()

    def _up(self) -> None:
        self._site.up(self._version)
        self._judge.write()

    def _pause(self) -> None:
        self._judge.wait(self._chance.choice((0, 2, 12, 12, 25)))

    def _settle(self) -> None:
        """Give the fleet the time that the manual asks for to notice an edit and to store an image."""
        self._judge.wait(max(35, self._model.run.unseen_s))
        self._judge.check_kept()

    def _restart(self) -> None:
        """End an edit, so that the next step does not depend on whether the fleet has noticed it."""
        if self._model.run.is_edit:
            self._model.deploy(self._version, self._site.copied())
            self._site.home().engine.restart(self._site.containers()["web"]["Id"], 1)
            self._judge.write()
            self._pause()

    def _mend(self) -> None:
        self._restart()
        if self._version.is_broken:
            self._deploy(self._with_images(SERVICES))
            self._judge.wait(14)

    # -- deployments ------------------------------------------------------------------------------

    def _with_images(self, services: tuple[str, ...] = (), mark: str = "") -> Version:
        number = next(self._numbers)
        return replace(self._version, compose=f"compose {number}", **{
            name: replace(getattr(self._version, name), build=f"{name}:{mark}{number}")
            for name in services or self._chance.choice((SERVICES, ("db",), ("web",)))})

    def _deploy(self, version: Version) -> None:
        self._model.deploy(version, self._site.copied())
        self._tell(f"  up {version}")
        self._up()

    def _compose(self) -> None:
        self._deploy(self._with_images())
        self._pause()

    def _hurry(self) -> None:
        self._deploy(self._with_images())
        self._judge.wait(self._chance.choice((0, 1, 4)))
        self._compose()

    def _broken(self) -> None:
        self._deploy(self._with_images(mark="broken"))
        self._pause()

    def _same_tag(self) -> None:
        name = self._chance.choice(SERVICES)
        service = getattr(self._version, name)
        self._deploy(replace(self._version, **{name: replace(service, build=f"{service.tag} build {next(self._numbers)}")}))
        self._pause()

    def _label(self) -> None:
        rule = self._chance.choice([each for each in RULES if each != self._version.db.rule])
        self._deploy(replace(self._version, db=replace(self._version.db, rule=rule), compose=f"compose {next(self._numbers)}"))
        self._pause()

    def _edit(self) -> None:
        # Otherwise the edit may count as a part of the last deployment, or of the last start.
        self._judge.wait(0 if self._model.run.is_edit else max(6, self._model.run.unseen_s))
        self._model.deploy(replace(self._version, conf=f"conf {next(self._numbers)}"), self._site.copied(), is_edit=True)
        self._site.home().host_files.edit(CONF, self._version.conf)
        self._pause()

    def _edit_and_restart(self) -> None:
        self._edit()
        self._restart()

    # -- daily life -------------------------------------------------------------------------------

    def _backup(self) -> None:
        self._judge.backup()
        self._pause()

    def _stop(self) -> None:
        """Stop, back up, and then upgrade, restore or start again."""
        self._restart()
        self._model.run.lacks_health |= self._model.run.unseen_s >= HEALTHY_S
        for box in self._site.containers().values():
            self._site.home().engine.stop(box["Id"], 1)
        self._pause()
        point = self._judge.backup() if self._setup.has_data else ""
        if self._chance.random() < 0.5:
            self._compose()
        if point and self._chance.random() < 0.5:
            self._judge.restore_point(point)
        self._up()

    def _crash_and_prune(self) -> None:
        self._mend()
        self._judge.wait(max(6, self._model.run.unseen_s))
        engine = self._site.home().engine
        exit_process(engine, self._site.containers()["db"]["Id"], 137)
        engine.prune()
        self._judge.until(lambda: self._site.runs() or any("service db" in each for each in problems(self._site)), 120,
                          "the pruned database is neither back nor reported")
        self._up()
        self._pause()

    def _prune_images(self) -> None:
        self._settle()
        for host in self._site.living():
            used = {box["Image"] for box in host.engine.boxes.values()}
            host.engine.images = {name: image for name, image in host.engine.images.items() if image["Id"] in used}

    def _rename(self) -> None:
        self._restart()
        self._judge.wait(2)
        self._model.run.version = replace(self._version, web=replace(self._version.web, name=f"front-{next(self._numbers)}"))
        self._site.home().engine.rename(self._site.containers()["web"]["Id"], self._version.web.name)
        # Otherwise the new name may count as a part of the next deployment.
        self._judge.wait(2)
        self._pause()

    def _remove(self, with_volume: bool) -> int:
        """Returns the rows of the last copy."""
        self._mend()
        self._judge.wait(max(2, self._model.run.unseen_s))
        self._judge.check_copy()
        copied = self._model.rows
        self._judge.write()
        self._site.down(with_volume)
        self._judge.wait(self._chance.choice((0, 5, 40)))
        return copied

    def _down(self) -> None:
        self._remove(with_volume=False)
        if self._chance.random() < 0.5:
            self._judge.restore_latest()
        self._up()
        self._pause()

    def _down_v(self) -> None:
        copied = self._remove(with_volume=True)
        self._model.promise(copied, "the last copy before a removal")
        self._model.rows = 0
        if self._chance.random() < 0.6:
            self._begin_empty()
        if not self._judge.restore_latest(copied):
            self._judge.restore_point(self._judge.point_with(copied))

    def _begin_empty(self) -> None:
        self._model.branch += 1
        self._judge.doubts.add("new data")
        self._up()
        self._judge.wait(self._chance.choice((2, 14, 40)))

    def _duplicate(self) -> None:
        """A person deploys on the wrong host, and cleans up there."""
        for host in [each for each in self._site.living() if each is not self._site.home() and not each.engine.volumes][:1]:
            self._judge.wait(6)
            self._site.up(self._version, host)
            host.host_files.write(ROWS, "1")
            self._judge.until(lambda host=host: not self._site.runs(host), 60, "an empty database runs beside the real one")  # type: ignore[misc]
            self._site.down(True, host)
            host.host_files.delete(FOLDER)
            self._pause()

    def _wrong_clock(self) -> None:
        self._restart()
        host = self._chance.choice((self._site.home(), *self._site.living()))
        by_s = self._chance.choice((365 * DAY_S, 3 * HOUR_S, -3 * HOUR_S, -365 * DAY_S))
        self._tell(f"  the clock of {host.name} is wrong by {by_s} s")
        self._judge.had_wrong_clock = True
        host.clock.jump(by_s * 1000)
        self._judge.wait(6)
        self._chance.choice((self._compose, self._backup if self._setup.has_data else self._pause))()
        host.clock.jump(-by_s * 1000)
        self._judge.wait(6)
        if self._setup.has_data:
            self._backup()

    def _time_passes(self) -> None:
        self._restart()
        self._judge.wait(self._model.run.unseen_s)
        self._judge.check_kept()
        seconds = self._chance.choice((HOUR_S + 60, 2 * DAY_S, 40 * DAY_S))
        self._tell(f"  {seconds} s pass")
        if seconds > KEPT_S:
            self._model.expire()
        self._site.skip(seconds)
        since = self._site.home().clock.wall()
        self._judge.wait(6)
        if self._setup.has_data:
            self._judge.until(lambda: self._judge.own_points()[-1]["taken_at"] >= since, STORED_S, "no hourly point was made")
        for host in self._site.living():
            # Only the wall clocks have advanced.
            host.watcher.keeper._retention_at = 0
        self._judge.wait(12)
        self._judge.check_kept()

    def _restart_watchers(self) -> None:
        for host in self._site.living():
            host.boot()
        self._judge.wait(6)

    def _move(self) -> None:
        self._mend()
        self._judge.wait(max(6, self._model.run.unseen_s))
        site = self._site
        # These hosts report only every 15 s that a pruned service is back.
        self._judge.until(lambda: not any(each.pinned for each in site.tables.loads.get(site.home().name, {}).values()), 20, "it cannot move")
        target = self._chance.choice([each for each in site.living() if each is not site.home()])
        target.call("move.ask", name="shop", target=target.name)
        self._judge.until(lambda: site.home() is target and site.runs() and not site.open_moves(), 120, "it has not moved")
        self._pause()

    # -- losses -----------------------------------------------------------------------------------

    def _spread(self) -> None:
        """Each point, with or without data, gets onto two hosts, and so do its images."""
        self._judge.check_kept(2, _REPLENISHED_S)
        self._judge.until(lambda: all(len(set(each["places"]) - {"offsite"}) > 1 for each in self._site.points() if self._judge.is_young(each)),
                          _REPLENISHED_S, "a point is on fewer than two hosts")
        self._judge.until(lambda: all(self._site.has_images_twice(each) for each in self._site.points() if self._judge.is_young(each)),
                          _REPLENISHED_S, "an image is on fewer than two hosts")

    def _lose_host(self) -> None:
        self._mend()
        self._settle()
        self._spread()
        self._judge.check_copy()
        site, lost, copied = self._site, self._site.home(), self._model.rows
        self._judge.write()
        power_off(lost)
        self._model.has_rows(copied)
        if self._setup.has_data and self._setup.failover == "manual":
            site.run(70)
            require(site.home() is lost, "it has failed over without use-copy")
            require("warning" in site.ringfleet(site.living()[0], "use-copy", "shop").answer, "use-copy does not warn of the original")
        self._judge.until(lambda: site.home() is not lost and site.runs() and not site.open_moves(), 300, "it has not failed over")
        self._pause()

    def _reinstall(self) -> None:
        self._settle()
        self._spread()
        self._site.reinstall(self._chance.choice([each.name for each in self._site.living() if each is not self._site.home()]))
        self._judge.wait(20)
        self._spread()

    def _exit(self) -> None:
        """The two hosts with the most points leave in turn."""
        self._settle()
        places = [place for each in self._site.points() for place in each["places"]]
        for name in sorted((each.name for each in self._site.living() if each is not self._site.home()), key=places.count)[-2:]:
            self._leave(name)
        self._judge.check_kept()
        self._judge.check_copy()

    def _leave(self, name: str) -> None:
        site, home = self._site, self._site.home()
        home.call("drain.start", host=name)
        self._judge.until(lambda: site.tables.rows[HostRow][name].state == "drained" and not home.call("exit.check", host=name)["waits_for"],
                          _REPLENISHED_S, f"{name} cannot leave")
        home.call("exit.leave", host=name, by="ada")
        power_off(site[name])
        site.tables.endpoints.pop(site[name].address, None)
        self._judge.wait(10)

    def _prepare_recovery(self) -> None:
        if self._version.is_broken:
            self._mend()
        self._settle()
        latest = self._judge.latest(self._judge.own_points())
        if latest and "broken" in latest["version"]:
            self._judge.backup()
        self._judge.until(lambda: all(self._site.is_outside(each) for each in self._site.points() if self._judge.is_young(each)),
                          STORED_S, "a point is not outside")

    def _fire(self, deploys_first: bool = False) -> None:
        self._prepare_recovery()
        latest, neighbours = self._judge.latest(self._judge.own_points()), [name for name in _NEIGHBOURS if self._site.row(name)]
        self._judge.watch(Site(self._setup, self._site))
        self._model.rows = 0
        if "trial" in self.steps:
            self._judge.doubts.add("trial")
        if deploys_first:
            self._begin_empty()
        results = self._judge.recover(latest)
        hosts = {results[name]["host"] for name in neighbours if results[name]["outcome"] == "restored"}
        require(len(hosts) == len(neighbours), f"applications with one port have not got a host each: {results}")
        self._pause()

    def _deploy_after_fire(self) -> None:
        self._fire(deploys_first=True)

    def _trial(self) -> None:
        """Spare hosts recover the application, and make a point of test data. The model never learns of it."""
        self._prepare_recovery()
        spare = Site(self._setup, self._site)
        result = spare.recover().get("shop")
        require(result and result["outcome"] == "restored", f"the trial has failed: {result}")
        spare.home().host_files.write(ROWS, "2")
        spare.run(6)
        spare.ringfleet(spare.home(), "backup", "shop")
        spare.run_until(lambda: "offsite" in spare.places_of(2))
        self._site.skip(int(spare.time.now - self._site.time.now) + 1)
        # They list the repository outside when they start.
        self._restart_watchers()

    # -- going back -------------------------------------------------------------------------------

    def _rollback(self) -> None:
        self._judge.rollback(with_data=False)
        self._pause()

    def _rollback_with_data(self) -> None:
        self._judge.rollback(with_data=True)
        self._pause()

    def _rollback_to(self) -> None:
        self._judge.rollback(self._chance.random() < 0.5, is_named=True)
        self._pause()

    def _latest(self) -> None:
        self._judge.restore_latest()
        self._pause()

    def _point(self) -> None:
        promised = list(self._model.promised)
        self._judge.check_kept()
        self._judge.restore_point(self._judge.point_with(self._chance.choice(promised)) if promised else self._judge.own_points()[-1]["id"])
        self._pause()

    def _copy(self) -> None:
        self._judge.write()
        self._judge.restore_copy()
        self._pause()

    def _time(self) -> None:
        points = [each for each in self._judge.own_points() if self._judge.is_young(each) and each["why"] in ("manual", "deployment")]
        if self._judge.had_wrong_clock or self._model.branch or not points:
            self._judge.restore_future()
        else:
            self._judge.restore_time(self._chance.choice(points))
            self._pause()
