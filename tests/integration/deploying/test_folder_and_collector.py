# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A project's folder is moved while it runs, and a log driver needs a collector on its host."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest

from integration.fleet import IMAGE, Fleet, Host

PROJECT = {
    "services": {"app": {"image": IMAGE, "labels": {"ringfleet.managed": "true"}, "volumes": ["pages:/pages"], "stop_grace_period": "1s"}},
    "volumes": {"pages": {}},
}
COLLECTOR, PORT = "rflab-log-collector", "15515"


@pytest.fixture
def project(fleet: Fleet, volume: str) -> Iterator[str]:
    """The name of a project and of a folder in /srv. Afterwards nothing of them is left."""
    yield volume
    label = f"label=com.docker.compose.project={volume}"
    fleet.each(lambda host: host.sh("sh", "-c", f"""docker ps -aq --filter {label} | xargs -r docker rm -fv
        docker volume rm -f {volume}_pages; docker network ls -q --filter {label} | xargs -r docker network rm"""))


def test_a_project_moves_only_when_its_folder_is_back(fleet: Fleet, project: str) -> None:
    first, second = fleet.hosts[:2]
    old, new = f"/srv/{project}/apps/{project}", f"/srv/{project}/{project}"
    first.sh("sh", "-c", f"mkdir -p {old} && cd {old} && cat > compose.yaml && docker compose up -d", text=json.dumps(PROJECT))
    fleet.wait_for_adoption(project)
    first.run_in(f"{project}-app-1", "echo kept > /pages/one")
    first.sh("sh", "-c", f"mv {old} {new} && cd {new} && ringfleet compose up -d")
    assert "put it back" in first.sh("sh", "-c", f"! ringfleet move {project} {second.name} 2>&1")
    first.sh("mv", new, old)
    fleet.move(project, second)
    for options in ("", "--force-recreate"):
        first.sh("sh", "-c", f"cd {old} && ringfleet compose up -d {options}")
        assert second.sh("sh", "-c", f"cd {old} && docker compose exec -T app cat /pages/one").strip() == "kept"


def collect(fleet: Fleet, host: Host) -> None:
    host.sh("systemd-run", "--quiet", "--collect", "--unit", COLLECTOR, "busybox", "nc", "-ll", "-p", PORT, "-e", "sh", "-c", "cat > /dev/null")
    fleet.until(lambda: host.sh("ss", "-Hltn", f"sport = :{PORT}"), "the collector to listen")


def test_the_forecast_promises_a_start_only_where_the_log_driver_connects(fleet: Fleet, name: str) -> None:
    first, second = fleet.hosts[:2]

    def plan() -> str:
        return first.sh("ringfleet", "plan", check=False)

    try:
        collect(fleet, first)
        first.run(name, "--log-driver=syslog", f"--log-opt=syslog-address=tcp://127.0.0.1:{PORT}")
        fleet.until(lambda: "its log collector" in plan(), "both other hosts to refuse")
        assert f"{name} on " not in plan()
        collect(fleet, second)
        fleet.until(lambda: f"{name} on {second.name}" in plan(), "the next rehearsal")
        fleet.move(name, second)
        assert second.inspect(name)["State"]["Running"]
    finally:
        fleet.each(lambda host: host.sh("systemctl", "stop", COLLECTOR, check=False))
