# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which services run twice, and whose connections wait."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.deploy.plan import Obstacle, Running, plan, targets
from ansible_collections.ringfleet.core.plugins.module_utils.rpc.deployment import COMPLETED, Service

SERVER, PUBLIC = Running(listens=True), Service(is_public=True)
WEB = Service(True, True, {"migrate": COMPLETED}, {"order": "start-first"}, True)
SHOP = {"db": Service(), "migrate": Service(True, True, {"db": ""}), "web": WEB}


def test_a_migration_runs_before_the_twin():
    found, refused = plan(SHOP, {"db": SERVER, "web": SERVER}, False)
    assert (found.twins, found.prerequisites, list(found.stopping), refused) == (["web"], ["migrate"], ["web"], {})


@pytest.mark.parametrize("services, web, why", [
    ({}, Running(writes_to="/uploads"), (Obstacle.WRITES, "/uploads")),
    ({"web": WEB._replace(obstacle="cause")}, SERVER, (Obstacle.NEW_VERSION, "cause")),
    ({"db": Service(changes=True)}, SERVER, (Obstacle.DEPENDENCY_STOPS, "db")),
    ({"last": Service(depends_on={"web": COMPLETED})}, SERVER, (Obstacle.IS_JOB, ""))])
def test_why_a_service_stops_first(services, web, why):
    found, refused = plan({**SHOP, **services}, {"db": SERVER, "web": web}, False)
    assert (found.twins, found.prerequisites, refused) == ([], [], {"web": why})


@pytest.mark.parametrize("services, absent, waiting", [
    ({"db": Service(), "web": PUBLIC._replace(depends_on={"db": ""}), "wiki": PUBLIC}, "db", ["db", "web"]),
    ({"db": PUBLIC, "web": PUBLIC._replace(depends_on={"db": ""})}, "web", ["web"]),
    ({"php": Service(), "nginx": PUBLIC}, "php", ["nginx", "php"]),
    ({"exporter": Service(depends_on={"web": ""}), "web": PUBLIC}, "exporter", ["exporter"]),
    ({"wiki": PUBLIC, "web": PUBLIC}, "wiki", ["wiki"])])
def test_the_clients_of_dependent_services_wait_too(services, absent, waiting):
    found, _refused = plan(services, dict.fromkeys(services, SERVER), False)
    assert targets(found.needs, [absent], {}) == dict.fromkeys(waiting, ())
