# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A project folder of several MiB follows its project there and back, so that images can be built anywhere."""

from __future__ import annotations

import json

from integration.fleet import IMAGE, Fleet

PROJECT = {"services": {"web": {"image": IMAGE, "labels": {"ringfleet.managed": "true"}, "stop_grace_period": "1s"}}}
FILES = "cd {folder} && find . -type f ! -name '*.ringfleet-*' -exec sha256sum {{}} + | sort"


def test_a_large_project_folder_moves_with_its_project(fleet: Fleet, volume: str) -> None:
    folder, (first, second) = f"/srv/{volume}", fleet.hosts[:2]
    first.sh("sh", "-c", f"mkdir -p {folder}/source && cat > {folder}/compose.yaml", text=json.dumps(PROJECT))
    first.sh("sh", "-c", f"cd {folder} && head -c 6000000 /dev/urandom > source/film")
    first.sh("sh", "-c", f"cd {folder} && printf 'FROM scratch\\nCOPY . /\\n' | tee Dockerfile > source/Dockerfile")
    first.sh("docker", "compose", "--project-directory", folder, "up", "-d")
    try:
        fleet.wait_for_adoption(volume)
        for source, target in ((first, second), (second, first)):
            fleet.until(lambda: fleet.row(volume)["spec_hash"], "its spec to be stored")
            wanted = source.sh("sh", "-c", FILES.format(folder=folder))
            assert "source/film" in wanted
            assert fleet.wait_for_move(fleet[3].call("move.ask", name=volume, target=target.name)["id"])["outcome"] == "done"
            assert target.sh("sh", "-c", FILES.format(folder=folder)) == wanted
            target.sh("sh", "-c", f"echo RUN true >> {folder}/Dockerfile")
    finally:
        fleet.each(lambda host: host.docker("rm", "-f", f"{volume}-web-1", check=False))
