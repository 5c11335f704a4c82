# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The playbook uninstall asks for confirmation before it changes anything. The removal itself is tested on the lab.

All runs here end at the confirmation or right after it, because the hosts are unreachable.
"""

from __future__ import annotations

import json
import os
import pathlib
import subprocess

import pytest

HOST = {"ansible_connection": "ansible.builtin.ssh", "ansible_host": "nowhere.invalid", "ansible_ssh_executable": "/bin/false"}
VARS = {"ringfleet_secret": "unit-test-secret-0123456789-abcdefghij", "ringfleet_cassandra_archive": "/none", "ringfleet_cassandra_checksum": "sha256:0"}
TOUCHED = "Gather the addresses of hosts"


def uninstall(tmp_path: pathlib.Path, *more: str) -> str:
    """Run the playbook, which must fail, and return its output."""
    inventory = tmp_path / "hosts.yml"
    inventory.write_text(json.dumps({"ringfleet": {"hosts": {"h1": HOST, "h2": HOST}, "vars": VARS}}), encoding="utf-8")
    done = subprocess.run(["ansible-playbook", "-i", str(inventory), "ringfleet.core.uninstall", *more], capture_output=True, text=True, check=False,
                          env={**os.environ, "ANSIBLE_NOCOLOR": "1", "ANSIBLE_CALLBACK_RESULT_FORMAT": "yaml"})
    assert done.returncode != 0
    return " ".join((done.stdout + done.stderr).split())


@pytest.mark.parametrize("confirm", [(), pytest.param(("-e", "ringfleet_uninstall_confirm=another"), marks=pytest.mark.extended)])
def test_the_name_of_the_ring_must_be_confirmed(tmp_path: pathlib.Path, confirm: tuple) -> None:
    output = uninstall(tmp_path, *confirm)
    assert "Nothing was changed. This removes ringfleet from every host of the group ringfleet: h1, h2." in output
    assert "-e ringfleet_uninstall_confirm=ringfleet" in output
    assert TOUCHED not in output


def test_the_question_warns_that_data_will_be_deleted(tmp_path: pathlib.Path) -> None:
    assert "and all data of the fleet are deleted" in uninstall(tmp_path, "-e", "ringfleet_purge=true")


@pytest.mark.extended
def test_the_name_of_another_ring_is_no_confirmation(tmp_path: pathlib.Path) -> None:
    output = uninstall(tmp_path, "-e", "ringfleet_ring=north ringfleet_uninstall_confirm=ringfleet")
    assert "-e ringfleet_uninstall_confirm=north" in output
    assert TOUCHED not in output


def test_a_run_with_a_limit_is_refused(tmp_path: pathlib.Path) -> None:
    output = uninstall(tmp_path, "-e", "ringfleet_uninstall_confirm=ringfleet", "--limit", "h1")
    assert "but h2 is not part of it. Run this without --limit" in output
    assert TOUCHED not in output


def test_nothing_changes_if_a_host_is_unreachable(tmp_path: pathlib.Path) -> None:
    output = uninstall(tmp_path, "-e", "ringfleet_uninstall_confirm=ringfleet")
    assert TOUCHED in output
    assert "Release all containers" not in output
