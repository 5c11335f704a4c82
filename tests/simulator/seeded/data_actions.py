# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What people do to the data of workloads in a seed."""

from __future__ import annotations

import contextlib
import itertools
from unittest.mock import patch

from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.request import plan_of
from ansible_collections.ringfleet.core.plugins.module_utils.moves.migration.state_machine import ADMITTED, CREATED, HEALTHY, STOPPED
from ansible_collections.ringfleet.core.plugins.module_utils.model import FAILOVER
from ansible_collections.ringfleet.core.plugins.module_utils.names import LABEL_PROJECT, LABEL_SERVICE, UP

from simulator.invariants.data import create_folders, volume_of
from simulator.invariants.exclusive import exclusive
from simulator.seeded.user_actions import IMAGE, Users


class DataUsers(Users):
    """Users who also write, delete and restore data."""

    def __init__(self, fleet, kinds, lasts):
        super().__init__(fleet, kinds, lasts)
        self._numbers = itertools.count(1)

    def run(self, host, name, home="/srv"):
        super().run(host, name, home)
        ident = host.engine.inspect(self._kinds[name].containers(name)[0])["Id"]
        create_folders(host, ident)
        self._fleet.safety.deployed.add(ident)

    def user_deploys_namesake(self, event):
        """``docker compose up`` in another folder of the same name. The files of that project must stay in place."""
        host, kind = self._fleet[event.host], self._kinds[event.name]
        if not kind.services or not self._is_free(host, event.name):
            return
        self._run_if_free(host, event.name, "/opt")
        path = f"/opt/{event.name}/notes-{next(self._numbers)}"
        host.host_files.edit(path, "x")
        self._fleet.safety.foreign[host.name, host.engine.inspect(kind.containers(event.name)[0])["Id"]] = path

    def user_prunes(self, event):
        """``docker container prune``, and then ``docker volume prune --all``."""
        host, safety = self._fleet[event.host], self._fleet.safety
        if not self._reachable(host):
            return
        ended = [each["Id"] for each in host.engine.boxes.values() if each["State"]["Status"] not in UP]
        safety.gone.update(dict.fromkeys(ended, self._fleet.time.now))
        safety.removed.update(ended)
        for name, kind in self._kinds.items():
            row = self._fleet.row(name)
            if row is not None and row.owner == host.name and (row.move_to != host.name or HEALTHY in self._fleet.tables.moves[row.move].target_times):
                safety.pruned.update(set(kind.containers(name)) & {host.engine.boxes[each]["Name"][1:] for each in ended})
        host.engine.prune()
        used = {mount.get("Name") for each in host.engine.boxes.values() for mount in each["Mounts"]}
        for volume in set(host.engine.volumes) - used:
            self._remove_volume(host, volume)

    def user_restores(self, event):
        """Stop the workload, replace its data by an old backup, and start it again."""
        host, boxes = self._here(event.name)
        up = [box for box in boxes if box["State"]["Status"] in UP]
        if not up or self._fleet.row(event.name).move:
            return
        for box in up:
            host.engine.stop(box["Id"], 1)
        path = boxes[0]["Mounts"][0]["Source"] + "/count"
        backup = max(1, int(host.host_files.content.get(path, "0")) // 2)
        host.host_files.write(path, str(backup))
        self._fleet.safety.restored[event.name] = backup
        for box in up:
            if exclusive(box):
                self._fleet.safety.exclusive.started_by_user[box["Id"]] = self._fleet.time.now
            host.engine.start(box["Id"])

    def user_deletes(self, event):
        """``docker compose down -v``, and ``rm -rf`` for a folder."""
        host = self.user_removes(event)
        if host is not None and self._kinds[event.name].in_folder:
            self._remove_folder(host, event.name)
        elif host is not None:
            # Docker keeps a volume that another container uses.
            with contextlib.suppress(EngineError):
                self._remove_volume(host, volume_of(event.name))

    def _remove_folder(self, host, name):
        folder = self._kinds[name].folder(name)
        if not any(mount["Source"] == folder for each in host.engine.boxes.values() for mount in each["Mounts"]):
            self._delete(host, folder, volume_of(name))

    def _remove_volume(self, host, volume):
        # Without this, the files would be gone before their deletion is noted.
        with patch.object(host.engine, "on_volume_removed"):
            host.engine.remove_volume(volume)
        self._delete(host, f"/var/lib/docker/volumes/{volume}", volume)

    def _delete(self, host, folder, volume):
        """A placeholder has no data, so its removal excuses no loss. That of a volume does, even while its disk is not mounted."""
        if host.host_files.children(folder) or host.host_files.children("/unmounted" + folder):
            self._fleet.safety.deleted.add((host.name, volume))
        self._fleet.safety.forget_rows(host, folder)
        host.host_files.delete(folder)

    def user_restarts(self, event):
        """``docker compose restart``. The workload writes a row at once."""
        host, boxes = self._here(event.name)
        if boxes and not host.engine.refuses_start.intersection(self._kinds[event.name].containers(event.name)):
            self.user_stops(event)
            self.user_starts(event)
            self._write_row(host, event.name)

    def user_runs_job(self, event):
        """A nightly job writes a row into the volume: ``docker run --rm -v``."""
        host, ident = self._beside(event.name, "job")
        if ident:
            self._write_row(host, event.name)
            host.engine.remove_running(ident)

    def user_overwrites_copy(self, event):
        """A one-off container damages the data that a move has brought to its target. The workload must never start with that."""
        row = self._fleet.row(event.name)
        host = self._fleet.hosts.get(row.move_to) if row is not None and row.owner != row.move_to else None
        path = self._kinds[event.name].folder(event.name) + "/count"
        if host is None or not self._reachable(host) or path not in host.host_files.content or IMAGE not in host.engine.images:
            return
        move = self._fleet.tables.moves[row.move]
        # Until then, the data there is what the workload has left behind.
        if ADMITTED not in move.target_times:
            return
        # From then on the target may commit at any moment, and the job would be a person's work on the data.
        is_failover = plan_of(move).mode == FAILOVER and not plan_of(move).source_lives
        if move.source_step == STOPPED or is_failover and move.target_step == CREATED:
            return
        # The target knows the end of a transfer only to the millisecond. A real job runs for longer, so the watcher sees its container.
        if host.host_files.changed_since(path, (host.clock.wall() - 2) * 10**6):
            return
        ident = self._run_beside(host, event.name, "job")
        if ident:
            host.host_files.write(path, "0")
            host.engine.remove_running(ident)

    def user_shares(self, event):
        """A second application, which the fleet does not manage, keeps a file in the same volume or folder."""
        host, ident = self._beside(event.name, "neighbour")
        if ident:
            self._fleet.safety.foreign[host.name, ident] = self._write_row(host, event.name)

    def _beside(self, name, job):
        """Start a container with the volume of a workload, on the host where its user has deployed it. Returns (host, id or None)."""
        host, row = self.homes.get(name), self._fleet.row(name)
        # A move overwrites the volume that it has created on its target.
        if row is None or not self._reachable(host) or IMAGE not in host.engine.images or row.move_to == host.name:
            return host, None
        return host, self._run_beside(host, name, job)

    def _run_beside(self, host, name, job):
        container = f"{job}-{next(self._numbers)}"
        try:
            # A job is a single container, and a neighbour a project of its own.
            labels = {LABEL_PROJECT: container, LABEL_SERVICE: "app"} if job == "neighbour" else {}
            return host.engine.run(container, IMAGE, labels, Binds=[f"{self._kinds[name].source(name)}:/data"])
        except EngineError:
            # The volume is a placeholder, so the job fails.
            host.engine.remove(container)
            return None

    def _write_row(self, host, name):
        row = f"row-{next(self._numbers)}"
        path = f"{self._kinds[name].folder(name)}/{row}"
        host.host_files.write(path, "x")
        self._fleet.safety.rows[row] = name
        return path
