# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an application takes from its host keeps it there, or is named beforehand."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib import compose_file
from ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.check import Check
from ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.starters import Starter
from simulator.fixtures import project, standby
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.surroundings import command, new_fleet, run

GATEWAY = {"ExtraHosts": ["host.docker.internal:host-gateway"]}
USES = {"variables": ["DB=mysql://shop:secret@host.docker.internal:13306/shop"], **GATEWAY}
UNIT = Starter("the unit shop.service", "/usr/bin/docker compose up", project.FOLDER)
CERTIFICATE = "/etc/letsencrypt/live/cert.pem"


def shown(fleet, name):
    """What check, why, plan and status say."""
    host = fleet["h1"]
    checked = [each["text"] for each in Check(host.local_host, files=host.host_files).workloads(host.engine) if each["name"] == name]
    return [*checked, *(command(fleet["h3"], *words)[1] for words in (["why", name], ["plan"], ["status"]))]


def deploy(fleet, folder=project.FOLDER, host="h1", name="shop", labels=None, **options):
    files = {"com.docker.compose.project.config_files": f"{folder}/compose.yaml"}
    project.up(fleet[host], {"web": ("web:1", "", options)}, {"web": {**files, **(labels or {})}}, project=name, folder=folder)


def assert_stays(fleet, name, words):
    assert [words in each for each in shown(fleet, name)] == [True] * 4
    assert words in command(fleet["h2"], "move", name, "h2")[1]
    power_off(fleet["h1"])
    fleet.run(90)
    assert fleet.row(name).owner == "h1"


def test_an_application_that_uses_a_database_of_its_host_stays():
    fleet = new_fleet()
    run(fleet["h1"], "app", "", **USES)
    fleet.run(20)
    assert "secret" not in str(shown(fleet, "app")) + str(fleet.tables.rows)
    assert_stays(fleet, "app", "it uses host.docker.internal:13306, which leads to another program on each host")


def test_an_address_that_leads_to_a_published_port_is_no_dependency_unless_the_target_uses_that_port():
    fleet = new_fleet()
    fleet["h3"].netfilter.programs.add("13306/tcp")
    run(fleet["h1"], "app", "", **USES)
    fleet.run(20)
    run(fleet["h2"], "db", "13306")
    fleet.run(20)
    assert "host.docker.internal:13306 leads to another program on h3" in command(fleet["h1"], "move", "app", "h3")[1]
    assert command(fleet["h1"], "move", "app", "h2")[0] == 0


@pytest.mark.parametrize("variable", ["A=localhost:3306", "DB_HOST=localhost"])
@pytest.mark.parametrize(("listener", "stays"), [("/system.slice/mysql.service", True), ("own", False), (None, False)])
def test_localhost_counts_on_the_network_of_the_host_if_another_program_listens(variable, listener, stays):
    fleet = new_fleet()
    run(fleet["h1"], "app", "", variables=[variable], NetworkMode="host")
    if listener:
        fleet["h1"].local_host.listening["3306/tcp"] = listener.replace("own", fleet.copies("app")[0][2])
    fleet.run(20)
    assert ("It cannot move" in command(fleet["h2"], "why", "app")[1]) == stays


def test_a_label_overrules_it():
    fleet = new_fleet()
    run(fleet["h1"], "app", "", {"ringfleet.ignore": "address"}, **USES)
    fleet.run(20)
    assert command(fleet["h1"], "move", "app", "h2")[0] == 0


def test_an_application_that_stays_keeps_its_standby_copies():
    fleet = standby.new_fleet()
    fleet["h1"].local_host.starters.append(Starter("the unit db.service", "docker start -a db"))
    fleet.run_until(lambda: len(standby.copies(fleet)) == 2)
    fleet.run(10)
    power_off(fleet["h1"])
    fleet.run(200)
    assert fleet.row("db").owner == "h1"
    fleet["h2"].call("standby.use", name="db")
    assert standby.read(standby.fail_over(fleet)) == "row 1"


def test_a_unit_keeps_its_project_as_long_as_it_exists():
    fleet = new_fleet()
    deploy(fleet)
    fleet.run(20)
    fleet["h1"].local_host.starters.append(UNIT)
    assert "the unit shop.service starts it" in command(fleet["h2"], "move", "shop", "h2")[1]
    fleet["h1"].local_host.starters.clear()
    fleet.run(100)
    assert "It can move." in command(fleet["h2"], "why", "shop")[1]
    fleet["h1"].local_host.starters.append(UNIT)
    fleet.run(100)
    assert_stays(fleet, "shop", "the unit shop.service starts it, and would start a second copy")


def stack(fleet, host, name, labels=None):
    """As Portainer deploys: the Compose file is only in its own container, and the folders of two hosts have the same number."""
    fleet[host].host_files.write("/data/compose/1/data/rows", "SQLite format 3\0" + name)
    deploy(fleet, "/data/compose/1", host, name, labels, Binds=["/data/compose/1/data:/data"])
    fleet[host].host_files.delete("/data/compose/1/compose.yaml")
    fleet.run(20)


def test_a_stack_of_portainer_stays():
    fleet = new_fleet()
    stack(fleet, "h1", "blog")
    assert_stays(fleet, "blog", "Portainer has deployed it")


def test_no_refusal_advises_removing_the_data_of_another_stack():
    fleet = new_fleet()
    stack(fleet, "h1", "blog", {"ringfleet.on_conflict": "replace"})
    stack(fleet, "h2", "wiki")
    refusal = command(fleet["h1"], "move", "blog", "h2")[1]
    assert "container wiki-web-1 uses it" in refusal and "remove" not in refusal and "rename" not in refusal
    assert command(fleet["h1"], "move", "blog", "h3")[0] == 0


@pytest.mark.parametrize(("text", "variables", "subject"), [
    ("env_file: /etc/shop.env", [], "/etc/shop.env"), (None, [], "/srv/shop/compose.yaml"), ("", ["DB=10.0.0.1:5432"], "10.0.0.1:5432")])
def test_what_does_not_come_along_is_named_and_keeps_nothing(text, variables, subject):
    fleet = new_fleet()
    files = fleet["h1"].host_files
    deploy(fleet)
    next(iter(fleet["h1"].engine.boxes.values()))["Config"]["Env"].extend(variables)
    files.edit("/etc/shop.env", "A=1")
    files.delete("/srv/shop/compose.yaml") if text is None else files.edit("/srv/shop/compose.yaml", text)
    fleet.run(20)
    assert [subject in each for each in shown(fleet, "shop")] == [True] * 4
    assert (command(fleet["h1"], "status")[0], command(fleet["h1"], "move", "shop", "h2")[0]) == (0, 0)


def test_private_files_never_come_to_belong_to_another_person():
    fleet = new_fleet()
    fleet["h1"].local_host.users, fleet["h2"].local_host.users = {2001: "deploy"}, {2001: "guest", 2002: "deploy"}
    fleet["h1"].host_files.edit("/srv/shop/.env", "PASSWORD=1")
    fleet["h1"].host_files.private["/srv/shop/.env"] = 2001
    deploy(fleet)
    fleet.run(30)
    for words in (["why", "shop"], ["move", "shop", "h2"]):
        assert "the private files of deploy (uid 2001) would belong to guest on h2" in command(fleet["h1"], *words)[1]
    assert "/srv/shop/.env" not in fleet["h2"].host_files.content
    assert command(fleet["h1"], "move", "shop", "h3")[0] == 0


@pytest.fixture
def renewed():
    """The project has moved to h2, and its certificate was renewed on h1 after that."""
    fleet = new_fleet()
    fleet["h1"].host_files.edit(CERTIFICATE, "1")
    deploy(fleet, Binds=["/etc/letsencrypt:/tls:ro"])
    fleet.run(20)
    assert ["/etc/letsencrypt" in each for each in shown(fleet, "shop")] == [True] * 4
    command(fleet["h1"], "move", "shop", "h2")
    fleet.run(40)
    assert command(fleet["h3"], "status")[0] == 0
    fleet["h1"].host_files.edit(CERTIFICATE, "2")
    return fleet


def test_a_renewed_certificate_is_reported_and_one_command_brings_it(renewed):
    renewed.run(40)
    assert "/etc/letsencrypt has changed since shop left for h2. To bring it there, run on h1: ringfleet send-files shop" in command(renewed["h3"], "status")[1]
    assert command(renewed["h1"], "send-files", "shop", "--dry-run")[1].startswith(f"Would send to h2: {CERTIFICATE}")
    assert renewed["h2"].host_files.content[CERTIFICATE] == "1"
    command(renewed["h1"], "send-files", "shop")
    renewed.run(40)
    assert (renewed["h2"].host_files.content[CERTIFICATE], command(renewed["h3"], "status")[0]) == ("2", 0)
    assert command(renewed["h1"], "move", "shop", "h1")[0] == 0


def test_a_deployment_brings_it_too(renewed):
    sent = renewed["h1"].call("compose.send", name="shop", host="h2", folder=project.FOLDER, named=[], used=[])
    assert (list(sent["write"]), renewed["h2"].host_files.content[CERTIFICATE]) == ([CERTIFICATE], "2")


def test_a_certificate_that_has_changed_on_both_hosts_is_not_replaced(renewed):
    renewed["h2"].host_files.edit(CERTIFICATE, "own")
    assert (command(renewed["h1"], "send-files", "shop")[0], renewed["h2"].host_files.content[CERTIFICATE]) == (2, "own")


def test_an_unchanged_file_that_was_deleted_on_the_new_host_does_not_come_back(renewed):
    command(renewed["h1"], "send-files", "shop")
    renewed["h2"].host_files.delete(CERTIFICATE)
    renewed["h1"].host_files.edit("/etc/letsencrypt/other", "1")
    assert command(renewed["h1"], "send-files", "shop")[1].startswith("Sent to h2: /etc/letsencrypt/other\n")


def test_the_setting_compose_from_applies_and_a_refused_move_names_the_command(renewed):
    renewed["h2"].settings = {"compose_from": ["h3"]}
    renewed["h2"].boot()
    renewed.run(10)
    assert "not open to h1" in command(renewed["h1"], "send-files", "shop")[1]
    assert "run there: ringfleet send-files shop" in command(renewed["h1"], "move", "shop", "h1")[1]


@pytest.mark.parametrize("text, words", [
    ("x-env: &env /etc/shop.env\nservices: {web: {env_file: *env}}", "Compose reads /etc/shop.env"),
    ("services:\n  web: a: b", "compose.yaml (invalid YAML in line 2) cannot be read")])
def test_the_compose_file_is_read_or_named_as_unreadable(text, words):
    fleet = new_fleet()
    deploy(fleet)
    fleet["h1"].host_files.write("/etc/shop.env", "A=1")
    fleet["h1"].host_files.edit(f"{project.FOLDER}/compose.yaml", text)
    fleet.run(20)
    assert [words in each for each in shown(fleet, "shop")[:2]] == [True] * 2


def test_the_check_warns_on_a_host_without_pyyaml(monkeypatch):
    fleet = new_fleet()
    deploy(fleet)
    monkeypatch.setattr(compose_file, "HAS_YAML", False)
    monkeypatch.delattr(compose_file, "yaml")
    check = Check(fleet["h1"].local_host, files=fleet["h1"].host_files)
    assert check.workloads(fleet["h1"].engine) and "lacks PyYAML" in check.warnings[0]
