# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Projects that are deployed again and again under steady requests, for the tests and the benchmark of deployments."""

from __future__ import annotations

import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from integration.client import get
from integration.fleet import IMAGE

# Versions whose name begins like this end at their start.
BAD = "bad"
CRASH_IF_BAD = f"case $$VERSION in {BAD}*) echo cannot start $$VERSION; exit 3;; esac"
ROLLBACK = {"failure_action": "rollback"}
START_FIRST = {**ROLLBACK, "order": "start-first"}


def server(port, start_s, update_config=None, **more):
    """A service that needs ``start_s`` seconds before it answers with $VERSION."""
    return {
        "image": IMAGE, "environment": {"VERSION": "$VERSION"}, "ports": [f"{port}:80"], "restart": "always", "init": True,
        "command": ["sh", "-c", f"{CRASH_IF_BAD}; sleep {start_s}; echo $$VERSION > /www/index.html; exec /bin/web"],
        "healthcheck": {"test": "wget -qO /dev/null localhost", "interval": "1s", "start_period": "60s"},
        "labels": ["ringfleet.managed=true"], **({"deploy": {"update_config": update_config}} if update_config else {}), **more}


def start(host, name, version, command="ringfleet compose up -d"):
    """Begin to deploy a version. The host has the command's process group in /run/NAME.pid."""
    script = f"cd /srv/{name} && echo VERSION={version} > .env && echo $$ > /run/{name}.pid && RINGFLEET_OVERWRITE=1 exec {command}"
    return subprocess.Popen(["docker", "exec", host.name, "setsid", "--wait", "sh", "-c", script], stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def deploy(*arguments):
    """The same to its end: (exit status, output)."""
    process = start(*arguments)
    output = process.communicate(timeout=600)[0]
    return process.returncode, output


def is_idle(host, name):
    """Whether no operation works on an application."""
    return not host.call("operation.info", name=name)["operations"]


class SteadyRequests:
    """Begins requests at a fixed rate, even while earlier ones wait. ``waits``: the seconds of each. :param places: (address, port, path)."""

    def __init__(self, *places, every_s=0.25):
        self.failed, self.waits = [], []
        self._places, self._every_s = places, every_s
        self._ending = threading.Event()
        self._sender = threading.Thread(target=self._send)

    def _send(self):
        with ThreadPoolExecutor(1000) as pool:
            while not self._ending.wait(self._every_s):
                for place in self._places:
                    pool.submit(self._ask, place)

    def _ask(self, place):
        began, at = time.monotonic(), time.strftime("%X")
        try:
            get(*place)
        except AssertionError as exc:
            self.failed.append(f"{at} to {time.strftime('%X')}, port {place[1]}: {exc}")
        self.waits.append(time.monotonic() - began)

    def __enter__(self):
        self._sender.start()
        return self

    def __exit__(self, *_error):
        self._ending.set()
        self._sender.join()
