# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Drills and rehearsals on real hosts: what they name, and that nothing stays."""

from __future__ import annotations

import contextlib
import difflib

import pytest

# The folders standby and snapshots serve all applications and may stay. What is in them is listed.
LISTING = """docker ps -a --format '{{.Names}}' | sort; docker images -aq | sort; docker volume ls -q; docker network ls -q -f type=custom
             find /var/lib/docker/ringfleet /var/lib/ringfleet/transfer/incoming -mindepth 1 -name history -prune -o ! -name standby ! -name snapshots -print
             grep -l --exclude=operations.json drill /var/lib/ringfleet/*.json; true"""
CONTAINERS = "/var/lib/docker/containers"


def listings(fleet):
    return fleet.each(lambda host: host.sh("sh", "-c", LISTING))


def is_as_before(fleet, before):
    """True, or an error that shows the difference."""
    now = listings(fleet)
    assert now == before, "\n".join(difflib.ndiff(*("--- next host\n".join(each).splitlines() for each in (before, now))))
    return True


def open_drills(fleet):
    return [each for host in fleet.hosts for each in host.call("operation.info")["operations"] if each["kind"] == "drill"]


def docker_answers(fleet):
    """A drill believes the heartbeats at once, while status keeps quiet about a short restart."""
    if any(host.call("watcher.status")["docker_silent_s"] for host in fleet.hosts):
        return False
    return all("*" not in each["load"].get("states", {}) for host in fleet.hosts for each in host.call("host.info")["hosts"])


def drill(host, *words):
    """(exit status, lines)."""
    *lines, status = host.sh("sh", "-c", 'ringfleet drill "$@"; echo $?', "-", *words).splitlines()
    return int(status), lines


@contextlib.contextmanager
def changed(host, change, undo):
    host.sh("sh", "-c", change)
    try:
        yield
    finally:
        host.sh("sh", "-c", undo)


def rule(host, text):
    return changed(host, f"iptables -A {text}", f"iptables -D {text}")


def without_creation(host):
    # Until its restart, Docker keeps the name of a container that it could not write.
    return changed(host, f"mount --bind -o ro {CONTAINERS} {CONTAINERS}", f"umount {CONTAINERS} && systemctl restart docker")


@pytest.fixture(autouse=True)
def nothing_stays(fleet):
    fleet.until(lambda: not fleet[1].call("fleet.status")["problems"], "a fleet without problems", 180)
    fleet.until(lambda: docker_answers(fleet), "every host to see that Docker answers")
    before = listings(fleet)
    yield
    fleet.until(lambda: is_as_before(fleet, before), "the hosts to be as before", 90)
    # The listings leave out operations.json, which keeps the result of a drill for "ringfleet operations --all".
    fleet.until(lambda: not open_drills(fleet), "no open drill", 30)
    # The listings leave out the history, which still gets points of the applications of former tests.
    assert "ringfleet.drill" not in [each["name"] for each in fleet[1].call("history.info")["applications"]]


def test_a_drill_passes_behind_a_reject_at_the_end_of_forward(fleet):
    host = fleet[2]
    # As after a boot, the rule is there before that of the fleet.
    own = host.sh("sh", "-c", "iptables -S FORWARD | grep -m1 ringfleet").strip().removeprefix("-A ")
    host.sh("sh", "-c", f"iptables -D {own}")
    with rule(host, "FORWARD -j REJECT --reject-with icmp-host-prohibited"):
        status, lines = drill(fleet[3])
    assert (status, [line.split()[0] for line in lines]) == (0, ["ok"] * 11 + ["The"]), lines
    assert lines[-1] in fleet[1].sh("ringfleet", "status", check=False)


def test_a_drill_names_a_full_disk_and_a_docker_that_creates_nothing(fleet):
    folder = "/var/lib/ringfleet/transfer/incoming"
    with without_creation(fleet[2]), changed(fleet[3], f"mount -t tmpfs -o size=64k none {folder}; head -c 64k /dev/zero > {folder}/all", f"umount {folder}"):
        code, output = fleet.playbook("drill")
    failed = [line for line in output.splitlines() if '"FAILED   ' in line and '"lines"' not in line]
    assert code and len(failed) == 2, output
    assert f"{fleet[3].name}: prepare: its disk is full" in failed[0] and f"Free space in {folder}" in failed[0]
    assert f"{fleet[2].name}: move:" in failed[1] and "read-only file system" in failed[1] and f"Check Docker on {fleet[2].name}" in failed[1]


def test_a_drill_names_a_host_without_ssh_and_one_that_forwards_nothing(fleet):
    block = "DOCKER-USER -p tcp --dport 29000 -j REJECT"
    with changed(fleet[2], "systemctl stop ssh; pkill -u ringfleet sshd; true", "systemctl start ssh"), \
            changed(fleet[3], f"iptables -I {block}", f"iptables -D {block}"):
        status, lines = drill(fleet[1], fleet[2].name)
    failed = [line for line in lines if line.startswith("FAILED")]
    assert status == 1 and len(failed) == 2, lines
    assert f"{fleet[3].name}: published port: it does not pass port 29000 on" in failed[0]
    assert f"{fleet[2].name}: move:" in failed[1] and f"the SSH server of {fleet[2].name}" in failed[1]


def test_a_drill_names_a_host_that_refuses_only_new_connections(fleet):
    # This opens connections to all other hosts, which stay for a minute.
    fleet.each(lambda host: host.call("history.info"))
    config = "/etc/ssh/sshd_config"
    with changed(fleet[2], f"sed -i.before '1i DenyUsers ringfleet' {config} && systemctl reload ssh", f"mv {config}.before {config} && systemctl reload ssh"):
        assert fleet[2].sh("pgrep", "-u", "ringfleet", "sshd")
        status, lines = drill(fleet[1], fleet[2].name)
    failed = [line for line in lines if line.startswith("FAILED")]
    assert status == 1 and f"{fleet[2].name}: move:" in failed[0] and f"the SSH server of {fleet[2].name}" in failed[0], lines


def test_nothing_stays_if_the_watcher_is_killed(fleet):
    fleet[1].call("drill.start", by="ada")
    fleet.until(lambda: len(fleet[2].call("drill.info")["steps"]) >= 3, "the first move")
    fleet[1].sh("systemctl", "kill", "--signal=KILL", "ringfleet-watcher")
    fleet.until(lambda: fleet[2].call("drill.info")["outcome"] == "interrupted", "the end of the drill")


def test_status_names_a_backup_that_cannot_create_an_application(fleet, name):
    def named():
        return [each for each in fleet[1].call("fleet.status")["problems"] if f"cannot take {name} over" in each]

    with without_creation(fleet[2]):
        fleet[1].run(name, "--label", "ringfleet.managed=true", "--tmpfs", "/run", "-p", "8099:80")
        (problem,) = fleet.until(named, "the failed rehearsal")
    assert problem.startswith(f"host {fleet[2].name}:") and "read-only file system" in problem
    fleet.until(lambda: name in fleet[3].sh("cat", "/var/lib/ringfleet/rehearsed.json"), "the rehearsal on the other backup")
    fleet.remove(name)
