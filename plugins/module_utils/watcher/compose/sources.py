# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files a build reads, and whether a checkout is older than the last build. Pure."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from fnmatch import fnmatchcase

from ...from_dict import FromDict

_MOST = 50


@dataclass(frozen=True)
class Sources(FromDict):
    """``digests``: of the sources of a project, oldest first. ``host``: it has built the last."""

    digests: tuple[str, ...] = ()
    host: str = ''

    def is_older(self, host: str, here: str, there: str, is_left_over: bool) -> bool:
        """Whether the source of a host would undo a newer one.

        :param here, there: its digest, and that on the host of the project.
        :param is_left_over: it has not changed since the project left that host.
        """
        is_overruled = here in self.digests[-1:] and there in self.digests
        if is_left_over and here != there and not is_overruled:
            return True
        # On the host of the last build, a person has gone back on purpose.
        return here in self.digests[:-1] and host != self.host

    def built(self, host: str, here: str, there: str) -> Sources:
        """The same after a build. ``there`` counts too, because plain Docker may have built it."""
        former = [each for each in dict.fromkeys((*self.digests, there)) if each not in ('', here)]
        return Sources((*former[-_MOST:], here), host)


def is_ignored(path: str, dockerignore: str) -> bool:
    """Whether a build leaves a file out. :param path: relative to the build's context."""
    found = False
    for line in map(str.strip, dockerignore.splitlines()):
        pattern = [each for each in line.lstrip('!').split('/') if each not in ('', '.')]
        if pattern and not line.startswith('#') and _matches(path.split('/'), pattern):
            found = not line.startswith('!')
    return found


def _matches(names: Sequence[str], pattern: Sequence[str]) -> bool:
    if not pattern:
        return True
    if pattern[0] == '**':
        return any(_matches(names[start:], pattern[1:]) for start in range(len(names)))
    return bool(names) and fnmatchcase(names[0], pattern[0]) and _matches(names[1:], pattern[1:])
