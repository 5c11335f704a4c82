# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What people and faults do to the databases. Each action ends when the fleet should recover by itself."""

from __future__ import annotations

import random
import time
from collections.abc import Callable

from integration.fleet import Fleet, Host, sh
from lab import databases, hosts

from endure.database import BOUND, FAILOVER, OPTIONS, STREAMED, Database, Lost

Action = Callable[[Fleet, "list[Database]", random.Random], str]


def _settled(fleet: Fleet, database: Database) -> Host:
    return fleet.until(database.owner, f"the host of {database.name}", 420)


def move(fleet: Fleet, found: list[Database], chance: random.Random) -> str:
    """Somebody moves a database."""
    database = chance.choice(found)
    owner = _settled(fleet, database)
    target = chance.choice([each for each in fleet.hosts if each is not owner])
    output = owner.sh("ringfleet", "move", database.name, target.name, check=False)
    return f"move {database.kind} from {owner.name} to {target.name}: {output.strip().splitlines()[-1:]}"


def drain(fleet: Fleet, found: list[Database], chance: random.Random) -> str:
    """Somebody empties a host for maintenance, and uses it again."""
    host, other = chance.sample(fleet.hosts, 2)
    output = other.sh("ringfleet", "drain", host.name, check=False)
    other.sh("ringfleet", "resume", host.name, check=False)
    return f"drain {host.name}: {output.strip().splitlines()[-1:]}"


def restart(fleet: Fleet, found: list[Database], chance: random.Random) -> str:
    """Somebody restarts a database."""
    database = chance.choice(found)
    host = _settled(fleet, database)
    database.compose(host, "restart", check=False)
    return f"restart {database.kind} on {host.name}"


def down_and_up(fleet: Fleet, found: list[Database], chance: random.Random) -> str:
    """Somebody removes the containers and creates them again."""
    database = chance.choice(found)
    host = _settled(fleet, database)
    database.compose(host, "down", check=False)
    time.sleep(chance.choice((0, 5)))
    database.compose(host, "up", "-d", check=False)
    return f"down and up {database.kind} on {host.name}"


def prune(fleet: Fleet, found: list[Database], chance: random.Random) -> str:
    """A scheduled job cleans a host up."""
    host = chance.choice(fleet.hosts)
    host.docker("system", "prune", "-f", "--volumes", check=False)
    return f"prune {host.name}"


def deploy_by_habit(fleet: Fleet, found: list[Database], chance: random.Random) -> str:
    """A pipeline deploys on a host that the database has left."""
    database = chance.choice(found)
    owner = _settled(fleet, database)
    old = [each for each in fleet.hosts if each is not owner and each.sh("ls", f"{database.folder}/compose.yaml", check=False)]
    if not old:
        return f"{database.kind} has left no host"
    host = chance.choice(old)
    output = database.compose(host, "up", "-d", check=False)
    return f"deploy {database.kind} on {host.name} by habit {output.strip()[-80:]}"


def kill_watcher(fleet: Fleet, found: list[Database], chance: random.Random) -> str:
    """A watcher crashes."""
    host = chance.choice(fleet.hosts)
    host.sh("systemctl", "kill", "-s", "KILL", "ringfleet-watcher", check=False)
    return f"kill the watcher of {host.name}"


def cut_power(fleet: Fleet, found: list[Database], chance: random.Random) -> str:
    """A host loses its power. Its databases go on with their copies, and it has the newer rows."""
    host = chance.choice(fleet.hosts)
    there = [each for each in found if _settled(fleet, each) is host]
    for each in there:
        fleet.until(lambda each=each: _copied_at(fleet, each), f"a copy of {each.name}", 300)
    copied = {each.name: _copied_at(fleet, each) for each in there}
    for each in there:
        each.may_run_twice = True
        if each.kind == STREAMED:
            fleet.until(lambda each=each: _is_streaming(host, each), f"the stream of {each.name}", 300)
            copied[each.name] = time.time() - 1
    hosts.kill(host.name)
    others = [each for each in fleet.hosts if each is not host]
    missing = {}
    try:
        for each in there:
            if FAILOVER[each.kind] == "manual":
                fleet.until(lambda each=each: others[0].sh("ringfleet", "use-copy", each.name), f"use-copy of {each.name}", 120)
            fleet.until(lambda each=each: each.owner() in others, f"the failover of {each.name}", 420)
            missing[each.name] = each.check(copied[each.name])
    finally:
        sh("docker", "start", host.name)
    fleet.until(lambda: {each["liveness"]["status"] for each in others[0].call("host.info")["hosts"]} == {"alive"}, f"{host.name} to return", 300)
    for each in there:
        fleet.until(lambda each=each: not host.docker("ps", "-q", "-f", f"name={each.container}").strip(), f"the original {each.name} to stop", 120)
        each.may_run_twice = False
        if missing[each.name]:
            _find(fleet, host, each, missing[each.name])
    return f"cut the power of {host.name}: " + ", ".join(f"{name} lacks {len(rows)} rows, which {host.name} has" for name, rows in missing.items())


def delete_volumes(fleet: Fleet, found: list[Database], chance: random.Random) -> str:
    """Somebody deletes a database with its volume, starts an empty one, and then brings the last copy back."""
    database = chance.choice([each for each in found if each.kind not in BOUND])
    host = _settled(fleet, database)
    copied = fleet.until(lambda: _copied_at(fleet, database), f"a copy of {database.name}", 300)
    copy = next(each for each in host.call("standby.info")["copies"] if each["name"] == database.name)
    with database.silent():
        database.compose(host, "down", "-v")
        database.compose(host, "up", "-d")
        # So long that the empty data would replace the copies, if nothing prevented that.
        time.sleep(90)
        database.compose(host, "stop")
        _empty(host, "/srv/brought")
        folder = f"{copy['folder']}/volume {database.name}_data"
        sh("sh", "-c", 'docker exec "$0" tar -C "$1" -c . | docker exec -i "$2" tar --numeric-owner -C /srv/brought -x',
           copy["host"], folder, host.name)
        database.replace_data(host, "/srv/brought")
    missing = database.check(copied)
    return f"down -v of {database.kind} on {host.name}, back from {copy['host']} without {len(missing)} rows"


def restore_backup(fleet: Fleet, found: list[Database], chance: random.Random) -> str:
    """Somebody makes a backup, and restores it a little later."""
    database = chance.choice(found)
    host = _settled(fleet, database)
    with database.silent():
        database.compose(host, "stop")
        _empty(host, "/srv/backup")
        host.sh("cp", "-a", database.data + "/.", "/srv/backup")
        made = time.time()
        database.compose(host, "start")
    time.sleep(chance.choice((5, 70)))
    with database.silent():
        if _settled(fleet, database) is not host:
            return f"{database.kind} has left {host.name} since its backup"
        newer = {row for row, at in database.acked.items() if at > made}
        database.compose(host, "stop")
        database.replace_data(host, "/srv/backup")
    missing = database.check(made)
    if missing != newer:
        raise Lost(f"{database.name} on {host.name} is not what was restored: {len(missing)} rows are missing, not {len(newer)}")
    return f"restore a backup of {database.kind} on {host.name} without {len(missing)} rows"


def _empty(host: Host, folder: str) -> None:
    host.sh("sh", "-c", 'rm -rf "$0" && mkdir "$0"', folder)


def _copied_at(fleet: Fleet, database: Database) -> float:
    """When the data of the oldest copy was taken, 0 if there is no usable one. The age is in whole seconds."""
    copies = [each for each in _settled(fleet, database).call("standby.info")["copies"] if each["name"] == database.name]
    return time.time() - max(each["age_s"] for each in copies) - 1 if copies and all(each["usable"] for each in copies) else 0


def _is_streaming(host: Host, database: Database) -> bool:
    """Whether the fleet promises to lose a second at most."""
    return any((each["name"], each["lost_s"]) == (database.name, 1) for each in host.call("fleet.status")["costs"])


def _find(fleet: Fleet, host: Host, database: Database, rows: set[int]) -> None:
    """:raises Lost: the returned host does not have these rows."""
    def left() -> list[str]:
        host.call("cleanup.run", name=database.name)
        entries = [each for each in host.call("data.info")["data"] if (each["name"], each["kind"]) == (database.name, "left behind")]
        newest = max(entries, key=lambda each: each["at"], default={"paths": {}})["paths"]
        return [path for path in newest.values() if "writable layer" not in path]

    (path,) = fleet.until(left, f"the data that {database.name} left on {host.name}", 300)
    host.sh("sh", "-c", 'rm -rf /srv/opened; cp -a "$0" /srv/opened', path)
    opened = host.docker("run", "-d", "--rm", "-v", "/srv/opened:/data", databases.NAME, "database", database.kind, "/data", *OPTIONS.get(database.kind, []))
    try:
        there = fleet.until(lambda: host.run_in(opened, f"database {database.kind} read"), f"the old {database.name}", 90)
    finally:
        host.docker("rm", "-f", opened)
    gone = rows - {int(each) for each in there.split()}
    if gone:
        raise Lost(f"{host.name} does not have {len(gone)} newer rows of {database.name}: {sorted(gone)[:5]}")


ACTIONS: dict[Action, int] = {
    move: 6, drain: 2, restart: 2, down_and_up: 2, prune: 2, deploy_by_habit: 2, kill_watcher: 1, cut_power: 2, delete_volumes: 1, restore_backup: 2}
