# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A fleet with the project ``shop``, as people see and change it: through Docker, files and the command line."""

from __future__ import annotations

import contextlib
import io
import json
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from types import SimpleNamespace
from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.standby_copies import copies_of
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.access import Offsite
from ansible_collections.ringfleet.core.plugins.module_utils.data.standby.folders import folder_of
from ansible_collections.ringfleet.core.plugins.module_utils.names import LABEL_PROJECT, LABEL_SERVICE, UP
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import client
from ansible_collections.ringfleet.core.plugins.modules import recover

from simulator.fake_images import image_of
from simulator.fixtures.command_line import connect
from simulator.fixtures.history import COMPOSE, OUTSIDE, ROWS
from simulator.fixtures.project import ALWAYS, FOLDER, HEALTH
from simulator.fleet import Fleet, SimulatedHost
from simulator.way_back.model import PERIOD_S, SERVICES, Service, State, Version

CONF, VOLUME, RULE = f"{FOLDER}/site.conf", "shop_db", "ringfleet.history"
# Longer periods for what does not concern history save CPU time.
_SETTINGS = {"history_percent": 20, "prefetch_s": 15, "standby_delay_s": 10, "sample_s": 15, "probe_s": 30, "lease_renew_s": 5, "heartbeat_s": 2,
             "suspect_after_s": 10}
# Hosts run at the full pace for so long after an event of Docker.
_ALERT_S = 1
_IMAGE, _SOCKET = "com.docker.compose.image", "/var/run/docker.sock"
_DECLARED = "services:\n  db:\n  web:\n# "
Json = dict[str, Any]


@dataclass(frozen=True)
class Setup:
    """What stays the same in a story."""

    size: int
    has_data: bool
    is_pinned: bool
    has_offsite: bool
    failover: str = "wait"


@dataclass(frozen=True)
class Reply:
    """Of a command. ``text``: what it has announced, or why it has refused."""

    is_success: bool
    text: str
    answer: Json


class Site(Fleet):
    """It rests whenever Docker is quiet (pace.py). ``on_tick`` is called before each tick.

    :param former: the Site whose time and repository outside it takes over.
    """

    def __init__(self, setup: Setup, former: Site | None = None) -> None:
        super().__init__(3 if former else setup.size)
        self.setup = setup
        self.on_tick: Callable[[], None] = lambda: None
        self.skipped_s: int = former.skipped_s if former else 0
        self._builds: dict[str, str] = former._builds if former else {}
        self._events, self._alert_until = 0, 0.0
        if former:
            self.repositories.update(former.repositories)
            self.time.now = former.time.now + 60
        for host in self.hosts.values():
            self._install(host)
        self.run(6)

    def _install(self, host: SimulatedHost) -> None:
        host.settings.update(_SETTINGS)
        host.offsite = Offsite(OUTSIDE) if self.setup.has_offsite else None
        host.clock.jump(self.skipped_s * 1000)
        host.host_files.edit(_SOCKET, "")
        # Docker never repeats the id of a container.
        host.engine.created = int(self.time.now) * 1000
        host.boot()

    def reinstall(self, name: str) -> None:
        """The host joins again with an empty disk."""
        host = self.hosts[name] = SimulatedHost(self, name, self[name].number)
        host.boot_id = f"installed at {self.time.now}"
        host.guard.boot()
        self._install(host)

    def run(self, seconds: float) -> None:
        for _tick in range(max(1, int(seconds))):
            self.time.pass_(1.0)
            events = sum(len(host.engine.queue) for host in self.hosts.values())
            if events != self._events or self.open_moves():
                self._events, self._alert_until = events, self.time.now + _ALERT_S
            self.on_tick()
            self._tick(self.time.now >= self._alert_until)

    def skip(self, seconds: int) -> None:
        """Let time pass on all clocks."""
        self.skipped_s += seconds
        for host in self.hosts.values():
            host.clock.jump(seconds * 1000)

    def living(self) -> list[SimulatedHost]:
        """The hosts that have power."""
        return [host for host in self.hosts.values() if host.alive]

    def home(self) -> SimulatedHost:
        """The host that has the project, or had it last."""
        row = self.row("shop")
        return self.hosts[row and (row.owner or row.previous) or "h1"]

    def containers(self, host: SimulatedHost | None = None) -> dict[str, Json]:
        """{service: its container}."""
        return {box["Config"]["Labels"][LABEL_SERVICE]: box for box in (host or self.home()).engine.boxes.values()
                if box["Config"]["Labels"].get(LABEL_PROJECT) == "shop"}

    def runs(self, host: SimulatedHost | None = None) -> bool:
        """Whether all services run."""
        return sum(box["State"]["Status"] in UP for box in self.containers(host).values()) == len(SERVICES)

    def state(self) -> State | None:
        """What its host really has; None if a container is missing."""
        boxes, files = self.containers(), self.home().host_files.content
        if len(boxes) < len(SERVICES):
            return None
        db, web = (self._service(boxes[name]) for name in SERVICES)
        return State(Version(db, web, files.get(CONF, ""), files.get(COMPOSE, "").removeprefix(_DECLARED)), self.rows())

    def _service(self, box: Json) -> Service:
        name = box["Name"].lstrip("/")
        return Service(self._builds[box["Image"]], box["Config"]["Labels"].get(RULE, ""), "" if name.startswith("shop-") else name)

    def rows(self) -> int:
        """Those in its volume, or 0."""
        return int(self.home().host_files.content.get(ROWS, 0))

    def copied(self) -> int:
        """The rows of the newest complete standby copy, or 0."""
        copies = copies_of(self.living()[0].watcher.store, "shop").hosts
        host = max((each for each in self.living() if each.name in copies), key=lambda each: copies[each.name].generation, default=None)
        if host is None:
            return 0
        return int(host.host_files.content.get(folder_of(host.engine, "shop", copies[host.name].slot, f"volume {VOLUME}/rows"), 0))

    def places_of(self, rows: int) -> set[str]:
        """The repositories that really have these rows."""
        repositories = {host.name: host.restic.local for host in self.living()} | {"offsite": self.repositories}
        return {place for place, found in repositories.items() for stored in found.values() for _tags, files in stored.snapshots.values()
                if files.get(f"volume {VOLUME}/rows") == str(rows)}

    def has_images_twice(self, point: Json) -> bool:
        """Whether two hosts really have each image of a point."""
        found = [(host.name, tags) for host in self.living() for stored in host.restic.local.values() for tags, _files in stored.snapshots.values()]
        images = {key for _host, tags in found if tags.get("id") == point["id"] for key in tags["images"].split("+") if key}
        return all(len({host for host, tags in found if tags.get("image") == key}) > 1 for key in images)

    def is_outside(self, point: Json) -> bool:
        """Whether the repository outside really has a point."""
        return any(tags.get("id") == point["id"] for stored in self.repositories.values() for tags, _files in stored.snapshots.values())

    def up(self, version: Version, host: SimulatedHost | None = None) -> None:
        """Write the files, and run ``docker compose up -d``."""
        host = host or self.home()
        for path, text in ((CONF, version.conf), (COMPOSE, _DECLARED + version.compose)):
            if host.host_files.content.get(path) != text:
                host.host_files.edit(path, text)
        host.engine.nets.setdefault("shop_default", {"Name": "shop_default", "Driver": "bridge", "Labels": {LABEL_PROJECT: "shop"}})
        for name in SERVICES:
            box, service = self.containers(host).get(name), getattr(version, name)
            if box and self._service(box) == service:
                host.engine.start(box["Id"])
                continue
            if box:
                host.engine.remove_running(box["Id"])
            # Watchtower keeps all labels, also the one with the id of the former image.
            is_update = box and box["Config"]["Image"] == service.tag and self._service(box).rule == service.rule
            self._create(host, name, service, box["Config"]["Labels"].get(_IMAGE, "") if box and is_update else "")

    def _create(self, host: SimulatedHost, name: str, service: Service, labelled_image: str) -> None:
        image = dict(image_of(service.build), RepoTags=[service.tag])
        self._builds[image["Id"]] = service.build
        if former := host.engine.images.get(service.tag):
            # An image that loses its tag stays until a prune.
            host.engine.add_image(dict(former, RepoTags=[]))
        host.engine.add_image(image)
        labels = {LABEL_PROJECT: "shop", LABEL_SERVICE: name, f"{LABEL_PROJECT}.working_dir": FOLDER, f"{LABEL_PROJECT}.config_files": COMPOSE,
                  _IMAGE: labelled_image or image["Id"], "ringfleet.managed": "true", "simulator.cores": "0.01", "simulator.memory": str(1 << 20)}
        binds = []
        if name == "web":
            binds = [f"{CONF}:/site.conf:ro"] + [f"{_SOCKET}:{_SOCKET}:ro"] * self.setup.is_pinned
        elif self.setup.has_data:
            binds, labels["ringfleet.standby"] = [f"{VOLUME}:/var/lib/db"], f"{PERIOD_S}s"
            labels["ringfleet.standby.failover"] = self.setup.failover
        if service.rule:
            labels[RULE] = service.rule
        check = dict(HEALTH, Test=["CMD", "false" if service.is_broken else "true"])
        ident = host.engine.run(service.name or f"shop-{name}-1", service.tag, labels, check, ALWAYS, Binds=binds, NetworkMode="shop_default")
        host.engine.boxes[ident]["NetworkSettings"]["Networks"] = {"shop_default": {"Aliases": [name]}}

    def down(self, with_volume: bool, host: SimulatedHost | None = None) -> None:
        """``docker compose down``."""
        host = host or self.home()
        for box in self.containers(host).values():
            host.engine.remove_running(box["Id"])
        if with_volume and VOLUME in host.engine.volumes:
            host.engine.remove_volume(VOLUME)

    @contextlib.contextmanager
    def _logged_in(self, host: SimulatedHost) -> Iterator[None]:
        with pytest.MonkeyPatch.context() as monkeypatch:
            connect(monkeypatch, host)
            yield

    def ringfleet(self, host: SimulatedHost, *words: str) -> Reply:
        """Type a command."""
        out, err = io.StringIO(), io.StringIO()
        with self._logged_in(host):
            code = main([*words, "--json"], out, err)
        answer = json.loads(out.getvalue() or "{}")
        return Reply(code == 0, " ".join((err.getvalue() + answer.get("message", "")).split()), answer)

    def recover(self) -> dict[str, Json]:
        """Run the module of the playbook ``recover``. Returns {application: its result}."""
        module: Any = SimpleNamespace(check_mode=False, params={"names": [], "to": "latest"}, fail_json=lambda **_result: None, warn=bool)
        with self._logged_in(self["h1"]):
            return {each["name"]: each for each in recover.recover(module, client.ModuleClient())["applications"]}

    def points(self) -> list[Json]:
        """Those of ``ringfleet history shop``."""
        return [point for each in self.living()[-1].call("history.info", name="shop")["applications"] for point in each["points"]]
