# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Debian's registry on the loopback address of one host. It wants a login."""

import json
from contextlib import contextmanager

from lab import packages

from integration.fleet import sh

REGISTRY, TOKEN = "localhost:18471", "to$ken: of ci"
_TOKEN_BCRYPT = "$2y$05$abcdefghijklmnopqrstuuzsf1fWlo13cZnCm61gLRJVEw3ezcwZK"


@contextmanager
def registry(fleet, host, scratch, name):
    """Yields a function that pushes an image of the host under another name. That name keeps its meaning there. /opt/registry-NAME has the login."""
    folder = f"/opt/registry-{name}"
    [package] = packages.download("bookworm", ("docker-registry",), scratch / "apt")
    sh("dpkg-deb", "-x", str(package), str(scratch / "registry"))
    (scratch / "registry/logins").write_text(f"ci:{_TOKEN_BCRYPT}\n")
    (scratch / "registry/config.yml").write_text(json.dumps({
        "version": "0.1", "storage": {"filesystem": {"rootdirectory": f"{folder}/data"}}, "http": {"addr": REGISTRY},
        "auth": {"htpasswd": {"realm": "lab", "path": f"{folder}/logins"}}}))
    sh("docker", "cp", str(scratch / "registry"), f"{host.name}:{folder}")
    host.sh("systemd-run", f"--unit=registry-{name}", f"{folder}/usr/bin/docker-registry", "serve", f"{folder}/config.yml")

    def push(source, image):
        former = host.docker("images", "-q", image)
        host.sh("sh", "-c", f"docker tag {source} {image} && docker --config {folder} push -q {image} && docker rmi {image}")
        if former:
            host.docker("tag", former, image)

    try:
        login = ("docker", "--config", folder, "login", "-u", "ci", "-p", TOKEN, REGISTRY)
        fleet.until(lambda: "Succeeded" in host.sh(*login, check=False), "the registry")
        yield push
    finally:
        host.sh("sh", "-c", f"systemctl stop registry-{name}; rm -r {folder}")
