# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Points that run beside their application: on request, and in the weekly trial."""

from __future__ import annotations

import pytest
from simulator.fixtures.history import CONTAINER, deploy, fleet_with_history, new_fleet, points, problems, read, restore, running, skip, stored, write

DAY_S = 86400


def restored(host):
    return [path for path in host.host_files.content if "/restores/" in path]


def trial_of(fleet):
    return fleet["h1"].call("history.info", name="shop")["applications"][0]["trial"]


def test_a_copy_has_only_restored_folders_and_no_way_in_or_out():
    fleet = fleet_with_history({"traefik.http.routers.shop.rule": "Host(`shop`)"})
    host = fleet["h1"]
    write(host, "dropped")
    assert "ringfleet destroy shop-then" in restore(fleet, asked="h1", copy="shop-then")
    fleet.run(60)
    copy, network = host.engine.inspect("shop-then"), host.engine.networks()["shop-then_default"]
    assert {each["Destination"]: [text for path, text in host.host_files.content.items() if path.startswith(each["Source"] + "/")]
            for each in copy["Mounts"]} == {"/var/lib/db": ["first"], "/uploads": ["first"]}
    assert (copy["HostConfig"].get("PortBindings") or None, list(copy["NetworkSettings"]["Networks"])) == (None, ["shop-then_default"])
    assert network["Internal"]
    assert {key: value for key, value in copy["Config"]["Labels"].items() if not key.startswith("com.docker.compose.")} == {
        "traefik.enable": "false", "ringfleet.kept_hostname": host.engine.inspect(CONTAINER)["Config"]["Hostname"]}
    assert (read(host), set(running(host)), fleet.row("shop-then"), problems(fleet)) == ("dropped", {CONTAINER, "shop-then"}, None, [])
    host.engine.remove_running("shop-then")
    fleet.run(30)
    assert restored(host) == []


def test_into_only_writes_the_files():
    fleet = fleet_with_history()
    restore(fleet, asked="h1", folder="/root/then")
    found = {path.removeprefix("/root/then/"): text for path, text in fleet["h1"].host_files.content.items() if path.startswith("/root/then/")}
    assert (found["volume shop_db/rows"], found["application/files/srv/shop/compose.yaml"]) == ("first", "image: db:1")
    assert running(fleet["h1"]) == {CONTAINER: "db:1"}


def tried_after(fleet, seconds):
    skip(fleet, seconds)
    for host in fleet.hosts.values():
        host.watcher.hurry("trials")
    fleet.run(100)
    assert [(name, restored(host)) for name, host in fleet.hosts.items() if name != "h1" and (running(host) or restored(host))] == []
    return trial_of(fleet)


def test_the_newest_point_is_tried_every_week():
    fleet = fleet_with_history()
    first = tried_after(fleet, DAY_S)
    assert (first["outcome"], first["point"], problems(fleet)) == ("passed", points(fleet)[0]["id"], [])
    assert tried_after(fleet, 5 * DAY_S) == first
    assert tried_after(fleet, 2 * DAY_S)["at"] > first["at"]


def test_a_point_that_does_not_become_healthy_is_a_problem():
    fleet = new_fleet()
    write(fleet["h1"], "first")
    deploy(fleet["h1"], "broken:1")
    fleet.run(70)
    assert "does not pass" in tried_after(fleet, DAY_S)["reason"]
    assert any("has failed its trial" in each for each in problems(fleet))


def test_a_damaged_point_is_a_problem_until_a_trial_passes():
    fleet = fleet_with_history()
    restore(fleet, asked="h2", is_trial=True)
    fleet["h2"].restic.restore, real = lambda where, _snapshot, target, _progress: real(where, "damaged", target), fleet["h2"].restic.restore
    assert "ciphertext" in tried_after(fleet, 8 * DAY_S)["reason"]
    assert any("has failed its trial" in each for each in problems(fleet))
    fleet["h2"].restic.restore = real
    assert (tried_after(fleet, DAY_S)["outcome"], problems(fleet), len(stored(fleet["h2"]).snapshots) > 1) == ("passed", [], True)


@pytest.mark.parametrize("options, reason", [({"CapAdd": ["NET_ADMIN"]}, "it needs privileges"),
                                             ({"labels": {"simulator.memory": str(100 << 30)}}, "it needs more memory than is free")])
def test_what_cannot_run_cut_off_is_only_restored(options, reason):
    fleet = fleet_with_history(**options)
    assert restore(fleet, asked="h2", is_trial=True).endswith(f"restored, not started: {reason}.")
    assert [each for each in problems(fleet) if "trial" in each] == []
