# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What updates do with the files of the hosts that have replicas."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import FilesError

from simulator.fixtures import project
from simulator.fixtures.replicas import boxes, deploy, end_hold, fleet_with_replicas, healthy, hold, set_of, settle
from simulator.fleet import Fleet

SITE, ENV = "/srv/shop/site.conf", "/srv/shop/.env"


def with_project(fleet: Fleet) -> Fleet:
    project.up(fleet["h1"], labels={"web": {"ringfleet.replicas": "3"}})
    settle(fleet)
    return fleet


def with_mounted_file() -> Fleet:
    fleet = Fleet()
    fleet["h1"].host_files.write(SITE, "one")
    deploy(fleet["h1"], label="3", Binds=[f"{SITE}:/etc/site.conf:ro"])
    settle(fleet)
    return fleet


def texts(fleet: Fleet, path: str) -> list[str | None]:
    return [host.host_files.content.get(path) for host in fleet.hosts.values()]


def restart_from(fleet: Fleet, host: str) -> dict[str, Any]:
    assert hold(fleet, host).name == host
    return end_hold(fleet, host, "restarted")


def test_a_file_that_only_one_host_has_stays() -> None:
    fleet = with_project(Fleet())
    fleet["h3"].host_files.edit("/srv/shop/only.key", "secret")
    fleet.run(130)
    assert not restart_from(fleet, "h1")["failure"]
    assert texts(fleet, "/srv/shop/only.key") == [None, None, "secret"]


def test_a_file_that_a_deployment_lacks_is_put_aside() -> None:
    fleet = Fleet()
    fleet["h1"].host_files.edit("/srv/shop/old.conf", "old")
    with_project(fleet)
    del fleet["h2"].host_files.content["/srv/shop/old.conf"]
    restart_from(fleet, "h2")
    assert texts(fleet, "/srv/shop/old.conf") == [None] * 3
    assert [text for path, text in fleet["h1"].host_files.content.items() if "/.old.conf.ringfleet-" in path] == ["old"]


def test_an_edit_of_a_mounted_file_on_another_host_stops_the_update_there() -> None:
    fleet = with_mounted_file()
    fleet["h3"].host_files.edit(SITE, "hotfix")
    fleet.run(130)
    assert f"{SITE} on h3 has other content" in restart_from(fleet, "h1")["failure"]
    assert texts(fleet, SITE) == ["one", "one", "hotfix"]


def test_a_file_that_the_project_does_not_use_may_differ() -> None:
    fleet = Fleet()
    fleet["h1"].host_files.edit("/srv/shop/deploy.log", "1")
    with_project(fleet)
    fleet["h1"].host_files.edit("/srv/shop/deploy.log", "2")
    assert not restart_from(fleet, "h2")["failure"]
    assert texts(fleet, "/srv/shop/deploy.log") == ["2", "1", "1"]


def test_each_host_keeps_its_own_settings() -> None:
    fleet = Fleet()
    for name, host in fleet.hosts.items():
        host.host_files.edit(ENV, name)
    with_project(fleet)
    for name in ("h2", "h3", "h1", "h2"):
        assert not restart_from(fleet, name)["failure"]
        assert texts(fleet, ENV) == ["h1", "h2", "h3"]


def test_common_settings_follow_a_deployment_from_any_host() -> None:
    fleet = Fleet()
    fleet["h1"].host_files.edit(ENV, "first")
    with_project(fleet)
    fleet["h2"].host_files.edit(ENV, "second")
    restart_from(fleet, "h2")
    assert texts(fleet, ENV) == ["second"] * 3


def test_a_new_configuration_has_to_run_before_it_reaches_other_hosts() -> None:
    fleet = with_mounted_file()
    proven, host = set_of(fleet).proven, hold(fleet, "h2")
    (box,) = boxes(host)
    started, health_of = box["State"]["StartedAt"], host.engine.health_of
    host.engine.health_of = lambda each: health_of(each) if each["State"]["StartedAt"] == started else "unhealthy"
    host.host_files.edit(SITE, "broken")
    assert "shop@h2 is not healthy" in end_hold(fleet, "h2")["failure"]
    assert set_of(fleet).proven == proven and texts(fleet, SITE) == ["one", "broken", "one"]


def test_a_deployment_that_was_not_copied_stays_a_problem() -> None:
    fleet = with_mounted_file()
    boxes(hold(fleet, "h2"))[0]["SizeRw"] = 20 << 20
    end_hold(fleet, "h2", "restarted")
    fleet.run(40)
    assert "shop@h2 is not copied to other hosts" in fleet["h1"].call("replicas.info", name="shop")["failure"]
    boxes(hold(fleet, "h2"))[0]["SizeRw"] = 0
    assert not end_hold(fleet, "h2", "restarted")["failure"]


def test_the_files_in_the_original_container_are_put_aside_when_it_is_replaced(monkeypatch: pytest.MonkeyPatch) -> None:
    fleet, kept = fleet_with_replicas(), []
    (original,) = boxes(fleet["h1"])
    monkeypatch.setattr(fleet["h1"].watcher.workloads.data.aside, "keep_layers", lambda _name, ident, _layers: kept.append(ident))
    restart_from(fleet, "h2")
    assert kept == [original["Id"]] and original["Id"] not in fleet["h1"].engine.boxes


def test_files_that_an_update_cannot_put_aside_are_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    def full_disk(*_arguments: Any) -> None:
        raise FilesError("No space left on device")

    fleet, warnings = fleet_with_replicas(), []
    watcher = fleet["h1"].watcher
    monkeypatch.setattr(watcher.workloads.data.aside, "keep_layers", full_disk)
    monkeypatch.setattr(watcher.log, "warning", lambda text, *values: warnings.append(text % values))
    assert not restart_from(fleet, "h2")["failure"]
    assert ["shop@h1" in each for each in warnings if "No space left on device" in each] == [True]


def test_the_data_of_a_replica_is_neither_sent_nor_overwritten() -> None:
    fleet, uploads = Fleet(), "/srv/shop/uploads"
    fleet["h1"].host_files.edit(f"{uploads}/index", "empty")
    deploy(fleet["h1"], label="3", Binds=[f"{uploads}:/uploads"])
    assert settle(fleet)["healthy"] == 3
    # No write of a container was seen.
    fleet["h2"].host_files.edit(f"{uploads}/shop.db", "SQLite format 3\0")
    fleet["h1"].host_files.edit(f"{uploads}/index", "edited")
    for source, target in (("h1", "h2"), ("h2", "h3")):
        sent = fleet[source].call("compose.send", name="shop", host=target, folder="/srv/shop", named=[], used=[uploads])
        assert not sent["write"]
    assert texts(fleet, f"{uploads}/index") == ["edited", "empty", "empty"]


def updated_elsewhere(image):
    """A host has deployed the former Compose file, and h1 a new one. Returns the function that sends the former one again."""
    compose, fleet = "/srv/shop/compose.yaml", Fleet()
    fleet["h1"].host_files.write(compose, "former")
    labels = {"com.docker.compose.project": "shop", "com.docker.compose.service": "web", "com.docker.compose.project.working_dir": "/srv/shop"}
    deploy(fleet["h1"], label="2", labels=labels)
    settle(fleet)
    (idle,) = fleet.hosts.keys() - healthy(fleet)
    fleet[idle].host_files.write(compose, "former")

    def send():
        return fleet[idle].call("compose.send", name="shop", host="h1", folder="/srv/shop", named=[compose], used=[])

    send()
    fleet["h1"].host_files.edit(compose, image)
    deploy(fleet["h1"], image, "2", labels)
    settle(fleet)
    return send


def test_the_former_compose_file_may_undo_an_update_that_has_stopped():
    assert updated_elsewhere("broken:1")()["keep"] == ("/srv/shop/compose.yaml",)


def test_the_former_compose_file_may_not_undo_a_healthy_version():
    with pytest.raises(FilesError, match="this host has an older version"):
        updated_elsewhere("web:2")()
