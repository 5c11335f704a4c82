# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts die, repositories are full or away, and points are damaged. Nothing else is lost."""

from __future__ import annotations

import json
import signal
import subprocess
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.data.history.restic import Location, Restic
from ansible_collections.ringfleet.core.plugins.module_utils.errors import HistoryError
from lab import restic as lab_restic
from lab import storage

REPOSITORY = "/var/lib/docker/ringfleet/history/repository"
SETTINGS = "/etc/ringfleet/watcher.json"


def status(fleet):
    return fleet[1].sh("ringfleet", "status", check=False)


def freeze_in(host, command):
    """Stop restic in the middle of a command, as soon as it has a lock."""
    host.sh("timeout", "120", "sh", "-c", f"""old=$(ls {REPOSITORY}/locks)
        until [ "$(ls {REPOSITORY}/locks | grep -vxF "$old")" ] && pkill -STOP -f '^/opt/.*restic --quiet {command}'; do sleep 0.02; done""")


def test_a_host_dies_during_a_backup_and_during_a_prune(fleet, shops):
    shop, host = shops[0], fleet[3]
    shop.write()
    shop.host.docker("exec", shop.container, "sh", "-c", "head -c 40M /dev/urandom > /data/ballast")
    before = {each["id"] for each in shop.points() if host.name in each["places"]}
    with ThreadPoolExecutor() as pool:
        frozen = pool.submit(freeze_in, host, "backup.*why=manual")
        asked = fleet[1].call("history.backup", name=shop.name)["asked"]
        frozen.result()
    with fleet.without(host):
        subprocess.run(["docker", "start", host.name], check=True, capture_output=True)
        freeze_in(host, "prune")
        subprocess.run(["docker", "kill", host.name], check=True, capture_output=True)
    point = fleet.until(lambda: (now := fleet[1].call("history.asked", name=shop.name, asked=asked))["point"] and not now["waiting"] and now["point"],
                        "the point on both hosts", 240)
    assert before < {each["id"] for each in shop.points() if host.name in each["places"]}
    fleet.until(lambda: host.sh("sh", "-c", f"RESTIC_PASSWORD=$(ringfleet password) /opt/ringfleet/restic/restic -r {REPOSITORY} --no-lock check"),
                "a sound repository")
    host.sh("mkdir", "-m", "755", "/root/point")
    shop.run(host, "restore", "--to", point["id"], "--into", "/root/point")
    assert host.sh("stat", "-c", "%a", "/root/point") == "700\n"
    assert host.sh("stat", "-c", "%s", f"/root/point/volume {shop.name}_db/ballast") == f"{40 << 20}\n"
    shop.host.docker("exec", shop.container, "rm", "/data/ballast")


def test_the_watcher_is_killed_during_a_backup(fleet, shops):
    shop = shops[0]
    host, other = shop.host, fleet[3]
    shop.write()
    ident = other.call("history.backup", name=shop.name)["id"]
    host.sh("systemctl", "kill", "--signal=KILL", "ringfleet-watcher")
    fleet.until(lambda: ident in other.sh("ringfleet", "operations", "--all", check=False), "the record of the backup")
    found = json.loads(other.sh("ringfleet", "operations", "--wait", ident, "--json"))
    assert (found["outcome"], found["host"]) == ("done", host.name)
    assert found["result"]["id"] in {each["id"] for each in shop.points() if each["why"] == "manual"}


def test_a_host_dies_during_a_restore(fleet, shops):
    shop = shops[1]
    host, point = shop.host, shop.backup()
    shop.backup()
    with ThreadPoolExecutor() as pool:
        command = pool.submit(fleet[1].sh, "sh", "-c", f"ringfleet restore {shop.name} --to {point} --yes 2>&1", check=False)
        host.sh("timeout", "120", "sh", "-c", "until grep -qsE '\"stage\": \"(placing|starting)' /var/lib/ringfleet/restore-journal.json; do sleep 0.01; done"
                "; systemctl kill -s STOP ringfleet-watcher")
        with fleet.without(host):
            assert "has stopped answering during the restore" in command.result()
            fleet.until(lambda: shop.host is not host and not fleet.row(shop.name)["move"], "the failover", 240)
    shop.assert_complete()
    fleet.until(lambda: json.loads(host.sh("cat", "/var/lib/ringfleet/restore-journal.json")) == {}, "the end of the restore")
    assert host.docker("ps", "-q", "-f", f"name={shop.name}") == ""
    shop.host.sh("ringfleet", "accept-data", shop.name, "--yes")
    shop.wait_for_copies()


def test_a_full_repository_and_one_that_is_away_are_problems(fleet, shops, offsite):
    shop, host = shops[0], fleet[3]
    settings = host.sh("cat", SETTINGS)

    def restart(text):
        host.sh("sh", "-c", f"cat > {SETTINGS} && systemctl restart ringfleet-watcher", text=text)
        fleet.wait_until_alive()

    offsite[1].send_signal(signal.SIGSTOP)
    try:
        restart(json.dumps(dict(json.loads(settings), history_percent=0.0001)))
        shop.write()
        output = shop.run(fleet[1], "backup")
        assert f"is on {fleet[2].name}." in output and "the repository is full" in output
        assert [each for each in shop.points() if host.name in each["places"] and each["has_data"]]
        fleet.until(lambda: "outside the fleet (ringfleet_offsite) gets no restore points" in status(fleet), "the report", 150)
        for each in fleet.hosts:
            assert storage.KEYS["AWS_SECRET_ACCESS_KEY"] not in each.sh("sh", "-c", "ps axww; journalctl; ringfleet status; true")
    finally:
        offsite[1].send_signal(signal.SIGCONT)
        restart(settings)


def test_a_damaged_point_is_read_from_another_repository(fleet, shops):
    shop, host = shops[0], fleet[2]
    packs = f"find {REPOSITORY}/data -type f"
    before = set(host.sh("sh", "-c", packs).split())
    point = shop.backup()
    new = sorted(set(host.sh("sh", "-c", packs).split()) - before)
    fleet.until(lambda: "offsite" in next(each for each in shop.points() if each["id"] == point)["places"], "the point outside", 240)
    host.sh("sh", "-c", 'for each; do cp -a $each $each.good && dd if=/dev/zero of=$each bs=1 count=64 conv=notrunc; done', "-", *new)
    try:
        output = shop.run(host, "restore", "--to", point, "--try")
        assert f"point from the repository on {fleet[3].name}" in output or "point from the repository outside" in output, output
        assert output.splitlines()[-2].endswith("passed.")
    finally:
        host.sh("sh", "-c", "for each; do mv $each.good $each; done", "-", *new)
    shop.assert_complete()


def test_an_append_only_repository_gets_points_and_keeps_them(tmp_path):
    restic, local = Restic(str(lab_restic.program().parent), has_scope=False), Location(f"{tmp_path}/local", "a password", f"{tmp_path}/scratch")
    with storage.append_only(tmp_path, "in-the-url") as repository:
        outside = Location(repository, "another one", f"{tmp_path}/scratch")
        for each in (local, outside):
            restic.init(each)
        restic.backup_image(local, [b"an image"], {"fleet": "one"})
        restic.copy(local, outside, [restic.snapshots(local, {"fleet": "one"})[0].id])
        (found,) = restic.snapshots(outside, {"fleet": "one"})
        with pytest.raises(HistoryError, match="refuses to delete") as raised:
            restic.forget(outside, [found.id])
        assert ("in-the-url" in str(raised.value), restic.snapshots(outside, {"fleet": "one"})) == (False, [found])
