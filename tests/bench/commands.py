# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Times what people call, on a small fleet and on one with ten times the applications, points and data. KINDS chooses the lists."""

from __future__ import annotations

import json
import os
import random
import statistics
import tempfile
import time

from ansible_collections.ringfleet.core.plugins.module_utils.cli.main import COMMANDS
from lab.shell import completed

from bench import fleet

KINDS = os.environ.get("KINDS", "reading acting modules playbooks").split()
# (applications, points of the first one, its MB)
SIZES = ((2, 2, 5), (20, 20, 50))
SLOWEST = 5
# Each list leaves the fleet as it has found it. {app} runs on {home}, which is asked.
CALLS = {
    "reading": ("status", "ps", "hosts", "top", "why {app}", "logs {app} --since 1d", "events", "events {app} --since 1d", "plan", "moves -a",
                "operations -a", "ports", "copies", "history", "history {app}", "jobs", "data", "notify", "password", "page", "page --html"),
    "acting": ("backup {app}", "restore {app} --to latest --yes", "compose up -d", "compose up -d --force-recreate", "send-files {app}",
               "move {app} {other}", "move {app} {home}", "drain {home} --dry-run", "undrain {home}", "lock {app} bench", "unlock {app}",
               "pause bench", "unpause", "away", "back", "resume", "join", "once bench -- true", "destroy {app} --dry-run"),
    "modules": ("backup name={app}", "cleanup", "compose project_dir=/srv/{app}", "decision_info", "event_info", "failover_plan fail=false", "fleet",
                "fleet_health", "fleet_info", "fleet_page", "history_info", "host_info", "load_info", "log_info name={app}", "maintenance state=back",
                "migrate name={app} host={home}", "move_info", "operation_info", "problem_info", "restore name={app} to=latest",
                "target_info name={app}", "workload name={app}", "workload_check", "workload_info", "workload_lock name={app} state=absent"),
    "playbooks": ("check", "failover_plan", "join -e ringfleet_drill=false", "rebalance --check", "recover --check", "report -e ringfleet_report={file}"),
}


def run(hosts):
    """One line for each call, then the slowest of each list, and what no list has."""
    stem, names, rounds = fleet.new_name(), [], []
    try:
        for size in SIZES:
            _grow(hosts, stem, names, *size)
            with tempfile.TemporaryDirectory() as folder:
                words = {"app": names[0], "home": hosts[0], "other": hosts[1], "file": f"{folder}/report.html"}
                rounds.append({(kind, call): _time(kind, call, words) for kind in KINDS for call in CALLS[kind]})
    finally:
        for name in names:
            fleet.on(hosts[0], "ringfleet", "destroy", name, "--confirm", name)
        for host in hosts:
            fleet.on(host, "sh", "-c", f"rm -rf /srv/{stem}-*")
    small, large = rounds
    lines = [f"{key[0]:<10}{key[1]:<45}{small[key]:7.2f} s{large[key]:7.2f} s ({large[key] / small[key]:.1f})" for key in small]
    for kind in KINDS:
        slowest = sorted(CALLS[kind], key=lambda call, kind=kind: -large[kind, call])[:SLOWEST]
        lines.append(f"slowest {kind}: {', '.join(slowest)}")
    return lines + list(_left_out())


def _left_out():
    def stems(folder, pattern):
        return {path.stem for path in (fleet.ROOT / folder).glob(pattern)}

    for what, known, kinds in (("commands", set(COMMANDS), ("reading", "acting")), ("modules", stems("plugins/modules", "*.py"), ("modules",)),
                               ("playbooks", stems("playbooks", "*.yml"), ("playbooks",))):
        yield f"{what} that are not timed here: {' '.join(sorted(known - {call.split()[0] for kind in kinds for call in CALLS[kind]}))}"


def _grow(hosts, stem, names, applications, points, size_mb):
    """Add projects with one to three services and files of random sizes."""
    while len(names) < applications:
        name, host = f"{stem}-{len(names)}", hosts[len(names) % len(hosts)]
        services = {f"web{number}": {"image": fleet.IMAGE, "init": True, "restart": "unless-stopped"} for number in range(random.randint(1, 3))}
        services["web0"].update(volumes=["data:/data"], ports=[f"{19000 + len(names)}:80"],
                                labels={"ringfleet.managed": "true", "ringfleet.standby": "5m"})
        fleet.on(host, "sh", "-ec", f"mkdir /srv/{name}; cd /srv/{name}; echo '{json.dumps({'volumes': {'data': {}}, 'services': services})}' > compose.yaml;"
                                    "docker compose up -d")
        names.append(name)
    fleet.until("the adoption", lambda: {each["name"] for each in json.loads(fleet.on(hosts[0], "sh", "-c", "ringfleet ps --json; true"))["workloads"]
                                         if each["owner"]} >= set(names), every_s=2)
    for point in range(points):
        fleet.on(hosts[0], "docker", "exec", f"{names[0]}-web0-1", "sh", "-c",
                 f"head -c {round(random.uniform(0.5, 1.5) * size_mb * 1e6 / points)} /dev/urandom > /data/{point}")
        fleet.on(hosts[0], "ringfleet", "backup", names[0])
    fleet.wait_for_rest(hosts)


def _time(kind, call, words):
    first, _space, rest = call.format(**words).partition(" ")
    if kind in ("reading", "acting"):
        # Timed on the host, because "docker exec" takes as long as a command. Status 1 only says that it has shown a problem.
        script = f"cd /srv/{words['app']}; TIMEFORMAT=%R; time ringfleet {first} {rest} >/run/bench 2>&1; [ $? -le 1 ] || {{ cat /run/bench; exit 1; }}"
        took_s = statistics.median(float(fleet.on(words["home"], "bash", "-c", f"exec 2>&1; {script}")) for _run in range(3 if kind == "reading" else 1))
    else:
        began = time.monotonic()
        if kind == "modules":
            fleet.run("ansible", words["home"], "-i", str(fleet.INVENTORY), "-m", f"ringfleet.core.{first}", "-a", rest)
        else:
            done = completed(["ansible-playbook", "-i", str(fleet.INVENTORY), f"ringfleet.core.{first}", *rest.split()])
            # failover_plan fails if the fleet cannot lose a host.
            if done.returncode and first != "failover_plan":
                raise fleet.BenchError(done.stdout[-1500:])
        took_s = time.monotonic() - began
    print(f"bench: {first} {rest}: {took_s:.2f} s", flush=True)
    return took_s
