# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook deploy: one changed line in an image of 500 MB, against docker save and load; and runs that change nothing."""

from __future__ import annotations

import json
import os
import re
import subprocess
import tempfile
import time
from pathlib import Path

from integration.repository import Repository

from bench import fleet

PROJECTS = int(os.environ.get("PROJECTS", "30"))
DOCKERFILE = f"FROM {fleet.IMAGE}\nRUN head -c 500000000 /dev/urandom > /large\nCOPY index.html /www/\n"
WEB = {"init": True, "healthcheck": {"test": "wget -qO /dev/null localhost", "interval": "1s"}}


def run(hosts):
    """The first host must have Docker's classic image store."""
    with tempfile.TemporaryDirectory() as folder:
        repository = Repository(Path(folder))
        try:
            return [_one_line(repository, hosts[0]), _no_change(repository)]
        finally:
            for name in repository.projects:
                fleet.on(hosts[0], "ringfleet", "destroy", name, "--confirm", name)


def _timed(call):
    began = time.monotonic()
    return call(), time.monotonic() - began


def _one_line(repository, host):
    name, app = fleet.new_name(), repository.folder / "large"
    repository.write("large/Dockerfile", DOCKERFILE)
    labels = {"ringfleet.require": f"host={host}", "ringfleet.history": "off"}
    repository.write("large/compose.yaml", {"services": {"web": {**WEB, "build": ".", "labels": labels}}})
    repository.projects[name] = {"src": "large"}
    plain = json.dumps({"name": "by-hand", "services": {"web": {**WEB, "image": "by-hand-web"}}})
    by_hand = (f"docker compose -f {app}/compose.yaml -p by-hand build -q && docker save by-hand-web | docker exec -i {host} docker load "
               f"&& echo '{plain}' | docker exec -i {host} docker compose -f - up -d --wait")
    try:
        for version in "12":
            repository.write("large/index.html", version)
            output, ours_s = _timed(repository.deploy)
            repository.write("large/index.html", version + " by hand")
            theirs_s = _timed(lambda: subprocess.run(["sh", "-c", by_hand], env=repository.environment, check=True, capture_output=True))[1]
            repository.write("large/index.html", version)
    finally:
        fleet.on(host, "sh", "-c", "cd /; docker compose -p by-hand down; docker rmi by-hand-web")
    return f"one line: {ours_s:.1f} s, by hand {theirs_s:.1f} s ({ours_s / theirs_s:.2f}); {re.search('sending .*', output)[0]}, by hand 500 MB"


def _no_change(repository):
    one_s = _timed(repository.deploy)[1]
    repository.write("small/compose.yaml", {"services": {"web": {"image": fleet.IMAGE, "init": True, "labels": {"ringfleet.history": "off"}}}})
    repository.projects.update({f"{fleet.new_name()}-{number}": {"src": "small"} for number in range(1, PROJECTS)})
    repository.deploy()
    output, all_s = _timed(repository.deploy)
    assert output.count("nothing changes") == PROJECTS
    return f"no change: 1 project {one_s:.1f} s, {PROJECTS} projects {all_s:.1f} s ({all_s / one_s:.1f})"
