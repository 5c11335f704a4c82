# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""No code decides by reading one of our own sentences, so a message can be reworded freely.

A comparison with a whole named constant is allowed: both sides change together.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator, Mapping

import pytest

from gates.part import ROOT

# {file below plugins: whose text it parses}
PARSERS = {
    "module_utils/cli/compose_words.py": ".env files",
    "module_utils/cli/delivery/programs.py": "Docker, Docker Compose",
    "module_utils/cli/deploy/changes.py": "Docker Compose",
    "module_utils/cli/timer.py": "systemd",
    "module_utils/data/history/restic.py": "restic",
    "module_utils/data/blocks/trace.py": "the statistics of tracefs",
    "module_utils/data/transfer/data_server.py": "rsync's command line",
    "module_utils/data/transfer/forced_command.py": "ssh's command line",
    "module_utils/engine/connection.py": "Docker",
    "module_utils/engine/create_request.py": "Docker's warnings",
    "module_utils/engine/docker.py": "Docker",
    "module_utils/failover/rehearsal/probe.py": "runc, crun",
    "module_utils/guard/freezer.py": "the kernel",
    "module_utils/host_state/identity.py": "a unit's command line",
    "module_utils/host_state/preflight.py": "ip",
    "module_utils/lib/commands.py": "iptables",
    "module_utils/lib/moments.py": "times that people type",
    "module_utils/lib/redaction.py": "Docker",
    "module_utils/network/mesh/netfilter.py": "iptables, conntrack",
    "module_utils/network/mesh/ruleset.py": "nft",
    "module_utils/network/shared/namespaces.py": "conntrack",
    "module_utils/network/shared/tickle.py": "conntrack",
    "module_utils/network/surroundings/firewall/iptables.py": "iptables, ipset",
    "module_utils/network/surroundings/firewall/nftables.py": "nft",
    "module_utils/network/surroundings/host.py": "iptables",
    "module_utils/network/surroundings/starters.py": "systemd, shell scripts",
    "module_utils/ringadmin/session.py": "Cassandra",
    "module_utils/ringadmin/status.py": "Cassandra's driver",
    "module_utils/ringadmin/unit.py": "Cassandra's log",
    "module_utils/store/cassandra.py": "Cassandra",
    "module_utils/watcher/notify/host_network.py": "/etc/environment",
    "modules/compose.py": "Docker Compose",
    "plugin_utils/ring_reader.py": "certificates",
}
# {file: a constant of it}: keys and marks in stored data, which are no messages although they have a space.
KEYS = {
    "module_utils/cluster/scheduler/limits.py": "_SEPARATOR",
    "module_utils/cluster/standby_copies.py": "_KEY",
    "module_utils/data/history/timeline.py": "COMPOSE_FILE",
    "module_utils/data/history/timelines.py": "_KEY",
    "module_utils/migrations/copies.py": "_KEY",
    "module_utils/migrations/records.py": "_ANONYMOUS",
    "module_utils/data/ledger.py": "_KEY",
    "module_utils/data/standby/controller.py": "_COMPARED",
    "module_utils/lib/files/moved_note.py": "NOTE",
    "module_utils/lib/problems/heartbeat.py": "_TUNNEL",
    "module_utils/rpc/peers.py": "PREFETCH",
    "module_utils/runner/restore/restorer.py": "_COPY",
    "module_utils/watcher/status/devices.py": "_REQUIRED",
}
_STRING_METHODS = {"startswith", "endswith", "partition", "rpartition", "split", "rsplit", "find", "rfind", "index", "rindex", "count",
                   "removeprefix", "removesuffix", "replace"}
_PATTERN_FUNCTIONS = {"compile", "match", "fullmatch", "search", "sub", "subn", "findall", "finditer", "fnmatch", "fnmatchcase"}
# A word beside a space, or the punctuation between two clauses.
_PHRASE = re.compile(r"[A-Za-z]{2}[:;,.)]? | \(?[A-Za-z]{2}|^(%s)?[:;.] $")
# States have up to two words.
_SENTENCE = re.compile(r"\w+ \w+ \w+")
_MESSAGE = re.compile(r"""str\((exc|error|problem)\)|(.*\.)?(reason|remedy)|.*\.(message|msg)|.*\['(reason|remedy|message|msg)'\]""")


class Source:
    """A file. :param others: all files by the last part of their module's name, for imported constants."""

    def __init__(self, text: str, others: Mapping[str, list[Source]]) -> None:
        self._tree = ast.parse(text)
        self._others = others
        self._constants: dict[str, ast.expr] = {}
        self._imports: dict[str, tuple[str, str]] = {}
        for node in self._tree.body:
            if isinstance(node, ast.ImportFrom):
                self._imports.update({each.asname or each.name: ((node.module or "").rpartition(".")[2], each.name) for each in node.names})
            elif isinstance(node, (ast.Assign, ast.AnnAssign)) and node.value:
                for target in node.targets if isinstance(node, ast.Assign) else [node.target]:
                    self._define(target, node.value)

    def _define(self, target: ast.expr, value: ast.expr) -> None:
        if isinstance(target, ast.Name):
            self._constants[target.id] = value
        elif isinstance(target, ast.Tuple) and isinstance(value, ast.Tuple):
            for pair in zip(target.elts, value.elts, strict=False):
                self._define(*pair)

    def _has_phrase(self, node: ast.AST) -> bool:
        if isinstance(node, ast.Constant):
            return isinstance(node.value, str) and bool(_PHRASE.search(node.value))
        if isinstance(node, ast.Name):
            if node.id in self._constants:
                return self._has_phrase(self._constants[node.id])
            return node.id in self._imports and self._is_imported_phrase(*self._imports[node.id])
        if isinstance(node, ast.Attribute) and isinstance(node.value, ast.Name) and node.value.id in self._imports:
            return self._is_imported_phrase(self._imports[node.value.id][1], node.attr)
        return any(map(self._has_phrase, ast.iter_child_nodes(node)))

    def _is_imported_phrase(self, module: str, name: str) -> bool:
        return any(each._has_phrase(each._constants[name]) for each in self._others.get(module, ()) if name in each._constants)

    def _call_reads(self, node: ast.Call) -> bool:
        name = getattr(node.func, "attr", getattr(node.func, "id", ""))
        if name in _PATTERN_FUNCTIONS:
            patterns = node.args[1:] if name.startswith("fnmatch") else node.args[:1]
            return any(map(self._has_phrase, patterns)) or any(map(_is_message, node.args))
        if name in _STRING_METHODS and isinstance(node.func, ast.Attribute):
            return any(map(self._has_phrase, node.args[:1])) or name != "replace" and _is_message(node.func.value)
        return False

    def _comparison_reads(self, node: ast.Compare) -> bool:
        left, right = node.left, node.comparators[0]
        if isinstance(node.ops[0], (ast.In, ast.NotIn)) and not _is_collection(right):
            return self._has_phrase(left) or _is_message(right)
        return any(isinstance(each, ast.Constant) and _SENTENCE.search(str(each.value)) for each in (left, right, *getattr(right, "elts", ())))

    def readers(self) -> Iterator[str]:
        """The expressions that read a sentence, with their lines."""
        for node in ast.walk(self._tree):
            if isinstance(node, ast.Call) and self._call_reads(node) or isinstance(node, ast.Compare) and self._comparison_reads(node):
                yield f"{node.lineno}: {ast.unparse(node)[:100]}"
            # The phrases may come one by one from a table.
            elif isinstance(node, (ast.GeneratorExp, ast.ListComp, ast.SetComp, ast.For)):
                yield from self._readers_in_loop(node)

    def _readers_in_loop(self, node: ast.GeneratorExp | ast.ListComp | ast.SetComp | ast.For) -> Iterator[str]:
        loop = node if isinstance(node, ast.For) else node.generators[0]
        table = self._constants.get(ast.unparse(loop.iter).removesuffix(".items()"), loop.iter)
        items = table.keys if isinstance(table, ast.Dict) else getattr(table, "elts", ())
        if any(isinstance(each, (ast.Constant, ast.Name)) and self._has_phrase(each) for each in items):
            name = ast.unparse(getattr(loop.target, "elts", [loop.target])[0])
            inner = Source(f"{name} = 'a phrase'\n{ast.unparse(node)}", {})
            for each in ast.walk(inner._tree):
                if isinstance(each, ast.Call) and inner._call_reads(each) or isinstance(each, ast.Compare) and inner._comparison_reads(each):
                    yield f"{node.lineno}: {ast.unparse(each)[:100]}"


def _is_message(node: ast.expr) -> bool:
    return bool(_MESSAGE.fullmatch(ast.unparse(node).removesuffix(".lower()")))


def _is_collection(node: ast.expr) -> bool:
    """Whether ``in`` compares whole values. The times of a move are keyed by its steps."""
    return isinstance(node, (ast.Tuple, ast.List, ast.Set, ast.SetComp)) or ast.unparse(node).endswith(("_times", ".values()", ".keys()"))


@pytest.fixture(scope="module")
def readers() -> dict[str, list[str]]:
    by_module: dict[str, list[Source]] = {}
    sources = {path: Source(path.read_text(encoding="utf-8"), by_module) for path in sorted((ROOT / "plugins").rglob("*.py"))}
    for path, source in sources.items():
        by_module.setdefault(path.stem, []).append(source)
    return {str(path.relative_to(ROOT / "plugins")): list(source.readers()) for path, source in sources.items()}


def test_no_code_reads_a_sentence(readers: dict[str, list[str]]) -> None:
    found = [f"{name}:{each}" for name, its in readers.items() if name not in PARSERS for each in its
             if KEYS.get(name) not in re.findall(r"\w+", each)]
    assert not found, "Decide by a field or an error class:\n" + "\n".join(found)


def test_each_listed_parser_still_parses(readers: dict[str, list[str]]) -> None:
    assert [name for name in PARSERS if not readers.get(name)] == []


def reads(code: str) -> bool:
    return any(Source(code, {"texts": [Source("GONE, UP = 'it is gone', 'up'", {})]}).readers())


@pytest.mark.parametrize("code", [
    "text.startswith('it is')", "text.endswith(('x', ' is down'))", "'is down' not in text", "text.partition(': ')", "f'host {name}' in text",
    "re.compile('host .* down')", "A = 'lacks %s'\nfnmatchcase(text, A % '*')", "A: str = 'it is'\nB = A + 'x'\ntext.find(B)",
    "from .texts import GONE as G\nG in text", "from . import texts\ntext.startswith(texts.GONE)", "text == 'it is gone'",
    "'Docker' in str(exc)", "word in move.reason.lower()", "answer['message'].split()", "PATTERN.match(exc.message)",
    "A = ('it is', 'it was')\nany(each in text for each in A)", "A = {'^it is': 1}\nfor key, value in A.items(): re.search(key, text)"])
def test_a_reader_is_found(code: str) -> None:
    assert reads(code)


@pytest.mark.parametrize("code", [
    "key.startswith('standby/')", "line.split(' ')", "state == 'in maintenance'", "from .texts import UP\nUP in states", "name in problems",
    "from .texts import GONE\nfound == GONE", "replace(row, reason='it is gone')", "re.sub('x', 'it is', text)"])
def test_other_code_passes(code: str) -> None:
    assert not reads(code)
