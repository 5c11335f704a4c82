# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A project has a service in a profile, which people run with "docker compose run --rm". Its volume has the only archive of the invoices.

Compose has labelled that volume as one of the project. A move or a drain must take it along, or refuse, as it does for the volume of a service
that it has seen before. Otherwise the next "ringfleet compose run" gets an empty volume, and the host looks empty although it has data.
"""
import io

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from simulator.fake_guard import exit_process
from simulator.fixtures import ledger
from simulator.fixtures.command_line import connect
from simulator.fixtures.project import FOLDER, up

VOLUME, COMPOSE = "shop_archive", "com.docker.compose."
INVOICES, BINDS = f"/var/lib/docker/volumes/{VOLUME}/_data/invoices", [f"{VOLUME}:/archive"]


@pytest.mark.parametrize("has_container", [True, False], ids=["control: the service has a container", "it was run with --rm"])
@pytest.mark.parametrize("words", [("move", "shop", "h2"), ("drain", "h1")], ids=["move", "drain"])
def test_the_volume_goes_with_its_project(monkeypatch, has_container, words):
    fleet = ledger.fleet_with_shop()
    host = fleet["h1"]
    host.host_files.edit(f"{FOLDER}/compose.yaml", "services:\n  db: {}\n  archive: {profiles: [tools], volumes: [archive:/archive]}\n")
    host.engine.create_volume({"Name": VOLUME, "Driver": "local", "DriverOpts": {}, "Labels": {f"{COMPOSE}project": "shop", f"{COMPOSE}volume": "archive"}})
    host.host_files.write(INVOICES, "ten years of invoices")
    if has_container:
        up(host, {"archive": ("db:1", "", {"Binds": BINDS})})
    else:
        labels = {f"{COMPOSE}project": "shop", f"{COMPOSE}service": "archive", f"{COMPOSE}oneoff": "True", f"{COMPOSE}project.working_dir": FOLDER}
        ident = host.engine.run("shop-archive-run-5d1c", "db:1", labels, Binds=BINDS)
        fleet.run(60)
        exit_process(host.engine, ident)
        host.engine.remove(ident)
    fleet.run(200)
    connect(monkeypatch, host)
    out = io.StringIO()
    code = main(list(words), out, out)
    place = fleet[host.call("compose.place", name="shop", folder=FOLDER)["host"]]
    assert code == 0 or not has_container, out.getvalue()
    invoices = place.host_files.content.get(INVOICES)
    assert invoices == "ten years of invoices", (code, out.getvalue())


def test_status_is_not_well_while_a_failover_would_lack_the_volume():
    fleet = ledger.fleet_with_shop()
    host = fleet["h1"]
    host.host_files.edit(f"{FOLDER}/compose.yaml", "services:\n  db: {}\n  archive: {profiles: [tools], volumes: [archive:/archive]}\n")
    host.engine.create_volume({"Name": VOLUME, "Driver": "local", "DriverOpts": {}, "Labels": {f"{COMPOSE}project": "shop", f"{COMPOSE}volume": "archive"}})

    def is_reported():
        return any(VOLUME in each["text"] and each["severity"] == "warning" for each in fleet["h2"].call("fleet.status")["problem_details"])

    host.host_files.write(INVOICES, "ten years of invoices")
    fleet.run_until(is_reported, 330)
    up(host, {"archive": ("db:1", "", {"Binds": BINDS})})
    fleet.run_until(lambda: not is_reported(), 30)
