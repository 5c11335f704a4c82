# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What keeps an upgrade from starting, because it would cut clients off."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.filter.cut_clients import cut_clients
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems import kinds
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems.heartbeat import encoded
from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems.problem import Problem

WELL = {"tunnel_key": "key", "problems": []}
TEXTS, FIELDS = encoded([Problem(kinds.TUNNEL_BLOCKED, "the tunnel to h2 does not let packets of 1390 bytes pass")])
BLOCKED = {**WELL, "problems": TEXTS, "problem_fields": FIELDS}
REFUSAL = "shop: h2 will not take it or pass its port on: it lacks the firewall rules that protect port 80/tcp for IPv6"


def reasons(load: dict[str, Any] | None = None, kind: str = "", **more: Any) -> list[str]:
    load = WELL if load is None else load
    hosts = [{"host": "h1", "state": "normal", "load": load}, {"host": "h2", "state": "normal", "load": WELL}, {"host": "h3", "state": "left", "load": {}}]
    workloads = [{"name": "shop@h1", "owner": "h1", "ports": ["80/tcp"]}, {"name": "crm", "owner": "h2", "ports": ["5432/tcp"]},
                 {"name": "worker", "owner": "h2", "ports": []}]
    checked = [{"name": "crm", "dependencies": [{"kind": kind, "subject": "port 5432/tcp"}]}]
    return cut_clients(hosts, **{"workloads": workloads, "checked": checked, "refusals": [], "settings": {}, "accept": "", **more})


@pytest.mark.parametrize(("case", "words", "choices"), [
    ({"kind": "database"}, ("crm: ", "port 5432/tcp", "ringfleet.mesh.clients=all"),
     [{"kind": "limited"}, {"accept": "shop, c*"}, {"settings": {"mesh_sources": ["10.1.0.0/16", "fd00::/8"]}}]),
    ({"checked": [{"name": "crm", "dependencies": [{"kind": "firewall", "subject": "port 5432/tcp", "closes_tunnel": True}]}]},
     ("crm: ", "port 5432/tcp", "interface ringfleet"), [{"accept": "crm"}, {"settings": {"tunnel_port": 0}}]),
    ({"refusals": [REFUSAL]}, ("shop: h2", "ringfleet.ignore=firewall"), [{"accept": "shop"}]),
    ({"load": BLOCKED}, ("crm, shop: ", "ringfleet_tunnel_port"), [{"settings": {"tunnel_port": 0}}, {"accept": "*"}]),
    ({"load": {**WELL, "problems": TEXTS}}, ("crm, shop: ", "ringfleet_tunnel_port"), [{"accept": "crm,shop"}]),
    ({"load": {"problems": []}}, ("crm, shop: ", "ringfleet_tunnel_port"), [{"settings": {"tunnel_port": 0}}]),
    ({"load": {**WELL, "tunnel_key": ""}}, ("h1 does not", "crm, shop", "ringfleet_tunnel_encryption_port"), [{"settings": {"tunnel_encryption_port": 0}}]),
])
def test_each_reason_names_its_applications_and_ends_with_a_choice(case: dict[str, Any], words: tuple[str, ...], choices: list[dict[str, Any]]) -> None:
    assert reasons() == []
    (text,) = reasons(**case)
    assert [each for each in words if each not in text] == []
    assert [reasons(**{**case, **each}) for each in choices] == [[]] * len(choices)
