# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A machine is a member once."""

from __future__ import annotations

from pathlib import Path

import jinja2
import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.host_state.identity import Machine, read_machine, refusal

from gates.part import ROOT

ONE, TWO, NEW = "10.0.0.1", "10.0.0.2", "10.0.0.9"
H2, ELSEWHERE = Machine([TWO], "h2", TWO), Machine([NEW], "h2", TWO)


# state: of h2 in the fleet, None if no member answers. guard: the name that answers at its address.
@pytest.mark.parametrize(("name", "machine", "state", "guard", "text"), [
    pytest.param("h2", H2, "normal", "h2", "", id="unchanged"),
    pytest.param("h2", H2, None, "h2", "", id="interrupted join"),
    pytest.param("h2", ELSEWHERE, "down", "", "", id="new address"),
    pytest.param("h2", ELSEWHERE, "down", "h3", "", id="another member has its former address"),
    pytest.param("h2", Machine([TWO]), "down", "", "", id="reinstalled"),
    pytest.param("h2", Machine([NEW]), "down", "", "", id="replaced"),
    pytest.param("h4", Machine([NEW]), "normal", "h2", "", id="new"),
    pytest.param("db2", Machine([TWO]), "left", "", "", id="renamed after exit"),
    pytest.param("db2", H2, "left", "h2", "", id="renamed after exit while it was down"),
    pytest.param("db2", H2, "normal", "h2", "db2 is already a member as h2", id="renamed"),
    pytest.param("db2", H2, None, "", "ringfleet_target=h2", id="renamed while the fleet is down"),
    pytest.param("h1", H2, "normal", "h2", "h1 is already a member as h2", id="swapped"),
    pytest.param("h4", ELSEWHERE, "normal", "h2", "h4 is a clone of the member h2", id="clone"),
    pytest.param("h2", ELSEWHERE, None, "h2", "h2 is a clone of the member h2", id="clone with the same name"),
    pytest.param("h4", ELSEWHERE, "down", "", "If it is a clone of h2", id="clone of a host that is off"),
    pytest.param("h2", Machine([NEW]), "normal", "h2", "name of another machine", id="name of a living member"),
    pytest.param("db2", Machine([TWO]), "down", "", "ringfleet_target=h2 -e ringfleet_dead=true", id="reinstalled and renamed"),
    pytest.param("h4", Machine([NEW, ONE]), None, "", "of h1, so both are one machine", id="two names"),
])
def test_who_may_be_a_member(name: str, machine: Machine, state: str | None, guard: str, text: str) -> None:
    hosts = [{"host": "h2", "state": state, "address": TWO}] if state else []
    found = refusal(name, machine, {"h1": ONE, name: next(iter(machine.addresses))}, hosts, {ONE: "h1", TWO: guard}.__getitem__)
    assert (text in found, bool(found)) == (True, bool(text)), found


@pytest.mark.parametrize(("parts", "is_member"), [
    pytest.param("", False, id="new"),
    pytest.param("guard", False, id="after exit"),
    pytest.param("node", False, id="after uninstall"),
    pytest.param("guard node", True, id="before its watcher starts"),
    pytest.param("guard watcher", True, id="without the data of its node"),
])
def test_the_membership_is_read_from_the_files_of_the_role(tmp_path: Path, parts: str, is_member: bool) -> None:
    wants, node = tmp_path / "etc/systemd/system/multi-user.target.wants", tmp_path / "var/lib/ringfleet/node"
    wants.mkdir(parents=True)
    node.mkdir(parents=True)
    if "guard" in parts:
        template = jinja2.Template((ROOT / "roles/member/templates/ringfleet-guard.service.j2").read_text(encoding="utf-8"))
        (wants.parent / "ringfleet-guard.service").write_text(template.render(member_address=TWO, inventory_hostname="h2"), encoding="utf-8")
    if "node" in parts:
        (node / "joined").touch()
    if "watcher" in parts:
        (wants / "ringfleet-watcher.service").symlink_to("../ringfleet-watcher.service")
    assert read_machine([TWO], tmp_path) == (H2 if is_member else Machine([TWO]))
