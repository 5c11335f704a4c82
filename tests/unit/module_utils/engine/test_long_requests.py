# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Exports, loads and pulls take as long as Docker works on them, and never pile up."""

from __future__ import annotations

import io
import itertools
import threading
import time
from unittest.mock import Mock

import pytest
import urllib3
from ansible_collections.ringfleet.core.plugins.module_utils.engine import docker
from ansible_collections.ringfleet.core.plugins.module_utils.engine.daemon import long_requests
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, EngineUnavailable
from simulator.docker_api import DockerApi

LOADED = {"stream": "Loaded image: web:1\n"}
SAVE, LOAD, PULL = "GET /images/get", "POST /images/load", "POST /images/create"
CALLS = {SAVE: lambda engine: list(engine.save("web:1")), LOAD: lambda engine: engine.load(io.BytesIO(b"1")),
         PULL: lambda engine: engine.pull("web@sha256:1")}


@pytest.fixture
def api(tmp_path):
    with DockerApi(tmp_path) as made:
        made.answers["GET /info"] = {"DockerRootDir": str(tmp_path)}
        yield made


def join_requests():
    for each in threading.enumerate():
        if each.name.startswith(("export of", "load of", "pull of")):
            each.join()


@pytest.mark.parametrize("route", [SAVE, LOAD])
def test_the_timeout_of_other_requests_does_not_apply(api, monkeypatch, route):
    monkeypatch.setattr(docker, "_TIMEOUT_S", 2)
    api.answers[route] = lambda: time.sleep(2.5) or LOADED
    assert CALLS[route](docker.DockerEngine(api.url))


def test_an_export_goes_on_while_docker_writes_its_temporary_files(api, tmp_path, monkeypatch):
    looks, folder = threading.Semaphore(0), tmp_path / "tmp" / "docker-export-1"
    engine = docker.DockerEngine(api.url, 0.01)
    engine._long.wait_for_former_exports()
    folder.mkdir(parents=True)
    monkeypatch.setattr(long_requests, "changed_here_since", lambda path, _at_ns: looks.release() or path == str(folder))
    api.answers[SAVE] = lambda: all(looks.acquire(timeout=60) for _look in range(5))
    assert CALLS[SAVE](engine) == [b"true"]


def test_a_silent_load_gets_time_for_its_size(api, monkeypatch):
    monkeypatch.setattr(docker, "_UNPACKED_PER_S", 1)
    api.answers[LOAD] = lambda: time.sleep(0.2) or LOADED
    stream = io.BytesIO(b"1" * 600)
    stream.seek(599)
    assert docker.DockerEngine(api.url, 0.01).load(stream) == ["web:1"]


@pytest.mark.parametrize("route", CALLS)
def test_a_request_that_hangs_fails_and_is_not_repeated_until_docker_has_ended_it(api, route):
    engine, ends = docker.DockerEngine(api.url, 0.05), threading.Event()
    api.answers[route] = answer = Mock(side_effect=lambda: ends.wait(60) and LOADED)
    with pytest.raises(EngineError, match="Docker has made no progress with the .* transfer_s"):
        CALLS[route](engine)
    with pytest.raises(EngineError, match="Docker has not finished an earlier"):
        CALLS[route](engine)
    ends.set()
    join_requests()
    engine._long._idle_s = 600
    CALLS[route](engine)
    assert answer.call_count == 2


def test_a_new_watcher_waits_for_the_export_of_the_former_one(api, tmp_path, monkeypatch):
    (tmp_path / "tmp" / "docker-export-1").mkdir(parents=True)
    is_written = Mock(side_effect=[True, False])
    monkeypatch.setattr(long_requests, "changed_here_since", is_written)
    api.answers[SAVE] = lambda: is_written.call_count
    assert CALLS[SAVE](docker.DockerEngine(api.url)) == [b"2"]


def test_an_export_that_nobody_reads_is_closed():
    answer = (b"layer" for _part in itertools.count())
    chunks = long_requests.LongRequests(600, str).run("export of an image", answer)
    next(chunks)
    chunks.close()
    join_requests()
    assert next(answer, None) is None


def test_docker_may_stop_in_the_middle_of_a_load(api, monkeypatch):
    monkeypatch.setattr("docker.APIClient.load_image", Mock(side_effect=urllib3.exceptions.ProtocolError("Connection broken")))
    with pytest.raises(EngineUnavailable):
        CALLS[LOAD](docker.DockerEngine(api.url))


NO_LAYER = "failed to extract layer sha256:1: failed to get reader from content store: content digest sha256:2: not found"
WHOLE, PARTIAL = {"Kind": "image", "Available": True}, {"Kind": "image", "Available": False}


def load_without_unpacking(api, cause, manifests):
    api.answers[LOAD] = {"stream": f"Loaded image: web:1\nError unpacking image web:1: {cause}\n"}
    api.answers["GET /images/web:1/json"] = {"Manifests": manifests}
    return CALLS[LOAD](docker.DockerEngine(api.url))


@pytest.mark.parametrize("cause, manifests", [("write /usr/bin/web: no space left on device", [WHOLE]),
                                              (NO_LAYER, [PARTIAL, {"Kind": "attestation", "Available": True}])])
def test_a_load_fails_if_containerd_cannot_unpack_the_image(api, cause, manifests):
    with pytest.raises(EngineError, match=f"Image web:1 cannot be unpacked: {cause}"):
        load_without_unpacking(api, cause, manifests)


@pytest.mark.parametrize("manifests", [[WHOLE, PARTIAL], None])
def test_a_load_needs_no_layers_of_other_platforms(api, manifests):
    assert load_without_unpacking(api, NO_LAYER, manifests) == ["web:1"]
