# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deployments with real Compose: a twin beside a database and a migration, bad versions, and kills."""

from __future__ import annotations

import os
import time

import pytest
from lab import hosts

from integration import updates
from integration.client import get
from integration.deployments import Deployments
from integration.fleet import IMAGE

PORT = 18740
STEPS = ("copy", "twin", "stop", "start", "monitor", "going back")
KILLS = [(victim, step) for victim in ("command", "watcher", "host") for step in STEPS] if os.environ.get("ALL_KILLS") else [
    ("command", "stop"), ("watcher", "start")]


@pytest.fixture(scope="module")
def shop(fleet):
    """The name of a project with copies. It runs on the third host, and the second one has its folder too."""
    name, projects = f"shop{os.getpid()}", Deployments(fleet)
    slow_stop = ["sh", "-c", "trap 'sleep 3; exit' TERM; sleep 9999 & wait"]
    services = {
        "db": {"image": IMAGE, "volumes": ["rows:/www/rows"], "restart": "always", "labels": ["ringfleet.standby=15m", "ringfleet.auto_rollback=true"]},
        "migrate": {"image": IMAGE, "volumes": ["rows:/rows"], "command": ["sh", "-c", "echo $VERSION >> /rows/migrated"], "depends_on": ["db"]},
        "web": updates.server(PORT, 3, updates.START_FIRST, container_name=f"{name}-web",
                              depends_on={"migrate": {"condition": "service_completed_successfully"}}),
        "worker": {"image": IMAGE, "environment": {"VERSION": "$VERSION"}, "restart": "always", "deploy": {"update_config": updates.ROLLBACK},
                   "command": [*slow_stop[:2], f"case $$VERSION in late*) exit 4;; esac; {slow_stop[2]}"]}}
    try:
        for host in (fleet[2], fleet[3]):
            projects.write(host, name, {"compose.yaml": {"services": services, "volumes": {"rows": {}}}})
        assert (done := updates.deploy(fleet[3], name, "1", "docker compose up -d"))[0] == 0, done
        fleet.until(lambda: get(hosts.address(1), PORT) and fleet[1].sh("ringfleet", "backup", name), "a point")
        yield name
    finally:
        projects.remove()


def owner(fleet, name):
    found = fleet.row(name)["owner"]
    return next(host for host in fleet.hosts if host.name == found)


def versions(host, name):
    """{service: (its version, its state)} of web and worker."""
    found = {"web": host.inspect(f"{name}-web"), "worker": host.inspect(f"{name}-worker-1")}
    return {service: (dict(one.split("=", 1) for one in each["Config"]["Env"])["VERSION"], each["State"]["Status"]) for service, each in found.items() if each}


def runs_only(host, name, version):
    assert versions(host, name) == dict.fromkeys(("web", "worker"), (version, "running"))
    return True


def twins(host):
    return host.engine("containers", all=True, filters={"label": "ringfleet.helper=twin"})


def test_good_and_bad_versions_from_another_host_fail_no_request(fleet, shop):
    database = fleet[3].inspect(f"{shop}-db-1")["State"]["StartedAt"]
    with updates.SteadyRequests((hosts.address(1), PORT), (hosts.address(3), PORT)) as requests:
        assert "unknown flag" in updates.deploy(fleet[2], shop, "2", "ringfleet compose up -d --dryrun")[1]
        status, output = updates.deploy(fleet[2], shop, "2", "ringfleet compose up -d --wait")
        assert (status, "The present data is copied" in output) == (0, True), output
        assert fleet[3].run_in(f"{shop}-db-1", "cat /www/rows/migrated").split() == ["1", "2"]
        assert "Recreate" not in fleet[3].sh("sh", "-c", f"cd /srv/{shop} && VERSION=2 docker compose up --no-start 2>&1")
        fleet[2].sh("sh", "-c", f"echo VERSION=bad3 > /srv/{shop}/.env")
        result = fleet[2].module("compose", project_dir=f"/srv/{shop}", copy="never")
        assert result["failed"] and "web has crashed" in result["msg"] and "cannot start bad3" in result["output"], result["output"]
    assert (requests.failed, get(hosts.address(1), PORT), twins(fleet[3])) == ([], "2", [])
    assert fleet[3].inspect(f"{shop}-db-1")["State"]["StartedAt"] == database


def test_no_command_fails_in_the_pauses_of_copies(fleet, shop):
    script = f"""cd /srv/{shop}; (ringfleet backup {shop} && ringfleet backup {shop}) & copies=$!
        while kill -0 $copies 2> /dev/null; do ringfleet compose exec -T db touch /www/rows/job < /dev/null || exit; done; wait $copies && echo well"""
    assert fleet[3].sh("bash", "-c", script).split()[-1] == "well"


def has_reached(step, host, name, version):
    doing = " ".join(f"{each['step']} {each['waits_for']}" for each in host.call("operation.own", name=name))
    return {"copy": lambda: "copying its data" in doing,
            "twin": lambda: twins(host),
            "stop": lambda: versions(host, name).get("web") == (version, "created"),
            "start": lambda: versions(host, name).get("web") == (version, "running"),
            "monitor": lambda: "watching" in doing and "monitor" in doing,
            "going back": lambda: "former version" in doing}[step]()


@pytest.mark.parametrize("victim, step", KILLS)
def test_one_whole_version_runs_after_a_kill(fleet, shop, victim, step):
    host, former = owner(fleet, shop), get(hosts.address(1), PORT)
    version = f"late-{victim}" if step == "going back" else f"{victim}-{step}"
    process = updates.start(host, shop, version, "ringfleet compose up -d --copy")
    while not has_reached(step, host, shop, version):
        assert process.poll() is None, process.communicate()[0]
        time.sleep(0.1)
    if victim == "host":
        with fleet.without(host):
            process.wait()
    else:
        host.sh("bash", "-c", f"kill -9 -- -$(cat /run/{shop}.pid)" if victim == "command" else "systemctl kill -s KILL ringfleet-watcher")
    output = process.communicate(timeout=600)[0]
    fleet.until(lambda: updates.is_idle(host, shop) and not twins(host), "the end of the deployment", 300)
    runs = fleet.until(lambda: get(hosts.address(1), PORT), "an answer", 300)
    ending = [each for each in host.call("operation.own", name=shop) if each["kind"] == "deployment"][-1]
    print(f"{victim} at {step}: exit status {process.returncode}, {runs} runs. {ending['message']}")
    assert runs in ((version,) if process.returncode == 0 or ending["outcome"] == "done" else (former, version)), output
    fleet.until(lambda: runs_only(owner(fleet, shop), shop, runs), f"all of {runs} to run")
    if ending["outcome"] == "failed" and owner(fleet, shop) is host:
        fleet.until(lambda: all(line.rstrip(".") in host.sh("ringfleet", "status", check=False) for line in ending["message"].splitlines()), "the report")
