# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's commands for restic alone, with the real restic and the real Docker."""

from __future__ import annotations

import contextlib
import os
import re
import subprocess
import uuid

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.spec_store import Spec
from ansible_collections.ringfleet.core.plugins.module_utils.data.history import manifest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.points import Point, image_key, tags_of
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.restic import Location, Restic
from ansible_collections.ringfleet.core.plugins.module_utils.data.standby.folders import name_of
from ansible_collections.ringfleet.core.plugins.module_utils.data.standby.received import copied_data
from ansible_collections.ringfleet.core.plugins.module_utils.engine.docker import DockerEngine
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.check import workloads_of
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_files import HostFiles
from ansible_collections.ringfleet.core.plugins.module_utils.workloads.host_names import host_names
from gates.part import ROOT
from lab import compose, web
from lab import restic as lab_restic
from lab.shell import run, succeeds

pytestmark = pytest.mark.lab
PROJECT = """
services:
  db:
    image: NAME:1
    environment: {WORD: "it's \\\\n $$é"}
    volumes: ["NAME:/named", /anonymous, "./my files:/folder"]
    healthcheck: {test: [CMD, sh, -c, "true"], interval: 1s}
    network_mode: none
  web:
    image: NAME:1
    volumes: ["./compose.yaml:/conf:ro"]
    depends_on: {db: {condition: service_healthy}}
    network_mode: none
volumes: {NAME: {external: true}}
"""
STATE = 'cat /named/rows /anonymous/rows /folder/rows /rows /etc/hostname; echo "$WORD"; ls /bin'


def remove(name):
    for kind, listing, removal in (("container", "-aq", "-fv"), ("volume", "-q", "-f")):
        if found := run("docker", kind, "ls", listing, "-f", f"name={name}").split():
            run("docker", kind, "rm", removal, *found)
    succeeds("docker", "rmi", "-f", *run("docker", "images", "-q", "-f", f"label=test={name}").split())


@pytest.fixture
def name():
    """That of an application, its volume and its image."""
    made = f"rfrecover-{uuid.uuid4().hex[:8]}"
    run("docker", "create", "--name", made, "--label", f"test={made}", web.NAME)
    run("docker", "commit", made, f"{made}:1")
    run("docker", "rm", made)
    run("docker", "volume", "create", made)
    yield made
    remove(made)


def store(name, folder, digest):
    """Store a point, and a newer one of another fleet. :param digest: the name that its image has in the point, or ""."""
    engine, files = DockerEngine("unix:///var/run/docker.sock"), HostFiles(str(folder))
    workloads = workloads_of(engine, files)
    workloads.data.unmounted.arrive(name, [f"{name}_archive"])
    workload = next(each for each in workloads.list() if each.name == name)
    containers = workloads.inspect(workload.id)
    request, (image,) = workloads.request(workload, containers), workloads.images(containers).values()
    called = request["containers"][0]["config"]["Image"] = digest or f"{name}:1"
    point = folder / "point"
    manifest.write(files, str(point), Spec(request, "", {called: image}, host_names(request, containers)), ())
    for _number, each in copied_data(request):
        run("cp", "-a", each.on_host(containers), str(point / name_of(each)))
    restic, where = Restic(str(lab_restic.program().parent), has_scope=False), Location(f"{folder}/repository", "example", f"{folder}/scratch")
    restic.init(where)
    restic.backup_image(where, engine.save(image.id), {"fleet": "production", "image": image_key(called, image.layers)})
    for at, fleet, parts in ((1000, "production", [each.name for each in point.iterdir()]), (9000, "staging", ["application"])):
        restic.backup(where, lambda: contextlib.nullcontext(str(point)), parts, {"fleet": fleet, **tags_of(Point(fleet, "shop"))}, at)


def shell(script, folder):
    variables = {"RESTIC_REPOSITORY": f"{folder}/repository", "RESTIC_PASSWORD": "example", "RESTIC_CACHE_DIR": f"{folder}/cache", "FLEET": "production",
                 "PATH": f"{lab_restic.program().parent}:{os.environ['PATH']}"}
    return subprocess.run(["sh", "-ec", script.replace("/root/", f"{folder}/")], env={**os.environ, **variables}, capture_output=True, text=True, check=False)


@pytest.mark.parametrize("has_compose", [True, False])
def test_everything_returns(name, tmp_path, has_compose):
    home, container = tmp_path / name, f"{name}-db-1"
    (home / "my files").mkdir(parents=True)
    home.chmod(0o700)
    (home / "compose.yaml").write_text(PROJECT.replace("NAME", name))
    up = (str(compose.plugin()), "-f", f"{home}/compose.yaml", "up", "-d")
    run(*up if has_compose else ("docker", "run", "-d", "--name", container, "-v", f"{name}:/named", "-v", "/anonymous", "-v", f"{home}/my files:/folder",
                                 "--network", "none", f"{name}:1"))
    before = run("docker", "exec", container, "sh", "-ec", f"for each in /named /anonymous /folder /; do echo $each > $each/rows; done; rm /bin/nc; {STATE}")
    archive = ("docker", "run", "--rm", "--network", "none", "-v", f"{name}_archive:/archive", "--entrypoint", "sh", web.NAME, "-c")
    run("docker", "volume", "create", "--label", f"com.docker.compose.project={name}", f"{name}_archive")
    run(*archive, "echo invoices > /archive/all")
    # Docker refuses to pull this digest, so no registry is asked.
    store(name if has_compose else container, tmp_path, "" if has_compose else f"{name}@sha256:0")
    remove(name)
    run("rm", "-r", str(home))

    fetch, start = re.search(r"^(restic restore .*)\n(.*)$", (ROOT / "docs/recover.md").read_text(), re.MULTILINE).groups()
    done = shell(f"{fetch}; {start}", tmp_path)
    assert done.returncode == 0, done.stderr
    assert home.stat().st_mode & 0o777 == 0o700
    ident = run("docker", "inspect", "-f", "{{.Id}}", container).strip()
    if has_compose:
        run(*up)
        assert run(*archive, "cat /archive/all") == "invoices\n"
    assert run("docker", "exec", ident, "sh", "-ec", STATE) == before

    run("docker", "rm", "-fv", *run("docker", "ps", "-aq", "-f", f"name={name}").split())
    run("rm", "-r", str(home))
    done = shell(start, tmp_path)
    assert (done.returncode, done.stderr) == (1, f"Volume {name} exists already.\nThe application is not back. Nothing was changed.\n")
    if has_compose:
        remove(name)
        home.mkdir()
        (home / "compose.yaml").write_text("other")
        assert f"{home}/compose.yaml has other content" in shell(start, tmp_path).stderr
