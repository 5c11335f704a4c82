# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the client of the Docker API makes of answers that this machine's engine does not give."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import docker
import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.engine.docker import DockerEngine
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, EngineUnavailable, NoSuchContainer, NoSuchImage
from simulator.docker_api import DockerApi

NO = {"Name": "no", "MaximumRetryCount": 0}
ON_HOST = "Published ports are discarded when using host network mode"


@pytest.fixture
def api(tmp_path: Path) -> Iterator[DockerApi]:
    with DockerApi(tmp_path) as made:
        yield made


def request(**host: Any) -> dict[str, Any]:
    return {
        "name": "web",
        "config": {"Image": "web:1", "Labels": {}, "HostConfig": host},
        "networks": {},
    }


@pytest.mark.parametrize("warning", [
    ON_HOST, "Your kernel does not support OomKillDisable. OomKillDisable discarded.",
    "Your kernel does not support swap limit capabilities or the cgroup is not mounted. Memory limited without swap.",
    "Your kernel does not support memory swappiness capabilities or the cgroup is not mounted. Memory swappiness discarded.",
    "This option is deprecated and will be removed in a future release."])
def test_other_warnings_are_harmless(api: DockerApi, warning: str) -> None:
    api.answers["POST /containers/create"] = {"Id": "abc", "Warnings": [warning]}
    assert DockerEngine(api.url).create(request(NetworkMode="host"), "move-1", NO) == "abc"
    assert [each[:2] for each in api.seen if each[0] == "DELETE"] == []


@pytest.mark.parametrize("warning", [
    "Your kernel does not support memory limit capabilities or the cgroup is not mounted. Limitation discarded.",
    "Your kernel does not support PIDs limit capabilities or the cgroup is not mounted. PIDs limit discarded.",
    "Your kernel does not support CPU CFS scheduler. CPU period/quota discarded.",
    "IPv4 forwarding is disabled. Networking will not work.",
    "The requested image's platform (linux/arm64) does not match the detected host platform (linux/amd64)"])
def test_a_serious_warning_refuses_the_container(api: DockerApi, warning: str) -> None:
    api.answers["POST /containers/create"] = {"Id": "abc", "Warnings": [ON_HOST, warning]}
    api.answers["DELETE /containers/abc"] = {}
    with pytest.raises(EngineError, match="container web: " + re.escape(warning)):
        DockerEngine(api.url).create(request(NetworkMode="host"), "move-1", NO)
    assert [each[1].partition("?")[0] for each in api.seen if each[0] == "DELETE"] == [
        "/containers/abc"
    ]


MAC = "02:42:0a:00:00:09"


@pytest.mark.parametrize("version, top, endpoint", [("1.41", MAC, None), ("1.51", None, MAC)])
def test_a_mac_address_is_where_the_version_of_the_api_expects_it(
    tmp_path: Path, version: str, top: str | None, endpoint: str | None
) -> None:
    with DockerApi(tmp_path, version) as api:
        api.answers["POST /containers/create"] = {"Id": "abc"}
        wanted = request(NetworkMode="office")
        wanted["config"]["MacAddress"], wanted["networks"] = MAC, {"office": {"Aliases": ["web"]}}
        DockerEngine(api.url).create(wanted, "move-1", NO)
    [body] = [each[2] for each in api.seen if each[0] == "POST"]
    endpoints = body["NetworkingConfig"]["EndpointsConfig"]
    assert (body.get("MacAddress"), endpoints["office"].get("MacAddress")) == (top, endpoint)
    assert endpoints["office"]["Aliases"] == ["web"]


def test_the_network_of_the_default_route_is_chosen_when_the_container_is_created(
    api: DockerApi,
) -> None:
    api.answers["POST /containers/create"] = {"Id": "abc"}
    api.answers["POST /networks/back/connect"] = {}
    networks = {"office": {}, "lan": {"GwPriority": 1}, "back": {"Aliases": ["web"]}}
    DockerEngine(api.url).create(
        dict(request(NetworkMode="office"), networks=networks), "move-1", NO
    )
    posted = {path.partition("?")[0]: body for method, path, body in api.seen if method == "POST"}
    assert posted["/containers/create"]["NetworkingConfig"]["EndpointsConfig"] == {
        "office": {},
        "lan": {"GwPriority": 1},
    }
    assert set(posted) == {"/containers/create", "/networks/back/connect"}


def test_a_network_without_ipv4_is_created_as_it_was(api: DockerApi) -> None:
    wanted = {"Name": "six", "Driver": "bridge", "EnableIPv4": False, "EnableIPv6": True}
    api.answers["POST /networks/create"] = {"Id": "abc"}
    DockerEngine(api.url).create_network(wanted)
    assert [body for method, _path, body in api.seen if method == "POST"] == [wanted]
    api.answers["POST /networks/create"] = 403, {"message": "IPv4 cannot be disabled"}
    with pytest.raises(EngineError, match="create network six: IPv4 cannot be disabled"):
        DockerEngine(api.url).create_network(wanted)


def test_the_log_of_a_container_that_never_ran_has_a_path(api: DockerApi) -> None:
    api.answers["GET /info"] = {"DockerRootDir": "/srv/docker"}
    api.answers["GET /containers/web/json"] = {
        "Id": "abc",
        "LogPath": "",
        "HostConfig": {"LogConfig": {"Type": "json-file"}},
    }
    assert (
        DockerEngine(api.url).inspect("web")["LogPath"] == "/srv/docker/containers/abc/abc-json.log"
    )


def test_only_the_status_404_means_that_something_is_gone(api: DockerApi) -> None:
    engine = DockerEngine(api.url)
    with pytest.raises(NoSuchImage, match="^No such object"):
        engine.image("registry:5000/web@sha256:abc")
    api.answers["GET /containers/web/json"] = 500, {"message": "the disk is full"}
    with pytest.raises(EngineError, match="^Docker refused: the disk is full") as refused:
        engine.inspect("/web")
    assert refused.type is EngineError
    api.path.unlink()
    with pytest.raises(EngineUnavailable):
        engine.inspect("web")


def test_a_container_that_docker_is_removing_is_gone(api: DockerApi, monkeypatch: pytest.MonkeyPatch) -> None:
    answer = 'Cannot update container abc: container is marked for removal and cannot be "update"'
    monkeypatch.setattr(docker.APIClient, "update_container", Mock(side_effect=docker.errors.APIError("500", explanation=answer)))
    with pytest.raises(NoSuchContainer):
        DockerEngine(api.url).set_restart("abc", {"Name": "no"})


@pytest.mark.parametrize("method, call", [("changes", "diff"), ("layer_size", "containers")])
def test_a_walk_is_repeated_a_few_times_if_a_path_vanishes(api: DockerApi, monkeypatch: pytest.MonkeyPatch, method: str, call: str) -> None:
    api.answers["GET /containers/abc/json"] = {"Id": "abc", "Created": "2026-01-01T00:00:10Z", "HostConfig": {},
                                               "GraphDriver": {"Data": {"UpperDir": "/layer"}}}
    api.answers["GET /info"] = {"DockerRootDir": "/var/lib/docker"}
    gone = docker.errors.APIError("500", explanation="mount callback failed: lstat /a: no such file or directory")
    monkeypatch.setattr(docker.APIClient, call, Mock(side_effect=[gone, gone, [], gone, gone, gone]))
    walk = getattr(DockerEngine(api.url), method)
    assert not walk("abc")
    with pytest.raises(EngineError, match="no such file"):
        walk("abc")
    assert [each[:2] for each in api.seen].count(("GET", "/info")) <= 1


def test_the_output_of_a_command_may_arrive_together_with_the_headers(api: DockerApi) -> None:
    api.answers.update({"POST /containers/abc/exec": {"Id": "run"}, "GET /exec/run/json": {"ExitCode": 3},
                        "POST /exec/run/start": b"\1\0\0\0\0\0\0\10first\nla" + b"\2\0\0\0\0\0\0\3st\n"})
    assert DockerEngine(api.url).run_command("abc", "true", 10) == (3, "last")
