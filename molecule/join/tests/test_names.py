# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A member cannot get a second name."""

from __future__ import annotations

import json
import re
import subprocess
from pathlib import Path

import pytest
from testinfra.host import Host


@pytest.mark.parametrize("playbook", ["join", "upgrade"])
def test_a_renamed_host_is_refused_before_any_host_changes(
        first: Host, target: str, tmp_path: Path, playbook: str) -> None:
    path = Path(first.backend.ansible_inventory, "hosts.yml")
    inventory = json.loads(path.read_text(encoding="utf-8"))
    hosts = inventory["ringfleet"]["hosts"]
    hosts["db2"] = {**hosts.pop(target), "ansible_host": target}
    (tmp_path / "hosts.yml").write_text(json.dumps(inventory), encoding="utf-8")
    # In check mode, so that a fault does not ruin the lab for the other tests.
    done = subprocess.run(["ansible-playbook", "--check", "-i", str(tmp_path / "hosts.yml"),
                           f"ringfleet.core.{playbook}"],
                          stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
    # Molecule makes Ansible print failures to standard error.
    assert f"db2 is already a member as {target}" in done.stdout + done.stderr
    assert re.findall(r"changed=(\d+).*failed=(\d+)", done.stdout) == [("0", "1")] * len(hosts)
