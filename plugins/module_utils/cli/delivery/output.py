# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the secrets of a delivery out of what people see. Pure."""

from __future__ import annotations

import base64
import re
from collections.abc import Iterable, Mapping

from ...lib.redaction import MASK, redacted
from ..deploy.docker import Config
from .request import SECRET_MODE, Request

# Values such as "1", "on" and "yes" are not secrets, and would make a log unreadable.
_SHORTEST = 4
# The default of Ansible's MAX_FILE_SIZE_FOR_DIFF.
_LARGEST = 104448


class Secrets:
    """``values``: all that was given as a variable, a login or a private file."""

    def __init__(self, request: Request) -> None:
        self.values: set[str] = set()
        texts = {path: base64.b64decode(each).decode('utf-8', 'replace')
                 for path, each in request.contents.items()}
        self._public = '\n'.join(texts[path] for path in request.definitions
                                 if request.listing[path][1] != SECRET_MODE)
        self._add([*request.variables.values(),
                   *(each['password'] for each in request.logins.values())])
        for path, each in texts.items():
            if request.listing[path][1] == SECRET_MODE:
                self.add_file(each)

    def add_file(self, text: str) -> None:
        """Add the values of a private file, line by line. Programs quote what they cannot read."""
        self._add(re.sub(r'^\s*(export\s+)?[\w.-]+\s*[=:](?!=|$)', '', line).strip(' "\'')
                  for line in text[:_LARGEST].splitlines()
                  if not line.lstrip().startswith(('#', 'COMPOSE_')))

    def add_project(self, config: Config, variables: Mapping[str, str]) -> None:
        """Add the variables of a project, except those that its Compose files spell out."""
        self._add(value for name, value in variables.items() if not name.startswith('COMPOSE_'))
        self._add(value.replace('$$', '$') for each in config['services'].values()
                  for name, value in each.get('environment', {}).items()
                  if value and value not in self._public and not name.startswith('COMPOSE_'))

    def _add(self, values: Iterable[str]) -> None:
        self.values.update(each for each in values if len(each) >= _SHORTEST)

    def diff(self, path: str, before: bytes, after: bytes) -> dict[str, str]:
        """One entry of Ansible's diff."""
        if any(len(each) > _LARGEST or b'\0' in each or b'PRIVATE KEY-' in each
               for each in (before, after)):
            return {'prepared': '%s changes\n' % path}
        texts = [each.decode('utf-8', 'replace') for each in (before, after)]
        for value in sorted(self.values, key=len, reverse=True):
            texts = [each.replace(value, MASK) for each in texts]
        return {'before_header': path, 'after_header': path, 'before': texts[0], 'after': texts[1]}

    def masked(self, text: str) -> str:
        """The output of a program without them."""
        return redacted(text, self.values)
