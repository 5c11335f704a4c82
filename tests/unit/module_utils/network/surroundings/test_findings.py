# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Addresses, starters and files as people write them."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings import addresses, starters
from ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.dependencies import HOST_ADDRESS, LOCAL_ADDRESS
from ansible_collections.ringfleet.core.plugins.module_utils.network.surroundings.starters import Starter

GATEWAY = ["host.docker.internal:host-gateway"]


def named(*variables, hosts=(), text="", **host_config):
    container = {"Config": {"Env": list(variables)}, "HostConfig": {"ExtraHosts": list(hosts), **host_config}}
    texts = [*addresses.settings_of(container), addresses.without_comments(text)]
    return sorted({(each.kind, each.port) for each in addresses.named_in(container, texts, ["172.17.0.1"], ["10.0.0.1", "h1"])})


@pytest.mark.parametrize(("found", "expected"), [
    (named("DB=postgres://shop:secret@host.docker.internal/shop", hosts=GATEWAY), [(LOCAL_ADDRESS, "5432/tcp")]),
    (named("DB_HOST=host.docker.internal", "DB_PORT=3307", hosts=GATEWAY), [(LOCAL_ADDRESS, "3307/tcp")]),
    (named("DB_HOST=172.17.0.1"), [(LOCAL_ADDRESS, "")]),
    (named("DSN=host=172.17.0.1 port=5433"), [(LOCAL_ADDRESS, "5433/tcp")]),
    (named(hosts=GATEWAY), [(LOCAL_ADDRESS, "")]),
    (named("A=db:1234", hosts=["db=172.17.0.1"]), [(LOCAL_ADDRESS, "1234/tcp")]),
    (named("A=db:1234", hosts=["db:10.0.0.1"]), [(HOST_ADDRESS, "1234/tcp")]),
    (named(text="proxy_pass http://172.17.0.1:8080/;\r\n# proxy_pass http://10.0.0.1:81;"), [(LOCAL_ADDRESS, "8080/tcp")]),
    (named(text='allow_signup: true\ndb_host: "172.17.0.1"\ndb_port: 5433'), [(LOCAL_ADDRESS, "5433/tcp")]),
    (named(text="allow_signup: true\ndb_host: 172.17.0.1"), [(LOCAL_ADDRESS, "")]),
    (named(text="trusted_proxies:\n  - 127.0.0.1\n  - ::1\n  - 172.17.0.1"), []),
    (named("CACHE=redis://172.17.0.1/0"), [(LOCAL_ADDRESS, "6379/tcp")]),
    (named(Dns=["172.17.0.1"]), [(LOCAL_ADDRESS, "53/udp")]),
    (named("URL=wss://h1/"), [(HOST_ADDRESS, "443/tcp")]),
    (named("A=host.docker.internal:80", "B=172.17.0.10:80", "C=110.0.0.1:80", "D=h1.example.com:80", "E=<h1>", "F=172.17.0.1/16"), []),
    (named("TRUSTED_PROXIES=172.17.0.1", "no_proxy=172.17.0.1", text="set_real_ip_from 172.17.0.1;\nallow 172.17.0.1;"), []),
    (named("A=db:5432", hosts=["db:192.0.2.5"]), []),
])
def test_addresses_of_the_host_are_found(found, expected):
    assert found == expected


@pytest.mark.parametrize(("commands", "folder", "starts"), [
    ("/usr/bin/docker compose up", "/srv/shop", True),
    ("/usr/local/bin/docker-compose -f /srv/shop/compose.yaml up -d", "/", True),
    ("docker compose --project-directory=shop/ start", "/srv", True),
    ("docker compose -p shop -f /elsewhere/a.yml up", "/", True),
    ('0 4 * * * root cd "/srv/shop" && docker compose pull && docker compose up -d', "/", True),
    ("docker run --rm \\\n  --name=shop-web-1 nginx", "/", True),
    ("docker start -a shop-web-1", "/", True),
    ('DIR="/srv/shop"; cd "$DIR" || exit; docker compose up -d', "/", True),
    ("docker compose up", "/srv/shop2", False),
    ("docker compose stop; tar cf /backup.tar .; docker compose start", "/srv/shop", False),
    ("docker compose -p other up", "/srv/shop", False),
    ("ringfleet compose up -d", "/srv/shop", False),
    ("docker compose exec db start-backup; docker compose run --rm job start", "/srv/shop", False),
    ("# docker compose up\ndocker exec shop-web-1 start", "/srv/shop", False),
])
def test_commands_that_start_an_application_are_recognised(commands, folder, starts):
    assert starters.starts(Starter("unit", commands, folder), "shop", "/srv/shop", ["shop-web-1"]) == starts


@pytest.mark.parametrize("first", ['cd "$(dirname "$0")"', 'cd "${0%/*}"', 'HERE="$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)"\ncd "$HERE"'])
def test_a_script_is_followed_into_its_folder(first):
    job = Starter("job", "@reboot cd /srv && ./shop/start.sh")
    assert "/srv/shop/start.sh" in starters.scripts_of(job)
    assert starters.starts(starters.with_script(job, "/srv/shop/start.sh", f"#!/bin/sh\n{first}\ndocker compose up -d"), "shop", "/srv/shop", [])


def test_only_units_count_that_run_or_will_start():
    block = "ExecStart={ path=/bin/docker ; argv[]=docker compose up ; ignore_errors=no ; pid=0 }\nWorkingDirectory=!/srv\nId=%s\nActiveState=%s\n%s\n"
    shown = "\n".join(block % each for each in [
        ("a", "active", "UnitFileState=disabled"), ("b", "inactive", "UnitFileState=enabled"), ("c", "inactive", "TriggeredBy=c.timer"),
        ("d", "failed", "UnitFileState=disabled")])
    assert list(starters.units(shown)) == [Starter(f"the unit {name}", "docker compose up", "/srv") for name in "abc"]
