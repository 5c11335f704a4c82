# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands and files of docs/tutorial.md, as written, on bare hosts with Debian 13.

The lab has no internet access, so the addresses and the sources of downloads differ, and stand-ins have the names of the public images."""

from __future__ import annotations

import json
import re
import shlex
import subprocess
import time
from pathlib import Path

import pytest
from gates import tutorial
from gates.part import ROOT
from integration.fleet import sh
from lab import hosts, image, postgres, proxies, python

from life import newcomer

PAGE = tutorial.PAGE.read_text(encoding="utf-8")
ANSWERS = "/root/second-terminal"


class Shell:
    """Keeps its folder and variables from one block of commands to the next, in the file ``state``."""

    def __init__(self, state, *prefix, **options):
        self._state, self._prefix, self._options = state, prefix, options

    def run(self, text):
        """Return the exit status and the output. The first command that fails ends the block."""
        script = f'touch {self._state}; . {self._state}; cd "$PWD"; trap "export -p > {self._state}" EXIT; set -ae\n{text}'
        done = subprocess.run([*self._prefix, "bash", "-c", script], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              text=True, check=False, **self._options)
        return done.returncode, done.stdout


class Reader:
    """Follows the steps of the page."""

    def __init__(self, servers, home):
        self._servers, self._home = servers, home
        self._machine = Shell(home / "shell", cwd=ROOT, env=newcomer.environment(home))

    def follow(self, step):
        if tutorial.POWER_OFF in step.events:
            assert self.owner() is self._servers[2]
            hosts.kill(self._servers[2].name)
        if tutorial.POWER_ON in step.events:
            sh("docker", "start", self._servers[2].name)
        if step.file:
            self._save(step)
        elif step.place == tutorial.MACHINE:
            self._type(step, self._machine, step.text.replace("~/", f"{self._home}/"))
        elif step.place == tutorial.EACH:
            self._servers.each(lambda host: self._type_on(host, step))
        elif step.place == tutorial.TERMINAL:
            sh("docker", "exec", "-d", self._servers[3].name, "bash", "-c", f"exec &> {ANSWERS}\n{step.text}")
            self._servers.until(self.answers, "the first line in the second terminal")
        else:
            self._type_on(self.owner() if step.place == tutorial.OWNER else self._servers[1], step)

    def owner(self):
        return self._servers[int(self._servers.row("shop")["owner"].removeprefix("h"))]

    def answers(self):
        """The lines in the second terminal."""
        return self._servers[3].sh("cat", ANSWERS).splitlines()

    def _save(self, step):
        write = newcomer.write_inventory if step.file == "hosts.yml" else Path.write_text
        write(Path(self._machine.run("pwd")[1].strip(), step.file), step.text)

    def _type_on(self, host, step):
        self._type(step, Shell("/root/shell", "docker", "exec", host.name), step.text)

    @staticmethod
    def _type(step, shell, text):
        began = time.monotonic()
        code, output = shell.run(text)
        print(f"--- {step.section}, {step.place}, {time.monotonic() - began:.0f} s\n{text}\n{output[-5000:]}", flush=True)
        assert (code, step.missing_in(output)) == (2 if tutorial.FAILS in step.events else 0, []), text + output[-5000:]


@pytest.fixture
def servers(tmp_path):
    """Bare hosts that have the images of the page."""
    (requirements,) = re.findall(r"^RUN pip install (.*)", PAGE, re.MULTILINE)
    stand_ins = {"python": python.ensure(*shlex.split(requirements)), "postgres": postgres.ensure(layout=18), "caddy": proxies.ensure("caddy")}

    def prepare(host):
        # Docker's packages recommend AppArmor, whose profiles would reach the kernel of this machine.
        host.sh("tee", "/etc/apt/apt.conf.d/99lab", text='APT::Install-Recommends "false";\n')
        for name, tag in re.findall(r"(?:^FROM|image:) (\w+):(\S+)", PAGE, re.MULTILINE):
            hosts.load(host.name, stand_ins[name])
            host.docker("tag", stand_ins[name], f"{name}:{tag}")

    with newcomer.servers(tmp_path, image.NEWER_SUITE) as made:
        made.each(prepare)
        yield made


@pytest.mark.timeout(2300)
def test_the_tutorial_works_as_written(servers, tmp_path):
    reader, steps = Reader(servers, tmp_path), tutorial.steps(PAGE)
    first_outage = [each.section for each in steps].index("Drop a table")
    for step in steps[:first_outage]:
        reader.follow(step)
    answers = reader.answers()
    assert [line for line in answers if not line.startswith("{")] == []
    assert {json.loads(line)["version"] for line in answers} == {1, 2, 3}

    for step in steps[first_outage:]:
        reader.follow(step)
    assert any("error: 500" in line for line in reader.answers())
    assert reader.owner() is not servers[2]
    assert [name for name, state, _id in servers.copies("shop-db-1") if state in ("running", "paused")] == [reader.owner().name]
    for host in servers.hosts:
        servers.until(lambda host=host: "milk" in host.sh("curl", "-fsSk", "https://localhost"), f"the shop at {host.name}")
