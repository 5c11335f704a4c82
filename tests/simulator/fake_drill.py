# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the application of a drill does on a simulated host, and the way of a request to it."""

from __future__ import annotations

import re

from ansible_collections.ringfleet.core.plugins.module_utils.failover.drill import application
from ansible_collections.ringfleet.core.plugins.module_utils.failover.drill.http_client import TIMED_OUT
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, NetworkError
from ansible_collections.ringfleet.core.plugins.module_utils.names import DRILL

PAGE = f"/var/lib/docker/volumes/{DRILL}/_data/index.html"


class FakeDrill:
    """``files``: the BusyBox of the host. ``forwards``: whether its firewall lets it pass connections on. ``is_open``: whether others reach the port."""

    def __init__(self, host) -> None:
        self._host = host
        self.files = {"/bin/busybox": b"a program"}
        self.forwards = self.is_open = True
        host.engine.on_start = self._started
        host.engine.commands.update({application.READ: self._page, application.ASK_BY_NAME: self._by_name})

    def _started(self, box: dict) -> None:
        if box["Name"] == f"/{DRILL}":
            self._host.host_files.write(PAGE, f"{self._host.host_files.read_text(PAGE)}{box['Id'][:12]},")

    def _page(self) -> str:
        """The answer of the application on this host, '' if it does not run."""
        runs = any((each.name, each.state) == (DRILL, "running") for each in self._host.engine.containers())
        return self._host.host_files.read_text(PAGE) if runs else ""

    def _by_name(self) -> str:
        names = [name for box in self._host.engine.boxes.values() for name in box["NetworkSettings"]["Networks"].get(DRILL, {}).get("Aliases", ())]
        if DRILL not in names or self._host.blocks_udp:
            raise EngineError(f"wget: bad address '{DRILL}:8080'")
        return "".join(host.drill._page() for host in self._host.fleet.hosts.values() if host.alive)

    def get(self, address: str, port: int, hops: int = 3) -> str:
        """Like drill.http_client.get. Follows the rules that the hosts have loaded."""
        host = next(each for each in self._host.fleet.hosts.values() if each.address == address)
        if not host.alive or not host.drill.is_open:
            raise NetworkError(TIMED_OUT)
        route = re.search(rf"tcp \. {port} : ([0-9.]+)", host.netfilter.loaded)
        if route and hops and (host.drill.forwards or host is self._host):
            return self.get(route[1], port, hops - 1)
        if route or not host.drill._page():
            raise NetworkError("Connection refused")
        return host.drill._page()
