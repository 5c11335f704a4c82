# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The name of an image keeps its meaning on a host when another application arrives."""

from __future__ import annotations

import pytest
from simulator.fake_images import image_of
from simulator.fixtures.exclusive import power_off
from simulator.fixtures.surroundings import command
from simulator.fleet import Fleet

NAME = "notes:latest"
OLD, NEW = (dict(image_of(f"notes:{number}"), RepoTags=[NAME], Created=f"202{number}-01-01T00:00:00Z") for number in (1, 2))


def run(host, name, image):
    host.engine.add_image(image)
    host.engine.run(name, NAME, {"ringfleet.managed": "true", "com.docker.compose.image": image["Id"]})


def fleet_with(arriving, there, is_used=True):
    fleet = Fleet()
    for host in fleet.hosts.values():
        host.settings = {"prefetch_s": 60}
        host.boot()
    run(fleet["h1"], "app", arriving)
    for name in ("h2", "h3"):
        run(fleet[name], f"other-{name}", there) if is_used else fleet[name].engine.add_image(there)
    fleet.run(15)
    return fleet


def assert_unchanged(fleet, arriving, there):
    """Compose recreates a container if its label differs from the id that the name has."""
    engine = fleet[fleet.row("app").owner].engine
    made = engine.inspect("app")
    assert (engine.image(NAME)["Id"], made["Image"], made["Config"]["Labels"]["com.docker.compose.image"]) == (there["Id"], arriving["Id"], there["Id"])


@pytest.mark.parametrize(("arriving", "there", "is_used"), [(OLD, NEW, True), (NEW, OLD, True), (OLD, NEW, False)])
def test_a_move_changes_neither_application(arriving, there, is_used):
    fleet = fleet_with(arriving, there, is_used)
    for target in ("h2", "h3"):
        assert command(fleet["h1"], "move", "app", target)[0] == 0
        assert_unchanged(fleet, arriving, there)
        fleet.run(15)
    assert command(fleet["h1"], "status")[0] == 0
    assert not [name for name in fleet["h2"].engine.images if name.startswith("ringfleet-image")]
    command(fleet["h1"], "move", "app", "h1")
    assert (fleet["h1"].engine.inspect("app")["Config"]["Image"], fleet.row("app").image) == (NAME, NAME)


def test_a_failover_does_not_either():
    fleet = fleet_with(OLD, NEW)
    fleet.run(130)
    power_off(fleet["h1"])
    fleet.run_until(lambda: fleet.row("app").owner != "h1")
    assert_unchanged(fleet, OLD, NEW)


def test_an_older_image_that_nothing_uses_gives_up_its_name():
    """Otherwise the next edit of the project would downgrade it."""
    fleet = fleet_with(NEW, OLD, is_used=False)
    command(fleet["h1"], "move", "app", "h2")
    assert_unchanged(fleet, NEW, NEW)


def after_creating_parents(host, action):
    """Call an action once, after a move has chosen the name of its image and before it creates its container."""
    unpack, actions = host.watcher.workloads.files.unpack, [action]
    host.watcher.workloads.files.unpack = lambda *arguments: (actions and actions.pop()(), unpack(*arguments))


def test_two_applications_that_arrive_together_keep_their_images():
    fleet = fleet_with(OLD, OLD, is_used=False)
    run(fleet["h3"], "other", NEW)
    workloads, there = fleet["h3"].watcher.workloads, fleet["h2"]
    (other,) = workloads.list()
    containers = workloads.inspect(other.id)
    there.engine.add_image(dict(NEW, RepoTags=[]))
    after_creating_parents(there, lambda: there.watcher.workloads.create(workloads.request(other, containers), "m", workloads.images(containers)))
    command(fleet["h1"], "move", "app", "h2")
    assert [there.engine.inspect(name)["Image"] for name in ("app", "other")] == [OLD["Id"], NEW["Id"]]


def test_a_move_fails_if_a_person_pulls_another_image_just_before_the_creation():
    fleet = fleet_with(OLD, OLD, is_used=False)
    after_creating_parents(fleet["h2"], lambda: fleet["h2"].engine.add_image(NEW))
    assert "differs from the original in Image" in command(fleet["h1"], "move", "app", "h2")[1]


def test_a_name_that_was_taken_during_the_transfer_stays():
    fleet = fleet_with(OLD, NEW, is_used=False)
    there, send = fleet["h2"].engine, fleet["h1"].transfer.send
    there.images.clear()
    there.add_image(dict(NEW, RepoTags=[]))
    fleet["h1"].transfer.send = lambda *arguments: (there.add_image(NEW), send(*arguments))[1]
    command(fleet["h1"], "move", "app", "h2")
    assert_unchanged(fleet, OLD, NEW)


def fleet_with_database(name, is_used):
    """The newer image has the name on the other hosts."""
    fleet, labels = Fleet(), {"ringfleet.managed": "true"}
    for host in fleet.hosts.values():
        host.settings = {"prefetch_s": 60}
        host.boot()
        host.engine.add_image(dict(OLD if host is fleet["h1"] else NEW, RepoTags=[name]))
    fleet["h1"].host_files.write("/var/lib/docker/volumes/rows/_data/rows", "row 1")
    fleet["h1"].engine.run("app", name, labels, Binds=["rows:/data"])
    if is_used:
        fleet["h2"].engine.run("other", name, labels)
    fleet.run(15)
    return fleet


def test_data_does_not_move_to_a_host_where_its_tag_must_mean_another_version():
    fleet = fleet_with_database(NAME, is_used=True)
    assert f"{NAME} is another image on h2, where other uses it" in command(fleet["h1"], "move", "app", "h2")[1]
    assert (fleet.row("app").owner, fleet["h2"].engine.image(NAME)["Id"]) == ("h1", NEW["Id"])


def test_data_takes_its_tag_from_a_newer_image_that_nothing_uses():
    fleet = fleet_with_database(NAME, is_used=False)
    assert command(fleet["h1"], "move", "app", "h2")[0] == 0
    assert fleet["h2"].engine.image(NAME)["Id"] == OLD["Id"]


def test_data_moves_beside_another_build_of_its_version():
    fleet = fleet_with_database("notes:16-alpine", is_used=True)
    assert command(fleet["h1"], "move", "app", "h2")[0] == 0
