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


UPLOADS = Running(writes_to="/uploads", mounts={"/srv/uploads": True})
SHARING, COLLECTING = WEB._replace(share_volumes="true"), SHOP["migrate"]._replace(mounts={"/srv/uploads/static": True})


@pytest.mark.parametrize("services, web, why, first", [
    ({}, UPLOADS, (Obstacle.WRITES, "/uploads"), ["migrate"]),
    ({"web": WEB._replace(mounts={"new": True})}, SERVER, (Obstacle.WRITES, "new"), ["migrate"]),
    ({"web": SHARING}, Running(writes_to="/data", database="/data"), (Obstacle.HAS_DATABASE, "/data"), ["migrate"]),
    ({"web": WEB._replace(obstacle="cause")}, SERVER, (Obstacle.NEW_VERSION, "cause"), ["migrate"]),
    ({"last": Service(depends_on={"web": COMPLETED})}, SERVER, (Obstacle.IS_JOB, ""), ["migrate"]),
    ({"db": Service(changes=True)}, SERVER, (Obstacle.DEPENDENCY_STOPS, "db"), []),
    ({"migrate": COLLECTING}, UPLOADS, (Obstacle.WRITES, "/uploads"), []),
    ({"migrate": COLLECTING}, Running(mounts={"/srv/uploads": False}), (Obstacle.JOB_WAITS, "migrate"), []),
    ({"migrate": COLLECTING, "web": SHARING}, Running(database="/data", mounts={"/srv": True}), (Obstacle.HAS_DATABASE, "/data"), []),
    ({"migrate": SHOP["migrate"]._replace(obstacle="cause")}, SERVER, (Obstacle.JOB_WAITS, "migrate"), [])])
def test_why_a_service_stops_first_and_whether_its_migration_runs_before(services, web, why, first):
    found, refused = plan({**SHOP, **services}, {"db": SERVER, "web": web}, False)
    assert (found.twins, found.prerequisites, found.migrated, refused) == ([], first, ["web"] * len(first), {"web": why})


def test_the_label_lets_a_twin_and_a_migration_share_the_volumes():
    found, refused = plan({**SHOP, "web": SHARING, "migrate": COLLECTING}, {"db": SERVER, "web": UPLOADS}, False)
    assert (found.twins, found.prerequisites, refused) == (["web"], ["migrate"], {})


@pytest.mark.parametrize("needs", ["migrate", "postgres"])
def test_a_renamed_database_does_not_start_beside_the_former_one(needs):
    services = {"postgres": Service(True, True, mounts={"shop_db": True}), "migrate": Service(True, True, {"postgres": ""}),
                "web": WEB._replace(depends_on={needs: COMPLETED if needs == "migrate" else ""})}
    found, _refused = plan(services, {"db": Running(mounts={"shop_db": True}), "web": SERVER}, False)
    assert (found.twins, found.prerequisites) == ([], [])


def test_nothing_of_an_exclusive_application_runs_first():
    assert plan(SHOP, {"db": SERVER, "web": SERVER}, True)[0].prerequisites == []


@pytest.mark.parametrize("services, absent, waiting", [
    ({"db": Service(), "web": PUBLIC._replace(depends_on={"db": ""}), "wiki": PUBLIC}, "db", ["db", "web"]),
    ({"db": PUBLIC, "web": PUBLIC._replace(depends_on={"db": ""})}, "web", ["web"]),
    ({"php": Service(), "nginx": PUBLIC}, "php", ["nginx", "php"]),
    ({"exporter": Service(depends_on={"web": ""}), "web": PUBLIC}, "exporter", ["exporter"]),
    ({"wiki": PUBLIC, "web": PUBLIC}, "wiki", ["wiki"])])
def test_the_clients_of_dependent_services_wait_too(services, absent, waiting):
    found, _refused = plan(services, dict.fromkeys(services, SERVER), False)
    assert targets(found.needs, [absent], {}) == dict.fromkeys(waiting, ())
