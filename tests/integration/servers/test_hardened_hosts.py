# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What real servers have: other settings of sshd, other languages, and a new rsync."""

from __future__ import annotations

import pytest
from lab import hosts

CONFIG = "/etc/ssh/sshd_config"
PYTHON = "/opt/ringfleet/venv/bin/python"
COPY_BACK = """
from types import SimpleNamespace
from ringfleet.data.transfer.ssh import SshTransfer
SshTransfer(SimpleNamespace(state_dir='/srv')).copy_back('/srv/links/copy', '/srv/links/link/data')
"""


def test_join_names_the_settings_of_sshd_that_keep_the_other_hosts_out(fleet):
    edits = {1: "1i Port 2222", 2: "/^Include/d", 3: f"$a Match Address {hosts.address(2)}\\nAllowUsers ada"}
    try:
        for number, edit in edits.items():
            fleet[number].sh("sh", "-c", f"sed -i.before '{edit}' {CONFIG} && systemctl restart ssh")
        code, output = fleet.playbook("join")
    finally:
        fleet.each(lambda host: host.sh("sh", "-c", f"mv {CONFIG}.before {CONFIG} && systemctl restart ssh"))
    assert code and set(fleet.changes(output).values()) == {0}, output
    assert [each for each in ("Set ringfleet_ssh_port to 2222", "sshd does not read", "Add it to AllowUsers") if each not in output] == [], output


@pytest.mark.parametrize("number", [1, 2], ids=["rsync 3.2", "rsync 3.5"])
def test_data_is_copied_back_through_the_link_of_a_user(fleet, number):
    host = fleet[number]
    try:
        host.sh("sh", "-c", """set -e; mkdir -p /srv/links/copy /srv/links/disk/data; cd /srv/links; echo rows > copy/file
                               ln -s disk link; chown -h nobody link""")
        host.sh(PYTHON, "-c", COPY_BACK)
        assert host.sh("cat", "/srv/links/disk/data/file") == "rows\n"
    finally:
        host.sh("rm", "-rf", "/srv/links")
