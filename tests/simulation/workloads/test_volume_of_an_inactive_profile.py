# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A project has a service in a profile, which people run with "docker compose run --rm". Its volume has the only archive of the invoices.

The volume is data like any other. If Compose cannot tell that it belongs to a profile, a move is refused, and "status" reports it.
"""
import io
import json

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import main
from simulator.fixtures import history, ledger
from simulator.fixtures.command_line import connect
from simulator.fixtures.exclusive import power_off, power_on
from simulator.fixtures.project import states, up

VOLUME, COMPOSE = "shop_archive", "com.docker.compose."
INVOICES, BINDS = f"/var/lib/docker/volumes/{VOLUME}/_data/invoices", [f"{VOLUME}:/archive"]


def shop(labels=None, is_readable=True, project="shop"):
    """"docker compose run --rm archive" has filled the volume a while after the deployment."""
    fleet = history.fleet_with_history(fleet=history.new_fleet(standby_delay_s=10))
    host = fleet["h1"]
    archive = {"profiles": ["tools"], "volumes": [{"source": "archive"}], "labels": labels}
    model = json.dumps({"services": {"db": {}, "archive": archive}, "volumes": {"archive": {"name": VOLUME}}})
    host.host_files.edit(history.COMPOSE, model if is_readable else "# The simulated Compose reads only JSON.\n" + model)
    fleet.run(70)
    host.engine.create_volume({"Name": VOLUME, "Driver": "local", "DriverOpts": {}, "Labels": {f"{COMPOSE}project": project, f"{COMPOSE}volume": "archive"}})
    host.host_files.write(INVOICES, "ten years of invoices")
    fleet.run(130)
    return fleet


def run(monkeypatch, host, *words):
    out = io.StringIO()
    connect(monkeypatch, host)
    return main(list(words), out, out), out.getvalue()


def invoices(fleet):
    """{host: its invoices} of the living hosts whose volume has some."""
    return {name: host.host_files.content[INVOICES] for name, host in fleet.hosts.items() if host.alive and INVOICES in host.host_files.content}


def warnings(fleet):
    return [each["text"] for each in fleet["h2"].call("fleet.status")["problem_details"] if each["severity"] in ("warning", "critical")]


@pytest.mark.parametrize("words", [("move", "shop", "h2"), ("drain", "h1")], ids=["move", "drain"])
def test_the_volume_moves_with_its_project_and_back(monkeypatch, words):
    fleet = shop()
    status, output = run(monkeypatch, fleet["h1"], *words)
    fleet.run(70)
    owner = fleet.row("shop").owner
    assert (status, invoices(fleet), warnings(fleet)) == (0, {owner: "ten years of invoices"}, []), output
    fleet[owner].host_files.write(INVOICES, "eleven years")
    run(monkeypatch, fleet["h1"], "undrain", "h1")
    ledger.move(fleet, "h1")
    assert invoices(fleet) == {"h1": "eleven years"}


def test_it_fails_over_and_the_old_host_keeps_its_own(monkeypatch):
    fleet = shop()
    power_off(fleet["h1"])
    fleet.run_until(lambda: fleet.row("shop").owner != "h1" and not fleet.open_moves(), 900)
    assert invoices(fleet) == {fleet.row("shop").owner: "ten years of invoices"}
    power_on(fleet["h1"])
    fleet.run(30)
    fleet.run_until(lambda: not states(fleet["h1"]), 4000)
    assert (list(invoices(fleet)), VOLUME in run(monkeypatch, fleet["h1"], "data")[1]) == ([fleet.row("shop").owner], True)


def test_a_restore_takes_it_back():
    fleet = shop()
    point = history.backup(fleet)["id"]
    fleet["h1"].host_files.write(INVOICES, "overwritten")
    history.restore(fleet, to=point)
    assert invoices(fleet) == {"h1": "ten years of invoices"}


def test_a_prune_neither_stops_the_application_nor_its_copies_and_a_point_has_the_volume():
    fleet = shop()
    fleet["h1"].host_files.delete(INVOICES)
    fleet["h1"].engine.remove_volume(VOLUME)
    history.write(fleet["h1"], "second")
    fleet.run(200)
    assert (fleet.row("shop").owner, warnings(fleet), set(ledger.copied(fleet).values())) == ("h1", [], {"second"})
    history.restore(fleet, to=next(each["id"] for each in history.points(fleet) if each["why"] == "deployment"))
    assert invoices(fleet) == {"h1": "ten years of invoices"}


def test_its_service_may_come_and_go():
    fleet = shop()
    host, model = fleet["h1"], fleet["h1"].host_files.content[history.COMPOSE]
    up(host, {"archive": ("db:1", "", {"Binds": BINDS})}, {"archive": {f"{COMPOSE}project.config_files": history.COMPOSE}})
    host.host_files.edit(history.COMPOSE, model)
    fleet.run(70)
    host.engine.stop("shop-archive-1", 1)
    host.engine.remove("shop-archive-1")
    fleet.run(200)
    assert warnings(fleet) == []
    ledger.move(fleet, "h2")
    assert (invoices(fleet), list(states(fleet["h2"]))) == ({"h2": "ten years of invoices"}, ["shop-db-1"])


@pytest.mark.parametrize("options", [{"labels": {"ringfleet.volumes": "empty"}}, {"project": "blog"}], ids=["it may start empty", "it is another project's"])
def test_a_volume_that_is_not_its_data_stays(options):
    fleet = shop(**options)
    ledger.move(fleet, "h2")
    assert (list(invoices(fleet)), warnings(fleet)) == (["h1"], [])


def test_without_an_answer_of_compose_it_is_reported_and_keeps_its_project(monkeypatch):
    fleet = shop(is_readable=False)
    fleet.run_until(lambda: any(VOLUME in each for each in warnings(fleet)), 330)
    status, output = run(monkeypatch, fleet["h1"], "move", "shop", "h2")
    assert (bool(status), VOLUME in output, fleet.row("shop").owner) == (True, True, "h1")
    up(fleet["h1"], {"archive": ("db:1", "", {"Binds": BINDS})})
    fleet.run_until(lambda: not any(VOLUME in each for each in warnings(fleet)), 30)
