# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the specification of an application may have secrets that the former keys opened. Pure."""

from __future__ import annotations

import re

from ..cluster.spec_store import Spec

_NAME = re.compile('pass|pwd|secret|token|key|salt|auth(?!or)|credential|dsn', re.IGNORECASE)
_LOGIN = re.compile(r'://[^/@\s]*:[^@\s]+@')


def exposed(spec: Spec) -> list[str]:
    """Names of suspicious variables and labels, and paths of configuration. Never a value."""
    found = set(spec.request.get('paths', ()))
    for config in spec.configs:
        variables = [each.partition('=')[::2] for each in config.get('Env') or ()]
        found.update(name for name, value in (*variables, *(config.get('Labels') or {}).items())
                     if value and (_NAME.search(name) or _LOGIN.search(value)))
        if any(_NAME.search(each) or _LOGIN.search(each) for each in config.get('Cmd') or ()):
            found.add('its command')
    return sorted(found)
