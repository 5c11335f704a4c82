# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The surface of the collection: every name that a playbook, a script or a dashboard can use.

``PYTHONPATH=tests:.cache python -m gates.surface`` prints it as JSON, in the format of released.json.
"""

from __future__ import annotations

import argparse
import ast
import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import yaml

from gates.part import ROOT

# {name: what is known about it}. A name begins with its kind, such as "module migrate option host".
Surface = dict[str, dict[str, Any]]
_PLUGINS = {"modules": "module", **{kind: kind for kind in ("action", "inventory", "filter", "lookup")}}
# {function that makes a metric: (prefix of its name, position of the name, position of the labels)}
_METRICS = {"Gauge": ("", 0, 2), "_single": ("", 0, None), "_by_host": ("", 0, None),
            "GaugeMetricFamily": ("", 0, None), "_made": ("ringfleet_", 1, 3)}
_PART = re.compile(r"(?: option \S+| argument \d+| -\S+)$")


def _documents(path: Path) -> dict[str, Any]:
    """The documentation strings of a plugin, parsed."""
    found = {}
    for node in ast.parse(path.read_text(encoding="utf-8")).body:
        if isinstance(node, ast.Assign) and isinstance(node.targets[0], ast.Name):
            name = node.targets[0].id
            if name in ("DOCUMENTATION", "RETURN"):
                found[name] = yaml.safe_load(ast.literal_eval(node.value)) or {}
    return found


def _options(prefix: str, options: dict[str, Any] | None) -> Iterator[tuple[str, dict[str, Any]]]:
    for name, option in (options or {}).items():
        about = {"type": option.get("type", "str")}
        if option.get("choices"):
            about["choices"] = [str(each) for each in option["choices"]]
        for each in (name, *option.get("aliases", ())):
            yield f"{prefix} option {each}", about
        if option.get("required"):
            about["required"] = True
        yield from _options(f"{prefix} option {name}", option.get("suboptions") or option.get("options"))


def _returned(prefix: str, values: dict[str, Any] | None) -> Iterator[tuple[str, dict[str, Any]]]:
    for name, value in (values or {}).items():
        yield f"{prefix} returns {name}", {"type": value.get("type", "")}
        yield from _returned(f"{prefix} returns {name}", value.get("contains"))


def ansible_surface(tree: Path = ROOT) -> Surface:
    """Plugins, playbooks, roles and variables."""
    found: Surface = {}
    for folder, kind in _PLUGINS.items():
        for path in sorted((tree / "plugins" / folder).glob("*.py")):
            if path.name != "__init__.py":
                found[f"{kind} {path.stem}"] = {}
                documents = _documents(path)
                options = documents.get("DOCUMENTATION", {}).get("options")
                found.update(_options(f"{kind} {path.stem}", options))
                found.update(_returned(f"{kind} {path.stem}", documents.get("RETURN")))
    found.update({f"playbook {path.stem}": {} for path in (tree / "playbooks").glob("*.yml")})
    for path in (tree / "roles").glob("*/meta/argument_specs.yml"):
        specs = yaml.safe_load(path.read_text(encoding="utf-8"))["argument_specs"]
        for entry, spec in specs.items():
            found.update(_options(f"role {path.parts[-3]} {entry}", spec.get("options")))
    path = tree / "roles" / "fleet" / "vars" / "main.yml"
    variables = yaml.safe_load(path.read_text(encoding="utf-8"))
    found.update(_options("fleet", variables["fleet_variables"]))
    for playbook, own in variables.get("fleet_playbook_variables", {}).items():
        found.update(_options(f"playbook {playbook}", own))
    return found


def command_surface(parser: argparse.ArgumentParser, prefix: str = "command") -> Surface:
    """The commands of a parser, with their flags and arguments."""
    found: Surface = {}
    place = 0
    for action in parser._actions:
        if isinstance(action, argparse._HelpAction):
            continue
        if isinstance(action, argparse._SubParsersAction):
            for name, command in action.choices.items():
                found[f"{prefix} {name}"] = {}
                found.update(command_surface(command, f"{prefix} {name}"))
            continue
        place += not action.option_strings
        for name in action.option_strings or [f"argument {place}"]:
            about: dict[str, Any] = {"takes": "" if action.nargs is None else str(action.nargs)}
            if action.choices:
                about["choices"] = [str(each) for each in action.choices]
            if action.required:
                about["required"] = True
            found[f"{prefix} {name}"] = about
    return found


def program_surface(tree: Path = ROOT) -> Surface:
    """Commands, codes of problems, labels, settings and metrics."""
    from ansible_collections.ringfleet.core.plugins.module_utils import names, settings
    from ansible_collections.ringfleet.core.plugins.module_utils.cli import main
    from ansible_collections.ringfleet.core.plugins.module_utils.lib.problems import kinds

    found = command_surface(main._parser())
    found.update({f"problem {code}": {} for code in kinds.BY_CODE})
    found.update({f"label {label}": {} for label in names.USER_LABELS})
    found.update({f"setting {name}": {"type": key.kind.__name__} for name, key in settings.KEYS.items()})
    for path in (tree / "plugins" / "module_utils").rglob("*.py"):
        found.update(_metrics(ast.parse(path.read_text(encoding="utf-8"))))
    return found


def _metrics(tree: ast.Module) -> Iterator[tuple[str, dict[str, Any]]]:
    """The metrics that a file defines with a literal name, and their labels."""
    for node in ast.walk(tree):
        if not isinstance(node, ast.Call):
            continue
        maker = node.func.attr if isinstance(node.func, ast.Attribute) else getattr(node.func, "id", "")
        prefix, name_at, labels_at = _METRICS.get(maker, ("", 0, None))
        if maker in _METRICS and isinstance(node.args[name_at], ast.Constant):
            labels = node.args[labels_at] if labels_at and len(node.args) > labels_at else ast.Tuple([])
            name = f"metric {prefix}{node.args[name_at].value}"
            yield name, {}
            if maker == "_by_host":
                yield f"{name} label host", {}
            yield from ((f"{name} label {label}", {}) for label in ast.literal_eval(labels))


def taken_away(old: Surface, new: Surface) -> list[str]:
    """What worked with the old surface and does not work with the new one."""
    found = []
    for name, was in old.items():
        now = new.get(name)
        if now is None:
            found.append(f"{name} is gone")
            continue
        for key in ("type", "takes"):
            if was.get(key) != now.get(key):
                found.append(f"{name}: {key} {was.get(key)!r} became {now.get(key)!r}")
        lost = set(was.get("choices", ())) - set(now.get("choices", was.get("choices", ())))
        if lost or "choices" in now and "choices" not in was:
            found.append(f"{name} no longer accepts {', '.join(sorted(lost)) or 'every value'}")
        if now.get("required") and not was.get("required"):
            found.append(f"{name} is now required")
    found += [f"{name} is new and required" for name, now in new.items()
              if name not in old and now.get("required") and _PART.sub("", name) in old]
    return sorted(found)


if __name__ == "__main__":
    print(json.dumps({**ansible_surface(), **program_surface()}, indent=0, sort_keys=True))
