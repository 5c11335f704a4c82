# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Only hosts with a copy of its data count as places for a database."""

from __future__ import annotations

from simulator.fake_images import image_of
from simulator.fixtures import standby
from simulator.fleet import Fleet


def test_a_database_has_no_backup_once_all_hosts_with_copies_refuse_it():
    fleet = Fleet(4)
    for host in fleet.hosts.values():
        host.engine.add_image(image_of("db:1"))
    standby.write(fleet["h1"], "row 1")
    fleet["h1"].engine.run("db", "db:1", standby.LABELS, Binds=["rows:/var/lib/db"])
    fleet.run_until(lambda: len(standby.copies(fleet)) == 2)
    for copy, expected in zip(standby.copies(fleet), ([], ["db"]), strict=True):
        fleet[copy["host"]].engine.run("db", "db:1", {})
        fleet.run(120)
        assert fleet["h1"].watcher.rehearsal.without_backup() == expected
