# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Containers are created while a host is quiet: removed after a freeze, and started after a power failure."""

from __future__ import annotations

import time

from integration.deployments import Deployments
from integration.fleet import IMAGE, sh


def test_a_false_alarm_leaves_nothing_and_a_failover_starts_what_was_prepared(fleet, name):
    (*others, lost), projects = fleet.hosts, Deployments(fleet)

    def containers():
        return [each["Id"] for host in others for each in host.engine("containers", all=True, filters={"name": name})]

    def preparations():
        return sum(host.sh("journalctl", "-u", "ringfleet-watcher", "--since", "-10min").count(f"prepared {name},") for host in others)

    def freeze():
        sh("docker", "pause", lost.name)
        time.sleep(3.5)
        sh("docker", "unpause", lost.name)
        # No failover of this host is prepared for 30 s.
        time.sleep(30)
        return preparations()

    try:
        projects.up(lost, name, {"site.conf": "green", "compose.yaml": {"services": {"web": {
            "image": IMAGE, "labels": ["ringfleet.managed=true"], "volumes": ["./site.conf:/site.conf:ro"]}}}})
        fleet.wait_for_adoption(name)
        fleet.wait_until_alive()
        # The host may be back before a slow ring has answered.
        fleet.until(freeze, "a preparation", 240)
        assert fleet.row(name)["owner"] == lost.name and not containers()
        assert not any(name in host.docker("network", "ls") + host.sh("ls", "/srv") for host in others)
        with fleet.without(lost):
            first = fleet.until(containers, "a container")
            fleet.until(lambda: fleet.row(name)["owner"] != lost.name and not fleet.row(name)["move"], "the failover")
            owner = next(host for host in others if host.name == fleet.row(name)["owner"])
            assert containers() == first
            assert owner.run_in(first[0], "cat /site.conf").strip() == "green"
    finally:
        projects.remove()
