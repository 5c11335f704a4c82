# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files a build reads, and whether a checkout is older than the last build. Pure."""

from __future__ import annotations

import contextlib
import posixpath
import re
from dataclasses import dataclass
from functools import lru_cache

from ...from_dict import FromDict

_MOST = 50
_PART = re.compile(r'\*\*/?|\[[^\]]+\]|\\?.')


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
    return next((not is_exception for is_exception, pattern in _rules(dockerignore)
                 if pattern.match(path)), False)


@lru_cache(maxsize=64)
def _rules(dockerignore: str) -> list[tuple[bool, re.Pattern[str]]]:
    """Last first, as moby/patternmatcher reads them. A pattern also matches all below it."""
    found = []
    for line in dockerignore.removeprefix('\ufeff').splitlines():
        if not line.startswith('#') and (text := line.strip().removeprefix('!').strip()):
            parts = _PART.findall(posixpath.normpath(text).lstrip('/'))
            ends = {0: '.*', len(parts) - 1: '.*'}
            pattern = ''.join(ends.get(number, '(.*/)?') if each == '**' else _regex(each)
                              for number, each in enumerate(parts))
            # Docker refuses such a file.
            with contextlib.suppress(re.error):
                found.append((line.strip().startswith('!'), re.compile(pattern + '(/|$)')))
    return found[::-1]


def _regex(part: str) -> str:
    return {'**/': '(.*/)?', '*': '[^/]*', '?': '[^/]'}.get(part) or (
        part if part.startswith('[') and part[1:] else re.escape(part[-1]))
