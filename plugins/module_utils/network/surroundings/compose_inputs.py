# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the other files that a Compose file makes Compose read. Pure.

Compose records none of these files in its labels.
"""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator

_KEY = re.compile(r'(\s*)["\']?(?:env_file|label_file|include|extends|build)["\']?\s*:(.*)')
_PATH = re.compile(r'(?<![^\s"\'\[,])(?:/|\.\.)[^\s"\',\]}]*')


def named_paths(path: str, text: str) -> Iterator[str]:
    """The absolute paths of those that may be outside the folder of the Compose file ``path``."""
    depth = None
    for line in re.sub(r'(?m)(^|\s)#.*', '', text).splitlines():
        key, indent = _KEY.match(line), len(line) - len(line.lstrip())
        if key:
            depth, line = len(key.group(1)), key.group(2)
        elif depth is None or line.strip() and indent + line.lstrip().startswith('-') <= depth:
            depth = None
            continue
        for each in _PATH.findall(line):
            yield posixpath.normpath(posixpath.join(posixpath.dirname(path), each))
