# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Every name that the user docs of the last release show still works.

released.json has what the README, the manual, ansible-doc and --help of 8b20fec0 show.
``PYTHONPATH=tests:.cache python -m gates.surface`` prints the present names, shown or not.
"""

from __future__ import annotations

import argparse
import json
from pathlib import Path

from gates.surface import Surface, ansible_surface, command_surface, program_surface, taken_away


def test_nothing_that_was_released_is_taken_away() -> None:
    released = json.loads(Path(__file__).with_name("released.json").read_text(encoding="utf-8"))
    assert taken_away(released, {**ansible_surface(), **program_surface()}) == []


def test_each_kind_of_loss_is_found() -> None:
    old: Surface = {
        "module m": {}, "module m option a": {"type": "str", "choices": ["x", "y"]}, "module m option b": {"type": "str"},
        "module m option c": {"type": "int"}, "module m option d": {"type": "str"}, "command c": {}, "command c argument 1": {"takes": "?"},
    }
    new: Surface = {
        "module m": {}, "module m option a": {"type": "str", "choices": ["y", "z"]}, "module m option b": {"type": "str", "choices": ["x"]},
        "module m option c": {"type": "str", "required": True}, "module m option e": {"type": "str", "required": True},
        "module n": {}, "module n option a": {"type": "str", "required": True},
        "command c": {}, "command c argument 1": {"takes": ""}, "command c argument 2": {"takes": "", "required": True},
    }
    assert taken_away(old, old) == []
    assert taken_away(old, new) == [
        "command c argument 1: takes '?' became ''",
        "command c argument 2 is new and required",
        "module m option a no longer accepts x",
        "module m option b no longer accepts every value",
        "module m option c is now required",
        "module m option c: type 'int' became 'str'",
        "module m option d is gone",
        "module m option e is new and required",
    ]


def test_the_surface_has_every_kind_of_name() -> None:
    found = {**ansible_surface(), **program_surface()}
    assert found["module migrate option name"] == {"type": "str", "required": True}
    assert {
        "module workload returns workloads", "playbook join", "fleet option ringfleet_secret", "role member main option member_hosts",
        "playbook upgrade option ringfleet_target", "command ps --all", "command ps -a", "command --json", "label ringfleet.managed",
        "setting heartbeat_s", "metric ringfleet_moves label outcome", "metric ringfleet_host_state label state",
        "inventory ring option ca", "filter derived_key",
    } - set(found) == set()


def test_the_arguments_of_a_command_have_numbers() -> None:
    parser = argparse.ArgumentParser(add_help=False)
    commands = parser.add_subparsers()
    command = commands.add_parser("move", aliases=["mv"], add_help=False)
    command.add_argument("name")
    command.add_argument("host", nargs="?")
    assert command_surface(parser) == {
        f"command {name}{rest}": about for name in ("move", "mv") for rest, about in (
            ("", {}), (" argument 1", {"takes": "", "required": True}), (" argument 2", {"takes": "?"}))
    }
