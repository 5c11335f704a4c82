# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The manual's commands for Ansible and for the shell are valid. tests/simulation/cli runs those of ringfleet."""

from __future__ import annotations

import json
import os
import re
import subprocess

import pytest
import yaml
from ansible.parsing.splitter import parse_kv
from gates import manual
from gates.part import ROOT

TEXTS = [page.read_text(encoding="utf-8") for page in manual.PAGES]
# Ansible's programs change global state when they are imported.
PARSE = """
import json, sys
from ansible.cli import adhoc, doc, galaxy, playbook
kinds = {"ansible": adhoc.AdHocCLI, "ansible-doc": doc.DocCLI, "ansible-galaxy": galaxy.GalaxyCLI, "ansible-playbook": playbook.PlaybookCLI}
for words in json.loads(sys.argv[1]):
    program = kinds[words[0]](words)
    program.init_parser()
    program.parser.parse_args(words[1:])
"""


def run(*words, **options):
    done = subprocess.run(words, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False, **options)
    return done.returncode, (done.stdout + done.stderr)[-3000:]


def check_variables(folder, runs):
    """Run the check with which each playbook begins. One run of Ansible serves all."""
    plays = []
    for name, option in runs:
        own = yaml.safe_load((ROOT / "playbooks" / f"{name}.yml").read_text(encoding="utf-8"))[0].get("vars", {})
        required = {"ringfleet_target": "h1"} if name in ("drain", "exit") else {}
        plays.append({"name": f"{name} -e {option}", "hosts": "ringfleet", "gather_facts": False, "vars": {**own, **required, **parse_kv(option)},
                      "tasks": [{"ansible.builtin.import_role": {"name": "ringfleet.core.fleet", "tasks_from": "variables"}}]})
    (folder / "plays.yml").write_text(json.dumps(plays), encoding="utf-8")
    (folder / "hosts.yml").write_text("ringfleet: {hosts: {h1: {ansible_connection: local}}}", encoding="utf-8")
    return run("ansible-playbook", "-i", folder / "hosts.yml", folder / "plays.yml")


def test_each_playbook_accepts_its_options(tmp_path):
    runs = sorted({each for text in TEXTS for each in manual.playbook_runs(text)})
    assert {(name, "ringfleet_applications=shop,wiki") for name in ("join", "recover")} | {("exit", "ringfleet_dead=true")} <= set(runs)
    code, output = check_variables(tmp_path, runs)
    assert code == 0, output


def test_join_still_refuses_the_options_of_other_playbooks(tmp_path):
    code, output = check_variables(tmp_path, [("join", "ringfleet_dead=true")])
    assert code and "ringfleet_dead is not a variable" in output, output


def test_ansible_parses_its_commands():
    found = [[program, *words] for program in ("ansible", "ansible-doc", "ansible-galaxy", "ansible-playbook")
             for text in TEXTS for words in manual.commands(text, program)]
    assert len(found) > 20
    assert run("python", "-W", "ignore:DSA is deprecated", "-c", PARSE, json.dumps(found)) == (0, "")


@pytest.mark.parametrize("program", ["docker", "export", "mv", "openssl", "restic", "sh", "systemctl"])
def test_the_shell_parses_the_other_commands(program):
    lines = [line for text in TEXTS for line in manual.code(text) if line.startswith(f"{program} ")]
    assert lines
    assert [line for line in lines if run("bash", "-n", "-c", line)[0]] == []


def test_make_has_the_targets():
    targets = {words[0] for text in TEXTS for words in manual.commands(text, "make")}
    assert {"demo", "test"} <= targets <= set(re.findall(r"^([a-z-]+):", (ROOT / "Makefile").read_text(encoding="utf-8"), re.MULTILINE))


def test_the_readme_installs_this_clone(tmp_path):
    (words,) = manual.commands(TEXTS[0], "ansible-galaxy")
    assert words[-1] == "."
    code, output = run("ansible-galaxy", *words, cwd=ROOT, env=dict(os.environ, ANSIBLE_COLLECTIONS_PATH=str(tmp_path)))
    assert code == 0, output
    installed = {path.name for path in (tmp_path / "ansible_collections" / "ringfleet" / "core").iterdir()}
    assert {"plugins", "playbooks", "roles"} <= installed and not {".cache", "tests"} & installed
