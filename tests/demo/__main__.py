# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""`make demo`: three hosts become a fleet. A shop with a database moves under load, and survives the power failure of its host.

Each step prints the command that a person would type, and its output. The hosts stay up; `make clean` removes them."""

from __future__ import annotations

import json
import pathlib
import subprocess
import sys
import threading
import time
import urllib.request

from lab import engine, hosts, inventory, power
from lab.shell import LabError, run, succeeds, wait_for

PROJECT = pathlib.Path(__file__).parent / "compose.yaml"
URL = f"http://{hosts.VIRTUAL_IP}:8080/cgi-bin/where"
# The page is open to this machine, and a copy of the data is used without waiting for its host.
VARIABLES = {**power.VARIABLES, "ringfleet_metrics_address": "0.0.0.0", "ringfleet_settings": {**inventory.SETTINGS, "standby_delay_s": 0}}
ROWS = ("docker", "exec", "shop-db-1", "busybox", "tail", "-n", "1", "/rows/all")


class Visitors(threading.Thread):
    """Opens the shop again and again, and measures how long each visitor waits."""

    def __init__(self) -> None:
        super().__init__(daemon=True)
        self.visits, self.failed, self.longest_s = 0, 0, 0.0
        self._leaving = threading.Event()

    def run(self) -> None:
        while not self._leaving.wait(0.02):
            began = time.monotonic()
            try:
                urllib.request.urlopen(URL, timeout=60).close()
            except OSError:
                self.failed += 1
            self.visits, self.longest_s = self.visits + 1, max(self.longest_s, time.monotonic() - began)

    def leave(self) -> str:
        """End, and return what happened."""
        self._leaving.set()
        self.join()
        return f"{self.visits} visits to {URL}: {self.failed} failed, the longest took {self.longest_s:.1f} s"


def say(text: str) -> None:
    """Print one line of the story."""
    print(f"\n{text}", flush=True)


def on(host: str, *command: str) -> str:
    """Run a command on a host, and print both it and its output."""
    print(f"{host}$ {' '.join(command)}", flush=True)
    done = subprocess.run(["docker", "exec", host, *command], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False)
    print(done.stdout.rstrip(), flush=True)
    return done.stdout


def rows(host: str) -> int:
    """The number of the last row in the database."""
    return int(run("docker", "exec", host, *ROWS))


def runs_on() -> str:
    """The host that runs the database, or ''."""
    return next((host for host in hosts.existing() if succeeds("docker", "exec", host, *ROWS)), "")


def main() -> int:
    """Run the demo. Returns 1 after an error."""
    try:
        _tell()
    except LabError as error:
        print(f"demo: {error}", file=sys.stderr)
        return 1
    return 0


def _tell() -> None:
    say("Start three hosts, each with its own systemd, sshd and Docker, and a power switch for them")
    engine.ensure()
    names = hosts.up(3, mixed=False)
    power.connect(names)
    say("Make them a fleet:")
    listed = str(inventory.write(names))
    print(f"$ ansible-playbook -i {listed} ringfleet.core.join", flush=True)
    output = run("ansible-playbook", "-i", listed, "ringfleet.core.join", "-e", json.dumps(VARIABLES))
    print(output.partition("TASK [Show the status of the fleet]")[2].partition("PLAY RECAP")[0].strip())

    first = runs_on() or names[0]
    say(f"Start a shop with a database on {first}. Its labels say that the fleet manages it, and copies its data every minute:")
    print(PROJECT.read_text(encoding="utf-8"))
    run("docker", "exec", first, "mkdir", "-p", "/srv/shop")
    run("docker", "cp", str(PROJECT), f"{first}:/srv/shop/compose.yaml")
    on(first, "docker", "compose", "--project-directory", "/srv/shop", "--progress", "quiet", "up", "-d")
    wait_for("the copies of the data", lambda: _copies(first) == 2, 180, 0.5)
    on(first, "ringfleet", "ps")
    on(first, "ringfleet", "copies")

    say("Move the shop to another host while people visit it:")
    visitors, before = Visitors(), rows(first)
    visitors.start()
    on(first, "ringfleet", "move", "shop")
    second = runs_on()
    print(visitors.leave())
    if second in ("", first):
        raise LabError(f"the shop has not moved from {first}")
    print(f"The database has gone on from row {before} to row {rows(second)}.")

    wait_for("new copies of the data", lambda: _copies(second) == 2, 180, 0.5)
    written, began = rows(second), time.monotonic()
    say(f"Cut the power of {second}:")
    print(f"$ docker kill {second}", flush=True)
    hosts.kill(second)
    witness = next(name for name in names if name != second)
    _watch(witness, began)
    print(f"The database runs on {runs_on()} with the last copy of its data, and has written row {rows(runs_on())}. "
          f"Before the power failure, it had written row {written}. {second} keeps the newer rows.")
    on(witness, "ringfleet", "status")

    say(f"The fleet has made sure that {second} was off, and has switched it on again:")
    wait_for("all hosts to be alive", lambda: succeeds("docker", "exec", witness, "ringfleet", "hosts"), 240, 1)
    on(witness, "ringfleet", "hosts")
    say(f"The hosts are still running. Watch them in a browser, on this machine:\n  {run('docker', 'exec', witness, 'ringfleet', 'page').strip()}\n"
        f"Or log in: docker exec -it {witness} bash\nRemove them: make clean")


def _copies(host: str) -> int:
    """The number of usable copies of the data of the shop."""
    output = subprocess.run(["docker", "exec", host, "ringfleet", "copies"], capture_output=True, text=True, check=False).stdout
    return sum(line.startswith("shop ") and line.endswith(" yes") for line in output.splitlines())


def _watch(witness: str, began: float) -> None:
    """Print the first line of "ringfleet status" whenever it changes, until the shop runs again."""
    seen = ""
    while not runs_on():
        output = subprocess.run(["docker", "exec", witness, "ringfleet", "status"], capture_output=True, text=True, check=False).stdout
        if output.partition("\n")[0] not in ("", seen):
            seen = output.partition("\n")[0]
            print(f"{time.monotonic() - began:4.0f} s: {seen}", flush=True)
        time.sleep(0.5)
    print(f"{time.monotonic() - began:4.0f} s: the shop runs again", flush=True)


if __name__ == "__main__":
    sys.exit(main())
