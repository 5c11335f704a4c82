# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How "up" is split into runs of Compose, and what a twin keeps of its service."""

from __future__ import annotations

import json
import time
from subprocess import CompletedProcess

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.cli.deploy import changes, images, twins
from ansible_collections.ringfleet.core.plugins.module_utils.cli.deploy.arguments import parse
from ansible_collections.ringfleet.core.plugins.module_utils.cli.deploy.command import is_deployment


class Docker:
    """Has the images ``present``, and those that it pulls or builds."""

    def __init__(self, present=(), dry_run=(0, "")):
        self.present, self.dry_run, self.ran = set(present), dry_run, []

    def compose(self, *words):
        self.ran.append(" ".join(words))
        self.present |= {"web:1", "shop-web"}

    def ask(self, *words):
        if words[0] == "ps":
            return CompletedProcess(words, 0, "shop-db-1\tdb\nfront\tweb\n")
        if words[0] == "compose":
            return CompletedProcess(words, 0, "2.26.1")
        # Each image is two days old.
        return CompletedProcess(words, not self.present.issuperset(words[words.index("--") + 1:]), str(int(time.time()) - 2 * 86400))

    def ask_compose(self, *words):
        if words[0] == "config":
            return CompletedProcess(words, 0, "shop_web" if "--images" in words else json.dumps(shop(web={"build": {}})))
        return CompletedProcess(words, self.dry_run[0], "", self.dry_run[1])


def shop(**services):
    return {"name": "shop", "services": services, "networks": {"default": {"name": "shop_default"}}, "volumes": {"static": {"name": "shop_static"}}}


@pytest.mark.parametrize("typed, options, services", [
    ("-dV -t5 web", "--detach --renew-anon-volumes --timeout=5", ("web",)),
    ("web -dt 5 --pull always db", "--detach --timeout=5 --pull=always", ("web", "db")),
    ("--scale web=2 --scale=db=1 --no-copy -- web", "--scale=web=2 --scale=db=1", ("web",)),
    ("--biuld -x", "--biuld -x", ())])
def test_arguments_keep_their_meaning(typed, options, services):
    found = parse(typed.split())
    assert (" ".join(found.without()), found.services) == (options, services)


@pytest.mark.parametrize("typed, expected", [("up -d", True), ("up --wait", True), ("restart web", True), ("up", False), ("up -d=false", False),
                                             ("up -d --no-start", False), ("restart -h", False)])
def test_only_commands_that_end_are_deployments(typed, expected):
    assert is_deployment(typed.split()[0], parse(typed.split()[1:])) == expected


@pytest.mark.parametrize("service, present, typed, ran", [
    ({"image": "web:latest"}, ["web:latest"], "", []),
    ({"image": "web:1"}, [], "", ["pull web"]),
    ({"image": "web:1", "pull_policy": "never"}, [], "", []),
    ({"image": "web:1", "pull_policy": "always"}, ["web:1"], "", ["pull web"]),
    ({"image": "web:1", "pull_policy": "always"}, ["web:1"], "--pull never", []),
    ({"image": "web:1"}, ["web:1"], "--pull always", ["pull --policy=always web"]),
    ({"image": "web:1", "pull_policy": "weekly"}, ["web:1"], "", []),
    ({"image": "web:1", "pull_policy": "every_1d12h"}, ["web:1"], "", ["pull web"]),
    ({"build": {}}, [], "", ["build web"]),
    ({"build": {}}, ["shop-web"], "", []),
    ({"build": {}, "image": "web:1"}, [], "--build", ["build web"]),
    ({"build": {}, "image": "web:1"}, [], "", ["pull --ignore-pull-failures web"])])
def test_images_come_first_and_only_once(service, present, typed, ran):
    docker = Docker(present)
    options = images.provide(docker, shop(web=service), parse(typed.split()))
    assert (docker.ran, options == ["--no-build", "--pull=missing"]) == (ran, bool(ran))


@pytest.mark.parametrize("status, output, expected", [
    (0, " DRY-RUN MODE -  Container shop-db-1  Running\n DRY-RUN MODE -  Container front  Recreate\n", {"web"}),
    (0, " Container shop-db-1 Running \n Container front Running \n", set()),
    (0, " Container shop-db-1 Recreate \n Container front Running \n", {"db", "web"}),
    (1, " Container shop-db-1 Running \nCould not find the file /", {"web"})])
def test_the_dry_run_says_what_stops(status, output, expected):
    config = shop(db={}, web={"depends_on": {"db": {"restart": True}}})
    assert changes.changing(Docker(dry_run=(status, output)), config, parse([])) == expected


@pytest.mark.parametrize("service, declared, obstacle", [
    ({"volumes": [{"type": "volume", "target": "/uploads"}]}, [], "it can write to /uploads, a volume without a name"),
    ({}, ["/var/www/"], "it can write to /var/www, a volume without a name"),
    ({"volumes": [{"type": "volume", "target": "/var/www", "read_only": True}], "tmpfs": ["/tmp:size=1m"]}, ["/var/www/", "/tmp"], ""),
    ({"volumes_from": ["db"]}, [], "it has the key volumes_from"),
    ({"network_mode": "host"}, [], "it has the key network_mode"),
    ({"labels": {"ringfleet.exclusive": "Yes"}}, [], "the application has the label ringfleet.exclusive"),
    ({"labels": {"ringfleet.standby": "1m"}}, [], "")])
def test_what_must_not_run_twice(service, declared, obstacle):
    assert twins.obstacle(shop(web=service), "web", declared) == obstacle


def test_the_watcher_learns_what_a_service_mounts():
    volumes = [{"type": "bind", "source": "/srv/a$$b"}, {"type": "volume", "source": "static", "read_only": True}, {"type": "volume"}, {"type": "tmpfs"}]
    assert twins.mounts_of(shop(web={"volumes": volumes}), "web") == {"/srv/a$b": True, "shop_static": False}


def test_nothing_leads_a_client_to_a_twin():
    web = {"build": {}, "container_name": "front", "hostname": "front", "ports": [{"published": "8080"}], "restart": "always",
           "labels": {"caddy": "front"}, "environment": {"VIRTUAL_HOST": "front", "KEY": "a$$b"}, "networks": {"default": {"aliases": ["front"]}},
           "volumes": [{"type": "volume", "source": "static", "target": "/static", "read_only": True}]}
    found = twins.project(shop(web=web, db={}), ["web"], "0123456789", {})
    (name, twin), = found["services"].items()
    assert [word for word in ("front", "8080", "always") if word in str(found)] == []
    assert (name, twin["image"], twin["environment"]) == ("shop-web-twin", "shop-web", {"KEY": "a$$b"})
    assert (found["networks"]["default"], found["volumes"]["static"]) == ({"name": "shop_default", "external": True}, {"name": "shop_static", "external": True})


@pytest.mark.parametrize("typed", ["-d --dryrun", "-d --pull alwys", "-d --scale wbe=2", "-d --scale web"])
def test_a_typing_error_is_left_to_plain_compose(typed):
    docker = Docker(dry_run=(1, "unknown flag" if "dryrun" in typed else "no such service: ringfleet:no-service"))
    assert changes.selected(docker, "up", parse(typed.split()), {}) is None


def test_compose_says_how_it_names_images():
    assert images.image_of(changes.selected(Docker(), "up", parse(["-d"]), {}), "web") == "shop_web"
