# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands "ringfleet once" and "ringfleet logs -f" on real hosts."""

from __future__ import annotations

import json

import pytest

from integration.deployments import Deployments
from integration.fleet import IMAGE

AS_CRON = "env -i PATH=/usr/bin:/bin HOME=/root /usr/local/bin/ringfleet"


def files(version):
    service = {"image": IMAGE, "labels": {"ringfleet.managed": "true"}, "network_mode": "none",
               "entrypoint": ["sh", "-c", f"trap 'echo bye {version}; exit' TERM; echo hello {version}; sleep 9999 & wait"]}
    return {"compose.yaml": {"services": {"web": service}}}


@pytest.fixture
def deployments(fleet, name):
    made = Deployments(fleet)
    made.up(fleet[1], name, files(1))
    fleet.wait_for_adoption(name)
    yield made
    fleet[1].sh("ringfleet", "jobs", name, "--forget", "--force", check=False)
    made.remove()


def test_a_job_runs_on_one_host_and_never_beside_its_remains(fleet, name, deployments):
    def once(host, words):
        return host.sh("sh", "-c", f"cd /srv/{name} && {AS_CRON} once {name} {words} 2>&1; echo exit $?").strip()

    fleet.each(lambda host: deployments.write(host, name, files(1)))
    # The process in the container outlives the job, as after a lost connection.
    found = fleet.each(lambda host: once(host, "--window 10m -- sh -c 'ringfleet compose exec -d web sleep 9999 && exit 7'"))
    assert sorted(found) == ["exit 0"] * (len(found) - 1) + ["exit 7"]
    problems = json.loads(fleet[3].sh("ringfleet", "status", "--json", check=False))["problem_details"]
    assert [each["code"] for each in problems if each["subject"] == name] == ["job-failed"]
    fleet.until(lambda: f"has left processes on {fleet[1].name}" in once(fleet[2], "--window 1 -- echo ran"), "the refusal")
    fleet[1].docker("restart", f"{name}-web-1")
    assert once(fleet[2], "--window 1 -- echo ran") == "ran\nexit 0"


def test_logs_follow_a_deployment_and_a_move(fleet, name, deployments):
    def wait_for(count):
        def has_lines():
            assert [line.rpartition(" | ")[2] for line in fleet[3].sh("cat", path).splitlines()] == expected[:count]
            return True
        fleet.until(has_lines, "the lines")

    path, expected = f"/tmp/{name}.log", ["hello 1", "bye 1", "hello 2", "bye 2", "hello 2"]
    pid = fleet[3].sh("sh", "-c", f"ringfleet logs {name} -f > {path} 2> /dev/null & echo $!").strip()
    try:
        wait_for(1)
        deployments.up(fleet[1], name, files(2))
        wait_for(3)
        fleet.until(lambda: fleet.row(name)["instance"] == fleet[1].inspect(f"{name}-web-1")["Id"], "the new version")
        fleet.move(name, fleet[2])
        wait_for(5)
    finally:
        fleet[3].sh("sh", "-c", f"kill {pid}; rm {path}")
