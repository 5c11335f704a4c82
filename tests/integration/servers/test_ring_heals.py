# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The ring recovers without a person: from nodes that take each other for dead, a full disk, and the loss of its quorum."""

from __future__ import annotations

import os
import time

import pytest
from lab import hosts

NODETOOL = "/opt/ringfleet/bin/ringfleet-nodetool"
DATA = "/var/lib/ringfleet/node"
# For a longer run: RESTARTS=30.
RESTARTS = int(os.environ.get("RESTARTS", "2"))


def shell(host, script):
    return host.sh("sh", "-c", script)


def is_whole(fleet):
    # nodetool takes seconds of CPU time, which a starting node needs.
    fleet.each(lambda host: shell(host, "ss -Hltn sport = 9042 | grep -q LISTEN"))
    states = fleet.each(lambda host: shell(host, f"{NODETOOL} sjk mx -mg -b org.apache.cassandra.net:type=FailureDetector -f SimpleStatesWithPort"))
    return all(each.count("=UP") == 3 for each in states)


def wait_until_whole(fleet):
    fleet.until(lambda: fleet[1].call("fleet.info")["failover"]["tolerance"]["hosts"] and is_whole(fleet), "a whole ring", 180)


def journal(host, unit, since):
    return host.sh("journalctl", "-u", unit, "--since", f"@{since:.0f}", "-o", "cat")


@pytest.mark.parametrize("number", [each for each in range(RESTARTS) if each % 5])
def test_a_node_that_restarts_is_seen_again(fleet, number):
    fleet[1 + number % 3].sh("systemctl", "restart", "ringfleet-node")
    wait_until_whole(fleet)


@pytest.mark.parametrize("number", range(0, RESTARTS, 5))
def test_a_node_that_restarts_behind_a_blocked_port_is_seen_again(fleet, number):
    restarted, other = fleet[2 + number % 2], hosts.address(3 - number % 2)
    rules = f"iptables $0 INPUT -s {other} -p tcp --dport 7000 -j DROP; iptables $0 OUTPUT -d {other} -p tcp --dport 7000 -j DROP"
    wait_until_whole(fleet)
    began = time.time()
    restarted.sh("sh", "-c", rules, "-I")
    try:
        restarted.sh("systemctl", "restart", "--no-block", "ringfleet-node")
        fleet.until(lambda: "cannot reach port 7000" in fleet[1].sh("ringfleet", "status", check=False), "the problem", 180)
        # The problem comes with a heartbeat. This host counts the nodes in its own next passes.
        fleet.until(lambda: fleet[1].call("fleet.info")["failover"]["tolerance"]["hosts"] == 0, "no promise to tolerate a loss", 60)
        assert not any("restarting the ring node" in each for each in fleet.each(lambda host: journal(host, "ringfleet-watcher", began)))
    finally:
        restarted.sh("sh", "-c", rules, "-D")
    wait_until_whole(fleet)
    assert sum(each.count("restarting the ring node") for each in fleet.each(lambda host: journal(host, "ringfleet-watcher", began))) <= 1


def test_a_node_on_a_disk_with_noexec_comes_back_after_that_was_full(fleet):
    host = fleet[3]
    wait_until_whole(fleet)
    shell(host, f"""set -e; systemctl stop ringfleet-node; cp -a {DATA} /srv/node; mount -t tmpfs -o size=300m,noexec tmpfs {DATA}
                    cp -a /srv/node/. {DATA}; rm -rf /srv/node {DATA}/.cache; systemctl start ringfleet-node""")
    try:
        wait_until_whole(fleet)
        began = time.time()
        host.sh("dd", "if=/dev/zero", f"of={DATA}/filler", "bs=1M", check=False)
        fleet.until(lambda: "starts when 64 MiB are free" in journal(host, "ringfleet-node", began), "the end of the node", 180)
        host.sh("rm", f"{DATA}/filler")
        wait_until_whole(fleet)
    finally:
        shell(host, f"""set -e; rm -f {DATA}/filler; systemctl stop ringfleet-node; cp -a {DATA} /srv/node; umount {DATA}; rm -rf {DATA}
                        mv /srv/node {DATA}; systemctl start ringfleet-node""")
    wait_until_whole(fleet)


def test_without_a_quorum_the_journal_stays_quiet_and_a_repair_waits_for_its_next_try(fleet):
    wait_until_whole(fleet)
    began = time.time()
    try:
        for host in fleet[1], fleet[2]:
            host.sh("systemctl", "stop", "ringfleet-node")
        fleet[3].sh("systemctl", "start", "--no-block", "ringfleet-repair")
        fleet.until(lambda: "=auto-restart" in fleet[3].sh("systemctl", "show", "-p", "SubState", "ringfleet-repair"), "the failed repair")
        # The caches of permissions are refreshed after a minute.
        time.sleep(max(0.0, began + 70 - time.time()))
        assert len(journal(fleet[3], "ringfleet-node", began).splitlines()) < 300
    finally:
        fleet.each(lambda host: host.sh("systemctl", "start", "ringfleet-node"))
    wait_until_whole(fleet)
    fleet[3].sh("systemctl", "restart", "ringfleet-repair")
    assert int(fleet[3].sh("cat", "/var/lib/ringfleet/repaired")) > began


def test_join_shows_why_a_node_does_not_start(fleet):
    wait_until_whole(fleet)
    try:
        code, output = fleet.playbook("join", "--limit", fleet[3].name, "-e", '{"member_cassandra_settings": {"no_such_setting": 1}}')
        assert code and "the ring node stopped" in output and "Please remove properties [no_such_setting]" in output, output
    finally:
        code, output = fleet.playbook("join", "--limit", fleet[3].name)
    assert code == 0, output
    wait_until_whole(fleet)
