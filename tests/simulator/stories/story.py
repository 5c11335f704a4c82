# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Draws what people do in a seed, two at a time, and which faults meet them. docs/contributing/stories.md has the rules."""

from __future__ import annotations

import contextlib
import io
import random
import re
import traceback
from dataclasses import replace
from types import SimpleNamespace

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli import status
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.spec_store import kept
from ansible_collections.ringfleet.core.plugins.module_utils.errors import RingfleetError
from simulator.fixtures.command_line import connect
from simulator.fixtures.deploying import START_FIRST
from simulator.fixtures.exclusive import cut_off, power_off, power_on, reconnect
from simulator.fixtures.project import states
from simulator.fixtures.supervision import BACK, DB, WEB
from simulator.stories import people
from simulator.stories.site import JOB, MIGRATED, Site, Version, database, schema_of, version_of

ACTIONS = ("deploy", "deploy", "deploy a bad version", "close the port", "plain up", "plain up of a bad version", "stop", "down", "rm -f",
           "rollback", "rollback --with-data", "restore --to latest", "restore --to copy", "drain", "Watchtower", "down and up")
FAULTS = ("", "", "dies", "dies", "dies", "is cut off", "reboots", "restarts its watcher", "loses a neighbour")
_COMMANDS, _ENDS = ("rollback", "restore", "drain"), ("stop", "down", "rm -f")
# A host that dies so soon after plain Docker loses the change.
_NOTICED_S = 3


class Violation(Exception):
    """A rule is broken."""


def plot_of(seed):
    """(update_config, labels, scenes, whether it has a job).

    A scene is (two actions, the seconds between them, the fault of the host, the seconds or writes before it, the side of that write or '').
    """
    chance = random.Random(seed)
    labels = {"ringfleet.standby": "15m", "ringfleet.standby.failover": chance.choice(("fast", "wait")),
              **chance.choice(({}, {"ringfleet.standby.wal": "true"})), **chance.choice(({}, {"ringfleet.auto_rollback": "true"}))}
    scenes = [((chance.choice(ACTIONS), chance.choice(("", *ACTIONS)[:chance.choice((1, 99))])), chance.choice((0, 1, 3, 8, 15, 25)),
               chance.choice(FAULTS), chance.randint(1, chance.choice((8, 40))), chance.choice(("", "before", "after"))) for _scene in range(2)]
    return chance.choice((None, BACK, START_FIRST)), labels, scenes, chance.random() < 0.4


def _until_write(host, writes, side):
    """Kills the watcher at one of the next writes of its loop, and leaves it down. Gives up after a minute."""
    crashes, last = host.crashes, len(host.fuse.calls) + writes - 1

    def cycle(rests=False):
        host.fuse.at = max(last, len(host.fuse.calls)), side
        type(host).cycle(host, rests)
        host.fuse.at, host.up = None, host.crashes == crashes

    host.cycle = cycle
    for _second in range(60):
        if host.up:
            yield
    del host.cycle


class Story:
    """One seed. ``told``: its trace."""

    def __init__(self, seed):
        self._update_config, self._labels, self.steps, self._has_job = plot_of(seed)
        self.told, self.seconds = [f"{self._update_config} {self._labels}"], 0
        self._background, self._drained, self._number, self._actions = [], [], 1, 0
        # The number of people at work, when the last one has used plain Docker, and the ids of the containers that have started.
        self._acting, self._plain_at, self._seen = 0, -99, set()
        # Each acknowledged row, and (version, schema) of each pair that a person has caused.
        self._written, self._lived = [], {(1, 1)}
        # What the last command has promised: the Version, and that it stays down. None while somebody may change that.
        self._promised, self._down_since, self._may_lose = Version(1), None, False

    def problem(self):
        """Run it. Returns the first rule that it breaks, or ''."""
        try:
            self._site = Site(self._update_config, self._labels, self._has_job)
            self._fleet = self._site.fleet
            self._site.starts.clear()
            self._pass(70)
            for scene in self.steps:
                self._play(*scene)
            self._check_failover()
        except Violation as exc:
            return self._tell(str(exc))
        except Exception:  # A bug of the product or of the simulator fails the seed, too
            return self._tell(traceback.format_exc(-4))
        return ""

    def _tell(self, text):
        self.told.append(f"{self.seconds:5} s: {text}")
        return text

    # -- time ---------------------------------------------------------------------------------------------------------

    def _pass(self, seconds):
        for _second in range(max(1, round(seconds))):
            for each in list(self._background):
                if next(each, self) is self:
                    self._background.remove(each)
            self._fleet.run(1)
            self.seconds += 1
            self._watch()

    def _pass_until(self, condition, limit_s, what):
        until = self.seconds + limit_s
        while not condition():
            if self.seconds >= until:
                host = next(each for each in self._fleet.hosts.values() if each.alive)
                raise Violation(f"{what}: {host.call('fleet.status')['problems']} {self._fleet.row('shop')}")
            self._pass(1)

    def _watch(self):
        """Let the containers work, and check the rules that hold in each second."""
        serving = self._site.serving()
        for host, box in self._site.starts:
            self._started(host, box)
        self._site.starts.clear()
        for host, version in serving.items():
            schema = schema_of(database(host).rows())
            if self._is_settled(host):
                self._lived.add((version.number, schema))
            if self.seconds % 7 == 0 and states(host)[DB] == "running":
                self._written.append(f"order {self.seconds}")
                database(host).commit(self._written[-1])
            if self._down_since is not None:
                raise Violation(f"it runs on {host.name}, although a person has stopped or removed it")

    def _is_settled(self, host):
        return self._fleet.row("shop").owner == host.name and states(host)[WEB] == "running"

    def _started(self, host, box):
        if box["Name"] == "/" + JOB:
            raise Violation(f"the finished job has run again on {host.name}")
        version, schema = version_of(box["Config"]), schema_of(database(host).rows())
        move = self._fleet.tables.moves.get(box["Config"]["Labels"].get("ringfleet.move"))
        if move is not None and box["Id"] not in self._seen:
            self._tell(f"a move starts {version} on {host.name}, with the schema {schema}")
            if version.number < schema and (version.number, schema) not in self._lived and not self._may_lose:
                raise Violation(f"{version} has started unasked on data that version {schema} has migrated")
            if self._promised not in (None, version):
                raise Violation(f"{version} has started, although a command has succeeded with {self._promised}")
        self._seen.add(box["Id"])
        if version.number > schema:
            database(host).commit(f"{MIGRATED}{version.number}")

    # -- scenes -------------------------------------------------------------------------------------------------------

    def _play(self, actions, gap_s, fault, delay, side):
        owner = self._fleet[self._fleet.row("shop").owner or self._fleet.row("shop").previous]
        if fault:
            self._background.append(self._fault(owner, fault, delay, side))
        for action in filter(None, actions):
            self._begin(action)
            self._pass(gap_s)
        self._pass_until(lambda: not self._background, 900, "an action does not end")
        self._pass(45)
        self._heal()

    def _fault(self, host, fault, delay, side):
        if side and fault in ("dies", "reboots", "restarts its watcher"):
            yield from _until_write(host, delay, side)
        else:
            yield from range(delay)
        self._tell(f"{host.name} {fault}")
        if fault == "restarts its watcher":
            host.up = True
            host.boot()
            return
        if fault == "loses a neighbour":
            host = [each for each in self._fleet.hosts.values() if each is not host][-1]
        elif self.seconds - self._plain_at <= _NOTICED_S:
            self._promised, self._down_since, self._may_lose = None, None, True
        if fault == "is cut off":
            cut_off(host)
            host.gossips = False
            yield from range(50)
            reconnect(host)
            host.gossips = True
        else:
            power_off(host)
            yield from range(12 if fault == "reboots" else 100)
            power_on(host)
        self._tell(f"{host.name} is back")

    def _begin(self, action):
        row = self._fleet.row("shop")
        host = self._fleet[row.owner or row.previous]
        if not action.startswith(_COMMANDS) and (not host.alive or WEB not in states(host)):
            return
        self._actions += 1
        is_alone = not self._acting
        self._promised = self._down_since = None
        self._tell(f"{action} ({host.name})")
        if action.startswith(_COMMANDS):
            self._command(action, host, is_alone)
        else:
            self._acting += 1
            self._background.append(self._act(action, host, self._actions, is_alone))

    def _act(self, action, host, turn, is_alone):
        present = version_of(host.engine.inspect(WEB)["Config"])
        self._number += action != "close the port"
        version = replace(present, is_open=False) if action == "close the port" else Version(self._number, "bad" in action)
        site, is_plain = self._site.on(host, version), not action.startswith(("deploy", "close"))
        if action in _ENDS:
            steps = people.stop(site, action)
        elif action == "Watchtower":
            steps = people.watchtower(site)
        elif action == "down and up":
            steps = people.down_and_up(site, (2, 20, 50)[self.seconds % 3])
        else:
            steps = people.compose_up(site) if is_plain else people.deploy(site, f"person {turn}")
        self._plain_at = self.seconds + 2 if is_plain else self._plain_at
        # What a person does with plain Docker on a host that is cut off stays there.
        self._may_lose |= is_plain and host.alone
        outcome = yield from steps
        self._acting -= 1
        self._plain_at = self.seconds if action == "down and up" else self._plain_at
        self._tell(f"{action}: {outcome}")
        if turn != self._actions or not is_alone or not host.alive or host.alone and is_plain:
            return
        if action in _ENDS and self._fleet.row("shop").owner == host.name and not self._site.serving():
            self._down_since = self.seconds
        elif outcome == "done" and not is_plain:
            self._succeeded(version)

    def _succeeded(self, version):
        row = self._fleet.row("shop")
        host = self._fleet[row.owner]
        spec = kept(host.store, host.watcher.key, "shop", row.spec_hash) if not host.alone else None
        recorded = spec and next(version_of(each["config"]) for each in spec.request["containers"] if each["name"] == WEB)
        if recorded not in (None, version):
            raise Violation(f"a command has succeeded with {version}, and the row has {recorded}")
        self._promised = version if not version.is_bad else None

    def _command(self, action, owner, is_alone):
        host = next(each for each in self._fleet.hosts.values() if each is not owner and each.alive and not each.alone)
        words, turn = action.split(), self._actions
        if action == "drain":
            with contextlib.suppress(RingfleetError):
                host.call("drain.start", host=owner.name, by="ada")
            self._pass(30)
            self._drained.append(owner.name)
            return
        code, said = self._type(host, words[0], "shop", *words[1:], "--yes")
        # A person has asked for this version, with this data.
        self._may_lose |= "It gets the data" in said
        for there, version in self._site.serving().items():
            self._lived.add((version.number, schema_of(database(there).rows())))
            if code == 0 and is_alone and turn == self._actions and there.name == self._fleet.row("shop").owner:
                if f" {version.image}," not in said and f" {version.image} " not in said:
                    raise Violation(f"{version} runs after: {said}")
                self._succeeded(version)

    def _type(self, host, *words):
        out = io.StringIO()
        with pytest.MonkeyPatch.context() as patch:
            connect(patch, host, self._pass)
            patch.setattr(status, "time", SimpleNamespace(monotonic=host.clock.monotonic, sleep=self._pass))
            code = main(list(words), out, out)
        self._tell(f"ringfleet {' '.join(words)}: {code}: {out.getvalue()}")
        if "internal error" in out.getvalue():
            raise Violation(out.getvalue())
        return code, out.getvalue()

    # -- after a scene ------------------------------------------------------------------------------------------------

    def _heal(self):
        """All hosts are well. Nothing is left open, and a person who has stopped it or has a bad version deploys a good one."""
        fleet = self._fleet
        while self._drained:
            self._type(fleet["h2"], "undrain", self._drained.pop())
        self._pass_until(lambda: not (fleet.row("shop").change or fleet.row("shop").move or any(
            each.engine.helpers() or any(one.is_open for one in each.watcher.operations.all()) for each in fleet.hosts.values())),
            700, "a change, a move, an operation or a twin is left")
        self._check_rows()
        row = fleet.row("shop")
        if row.owner and DB in states(fleet[row.owner]) and WEB not in states(fleet[row.owner]) and any(
                "service web" in each and "compose up" in each for each in fleet[row.owner].call("fleet.status")["problems"]):
            self._tell("a person creates web again, as status says")
            people.create_web(self._site.on(fleet[row.owner], self._site.version))
            self._pass(5)
            self._promised = None
        if not row.owner or WEB not in states(fleet[row.owner]) or DB not in states(fleet[row.owner]):
            self._begin("restore --to latest")
            # Compose's temporary container outlives a "down" that ran beside its "up".
            if left := re.search(r"(h\d) has containers of that name which the fleet does not own: (a{12}_\S+)\. Remove", self.told[-1]):
                self._tell("a person removes it, as restore says")
                fleet[left[1]].engine.remove(fleet[left[1]].engine.inspect(left[2])["Id"])
                self._begin("restore --to latest")
            if not self._site.serving():
                raise Violation("no restore brings it back")
        elif self._promised is None or self._down_since is not None:
            self._begin("deploy")
            self._pass_until(lambda: not self._background, 400, "the deployment does not end")
            if self._promised is None:
                raise Violation("a deployment on healthy hosts has failed")
        self._pass_until(lambda: len(self._site.serving()) == 1, 120, "it does not run once")

    def _check_rows(self):
        row = self._fleet.row("shop")
        host = self._fleet[row.owner or row.previous]
        lost = set(self._written).difference(database(host).rows())
        if lost and not self._may_lose and row.owner:
            self._pass_until(lambda: any("lacks what it wrote" in each for each in host.call("fleet.status")["problems"]), 60,
                             f"nobody reports the loss of {sorted(lost)}")
        if lost and row.owner and self._site.serving():
            self._type(host, "accept-data", "shop", "--yes")
        self._written, self._may_lose = [each for each in self._written if each not in lost], False

    def _check_failover(self):
        """Once "status --wait" has succeeded, a failover gives exactly what runs."""
        (owner, version), = self._site.serving().items()
        other = next(each for each in self._fleet.hosts.values() if each is not owner)
        if version.is_bad or self._type(other, "status", "--wait", "3m")[0]:
            return
        self._promised = version
        power_off(owner)
        self._pass_until(lambda: list(self._site.serving().values()) == [version], 700, "status was well, and no failover follows")
