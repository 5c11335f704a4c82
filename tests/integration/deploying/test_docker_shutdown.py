# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Docker stops, restarts or crashes while docker.socket listens, and one container delays the shutdown."""

from __future__ import annotations

import pytest

# db recovers for 8 s after each start. Each service notes when it is ready.
PROJECT = """
x-service: &service
  image: rflab-web:1
  volumes: ["log:/data"]
services:
  db:
    <<: *service
    labels: {ringfleet.managed: "true", ringfleet.exclusive: "%s"}
    command: sh -c 'sleep 8; echo db >> /data/log; exec web'
    healthcheck: {test: "wget -qO- 127.0.0.1", interval: 1s, start_period: 1m}
  api:
    <<: *service
    command: sh -c 'echo api >> /data/log; exec web'
    healthcheck: {test: "wget -qO- 127.0.0.1", interval: 1s, start_period: 1m}
    depends_on: {db: {condition: service_healthy}}
  web:
    <<: *service
    command: sh -c 'echo web >> /data/log; exec web'
    depends_on: {api: {condition: service_healthy}}
volumes:
  log:
"""


@pytest.mark.parametrize("number, command", [
    (1, "systemctl restart docker"),
    (2, "systemctl stop docker && sleep 5 && ! systemctl is-active docker && systemctl start docker"),
    (3, "systemctl restart docker & sleep 5; systemctl kill -s KILL ringfleet-watcher; wait"),
    (1, "kill -9 $(cat /run/docker.pid); sleep 5; docker ps"),
], ids=["restart", "stop", "with the watcher", "crash"])
def test_everything_starts_again(fleet, name, number, command):
    host, names = fleet[number], (name, f"{name}-db", f"{name}-slow")
    try:
        host.run(names[0])
        host.run(names[1], "--label", "ringfleet.exclusive=true")
        host.run(names[2], "--stop-signal", "SIGWINCH", "--stop-timeout", "20")
        fleet.wait_for_adoption(*names)
        host.sh("sh", "-c", command)
        fleet.until(lambda: all(host.inspect(each)["State"]["Running"] for each in names), "all applications to run again", 60)
        assert {(fleet.row(each)["owner"], fleet.row(each)["desired_state"]) for each in names} == {(host.name, "running")}
    finally:
        fleet.remove(*names)


@pytest.mark.parametrize("exclusive", ["true", "false"])
def test_a_project_starts_again_in_its_order(fleet, name, exclusive):
    host = fleet[1]

    def compose(*arguments):
        host.sh("docker", "compose", "-p", name, "-f", "-", *arguments, text=PROJECT % exclusive)

    def log():
        return host.docker("exec", f"{name}-db-1", "cat", "/data/log").split()

    try:
        compose("up", "-d")
        fleet.wait_for_adoption(name)
        host.sh("systemctl", "restart", "docker")
        fleet.until(lambda: len(log()) >= 6, "all services to run again")
        assert log() == ["db", "api", "web"] * 2
    finally:
        compose("down", "-v")


@pytest.mark.parametrize("number", [1, 2, 3])
def test_the_stop_of_a_person_is_told_from_a_shutdown_at_once(fleet, name, number):
    """Otherwise it counts only after 10 s, and a failover in that time starts the application."""
    host = fleet[number]
    try:
        host.run(name)
        fleet.wait_for_adoption(name)
        host.sh("sh", "-c", f"docker stop -t 1 {name} && sleep 5 && systemctl restart docker")
        fleet.until(lambda: fleet.row(name)["desired_state"] == "stopped", "the row to have the stop", 30)
    finally:
        fleet.remove(name)
