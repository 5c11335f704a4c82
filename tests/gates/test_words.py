# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Committed files contain no names of private machines, and Python files have the licence header."""

from __future__ import annotations

import os
import re
import subprocess

from gates.part import ROOT

# Public hosts that files may refer to.
HOSTS = {
    "github.com", "www.gnu.org", "fsf.org", "www.fsf.org", "docs.ansible.com", "cassandra.apache.org", "maven.apache.org", "www.apache.org", "docs.docker.com",
    "datatracker.ietf.org", "www.kernel.org", "docs.kernel.org", "www.haproxy.org", "docs.haproxy.org", "www.freedesktop.org", "patents.google.com",
    "archive.apache.org", "dlcdn.apache.org", "json-schema.org", "www.jsonrpc.org", "docs.python.org", "docs.pytest.org", "localhost", "127.0.0.1",
    "www.w3.org",
}
_URL = re.compile(r"\bhttps?://([A-Za-z0-9.-]+)")
_EXAMPLE = re.compile(r"(^|\.)(example|test|invalid|localdomain)(\.(com|org|net))?\.?$|^\.*$|^(10|192\.168|172\.(1[6-9]|2\d|3[01]))\.[\d.]+$")
LICENCE = (
    "SPDX-License-Identifier: GPL-3.0-or-later",
    "GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)",
)
_SHARED = {"/", "/root/", "/home/", "/tmp/", "/opt/", "/srv/", "/var/", "/usr/"}


def committed() -> list[str]:
    """All files except those that git ignores."""
    listed = subprocess.run(["git", "ls-files", "-coz", "--exclude-standard"], cwd=ROOT, check=True, capture_output=True, text=True).stdout
    return sorted(name for name in listed.split("\0") if name and (ROOT / name).is_file())


def private_names() -> list[str]:
    """The path of this checkout and the package indexes of this machine."""
    parent = f"{ROOT.parent}/"
    words = [str(ROOT), *([] if parent in _SHARED else [parent])]
    for key in ("PIP_INDEX_URL", "PIP_EXTRA_INDEX_URL", "UV_INDEX_URL", "GOPROXY", "NPM_CONFIG_REGISTRY"):
        words += _URL.findall(os.environ.get(key, ""))
    return [word for word in words if len(word) > 1]


def foreign_hosts(text: str) -> set[str]:
    """Hosts in URLs that are neither in HOSTS nor example names."""
    return {host for host in _URL.findall(text) if host not in HOSTS and not _EXAMPLE.search(host)}


def test_no_file_contains_a_private_path_or_host() -> None:
    texts = {name: (ROOT / name).read_bytes() for name in committed()}
    found = {name: [*(word for word in private_names() if word.encode() in content), *sorted(foreign_hosts(content.decode("utf-8")))]
             for name, content in texts.items() if b"\0" not in content}
    assert {name: words for name, words in found.items() if words} == {}


def test_python_files_have_the_licence_header() -> None:
    heads = {name: (ROOT / name).read_text(encoding="utf-8")[:600] for name in committed() if name.endswith(".py")}
    assert [name for name, head in heads.items() if head and not all(line in head for line in LICENCE)] == []


def test_foreign_hosts_are_found() -> None:
    scheme = "https" + "://"
    text = f"see {scheme}registry.nowhere.io/simple and {scheme}github.com/x, {scheme}a.example.com, {scheme}10.1.2.3/x"
    assert foreign_hosts(text) == {"registry.nowhere.io"}


def test_the_path_of_this_checkout_is_private() -> None:
    assert str(ROOT) in private_names()
