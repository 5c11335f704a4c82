# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Deploys the examples of docs/network.md#https on the lab."""

from __future__ import annotations

import ssl
from contextlib import contextmanager

import yaml
from lab import hosts, proxies
from lab.shell import ROOT, run, succeeds

from integration.client import DOMAIN
from integration.deployments import Deployments
from integration.fleet import sh

EXAMPLES = ROOT / "examples" / "https"


class Examples(Deployments):
    """Deploys the examples under names of one test. ``tls`` trusts the certificate that they get as a file."""

    def __init__(self, fleet, prefix, folder):
        super().__init__(fleet)
        self._prefix = prefix
        chain, key = folder / "fullchain.pem", folder / "privkey.pem"
        sh("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={DOMAIN}",
           "-addext", f"subjectAltName=DNS:{DOMAIN},IP:{hosts.address(1)}", "-out", str(chain), "-keyout", str(key))
        self.certificates = {f"certificates/{each.name}": each.read_text() for each in (chain, key)}
        self.tls = ssl.create_default_context(cafile=chain)

    def start(self, host, example, program, files=(), **service):
        """Start an example with the lab's image of a program. Returns the name of its project."""
        source, image = EXAMPLES / example, proxies.ensure(program)
        name = f"{self._prefix}-{source.name}"
        for each in [host] if example.startswith("each") else self._fleet.hosts:
            hosts.load(each.name, image)
        override = {"services": {source.name: {"image": image, **service}}, "networks": {"proxy": {"name": self._prefix}}}
        if program == "traefik":
            override["services"][program].setdefault("environment", {})["TRAEFIK_PROVIDERS_DOCKER_NETWORK"] = self._prefix
        self.up(host, name, {"compose.override.yaml": override, **self.certificates, **dict(files)}, source)
        return name

    def start_original(self, host, example, **services):
        """The same with the images that the example names. Raises LabError if neither this machine nor a registry has them."""
        source = EXAMPLES / example
        for image in (each["image"] for each in yaml.safe_load((source / "compose.yaml").read_text())["services"].values()):
            if not succeeds("docker", "image", "inspect", image):
                run("docker", "pull", "-q", image)
            self._fleet.each(lambda each, image=image: hosts.load(each.name, image))
        name, override = f"{self._prefix}-{source.name}", {"services": services, "networks": {"proxy": {"name": self._prefix}}}
        self.up(host, name, {"compose.override.yaml": override, **self.certificates}, source)
        return name


@contextmanager
def examples_on(fleet, prefix, folder):
    """Examples, with their network on every host. All of it is removed at the end."""
    made = Examples(fleet, prefix, folder)
    fleet.each(lambda host: host.docker("network", "create", prefix))
    try:
        yield made
    finally:
        made.remove()
        for host in fleet.hosts:
            fleet.until(lambda host=host: host.docker("network", "rm", prefix), "the helpers to leave the network")
