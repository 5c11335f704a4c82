# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compose files in all the spellings that Compose accepts."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.lib.compose_file import parse

PLAIN = "services:\n  web:\n    depends_on:\n      db:\n    restart: always\n"


@pytest.mark.parametrize("content", [
    PLAIN.encode(), PLAIN.encode("utf-8-sig"), PLAIN.encode("utf-16"),
    PLAIN.replace("\n", "\r\n").encode(),
    b'{"services":\t{"web": {"restart": "no", "command": "db: 1"}}}',
    b"name: shop\n---\nservices: {web: {restart: !reset null, ports: !override [80]}}",
    b"x-a: &a {db: 1}\nx-b: &a {web: {restart: no}}\nservices:\n  <<: [*a]",
    b"x-a: &a {services: &b {web: {restart: no}, <<: *b}}\n<<: *a",
])
def test_only_a_key_below_services_is_a_service(content: bytes) -> None:
    file = parse(content)
    assert (file.error, file.services) == ("", {"web"})
    assert file.may_have("restart") and not file.may_have("update_config")
    assert not file.may_declare("db")


@pytest.mark.parametrize("content, error", [
    (b"a: 1\nb: secret: 2\n", "invalid YAML in line 2"), (b"\xff", "invalid YAML"),
    (b"- " * 9000, "invalid YAML")], ids=["syntax", "encoding", "depth"])
def test_an_invalid_file_may_have_anything(content: bytes, error: str) -> None:
    file = parse(content)
    assert file.error == error and file.may_have("restart") and file.may_declare("db")


def test_the_files_that_it_names_are_found() -> None:
    assert parse(b"""
include: [../common.yaml]
x-env: &env [/etc/shop.env]  # not /etc/comment
services:
  web: {env_file: *env, volumes: ["/var/data:/data"], build: ../my app}
""").inputs == ("../common.yaml", "/etc/shop.env", "../my app")
