# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A Git repository on the controller with an inventory and applications, for the playbook deploy."""

import json
import os
import subprocess

import yaml
from gates.part import ROOT
from lab import compose, inventory

from integration.fleet import sh


class Repository:
    """``projects``: the value of ringfleet_projects."""

    def __init__(self, folder):
        self.folder, self.projects = folder / "fleet", {}
        (folder / "docker/cli-plugins").mkdir(parents=True)
        (folder / "docker/cli-plugins/docker-compose").symlink_to(compose.plugin())
        self.environment = dict(os.environ, DOCKER_CONFIG=str(folder / "docker"), GITHUB_ACTOR="ada")
        self.write("hosts.yml", inventory.FILE.read_text())
        self.git("init", "-q")

    def install(self):
        """Use the collection from its archive, as users do."""
        target = self.folder.parent / "collections"
        sh("ansible-galaxy", "collection", "build", "--output-path", str(target), str(ROOT))
        sh("ansible-galaxy", "collection", "install", "--force", "-p", str(target), str(next(target.glob("*.tar.gz"))))
        self.environment["ANSIBLE_COLLECTIONS_PATH"] = f"{target}:{ROOT}/.cache/vendor"
        del self.environment["PYTHONPATH"]

    def git(self, *words):
        return sh("git", "-C", str(self.folder), "-c", "user.name=ada", "-c", "user.email=ada@example.org", *words).strip()

    def write(self, path, content):
        (self.folder / path).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / path).write_text(content if isinstance(content, str) else yaml.safe_dump(content))

    def start(self, *options):
        """Commit everything, and begin the playbook."""
        self.write("group_vars/ringfleet.json", json.dumps({"ringfleet_projects": self.projects}))
        self.git("add", "-A")
        self.git("commit", "-q", "--allow-empty", "-m", "Change")
        return subprocess.Popen(["ansible-playbook", "-i", str(self.folder / "hosts.yml"), "ringfleet.core.deploy", *options], env=self.environment,
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)

    def deploy(self, *options, fails=False):
        """The output of a run."""
        process = self.start(*options)
        output = process.communicate(timeout=900)[0]
        assert bool(process.returncode) == fails, output[-6000:]
        return output


def remove(fleet, name):
    """Destroy a project."""
    fleet[1].sh("ringfleet", "destroy", name, "--confirm", name)
    assert not any(fleet.each(lambda host: host.docker("ps", "-aqf", f"name={name}")))
