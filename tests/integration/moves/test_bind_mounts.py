# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Small folders and files of a host: text that people edit is configuration, and what containers
write is data. Only the kernel can tell who wrote a file.
"""

from __future__ import annotations

import pytest
from integration.deployments import Deployments

SLEEP = ("-c", "while sleep 0.2; do :; done")


def start(host, name, mount):
    """Run a container that has a folder or file of its host in /etc/site."""
    host.run(name, "-v", "%s:/etc/site" % mount, "--entrypoint", "/bin/sh", command=SLEEP)


def move(fleet, name, target=2):
    ident = fleet[3].call("move.ask", name=name, target=fleet[target].name)["id"]
    assert fleet.wait_for_move(ident)["outcome"] == "done"


def test_an_edited_file_is_configuration(fleet, name, volume):
    path = "/srv/%s/site.conf" % volume
    fleet[1].sh("sh", "-c", "mkdir /srv/%s && echo timeout 5 > %s" % (volume, path))
    start(fleet[1], name, path)
    fleet.wait_for_adoption(name)
    before = fleet.until(lambda: fleet.row(name)["spec_hash"], "its spec to be stored")
    fleet[1].sh("sh", "-c", "echo timeout 9 > %s" % path)
    fleet[1].docker("restart", "-t", "1", name)
    fleet.until(lambda: fleet.row(name)["spec_hash"] not in ("", before), "its new spec")
    move(fleet, name)
    assert fleet[2].docker("exec", name, "cat", "/etc/site") == "timeout 9"
    assert fleet[1].sh("cat", path) == "timeout 9\n"


def test_what_a_container_writes_is_data(fleet, name, volume):
    folder = "/srv/%s" % volume
    fleet[1].sh("sh", "-c", "mkdir %s && echo 1 > %s/rows" % (folder, folder))
    start(fleet[1], name, folder)
    fleet.wait_for_adoption(name)
    fleet.until(lambda: fleet.row(name)["spec_hash"], "its spec to be stored")
    fleet[1].docker("exec", name, "sh", "-c", "echo 2 >> /etc/site/rows")
    move(fleet, name)
    assert fleet[2].docker("exec", name, "cat", "/etc/site/rows") == "1\n2"
    # The data has left. What stands there now says where it is.
    fleet.until(lambda: fleet[2].name in fleet[1].sh("cat", folder), "the placeholder")


@pytest.mark.parametrize("backup_size", [1, 2 << 20])
def test_the_folder_around_data_moves_as_it_is(fleet, volume, backup_size, request):
    folder, projects = "/srv/%s" % volume, Deployments(fleet)
    request.addfinalizer(projects.remove)
    web = {"image": "rflab-web:1", "labels": ["ringfleet.managed=true"], "volumes": ["./data:/data"]}
    projects.up(fleet[1], volume, {"compose.yaml": {"services": {"web": web}}, "compose.override.yaml": {"services": {}}})
    fleet[1].sh("sh", "-c", f"cd {folder} && chown 1234:99 . && chmod 2750 . && head -c {backup_size} /dev/urandom > backup.gz")
    fleet.wait_for_adoption(volume)
    fleet[1].docker("exec", volume + "-web-1", "sh", "-c", "echo 1 > /data/rows")
    move(fleet, volume)
    assert fleet[2].sh("stat", "-c", "%u %g %a", folder).split() == ["1234", "99", "2750"]
    assert fleet[2].sh("sha256sum", folder + "/backup.gz") == fleet[1].sh("sha256sum", folder + "/backup.gz")
    fleet[2].sh("rm", folder + "/compose.override.yaml")
    move(fleet, volume, 1)
    assert fleet[1].sh("ls", folder).split() == ["backup.gz", "compose.yaml", "data"]
    assert fleet[1].sh("cat", folder + "/data/rows") == "1\n"
