# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Small folders and files of a host: text that people edit is configuration, and what containers
write is data. Only the kernel can tell who wrote a file.
"""

from __future__ import annotations

import pytest

SLEEP = ("-c", "while sleep 0.2; do :; done")


def start(host, name, mount):
    """Run a container that has a folder or file of its host in /etc/site."""
    host.run(name, "-v", "%s:/etc/site" % mount, "--entrypoint", "/bin/sh", command=SLEEP)


def move(fleet, name):
    ident = fleet[3].call("move.ask", name=name, target=fleet[2].name)["id"]
    assert fleet.wait_for_move(ident)["outcome"] == "done"


@pytest.mark.extended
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
