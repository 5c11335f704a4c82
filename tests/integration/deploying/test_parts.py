# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What no container shows belongs to an application too: the volume of a profile, and the former state of large mounted code."""

from __future__ import annotations

import json

import pytest

from integration.fleet import IMAGE

PROJECT = {
    "services": {
        "app": {"image": IMAGE, "labels": {"ringfleet.managed": "true", "ringfleet.standby": "15m"}, "stop_grace_period": "1s",
                "volumes": ["./app:/app:ro", "./app/storage:/app/storage", "pages:/pages"]},
        "archive": {"image": IMAGE, "profiles": ["tools"], "volumes": ["archive:/archive"], "entrypoint": ["sh", "-c"]}},
    "volumes": {"pages": {}, "archive": {}},
}


@pytest.fixture
def project(fleet, volume):
    """It runs on the first host."""
    fleet[1].sh("sh", "-ec", f"""mkdir -p /srv/{volume}/app/storage; cd /srv/{volume}; cat > compose.yaml; echo good > app/index.php
        head -c 6000000 /dev/urandom > app/library; docker compose run --rm -T archive 'echo invoices > /archive/all'; docker compose up -d""",
                text=json.dumps(PROJECT))
    fleet.wait_for_adoption(volume)
    yield volume
    label = f"label=com.docker.compose.project={volume}"
    fleet.each(lambda host: host.sh("sh", "-c", f"""docker ps -aq --filter {label} | xargs -r docker rm -fv
        docker volume rm -f {volume}_pages {volume}_archive; docker network ls -q --filter {label} | xargs -r docker network rm"""))


def test_the_volume_of_a_profile_moves_and_is_restored(fleet, project):
    def archive(command):
        return fleet[2].sh("sh", "-ec", f"cd /srv/{project}; docker compose run --rm -T archive '{command}'").strip()

    fleet.move(project, fleet[2])
    assert archive("cat /archive/all") == "invoices"
    point = json.loads(fleet.until(lambda: fleet[3].sh("ringfleet", "--json", "backup", project), "a point"))["id"]
    archive("echo overwritten > /archive/all")
    fleet[3].sh("ringfleet", "restore", project, "--to", point, "--yes")
    assert archive("cat /archive/all") == "invoices"


def test_a_rollback_brings_large_code_back_and_leaves_the_data_in_it(fleet, project):
    host, folder = fleet[1], f"/srv/{project}/app"
    state = f"cd {folder}; md5sum index.php library; ls"
    former = host.sh("sh", "-ec", state)
    fleet.until(lambda: any(each["why"] == "version" for found in host.call("history.info", name=project)["applications"] for each in found["points"]),
                "the record of the version")
    fleet.until(lambda: not host.sh("sh", "-c", "for n in $(seq 30); do pgrep -x restic; sleep 0.1; done", check=False), "the code to be stored")
    host.sh("sh", "-ec", f"cd {folder}; echo bad > index.php; echo bad >> library; echo bad > added.php; cd ..; ringfleet compose up -d --force-recreate")
    host.run_in(f"{project}-app-1", "echo upload > /app/storage/new")
    output = fleet[3].sh("ringfleet", "rollback", project, "--yes")
    assert (host.sh("sh", "-ec", state), "Not taken back" in output) == (former, False), output
    assert host.run_in(f"{project}-app-1", "cat /app/index.php /app/storage/new").split() == ["good", "upload"]
