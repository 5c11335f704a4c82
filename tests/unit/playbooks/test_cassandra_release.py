# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The archive of Cassandra and its checksum fit, whichever of them the inventory sets."""

from __future__ import annotations

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from gates.part import ROOT

APACHE = "https://archive.apache.org/dist/cassandra/{0}/apache-cassandra-{0}-bin.tar.gz"
NEW = "sha256:eee1460b47ebe188a29521207230617f22aad7f9e1674f5ea454f10c8f344d61"
OLD = "sha512:06b7af18c8f41dc13dbfdae186d565a5f91e71ea413c3c5373aec8a4e5074c6dee5632a0e5e98c21665f08f7291d7ca384f61a323c02610c6bca51e074b5a0c4"


@pytest.mark.parametrize(("given", "defaults"), [
    ({}, {"archive": APACHE.format("5.0.9"), "checksum": NEW}),
    ({"archive": "", "checksum": None}, {"archive": APACHE.format("5.0.9"), "checksum": NEW}),
    ({"archive": "/srv/apache-cassandra-5.0.8-bin.tar.gz"}, {"checksum": OLD}),
    ({"archive": "http://10.5.0.9/cassandra.tgz"}, {"checksum": OLD}),
    ({"archive": "/srv/apache-cassandra-5.0.9-bin.tar.gz"}, {"checksum": NEW}),
    ({"checksum": OLD}, {"archive": APACHE.format("5.0.8")}),
    ({"checksum": NEW}, {"archive": APACHE.format("5.0.9")}),
    ({"archive": "/srv/own.tgz", "checksum": "sha256:0"}, {}),
])
def test_the_defaults_fit_what_is_set(given: dict, defaults: dict) -> None:
    variables = DataLoader().load_from_file(str(ROOT / "playbooks/fleet/roles.yml"), trusted_as_template=True)
    templar = Templar(variables={**variables, **{f"ringfleet_cassandra_{name}": value for name, value in given.items()}})
    assert {name: templar.template(variables[f"member_cassandra_{name}"]) for name in ("archive", "checksum")} == {**given, **defaults}
