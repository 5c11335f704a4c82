# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a new user has: servers with SSH and sudo, and a machine with Ansible."""

from __future__ import annotations

import json
import os
import re
from contextlib import contextmanager

from integration.fleet import Fleet, sh
from lab import hosts, image, inventory, jars, restic


@contextmanager
def servers(home, suite=image.SUITE):
    """Three new hosts without ringfleet. Their user admin has sudo, and accepts a new key in the folder ``home``."""
    hosts.down()
    made = Fleet(hosts.up(3, mixed=False, suite=suite))
    sh("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-f", str(home / "key"))
    for host in made.hosts:
        host.sh("sh", "-c", 'useradd -m -p "*" admin && echo "admin ALL=NOPASSWD: ALL" > /etc/sudoers.d/admin')
        host.sh("runuser", "-u", "admin", "--", "sh", "-c", "mkdir -m 700 ~admin/.ssh && cat > ~admin/.ssh/authorized_keys",
                text=(home / "key.pub").read_text(encoding="utf-8"))
    try:
        yield made
    finally:
        # No other test can use this fleet, because it knows its hosts by other names than the lab.
        if not os.environ.get("KEEP"):
            hosts.down()


def environment(home):
    """The variables of a user who has the key of the servers, and no collections."""
    return dict(os.environ, ANSIBLE_COLLECTIONS_PATH=str(home / "collections"), ANSIBLE_PRIVATE_KEY_FILE=str(home / "key"),
                ANSIBLE_HOST_KEY_CHECKING="False", ANSIBLE_NOCOLOR="1")


def write_inventory(path, text):
    """Write an inventory of the manual with the addresses of the lab, and with local files in place of downloads."""
    archive = jars.archive()
    path.write_text(re.sub(r"10\.0\.0\.1(\d)", lambda found: hosts.address(int(found.group(1))), text), encoding="utf-8")
    (path.parent / "group_vars").mkdir()
    (path.parent / "group_vars" / "ringfleet.yml").write_text(json.dumps({
        "ringfleet_cassandra_archive": str(archive), "ringfleet_cassandra_checksum": f"sha256:{jars.sha256(archive)}",
        "ringfleet_restic_archive": str(restic.archive()), "ringfleet_cache": str(inventory.LAB_CACHE / "controller")}), encoding="utf-8")
