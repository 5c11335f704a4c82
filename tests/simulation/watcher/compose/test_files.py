# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files of a project follow a deployment from another host, and which never do."""

from __future__ import annotations

from typing import Any

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.errors import EngineError, FilesError
from simulator.fixtures.project import FOLDER, up
from simulator.fixtures.project_data import UPLOADS, fleet_with_data, read, write
from simulator.fleet import Fleet

COMPOSE, NGINX, README = f"{FOLDER}/compose.yaml", f"{FOLDER}/nginx.conf", f"{FOLDER}/README"


def move(fleet: Any, target: str) -> None:
    fleet["h3"].call("move.ask", name="shop", target=target)
    fleet.run_until(lambda: fleet.row("shop").owner == target and not fleet.open_moves())
    fleet.run(70)


@pytest.fixture
def fleet() -> Any:
    """The project was deployed on h1 and has moved to h2, with its data. People go on to deploy on h1."""
    made = fleet_with_data()
    for path in (NGINX, README, f"{FOLDER}/conf/old.conf", f"{FOLDER}/conf/new.conf"):
        made["h1"].host_files.edit(path, "1")
    made.run(70)
    move(made, "h2")
    assert files(made, "h2")[NGINX] == "1"
    return made


def files(fleet: Any, host: str) -> dict[str, str]:
    return dict(fleet[host].host_files.content)


def send(fleet: Any, source: str = "h1", **more: Any) -> dict[str, Any]:
    owner = fleet.row("shop").owner
    answer = fleet[source].call("compose.send", name="shop", host=owner, folder=FOLDER, named=[COMPOSE], used=[NGINX, UPLOADS], **more)
    return {name: paths for name, paths in answer.items() if paths}


def test_new_versions_replace_the_old_ones(fleet: Any) -> None:
    assert send(fleet) == {}
    for path in (NGINX, README, f"{FOLDER}/conf/more.conf"):
        fleet["h1"].host_files.edit(path, "2")
    sent = (README, f"{FOLDER}/conf/more.conf", NGINX)
    before = files(fleet, "h2")
    assert send(fleet, check=True) == {"write": sent}
    assert files(fleet, "h2") == before
    assert send(fleet) == {"write": sent}
    assert files(fleet, "h2") == {**before, **dict.fromkeys(sent, "2")}
    assert send(fleet) == {}


def test_data_and_placeholders_stay_where_they_are(fleet: Any) -> None:
    fleet.run(120)
    assert "has moved to h2 with its data" in files(fleet, "h1")[UPLOADS]
    write(fleet["h2"], "row 2")
    fleet["h1"].host_files.edit(NGINX, "2")
    assert send(fleet) == {"write": (NGINX,)}
    assert read(fleet["h2"]) == ["row 2", "row 2"]


@pytest.mark.parametrize("host, said", [("h1", {}), ("h3", {"data": [UPLOADS]})])
def test_data_is_never_overwritten_by_an_older_copy(fleet: Any, host: str, said: dict[str, Any]) -> None:
    """A person has removed the placeholder, and unpacked a backup or an old checkout. h3 never had the data."""
    fleet[host].host_files.delete(UPLOADS)
    for path in (UPLOADS + "/a.png", UPLOADS + "/b.png"):
        fleet[host].host_files.edit(path, "old")
    assert send(fleet, host) == said
    assert send(fleet, host) == {}
    assert read(fleet["h2"]) == ["row 1", "row 1"]
    assert UPLOADS + "/b.png" not in files(fleet, "h2")


def test_what_a_person_has_changed_on_the_other_host_stays(fleet: Any) -> None:
    fleet["h2"].host_files.edit(NGINX, "hot fix")
    fleet.run(70)
    assert send(fleet) == {"keep": (NGINX,)}
    fleet["h1"].host_files.edit(NGINX, "2")
    fleet["h1"].host_files.edit(COMPOSE, "2")
    with pytest.raises(FilesError, match=f"Files of shop have been changed on h2, and differently here: {NGINX}. .*rename the file on h2"):
        send(fleet)
    assert files(fleet, "h2")[NGINX] == "hot fix"
    assert files(fleet, "h2")[COMPOSE] != "2"
    fleet["h2"].host_files.rename(NGINX, NGINX + ".old")
    assert send(fleet) == {"write": (COMPOSE, NGINX)}


def test_a_file_that_the_project_does_not_need_never_stops_a_deployment(fleet: Any) -> None:
    fleet["h2"].host_files.edit(README, "of h2")
    fleet["h1"].host_files.edit(README, "of h1")
    assert send(fleet) == {"keep": (README,)}
    assert send(fleet) == {"keep": (README,)}
    assert files(fleet, "h2")[README] == "of h2"


@pytest.mark.parametrize("name", [".env", "secrets/app"])
def test_older_variables_are_refused(fleet: Any, name: str) -> None:
    fleet["h1"].host_files.edit(COMPOSE, "services: {web: {env_file: [secrets/app]}}")
    fleet["h1"].host_files.edit(f"{FOLDER}/{name}", "KEY=revoked")
    send(fleet)
    fleet["h2"].host_files.edit(f"{FOLDER}/{name}", "KEY=fresh")
    with pytest.raises(FilesError, match=f"{name} has been changed on h2, and this host has an older version"):
        send(fleet)
    fleet["h1"].call("compose.send", name="shop", host="h2", folder=FOLDER, named=[COMPOSE], used=[], overwrites=True)
    there = files(fleet, "h2")
    assert (there[f"{FOLDER}/{name}"], "KEY=fresh" in there.values(), send(fleet)) == ("KEY=revoked", True, {})


def test_variables_that_have_changed_on_both_hosts_follow_the_deployment(fleet: Any) -> None:
    fleet["h2"].host_files.edit(f"{FOLDER}/.env", "TAG=1")
    fleet["h1"].host_files.edit(f"{FOLDER}/.env", "TAG=0")
    with pytest.raises(FilesError, match="RINGFLEET_OVERWRITE=1"):
        send(fleet)
    fleet["h1"].host_files.edit(f"{FOLDER}/.env", "TAG=1")
    send(fleet)
    fleet["h2"].host_files.edit(f"{FOLDER}/.env", "TAG=2")
    fleet["h1"].host_files.edit(f"{FOLDER}/.env", "TAG=3")
    assert send(fleet) == {"write": (f"{FOLDER}/.env",)}
    assert (files(fleet, "h2")[f"{FOLDER}/.env"], "TAG=2" in files(fleet, "h2").values()) == ("TAG=3", True)


def test_a_deleted_file_is_put_aside(fleet: Any) -> None:
    fleet["h1"].host_files.delete(f"{FOLDER}/conf/old.conf")
    assert send(fleet) == {"remove": (f"{FOLDER}/conf/old.conf",)}
    there = files(fleet, "h2")
    assert f"{FOLDER}/conf/old.conf" not in there
    assert [text for path, text in there.items() if path.startswith(f"{FOLDER}/conf/.old.conf.ringfleet-")] == ["1"]


def test_files_stay_if_their_whole_folder_is_missing(fleet: Any) -> None:
    fleet["h1"].host_files.delete(f"{FOLDER}/conf")
    assert send(fleet) == {}
    assert f"{FOLDER}/conf/old.conf" in files(fleet, "h2")


def test_large_files_and_folders_are_named(fleet: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    fleet["h1"].host_files.edit(NGINX, "x" * (5 << 20))
    assert send(fleet) == {"large": [NGINX]}
    monkeypatch.setattr("ansible_collections.ringfleet.core.plugins.module_utils.watcher.compose.files._LARGEST", 4 << 20)
    assert send(fleet) == {"large": [NGINX]}


def test_many_files_are_sent_one_after_the_other(fleet: Any) -> None:
    pictures = [f"{FOLDER}/pictures/{number}" for number in range(3)]
    for path in pictures:
        fleet["h1"].host_files.edit(path, "x" * (2 << 20))
    answer = fleet["h1"].call("compose.send", name="shop", host="h2", folder=FOLDER, named=[], used=pictures)
    assert set(answer["write"]) == set(pictures)
    assert set(pictures) <= set(files(fleet, "h2"))


def test_the_project_moves_back_after_a_deployment(fleet: Any) -> None:
    for path in (NGINX, COMPOSE, f"{FOLDER}/.git/index"):
        fleet["h1"].host_files.edit(path, "2")
    send(fleet)
    fleet.run(70)
    move(fleet, "h1")
    assert {files(fleet, "h1")[path] for path in (NGINX, COMPOSE, f"{FOLDER}/.git/index")} == {"2"}


def test_deployments_from_several_hosts_take_turns(fleet: Any) -> None:
    """The second host has a checkout of its own."""
    for path in (NGINX, COMPOSE, README):
        fleet["h3"].host_files.edit(path, files(fleet, "h2")[path])
    assert send(fleet, "h3") == {}
    fleet["h3"].host_files.edit(NGINX, "2")
    assert send(fleet, "h3") == {"write": (NGINX,)}
    assert send(fleet) == {"keep": (NGINX,)}
    fleet["h1"].host_files.edit(NGINX, "2")
    assert send(fleet) == {}
    fleet["h1"].host_files.edit(NGINX, "3")
    assert send(fleet) == {"write": (NGINX,)}


def test_a_host_that_does_not_answer_gets_nothing(fleet: Any) -> None:
    fleet["h2"].alive = False
    with pytest.raises(EngineError, match="h2 cannot be reached"):
        send(fleet)


def test_a_file_that_changes_in_the_last_moment_stays(fleet: Any) -> None:
    write_ = {"name": "shop", "folder": FOLDER, "archive": "", "remove": []}
    peer = fleet["h2"].watcher.peer_api
    with pytest.raises(FilesError, match="has just been changed"):
        peer.call("compose.write", before={NGINX: "0"}, **write_)
    for path in ("/etc/passwd", UPLOADS + "/a.png"):
        with pytest.raises(FilesError, match=f"{path} is no configuration file of shop"):
            peer.call("compose.write", before={path: ""}, **write_)


def test_a_replaced_file_is_not_kept_in_a_mounted_folder() -> None:
    fleet, root = Fleet(), f"{FOLDER}/html"
    fleet["h1"].host_files.write(f"{root}/config.php", "first")
    up(fleet["h1"], {"web": ("web:1", "", {"Binds": [f"{root}:/var/www/html:ro"]})})
    fleet.run(30)
    for name in ("h1", "h2"):
        fleet[name].host_files.edit(f"{root}/config.php", f"password of {name}")
    fleet["h2"].call("compose.send", name="shop", host="h1", folder=FOLDER, named=[], used=[root], overwrites=True)
    there = fleet["h1"].host_files.content
    assert {path: text for path, text in there.items() if path.startswith(f"{root}/")} == {f"{root}/config.php": "password of h2"}
    assert "password of h1" in there.values()
