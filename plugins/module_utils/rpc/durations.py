# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets the options of modules that take seconds also take durations such as ``15min``."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..notation import ambiguity, in_seconds, no_duration

_OPTIONS = ('deadline', 'duration', 'since', 'timeout')


def converted(arguments: Mapping[str, Any]) -> dict[str, Any]:
    """The arguments of a module, with its durations in seconds."""
    return {name: in_seconds(value) if name in _OPTIONS else value
            for name, value in arguments.items()}


def with_durations(module_class: Any) -> Any:
    """A subclass of AnsibleModule that converts durations before it checks the types.

    So these options keep the type ``int``, on which tools and their users rely.
    """
    class Module(module_class):
        def _load_params(self) -> None:
            super()._load_params()
            self.params.update(converted(self.params))
            for name in _OPTIONS:
                if ambiguity(text := str(self.params.get(name))):
                    self.fail_json(msg='%s: %s' % (name, no_duration(text)))

    return Module
