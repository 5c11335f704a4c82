# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What people do in the background of a story. Each action is a generator that yields once a second, and returns its outcome."""

from __future__ import annotations

import contextlib

from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, RingfleetError
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import deployment as protocol
from simulator.fixtures.deploying import Command
from simulator.fixtures.project import states
from simulator.fixtures.replicas import PORTS
from simulator.fixtures.supervision import CONFIG, DB, WEB
from simulator.stories.site import JOB

_NEW = f"{'a' * 12}_{WEB}"


def compose_up(site, beat=bool):
    """``docker compose up -d``, a request each half second. Returns whether it has succeeded. It ends with its host."""
    engine, boot, version = site.engine, site.host.boot_id, site.version
    site.edit(version.image)
    if not {DB, WEB} <= states(site.host).keys():
        return False
    with contextlib.suppress(EngineError):
        old, db = engine.inspect(WEB)["Id"], engine.inspect(DB)["Id"]
        if _NEW in states(site.host):
            engine.remove(_NEW)
        new = _create_web(site, _NEW, {"com.docker.compose.replace": "web-1"})
        for calls in ([lambda: engine.stop(old, 1), lambda: engine.remove(old), lambda: engine.rename(new, WEB)],
                      [lambda: states(site.host).get(DB) == "running" or engine.start(db), lambda: engine.start(new)]):
            yield beat()
            if not site.host.alive or site.host.boot_id != boot:
                return False
            for call in calls:
                call()
        return True
    return False


def watchtower(site):
    """Removes the container of web before it creates the next one, which keeps the labels of the fleet."""
    engine, boot = site.engine, site.host.boot_id
    with contextlib.suppress(EngineError):
        kept = {key: value for key, value in engine.inspect(WEB)["Config"]["Labels"].items() if key.startswith("ringfleet.")}
        engine.remove_running(WEB, signal="15")
        yield
        if site.host.alive and site.host.boot_id == boot:
            engine.start(_create_web(site, WEB, kept))
    return "done"


def down_and_up(site, build_s):
    """A pipeline that builds between ``docker compose down`` and ``up -d``. It ends with its host."""
    boot = site.host.boot_id
    yield from stop(site, "down")
    yield from range(build_s)
    if site.host.alive and site.host.boot_id == boot and not states(site.host).keys() & {DB, WEB}:
        site.edit(site.version.image)
        with contextlib.suppress(EngineError):
            for ident in (site.create_db(), _create_web(site, WEB, {})):
                site.engine.start(ident)
    return "done"


def create_web(site):
    """``docker compose up -d`` where web has no container."""
    site.edit(site.version.image)
    site.engine.start(_create_web(site, WEB, {}))


def _create_web(site, name, labels):
    return site._create(name, "web", site.version.image, labels, PortBindings=PORTS, Binds=[f"{CONFIG}:/web.conf:ro"])


class _Command(Command):
    """Runs on the host of the project."""

    def call(self, method, **params):
        return self.shop.host.call(f"compose.{method}", host=self.shop.host.name, **params)


def deploy(site, by):
    """``ringfleet compose up -d``. Returns "done" or what it has said instead."""
    host, boot = site.host, site.host.boot_id
    try:
        host.call("lock.take", name="shop", by=by, reason="ringfleet compose up", for_s=90, is_shared=True)
        for _second in range(200):
            command = _Command(site, site.version.image, locked_by=by)
            if not command.begun.get("is_busy"):
                return (yield from _follow(command, lambda: host.alive and host.boot_id == boot))
            yield
            if not host.alive:
                break
        return "it is busy"
    except RingfleetError as exc:
        return str(exc)
    finally:
        with contextlib.suppress(RingfleetError):
            if host.alive:
                host.call("lock.release", name="shop", by=by)


def _follow(command, lives):
    report, ident = "", command.begun["id"]
    while lives():
        answer = command.call("follow", ident=ident, report=report)
        if answer["turn"] == protocol.EXIT:
            return "done" if answer["operation"]["outcome"] == "done" else answer["operation"]["message"]
        if answer["turn"] == protocol.START_TWINS and not report:
            command.start_twin()
            report = protocol.TWINS_STARTED
        elif answer["turn"] == protocol.RUN_COMPOSE and report not in protocol.ENDS:
            is_done = yield from compose_up(command.shop, lambda: command.call("follow", ident=ident))
            report = protocol.SUCCEEDED if is_done else protocol.FAILED
        yield
    return "its host has died"


def stop(site, command):
    """``docker compose stop`` or ``down``, or ``docker rm -f`` of all containers."""
    # Compose finds containers by their labels, so it also removes those that a rollback has renamed.
    renamed = [name for name in states(site.host) if name.startswith(WEB + ".") and command == "down"]
    for name in (WEB, *renamed, JOB, DB):
        with contextlib.suppress(EngineError):
            if command == "rm -f":
                site.engine.remove_running(name)
            else:
                site.engine.stop(name, 1)
            if command == "down":
                site.engine.remove(name)
    yield
    return "done"
