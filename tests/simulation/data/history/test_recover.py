# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After the loss of all hosts, each application comes back or has a reason of its own."""

from __future__ import annotations

import re
from unittest.mock import Mock

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.access import Offsite
from ansible_collections.ringfleet.core.plugins.module_utils.rpc import client, recovery
from ansible_collections.ringfleet.core.plugins.modules import recover
from simulator.fake_images import image_of
from simulator.fixtures import ledger, replicas
from simulator.fixtures.command_line import connect
from simulator.fixtures.history import OUTSIDE, deploy, fleet_with_history, new_fleet, read, restore, stored, write
from simulator.fixtures.project import ALWAYS, states
from simulator.fleet import Fleet

PORT = {"80/tcp": [{"HostIp": "", "HostPort": "8080"}]}
DIGEST = "db@sha256:" + "d" * 64


def start(host, name, require="", image="web:1", **options):
    host.engine.add_image(image_of(image))
    labels = {"ringfleet.managed": "true", "simulator.cores": "0.01", **({"ringfleet.require": require} if require else {})}
    host.engine.run(name, image, labels, None, ALWAYS, **options)


def after_a_fire(monkeypatch, lost):
    fleet = new_fleet(offsite=True, repositories=lost.repositories)
    fleet.time.pass_(lost.time.now - fleet.time.now + 3600)
    fleet.run(20)
    connect(monkeypatch, fleet["h3"])
    return fleet


def recovered(*names, check=False):
    module = Mock(check_mode=check, params={"names": names, "to": "latest"})
    found = {each["name"]: recovery.Result(**each) for each in recover.recover(module, client.ModuleClient())["applications"]}
    assert module.fail_json.called == any(each.outcome in ("failed", "unhealthy", "in doubt") for each in found.values())
    for call in module.fail_json.call_args_list:
        assert all(str(each) in call.kwargs["msg"] for each in found.values())
    return found


def test_fewer_hosts_with_other_names(monkeypatch):
    lost = Fleet(5)
    for host in lost.hosts.values():
        host.settings.update(history_percent=20, prefetch_s=5)
        host.offsite = Offsite(OUTSIDE)
        host.boot()
    for name, host in (("blog", "h4"), ("chat", "h5"), ("shop", "h1"), ("wiki", "h2")):
        start(lost[host], name, PortBindings=PORT)
    start(lost["h4"], "cron")
    start(lost["h5"], "api", "workload=cache")
    start(lost["h5"], "cache", "workload=api")
    start(lost["h5"], "fast", "disk=ssd")
    lost.run(90)
    fleet = after_a_fire(monkeypatch, lost)
    found = recovered()
    assert {name: each.outcome for name, each in found.items() if each.outcome != "restored"} == {"chat": "failed", "fast": "failed"}, found
    assert [fleet.row(name).owner for name in ("shop", "wiki", "blog", "cron")] == ["h1", "h2", "h3", "h3"]
    assert fleet.row("api").owner == fleet.row("cache").owner
    assert "port 8080/tcp is taken on h1 by container shop" in found["chat"].reason
    assert "ringfleet.require disk=ssd" in found["fast"].reason


def test_data_and_an_image_by_digest_return_without_a_registry(monkeypatch):
    lost = fleet_with_history({"com.docker.compose.image": image_of(DIGEST)["Id"]}, new_fleet(offsite=True), image=DIGEST)
    start(lost["h2"], "notes", Binds=["notes:/data"])
    lost.run(60)
    fleet = after_a_fire(monkeypatch, lost)
    found = recovered(" shop", "typo", check=True)
    assert ([each.outcome for each in found.values()], read(fleet["h1"])) == (["left out", "restored", "failed"], None), found
    assert found["notes"].reason == "It was not named."
    found = recovered()
    assert found["notes"].reason.startswith("No point has its data")
    assert (found["shop"].outcome, read(fleet["h1"])) == ("restored", "first"), found
    assert (fleet.row("shop").image, fleet["h3"].call("history.unwell", name="shop")) == (DIGEST, [])
    assert "No point has its data" in found["notes"].reason
    assert recovered()["shop"].outcome == "present"


def test_replicas_return(monkeypatch):
    lost = new_fleet(offsite=True)
    replicas.deploy(lost["h1"], "web:1", "3")
    replicas.settle(lost)
    lost.run(60)
    fleet = after_a_fire(monkeypatch, lost)
    found = recovered()
    assert found["shop"].outcome == "restored", found
    fleet.run_until(lambda: len(replicas.healthy(fleet)) == 3)


def test_the_data_is_downloaded_once(monkeypatch):
    lost = fleet_with_history(fleet=new_fleet(offsite=True))
    lost.run(60)
    fetcher = after_a_fire(monkeypatch, lost)["h1"].watcher.fetcher
    fetcher.bring = Mock(wraps=fetcher.bring)
    point = recovered()["shop"].point
    assert [call.args[0] for call in fetcher.bring.call_args_list].count(point) == 1


@pytest.mark.parametrize("is_adopted, names", [(True, []), (False, []), (True, ["shop"])])
def test_it_fails_until_the_data_of_an_application_that_was_deployed_empty_is_chosen(monkeypatch, is_adopted, names):
    lost = fleet_with_history(fleet=new_fleet(offsite=True))
    lost.run(60)
    fleet = after_a_fire(monkeypatch, lost)
    write(fleet["h1"], "empty")
    deploy(fleet["h1"])
    if is_adopted:
        fleet.run_until(lambda: fleet.row("shop") and fleet.row("shop").owner)
    found = recovered(*names)["shop"]
    assert (found.outcome, "accept-data" in found.reason, read(fleet["h1"])) == ("in doubt", True, "empty"), found
    assert recovery.exception_of({"name": "shop", "exists": True, "doubt": "It is empty."}, ["wiki"]).outcome == "in doubt"
    restore(fleet, to=re.search(r"--to (\w+)", found.reason)[1])
    assert (recovered(*names)["shop"].outcome, read(fleet["h1"])) == ("present", "first")


def test_it_returns_on_its_last_host_with_its_last_version(monkeypatch):
    lost = new_fleet(offsite=True)
    for name, image in (("h1", "web:1"), ("h2", "web:2"), ("h1", "web:1")):
        for each in list(states(lost[name])):
            lost[name].engine.remove_running(each)
        deploy(lost[name], image, {"ringfleet.on_conflict": "replace"}, has_data=False)
        lost.run(90)
    for target in ("h2", "h1"):
        ledger.move(lost, target)
        lost.run(60)
    fleet = after_a_fire(monkeypatch, lost)
    assert (recovered()["shop"].host, fleet.row("shop").image) == ("h1", "web:1")


def test_it_fails_if_no_host_can_read_the_repository_outside(monkeypatch):
    lost = fleet_with_history(fleet=new_fleet(offsite=True))
    lost.run(30)
    lost.repositories[OUTSIDE].failure = "connection refused"
    fleet = after_a_fire(monkeypatch, lost)
    start(fleet["h2"], "proxy")
    fleet.run(30)
    module = Mock(check_mode=False, params={"names": [], "to": "latest"})
    recover.recover(module, client.ModuleClient())
    assert "connection refused" in module.fail_json.call_args.kwargs["msg"]


def test_a_key_returns_into_a_folder_that_was_cloned_without_it(monkeypatch):
    lost, conf, key = new_fleet(offsite=True), "/srv/shop/conf/site.conf", "/srv/shop/conf/tls/site.pem"
    for path in (conf, key):
        lost["h1"].host_files.edit(path, "right")
    deploy(lost["h1"], has_data=False, Binds=["/srv/shop/conf:/conf:ro"])
    lost.run(60)
    files = after_a_fire(monkeypatch, lost)["h1"].host_files
    files.edit(conf, "right")
    assert (recovered()["shop"].outcome, files.content.get(key)) == ("restored", "right")


def test_the_script_of_a_point_knows_that_its_data_is_new():
    fleet = fleet_with_history()
    ((tags, files),) = [each for each in stored(fleet["h2"]).snapshots.values() if each[0].get("with") == "data"]
    assert f"\nno_former_data shop {tags['branch']}\n" in files["application/start.sh"]
