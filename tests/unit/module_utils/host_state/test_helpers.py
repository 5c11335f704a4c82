# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host that ringfleet leaves keeps nothing on its shared networks. Docker is replaced by a recorder."""

from __future__ import annotations

import pytest
from ansible_collections.ringfleet.core.plugins.module_utils.host_state import helpers
from ansible_collections.ringfleet.core.plugins.module_utils.host_state.host import Host, HostError
from ansible_collections.ringfleet.core.plugins.module_utils.names import ALIAS, LABEL_HELPER
from ansible_collections.ringfleet.core.plugins.module_utils.network.shared import image

ANSWERS = {
    "docker image ls --format {{.Repository}}:{{.Tag}} ringfleet-image": "ringfleet-image:free\nringfleet-image:used\n",
    "docker image inspect --format {{len .RepoTags}} ringfleet-image:free": "1\n",
    "docker image inspect --format {{len .RepoTags}} ringfleet-image:used": "1\n",
    "docker ps --all --quiet --filter ancestor=ringfleet-image:free": "",
    "docker ps --all --quiet --filter ancestor=ringfleet-image:used": "web\n",
    "docker ps --all --quiet --filter label=ringfleet.helper": "gateway\nambassador\n",
    "docker ps --quiet": "gateway\nwiki\ntraefik\n",
    "docker image ls --quiet ringfleet-place:1": "1234\n",
    "docker inspect --format {{.State.Pid}} wiki": "7\n",
    "docker inspect --format {{.State.Pid}} traefik": "8\n",
    "nsenter --target 7 --net nft list table ip ringfleet": "table ip ringfleet {}",
}
CHANGES = [
    "docker rm --force gateway ambassador",
    "docker image rm --force ringfleet-place:1",
    "docker image rm ringfleet-image:free",
    "nsenter --target 7 --net nft delete table ip ringfleet",
]


def test_helpers_and_rules_are_removed(monkeypatch: pytest.MonkeyPatch) -> None:
    ran = []

    def run(*argv: str) -> str:
        command = " ".join(argv)
        if command in CHANGES:
            ran.append(command)
        elif command not in ANSWERS:
            raise HostError(command)
        return ANSWERS.get(command, "")

    monkeypatch.setattr(helpers, "run", run)
    helpers.ensure_absent(Host(check_mode=True))
    assert ran == []
    helpers.ensure_absent(Host())
    assert ran == CHANGES


def test_the_names_are_those_of_the_watcher() -> None:
    assert (helpers.LABEL, helpers.IMAGE, helpers.ALIAS) == (LABEL_HELPER, image.NAME, ALIAS)
