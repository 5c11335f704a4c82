# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the fleet's variables against their argument spec and reports all problems at once, including unknown names.

Ansible's own validation silently converts a list to a string if a string is expected. Here that is a problem. Private to the collection."""

from __future__ import annotations

import difflib
import typing

from ansible.module_utils.common.arg_spec import ArgumentSpecValidator
from ansible.module_utils.parsing.convert_bool import BOOLEANS

from ..module_utils.errors import ConfigError
from ..module_utils.notation import ambiguity, in_seconds
from ..module_utils.failover.power.agent import options_of
from .trust import TrustError, check_secret

SECRET = "ringfleet_secret"
FENCE = "ringfleet_fence"
_DURATIONS = ("_deadline", "_timeout")
# Lists that their playbook also takes as a text with commas, which is what "-e name=a,b" gives.
_WITH_COMMAS = ("ringfleet_applications", "ringfleet_force", "ringfleet_only")


def problems(given: dict[str, typing.Any], spec: dict[str, dict]) -> list[str]:
    """A message with a remedy for each variable that is unknown, missing or of the wrong type. No message contains a value."""
    found = [_unknown(name, spec) for name in sorted(set(given) - set(spec))]
    known = {name: in_seconds(value) if name.endswith(_DURATIONS) else value for name, value in given.items() if name in spec}
    for name, value in sorted(known.items()):
        kind = spec[name].get("type", "str")
        if name.endswith(_DURATIONS) and ambiguity(str(value)):
            found.append(f"{name} is unclear: {ambiguity(str(value))}")
        elif not _fits(value, kind) and not (name in _WITH_COMMAS and isinstance(value, str)):
            found.append(f"{name} must have the type {kind}, not {_kind(value)}")
    missing = sorted(name for name, option in spec.items() if option.get("required") and given.get(name) in (None, ""))
    found += [f"{name} is not set: {spec[name]['description']}" for name in missing]
    if not found:
        found += ArgumentSpecValidator(spec).validate(known).error_messages
    if isinstance(given.get(SECRET), str) and SECRET not in missing:
        try:
            check_secret(given[SECRET])
        except TrustError as error:
            found.append(str(error))
    if given.get(FENCE) and isinstance(given[FENCE], dict):
        try:
            options_of(given[FENCE])
        except ConfigError as error:
            found.append(str(error))
    return found


def _unknown(name: str, spec: dict[str, dict]) -> str:
    near = difflib.get_close_matches(name, spec, n=1, cutoff=0.8)
    return f"{name} is not a variable of ringfleet. " + (f"Did you mean {near[0]}?" if near else f"Remove it, or use one of {', '.join(sorted(spec))}")


def _fits(value: typing.Any, kind: str) -> bool:
    if kind == "int":
        return (isinstance(value, int) and not isinstance(value, bool)) or (isinstance(value, str) and value.strip().isdigit())
    if kind == "bool" and isinstance(value, str):
        # Extra variables on the command line are strings.
        return value.strip().lower() in BOOLEANS
    return isinstance(value, {"str": str, "dict": dict, "list": list, "bool": bool}[kind])


def _kind(value: typing.Any) -> str:
    names = {bool: "bool", int: "int", float: "float", str: "str", dict: "dict", list: "list"}
    return next((name for kind, name in names.items() if isinstance(value, kind)), type(value).__name__)
