# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""``power_switch.py PREFIX``: a network power switch for the hosts of the lab. ``POST /ACTION/NUMBER`` returns the exit status of a fence agent."""

from __future__ import annotations

import contextlib
import json
import os
import re
import signal
import subprocess
import sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


def engine(method: str, path: str) -> str:
    return subprocess.check_output(["curl", "-s", "--unix-socket", "/run/docker.sock", "-X", method, f"http://localhost/containers/{path}"], text=True)


def kill_processes(host: str) -> None:
    """Docker kills only the init of a frozen host, and thaws it. Its guard and its watcher would get a moment to speak."""
    for (pid,) in json.loads(engine("GET", f"{host}/top?ps_args=-eo%20pid")).get("Processes") or ():
        with contextlib.suppress(ProcessLookupError):
            os.kill(int(pid), signal.SIGKILL)


class Switch(BaseHTTPRequestHandler):
    def do_POST(self) -> None:
        found = re.fullmatch(r"/(status|off|on)/(\d+)", self.path)
        if found is None:
            self.send_error(404)
            return
        action, host = found[1], sys.argv[1] + found[2]
        if action == "off" and '"Paused":true' in engine("GET", f"{host}/json"):
            kill_processes(host)
        if action != "status":
            engine("POST", f"{host}/{'kill' if action == 'off' else 'start'}")
        if action == "off":
            engine("POST", f"{host}/wait")
        is_off = action == "status" and '"Running":true' not in engine("GET", f"{host}/json")
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"2" if is_off else b"0")


if __name__ == "__main__":
    ThreadingHTTPServer(("", 80), Switch).serve_forever()
