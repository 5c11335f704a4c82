# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""CI runs the slow parts that a change touches, and a retry does not escape a part that has failed."""

from __future__ import annotations

import subprocess

import pytest

from gates import __main__ as runner
from gates import choice, parts, running
from gates.part import Outcome, Part, Plan


class Project:
    """A repository with three slow parts of 20 minutes, of which CI has the time for two."""

    def __init__(self, root, monkeypatch, capsys):
        self.root, self.monkeypatch, self.capsys = root, monkeypatch, capsys
        self.failing, self.ran = set(), []
        setup = (self.part("hosts", 2),)
        shares = (Plan("share 1", setup=setup, on_lab=(self.part("a", 20, "roles/a"), self.part("b", 20, "roles/b"))),
                  Plan("share 2", setup=setup, on_lab=(self.part("c", 20, "roles/c"),)))
        for module, name, value in ((parts, "SHARES", shares), (parts, "PLANS", shares), (parts, "LATER_IN_CI", Plan("rest")), (runner, "ROOT", root),
                                    (runner, "LOGS", root.parent), (running, "LOGS", root.parent)):
            monkeypatch.setattr(module, name, value)
        root.mkdir()
        self.git("init")
        self.release("1.0.0")
        self.release("1.0.1")

    def part(self, name, minutes, *covers):
        def run(_log):
            self.ran.append(name)
            return Outcome(0, 1) if name in self.failing else Outcome(1, 0)

        return Part(name, "", run, minutes, covers)

    def git(self, *arguments):
        subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.org", *arguments], cwd=self.root, check=True, capture_output=True)

    def commit(self, path, text, message="Change"):
        (self.root / path).parent.mkdir(parents=True, exist_ok=True)
        (self.root / path).write_text(text)
        self.git("add", ".")
        self.git("commit", "-m", message)

    def release(self, version):
        self.commit("galaxy.yml", f"version: {version}\n")

    def gates(self, *arguments):
        self.ran.clear()
        self.monkeypatch.setattr("sys.argv", ["gates", *arguments])
        return runner.main(), self.capsys.readouterr().out

    def ci(self, spent=30):
        return self.gates("--changed", "--spent", str(spent))


@pytest.fixture
def project(tmp_path, monkeypatch, capsys):
    monkeypatch.setenv("XDG_STATE_HOME", str(tmp_path / "state"))
    return Project(tmp_path / "project", monkeypatch, capsys)


@pytest.mark.parametrize("name", "abc")
def test_a_change_runs_its_part_also_after_its_release_and_ci_fills_the_rest(project, name):
    project.commit(f"roles/{name}/tasks/main.yml", "new\n")
    project.release("1.1.0")
    assert project.gates("--changed")[0] == 0 and project.ran == ["hosts", name]
    assert project.ci()[0] == 0 and name in project.ran and len(set(project.ran) - {"hosts"}) == 2


def test_what_does_not_fit_is_named_and_a_slow_machine_runs_less(project):
    for name, lines in (("a", 10), ("b", 1), ("c", 100)):
        project.commit(f"roles/{name}/file", "line\n" * lines)
    assert "left out for lack of time: b (" in project.ci()[1] and project.ran == ["hosts", "c", "hosts", "a"]
    assert "left out for lack of time: a b (" in project.ci(40)[1] and project.ran == ["hosts", "c"]


def test_the_rest_of_make_test_gives_way_only_to_a_failed_part_and_is_named_if_it_does_not_fit(project):
    project.monkeypatch.setattr(parts, "LATER_IN_CI", Plan("rest", background=(project.part("rest", 20, "tests/rest"),)))
    project.commit("roles/c/file", "new\n")
    assert project.ci()[0] == 0 and project.ran == ["rest", "hosts", "c"]
    assert "left out for lack of time: rest c (" in project.ci(70)[1] and project.ran == []
    assert project.gates("--changed")[0] == 0 and project.ran == ["hosts", "c"]
    project.commit("roles/c/file", "newer\n", "Fix it\n\nRetest: b")
    assert project.ci(40)[0] == 0 and project.ran == ["hosts", "b"]


def test_untouched_parts_take_turns(project):
    ran = set()
    for minor in range(1, 4):
        project.release(f"1.{minor}.0")
        project.ci(40)
        ran.update(project.ran)
    assert ran == {"hosts", "a", "b", "c"}


def test_a_failed_part_runs_until_it_passes_whatever_changes(project):
    project.commit("roles/b/file", "new\n")
    project.failing.add("b")
    code, out = project.ci(40)
    assert code == 1 and "Retest: b" in out
    project.release("1.1.0")
    project.release("1.2.0")
    project.commit("roles/c/file", "new\n")
    assert project.ci(40)[0] == 1 and project.ran == ["hosts", "b"]
    code, out = project.ci(75)
    assert code == 1 and "did not pass: b, which has failed before" in out
    project.failing.clear()
    assert project.gates("hosts", "b")[0] == 0
    assert project.ci(40)[0] == 0 and project.ran == ["hosts", "c"]


def test_a_commit_names_a_failed_part_for_another_machine(project):
    project.commit("roles/c/file", "new\n", "Fix it\n\nRetest: b")
    assert project.ci(40)[0] == 0 and project.ran == ["hosts", "b"]


@pytest.mark.parametrize(("path", "folder"), [
    ("README.md", "."), ("docs/contributing/lab.md", "docs"), ("roles/member/tasks/main.yml", "roles/member"), ("tests/conftest.py", "tests"),
    ("tests/integration/story/shop/Dockerfile", "tests/integration/story"), ("tests/integration/fleet.py", "tests/integration"),
    ("plugins/module_utils/data/wal/tail.py", "plugins/module_utils/data/wal"), ("plugins/modules/drain.py", "plugins/modules")])
def test_the_folder_of_a_file(path, folder):
    assert choice.folder_of(path) == folder
