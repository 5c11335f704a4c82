# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How long a project with data is down while it moves: with ringfleet, and by hand with "docker compose stop", rsync and "docker compose up"."""

from __future__ import annotations

import os

from bench import fleet
from bench.clients import addresses
from bench.move import wait_adopted

SIZE_MB = 500
# So many small files are added to the data: make bench BENCH=downtime FILES=1000000
SMALL_FILES = int(os.environ.get("FILES") or 0)
ADD_FILES = """
import os, sys
for number in range(int(sys.argv[2])):
    if not number % 1000:
        folder = f"{sys.argv[1]}/small/{number // 1000}"
        os.makedirs(folder)
    open(f"{folder}/{number}", "x").close()
"""
NAME = f"{fleet.PREFIX}-data"
FOLDER = f"/srv/{NAME}"
VOLUME = f"{NAME}_rows"
# The service writes the time ten times a second, so the largest gap is the time for which it was down. The hosts of the lab share one clock.
COMPOSE = f"""
services:
  clerk:
    image: {fleet.IMAGE}
    labels: {{ringfleet.managed: "MANAGED"}}
    command:
      - sh
      - -c
      - trap 'exit 0' TERM; while read -r now _ < /proc/uptime; do echo $$now >> /rows/times; busybox usleep 100000; done
    volumes: ["rows:/rows"]
volumes:
  rows:
"""
BY_HAND = f"""
set -e
cd {FOLDER}
docker compose stop
rsync -a {FOLDER}/ root@ADDRESS:{FOLDER}/
ssh root@ADDRESS docker volume create {VOLUME}
rsync -a /var/lib/docker/volumes/{VOLUME}/_data/ root@ADDRESS:/var/lib/docker/volumes/{VOLUME}/_data/
ssh root@ADDRESS "cd {FOLDER} && docker compose up -d"
docker compose down
"""
CLEAN = f"docker rm -f {NAME}-clerk-1; docker volume rm -f {VOLUME}; docker network rm {NAME}_default; rm -rf {FOLDER}; true"


def run(hosts: list[str]) -> list[str]:
    """One line for each way."""
    # The first release cannot move a writable layer to the second host, whose Docker uses containerd's image store.
    home, away = hosts[0], hosts[-1]
    trust(home, away)
    found = []
    # In this order, because a move leaves a placeholder for the volume behind.
    for way, move, managed in (("by hand", by_hand, "false"), ("ringfleet", by_ringfleet, "true")):
        fleet.run("docker", "exec", "-i", home, "sh", "-c", f"mkdir -p {FOLDER} && cat > {FOLDER}/compose.yaml", text=COMPOSE.replace("MANAGED", managed))
        try:
            fleet.on(home, "docker", "compose", "--project-directory", FOLDER, "up", "-d")
            fleet.on(home, "docker", "exec", f"{NAME}-clerk-1", "dd", "if=/dev/urandom", "of=/rows/large", "bs=1M", f"count={SIZE_MB}")
            add_files(home, VOLUME)
            move(home, away)
            fleet.until("the service to run", lambda: len(times(away)) > 20)
            found.append((way, max(after - before for before, after in zip(times(away), times(away)[1:]))))
        finally:
            for host in (away, home):
                fleet.on(host, "sh", "-c", CLEAN)
    ratio = found[1][1] / found[0][1]
    return [f"{way:<12}{seconds:>6.1f} s down, with {SIZE_MB} MB and {SMALL_FILES} more files" for way, seconds in found] + [f"{'ratio':<12}{ratio:>6.2f}"]


def add_files(host: str, volume: str) -> None:
    """Add SMALL_FILES empty files to a volume, a thousand in each folder."""
    fleet.on(host, fleet.PYTHON, "-c", ADD_FILES, f"/var/lib/docker/volumes/{volume}/_data", str(SMALL_FILES))


def times(host: str) -> list[float]:
    """The times that the service has written."""
    return [float(each) for each in fleet.on(host, "docker", "exec", f"{NAME}-clerk-1", "cat", "/rows/times").split()]


def by_ringfleet(home: str, away: str) -> None:
    """Let the fleet move the project."""
    wait_adopted(home, NAME)
    fleet.module(home, "migrate", name=NAME, host=away, timeout=1200)


def by_hand(home: str, away: str) -> None:
    """Do what a careful person does."""
    fleet.on(home, "sh", "-c", BY_HAND.replace("ADDRESS", addresses([away])[0]))


def trust(home: str, away: str) -> None:
    """Let root of one host log in to another one."""
    fleet.on(home, "sh", "-c", "test -e ~/.ssh/id_ed25519 || ssh-keygen -q -t ed25519 -N '' -f ~/.ssh/id_ed25519")
    key = fleet.on(home, "sh", "-c", "cat ~/.ssh/id_ed25519.pub").strip()
    fleet.on(away, "sh", "-c", f"mkdir -p ~/.ssh && chmod 700 ~/.ssh && echo '{key}' >> ~/.ssh/authorized_keys")
    fleet.on(home, "sh", "-c", f"ssh-keyscan -t ed25519 {addresses([away])[0]} >> ~/.ssh/known_hosts 2>/dev/null")
