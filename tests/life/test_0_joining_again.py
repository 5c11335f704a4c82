# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""After an uninstall that keeps the data, all ring nodes are stopped. A login to one of them needs a quorum."""

from __future__ import annotations


def test_all_hosts_join_again_and_adopt_their_containers(fleet, name):
    ident = fleet[2].run(name)
    fleet.wait_for_adoption(name)
    for words in (("uninstall", "-e", "ringfleet_uninstall_confirm=ringfleet"), ("join",)):
        code, output = fleet.playbook(*words)
        assert code == 0, output
    fleet.wait_until_alive()
    fleet.wait_for_adoption(name)
    assert (fleet.row(name)["owner"], fleet.row(name)["instance"]) == (fleet[2].name, ident)
