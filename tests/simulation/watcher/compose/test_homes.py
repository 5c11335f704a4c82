# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a project from Git goes, and who has deployed it."""

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import StateRefused
from simulator.fixtures.command_line import ringfleet
from simulator.fixtures.deploying import Command
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.history import FOLDER, new_fleet, problems
from simulator.fixtures.supervision import ALLOWED, WEB, Shop

COMMIT = "3fa9c1d2e4f5"


def started():
    fleet = new_fleet()
    fleet.run(30)
    return fleet


def home(host, **search):
    return host.call("delivery.home", name="shop", folder=FOLDER, search={"places": True, **search})["host"]


def test_all_hosts_choose_the_same_one_until_the_labels_forbid_it():
    fleet = started()
    assert home(fleet["h1"], labels={"ringfleet.prefer": "host=h3"}, check=True) == "h3"
    assert home(fleet["h1"], labels={"ringfleet.prefer": "host=h2"}) == "h2"
    assert home(fleet["h3"], labels={"ringfleet.prefer": "host=h3"}) == "h2"
    assert home(fleet["h3"], labels={"ringfleet.require": "host=h3"}) == "h3"
    with pytest.raises(StateRefused, match="No host can take shop"):
        home(fleet["h1"], labels={"ringfleet.require": "host=h9"})


def test_a_project_goes_to_its_data_folder():
    fleet, search = started(), {"paths": ["/mnt/db"]}
    fleet["h3"].host_files.write("/mnt/db/rows", "orders")
    assert home(fleet["h1"], **search) == "h3"
    fleet["h2"].host_files.write("/mnt/db/rows", "other orders")
    with pytest.raises(StateRefused, match="h2 and h3 have data folders"):
        home(fleet["h1"], **search)
    assert home(fleet["h1"], labels={"ringfleet.require": "host=h2"}, **search) == "h2"


def test_a_host_that_is_down_may_have_the_data():
    fleet = started()
    power_off(fleet["h3"])
    fleet.run(30)
    with pytest.raises(StateRefused, match="unknown whether h3 has data"):
        home(fleet["h1"])
    assert home(fleet["h1"], force=True) in ("h1", "h2")


def deploy_signed(shop, image):
    def sign(for_s):
        shop.fleet["h2"].call("compose.sign", name="shop", command=image, author="ada from laptop", commit=COMMIT, for_s=for_s)

    sign(900)
    outcome = Command(shop, image).run()
    sign(0)
    return outcome


def test_a_version_names_its_author_and_is_found_by_its_commit():
    shop = Shop(labels=ALLOWED)
    assert deploy_signed(shop, "web:2") == "done"
    shop.fleet.run(90)
    shop.up("web:3")
    shop.fleet.run(120)
    history, events = (ringfleet(shop.fleet["h3"], *words) for words in (["history", "shop"], ["events"]))
    signed = f"by ada from laptop, commit {COMMIT}"
    assert (history.count(signed), events.count(f"{signed}: image web:2")) == (1, 1)
    ringfleet(shop.fleet["h3"], "rollback", "shop", "--to", COMMIT + "0" * 28, "--yes")
    assert shop.engine.inspect(WEB)["Config"]["Image"] == "web:2"


def test_the_problem_of_a_failed_deployment_names_its_author():
    shop = Shop(labels=ALLOWED)
    assert deploy_signed(shop, "crashing:2") == "failed"
    shop.fleet.run(10)
    assert f"deployed by ada from laptop, commit {COMMIT}" in str(problems(shop.fleet))
