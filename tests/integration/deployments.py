# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compose projects that a test deploys on the lab, and their removal."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

from integration.fleet import Fleet, Host, sh

_REMOVE = """for name; do
  own="--filter label=com.docker.compose.project=$name"
  docker ps -aq $own | xargs -r docker rm -fv
  docker network ls -q $own | xargs -r docker network rm
  docker volume ls -q $own | xargs -r docker volume rm
  rm -rf "/srv/$name"
done"""


class Deployments:
    """Projects in /srv, each in a folder with its name."""

    def __init__(self, fleet: Fleet) -> None:
        self._fleet = fleet
        self._names: set[str] = set()

    def write(self, host: Host, name: str, files: dict[str, Any], source: Path | None = None) -> None:
        """Create the folder of a project as a copy of ``source``, with ``files``: {path: text, or data for JSON}."""
        self._names.add(name)
        if source:
            # "docker cp" does not see a disk that the host has mounted itself.
            sh("docker", "cp", f"{source}/.", f"{host.name}:/var/tmp/{name}")
            host.sh("sh", "-c", 'cp -a "/var/tmp/$0" /srv/ && rm -r "/var/tmp/$0"', name)
        for path, content in files.items():
            text = content if isinstance(content, str) else json.dumps(content)
            host.sh("sh", "-c", 'mkdir -p "${0%/*}" && cat > "$0"', f"/srv/{name}/{path}", text=text)

    def up(self, host: Host, name: str, files: dict[str, Any], source: Path | None = None) -> None:
        """Like ``write``, and start the project."""
        self.write(host, name, files, source)
        host.sh("sh", "-c", f"cd /srv/{name} && docker compose up -d")

    def remove(self) -> None:
        """Remove all projects from all hosts, and wait until the fleet has released their ports."""
        self._fleet.each(lambda host: host.sh("sh", "-c", _REMOVE, "-", *self._names))
        for name in self._names:
            self._fleet.until(lambda name=name: not (self._fleet.row(name) or {}).get("owner"), f"the release of {name}")
