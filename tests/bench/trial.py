# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A trial of PostgreSQL with another variable, against a restore with restic and a start by hand. SIZES are in MB."""

from __future__ import annotations

import json
import os
import time

from lab import hosts as lab_hosts
from lab import postgres

from bench import fleet

SIZES = [int(each) for each in os.environ.get("SIZES", "300 3000").split()]
FILL = "insert into orders select (select string_agg(md5(random()::text || n), '') from generate_series(1, 28)) from generate_series(1, %d) n"


def run(hosts):
    """One line for each size."""
    name, home = fleet.new_name(), hosts[0]
    for host in hosts:
        lab_hosts.load(host, postgres.ensure())
    project = {"volumes": {"db": {}}, "services": {"db": {
        "image": postgres.ensure(), "command": ["-c", "max_wal_size=64MB"], "environment": ["VERSION"], "volumes": [f"db:{postgres.volume()}"],
        "healthcheck": {"test": "pg_isready -h localhost", "interval": "1s", "start_period": "600s"},
        "labels": {"ringfleet.managed": "true", "ringfleet.standby": "1h", "ringfleet.standby.failover": "manual"}}}}
    fleet.on(home, "sh", "-c", f"mkdir /srv/{name}; cd /srv/{name}; echo '{json.dumps(project)}' > compose.yaml; docker compose up -d --wait")
    try:
        _sql(home, name, "create table orders (body text)")
        return [_measure(hosts, name, size, size - before) for before, size in zip([0, *SIZES], SIZES, strict=False)]
    finally:
        fleet.on(home, "sh", "-c", f"ringfleet destroy {name} --confirm {name}; rm -r /srv/{name}")


def _sql(host, name, text):
    fleet.on(host, "docker", "exec", f"{name}-db-1", "psql", "-U", "postgres", "-c", text)


def _timed(host, script):
    began = time.monotonic()
    fleet.on(host, "sh", "-ec", script)
    return time.monotonic() - began


def _measure(hosts, name, size, growth):
    _sql(hosts[0], name, FILL % (growth * 1000))
    _sql(hosts[0], name, "vacuum")
    # So that both folders of each backup host are filled, and all images are stored.
    for _folder in range(2):
        fleet.on(hosts[0], "ringfleet", "backup", name)
    ours_s = _timed(hosts[0], f"cd /srv/{name}; VERSION=2 ringfleet compose up -d --try=only")
    project = {"services": {"db": {"image": postgres.ensure(), "volumes": [f"./volume {name}_db:{postgres.volume()}"],
                                   "healthcheck": {"test": "pg_isready -h localhost", "interval": "1s", "start_period": "600s"}}}}
    theirs_s = _timed(hosts[1], f"""export RESTIC_PASSWORD=$(ringfleet password)
        /opt/ringfleet/restic/restic -qr /var/lib/docker/ringfleet/history/repository restore latest --tag name={name},with=data --target /srv/by-hand
        cd /srv/by-hand; test -s 'volume {name}_db/PG_VERSION'; echo '{json.dumps(project)}' > compose.yaml
        docker compose up -d --wait; docker compose down; rm -r /srv/by-hand""")
    return f"{size} MB: trial {ours_s:.1f} s, by hand {theirs_s:.1f} s ({ours_s / theirs_s:.2f})"
