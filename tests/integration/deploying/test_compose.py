# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A pipeline and a nightly dump that were written for one host go on after their project has moved."""

from __future__ import annotations

import json
from collections.abc import Iterator

import pytest
from lab import databases, hosts

from integration.fleet import IMAGE, Fleet, Host

PROJECT = {
    "services": {
        "web": {"build": ".", "labels": {"ringfleet.managed": "true"}, "volumes": ["./settings:/settings:ro"], "stop_grace_period": "1s"},
        "db": {
            "image": databases.NAME, "command": "database postgres", "stop_signal": "SIGINT", "volumes": ["rows:/data"],
            "healthcheck": {"test": "database postgres read", "interval": "1s"}},
        "debug": {"image": IMAGE, "profiles": ["debug"], "env_file": ["only-on-laptops.env"]},
    },
    "volumes": {"rows": {}},
}
# Written for one host, but for the first word of each command.
PIPELINE = """set -eo pipefail
cd {folder}
export DOCKER_BUILDKIT=0
ringfleet compose up -d --build --wait > /dev/null
ringfleet compose exec -T web cat /settings /source"""
NIGHTLY = """set -eo pipefail
cd {folder}
ringfleet compose exec -T db /usr/lib/postgresql/15/bin/pg_dump -h /tmp -U postgres postgres | gzip > /tmp/{name}
zcat /tmp/{name} | grep -A9 ^COPY | grep -c '^[0-9]'; rm /tmp/{name}"""
BINARY = """cd {folder}
head -c 3000000 /dev/urandom > /tmp/{name}
ringfleet compose exec -T web cat < /tmp/{name} | cmp - /tmp/{name} && echo equal; rm /tmp/{name}"""


@pytest.fixture
def folder(fleet: Fleet, volume: str) -> Iterator[str]:
    """The folder of a project on the first host. Afterwards nothing of the project is left."""
    found, image = f"/srv/{volume}", databases.ensure()
    for host in fleet.hosts[:2]:
        hosts.load(host.name, image)
    fleet[1].sh("sh", "-c", f"mkdir {found} && cd {found} && cat > compose.yaml", text=json.dumps(PROJECT))
    fleet[1].sh("sh", "-c", f"cd {found} && printf 'FROM {IMAGE}\\nCOPY source /source\\n' > Dockerfile")
    yield found
    label = f"label=com.docker.compose.project={volume}"
    fleet.each(lambda host: host.sh("sh", "-c", f"""docker ps -aq --filter {label} | xargs -r docker rm -fv
        docker volume ls -q --filter {label} | xargs -r docker volume rm
        docker network ls -q --filter {label} | xargs -r docker network rm; docker rmi -f {volume}-web"""))


def containers(host: Host, name: str) -> list[str]:
    return host.docker("ps", "-aq", "--no-trunc", "--filter", f"label=com.docker.compose.project={name}").split()


def test_a_pipeline_and_a_nightly_dump_go_on_after_a_move(fleet: Fleet, volume: str, folder: str) -> None:
    first, second, third = fleet.hosts[:3]

    def run(script: str) -> list[str]:
        return first.sh("bash", "-c", script.format(folder=folder, name=volume)).split()

    def deploy(version: str) -> None:
        first.sh("sh", "-c", f"cd {folder} && echo settings-{version} > settings && echo source-{version} > source")
        assert run(PIPELINE) == [f"settings-{version}", f"source-{version}"]

    deploy("1")
    fleet.wait_for_adoption(volume)
    first.sh("docker", "exec", f"{volume}-db-1", "database", "postgres", "write", "1")
    assert run(NIGHTLY) == ["1"]
    assert fleet.wait_for_move(third.call("move.ask", name=volume, target=second.name)["id"])["outcome"] == "done"
    assert run(NIGHTLY) == ["1"]
    deploy("2")
    assert containers(first, volume) == []
    assert second.sh("cat", f"{folder}/settings", f"{folder}/source").split() == ["settings-2", "source-2"]
    second.sh("docker", "exec", f"{volume}-db-1", "database", "postgres", "write", "2")
    assert run(NIGHTLY) == ["2"]
    assert run(BINARY) == ["equal"]
    # Compose needs no files to find a project by its name.
    assert sorted(third.sh("ringfleet", "compose", "-p", volume, "ps", "-q").split()) == sorted(containers(second, volume))

    first.sh("sh", "-c", f"echo settings-3 > {folder}/settings")
    wanted = {"project_dir": folder}
    planned = fleet[1].module("compose", True, **wanted)
    assert (planned["changed"], planned["host"], planned["files"]) == (True, second.name, [f"{folder}/settings"]), planned["output"]
    assert second.sh("cat", f"{folder}/settings") == "settings-2\n"
    assert [fleet[1].module("compose", **wanted)["changed"] for _run in range(2)] == [True, False]
    assert second.sh("docker", "exec", f"{volume}-web-1", "cat", "/settings") == "settings-3\n"
    assert run("cd {folder}; echo settings-4 > settings; ringfleet compose run --rm -T --entrypoint cat web /settings") == ["settings-4"]
