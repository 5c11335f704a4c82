# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""All hosts are deleted. The repository outside, the inventory and the secret are left."""

from __future__ import annotations

import json
import re

from gates.part import ROOT
from integration.fleet import Fleet
from lab import hosts, restic, storage
from lab.shell import run


def test_new_hosts_have_every_row_of_the_last_point(fleet, shops, offsite):
    fleet[3].run("plain", "-e", "GREETING=hello")
    points = [each.backup() for each in shops]
    password = fleet[1].sh("ringfleet", "password", "--offsite").strip()
    tag = fleet[1].sh("ringfleet", "password", "--fleet").strip()

    def is_outside():
        found = {each["id"]: each for application in fleet[1].call("history.info")["applications"] for each in application["points"]
                 if each["id"] in points or application["name"] == "plain"}
        return len(found) == 3 and all("offsite" in each["places"] for each in found.values())

    fleet.until(is_outside, "the points outside", 300)
    fleet.until(lambda: "the images of" not in fleet[1].call("history.info")["at_risk"], "their images outside", 300)
    for host in fleet.hosts:
        host.relay.close()
        hosts.kill(host.name)
        run("docker", "rm", "-fv", host.name)
    fleet.hosts = Fleet(hosts.up(3, web_on="none")).hosts

    # restic alone, as the manual says. This host has containerd's image store.
    shop, bare = shops[0], fleet[2]
    (procedure,) = re.findall(r"```sh\n(export RESTIC_REPOSITORY.*?)```", (ROOT / "docs/recover.md").read_text(), re.DOTALL)
    values = {"RESTIC_REPOSITORY": offsite[0]["repository"], "RESTIC_PASSWORD": password, "FLEET": tag, **storage.KEYS}
    script = re.sub(r"\b([A-Z_]+)=\S+", lambda found: f"{found.group(1)}={values[found.group(1)]}", procedure).replace("shop", shop.name)
    run("docker", "cp", str(restic.program()), f"{bare.name}:/usr/local/bin/restic")
    bare.sh("sh", "-e", text=script)
    shop.assert_complete(bare)
    bare.sh("sh", "-c", f"docker compose -p {shop.name} down -v && rm -rf {shop.folder}")

    code, output = fleet.playbook("join", "-e", json.dumps({"ringfleet_offsite": offsite[0]}))
    assert code == 0, output
    code, output = fleet.playbook("recover")
    assert code == 0, output
    for each in shops:
        each.assert_complete()
    assert fleet[3].run_in("plain", "echo $GREETING") == "hello\n"
    code, output = fleet.playbook("recover")
    assert (code, set(fleet.changes(output).values())) == (0, {0}), output
    for each in shops:
        each.wait_for_copies()
