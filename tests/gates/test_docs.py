# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Pages refer only to existing files, playbooks, modules and variables. A failed test lists all wrong references."""

from __future__ import annotations

import ast
import re
from pathlib import Path

import yaml
from ansible_collections.ringfleet.core.plugins.module_utils.cluster.host_states import STATES

from gates.part import ROOT
from gates.test_layout import LEVELS, STANDALONE, UTILS

PAGES = sorted([*(ROOT / "docs").rglob("*.md"), *ROOT.glob("*.md"), ROOT / "tests" / "README.md"])
# A page may leave out the first folders of a path.
BASES = (ROOT, ROOT / "plugins" / "module_utils", ROOT / "tests" / "simulator")
FILES = {path.name for folder in ("plugins", "tests", "molecule", "roles") for path in (ROOT / folder).rglob("*.py")}


def _exists(name: str) -> bool:
    return any((base / name).exists() for base in BASES) if "/" in name else name in FILES


def test_files_named_on_pages_exist() -> None:
    """Files in apps/ are the reader's own."""
    named = [(page, name) for page in PAGES for name in re.findall(r"`(?!apps/)([\w./-]+\.py)`", page.read_text(encoding="utf-8"))]
    assert [f"{page.relative_to(ROOT)}: {name}" for page, name in named if not _exists(name)] == []


def test_link_targets_exist() -> None:
    linked = [(page, target) for page in PAGES for target in re.findall(r"\]\(([\w./-]+)(?:#[\w-]*)?\)", page.read_text(encoding="utf-8"))]
    assert [f"{page.relative_to(ROOT)}: {target}" for page, target in linked if not Path(page.parent / target).exists()] == []


def test_linked_headings_exist() -> None:
    def anchors(page: Path) -> set[str]:
        headings = re.findall(r"^#+ (.*)", page.read_text(encoding="utf-8"), re.MULTILINE)
        return {re.sub(r"[^\w -]", "", each.lower()).replace(" ", "-") for each in headings}

    linked = [(page, *found) for page in PAGES for found in re.findall(r"\]\(([\w./-]*)#([\w-]+)\)", page.read_text(encoding="utf-8"))]
    assert [f"{page.name}: {target}#{name}" for page, target, name in linked if name not in anchors(page.parent / (target or page.name))] == []


def test_tables_begin_with_a_header() -> None:
    """Rows after an empty line are shown as raw text."""
    texts = {page: re.sub(r"(?s)```.*?```", "", page.read_text(encoding="utf-8")) for page in PAGES}
    tables = [(page, rows) for page, text in texts.items() for rows in re.findall(r"(?:^ *\|.*\|\n)+", text, re.MULTILINE)]
    assert tables
    assert [f"{page.relative_to(ROOT)}: {rows[:60]}" for page, rows in tables if not re.match(r".*\n *\|[-:| ]+\|\n", rows)] == []


def test_the_architecture_has_every_folder_on_its_level() -> None:
    text = (ROOT / "docs" / "contributing" / "architecture.md").read_text(encoding="utf-8").partition("## Folders")[2].partition("\n## ")[0]
    shown = [set(re.findall(r"\w+", cell)) for cell in re.findall(r"^\| (`[^|]*) \|", text, re.MULTILINE)]
    levels = [{name for name in level if (UTILS / name).is_dir()} for level in reversed(LEVELS)]
    assert shown == [level for level in levels if level]
    assert [name for name in STANDALONE if f"`{name}`" not in text] == []


def test_the_diagram_of_host_states_has_those_of_the_product() -> None:
    text = (ROOT / "docs" / "operate.md").read_text(encoding="utf-8").partition("### States of a host")[2].partition("\n#")[0]
    assert {state for change in re.findall(r"(\w+) --> (\w+)", text) for state in change} == set(STATES)


def test_reasons_on_the_page_are_those_of_the_product() -> None:
    """Words in capitals stand for values."""
    source = "".join(path.read_text(encoding="utf-8") for path in (ROOT / "plugins" / "module_utils").rglob("*.py"))
    rows = re.findall(r"^\| (`[^|]* [^|]*`) \|", (ROOT / "docs" / "troubleshooting.md").read_text(encoding="utf-8").partition("## What keeps")[2], re.MULTILINE)
    reasons = [reason for row in rows for reason in re.findall(r"`([^`]+)`", row)]
    assert reasons
    assert [reason for reason in reasons if re.sub(r"%[sd]", "%", re.sub(r"\b[A-Z]+\b|\b4\b", "%", reason)) not in re.sub(r"%[sd]", "%", source)] == []


def test_documented_ansible_commands_are_valid() -> None:
    """Names of playbooks and modules, and the options of the modules."""
    text = "\n".join(page.read_text(encoding="utf-8") for page in PAGES)
    playbooks = set(re.findall(r"ansible-playbook [^\n]*?ringfleet\.core\.(\w+)", text))
    assert len(playbooks) > 5
    assert [name for name in sorted(playbooks) if not (ROOT / "playbooks" / f"{name}.yml").exists()] == []
    modules = re.findall(r"-m ringfleet\.core\.(\w+)(?: -a (['\"])(.*?)\2)?", text)
    assert len(modules) > 3
    for name, _quote, given in modules:
        source = (ROOT / "plugins" / "modules" / f"{name}.py").read_text(encoding="utf-8")
        options = yaml.safe_load(source.partition('DOCUMENTATION = r"""')[2].partition('"""')[0])["options"]
        words = yaml.safe_load(given) if given.startswith("{") else dict(word.split("=", 1) for word in given.split())
        assert set(words) <= set(options), (name, given)


def test_documented_variables_exist() -> None:
    files = [path for folder in ("playbooks", "roles", "plugins") for path in (ROOT / folder).rglob("*") if path.suffix in (".py", ".yml", ".j2")]
    known = {name for path in files for name in re.findall(r"ringfleet_\w+", path.read_text(encoding="utf-8"))}
    named = {(page, name) for page in PAGES for name in re.findall(r"ringfleet_\w+(?==|: )", page.read_text(encoding="utf-8"))}
    assert [f"{page.relative_to(ROOT)}: {name}" for page, name in sorted(named) if name not in known] == []


def _words(text: str) -> set[str]:
    return set(re.findall(r"(?<![/\w.])[a-z]{2,}(?![\w/.])", text.lower()))


def _texts() -> list[set[str]]:
    """The words of each text in the code, the roles and the playbooks."""
    found = []
    for path in (ROOT / "plugins").rglob("*.py"):
        for node in ast.walk(ast.parse(path.read_text(encoding="utf-8"))):
            if isinstance(node, ast.JoinedStr):
                found.append(_words(" ".join(str(part.value) for part in node.values if isinstance(part, ast.Constant))))
            elif isinstance(node, ast.Constant) and isinstance(node.value, str) and len(node.value) < 600:
                found.append(_words(node.value))
    for folder in ("roles", "playbooks"):
        found.extend(_words(part) for path in (ROOT / folder).rglob("*.yml") for part in re.split(r"\n\s*\n|\n\s*- ", path.read_text(encoding="utf-8")))
    return found


def test_quoted_messages_are_those_of_the_product() -> None:
    """Most words of a message come from one text. The others are names, or come from a text that the message contains."""
    texts, unknown = _texts(), []
    for page in (ROOT / "docs").glob("*.md"):
        text = page.read_text(encoding="utf-8")
        for quoted in re.findall(r"^\| `([^`|]* [^`|]* [^`|]*)`", text, re.MULTILINE) + re.findall(r"^    ([A-Z][^\n>]* [^\n>]*)$", text, re.MULTILINE):
            words = _words(quoted)
            if len(words) > 2 and not quoted.startswith(("ringfleet ", "docker ")) and max(len(words & each) for each in texts) < 0.5 * len(words):
                unknown.append(f"{page.name}: {quoted}")
    assert "\n".join(unknown) == ""
