# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The inventory of the lab. Only the waiting times of its ring nodes and watchers are shorter than on real hosts."""

from __future__ import annotations

import json
import pathlib
import platform

from . import hosts, jars, restic
from .shell import LAB_CACHE

# Not confidential: it protects short-lived containers on one machine.
SECRET = "lab-secret-which-protects-nothing-of-value"
# Shorter than the defaults: until a started container counts as healthy, until a removed one is released, between measurements of the routes, and until
# a copy of data is used.
# Longer: a host may stay shut down for half an hour, because the tests meanwhile run playbooks, which take minutes on a loaded machine.
SETTINGS = {"settle_s": 2.0, "recreate_s": 10.0, "probe_s": 3.0, "maintenance_s": 1800.0, "standby_delay_s": 20.0}
FILE = LAB_CACHE / ("inventory" if hosts.LAB == hosts.DEFAULT else f"inventory-{hosts.LAB}") / "hosts.yml"


def build(names: list[str], archive: str, checksum: str, restic_archive: str = "") -> dict:
    """The inventory of these hosts as data."""
    numbers = {name: int(name[len(hosts.PREFIX):]) for name in names}
    members = {name: {"ringfleet_address": hosts.address(number), "ringfleet_more_addresses": [hosts.address6(number)]} for name, number in numbers.items()}
    return {"ringfleet": {"hosts": members, "vars": {
        "ansible_connection": "community.docker.docker",
        "ansible_pipelining": True,
        "ansible_python_interpreter": "/usr/bin/python3",
        "ringfleet_secret": SECRET,
        "ringfleet_cassandra_archive": archive,
        "ringfleet_cassandra_checksum": f"sha256:{checksum}",
        # An option of the role, because released versions refuse a variable of the fleet that they do not know.
        "member_restic_releases": {platform.machine(): {"archive": restic_archive, "checksum": ""}},
        "ringfleet_virtual_ip": hosts.VIRTUAL_IP,
        "ringfleet_cache": str(LAB_CACHE / "controller"),
        "ringfleet_settings": SETTINGS,
        # With a shorter ring delay and without the wait for gossip to settle, a joining node became a member without its data.
        "member_jvm_options": ["-Dcassandra.ring_delay_ms=5000", "-Dcassandra.superuser_setup_delay_ms=2000", "-Dcassandra.shutdown_announce_in_ms=0",
                               "-Dcassandra.gossip_settle_min_wait_ms=1000", "-Dcassandra.gossip_settle_interval_ms=500"],
    }}}


def write(names: list[str]) -> pathlib.Path:
    """Write the inventory of these hosts as JSON, which is valid YAML, and return its path."""
    archive = jars.archive()
    FILE.parent.mkdir(parents=True, exist_ok=True)
    text = json.dumps(build(names, str(archive), jars.sha256(archive), str(restic.archive())), indent=2) + "\n"
    if not FILE.exists() or FILE.read_text() != text:
        FILE.write_text(text)
    return FILE
