# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the folder of a project and the ring remember of its last delivery. Pure."""

from __future__ import annotations

import hmac
import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field

from ..errors import FilesError
from ..from_dict import FromDict

# The Compose file that a delivery adds to those of the user, and the file of the variables.
OVERRIDE, VARIABLES = 'compose.ringfleet.yaml', '.env'
DONE, FAILED = 'done', 'failed'
FILE, VARIABLE, IMAGE = 'file', 'variable', 'image'
HEADER = '# Written by ringfleet.core. The next deployment replaces this file.\n# '


@dataclass(frozen=True)
class Manifest(FromDict):
    """``files``: {path: SHA-256}. ``variables``: {name: its mark}.

    ``images``: {name: [digest of its source, tag]}.
    ``rewrites``: {path: how often it was written again after a change on the host}.
    """

    salt: str = ''
    files: Mapping[str, str] = field(default_factory=dict)
    variables: Mapping[str, str] = field(default_factory=dict)
    images: Mapping[str, Sequence[str]] = field(default_factory=dict)
    rewrites: Mapping[str, int] = field(default_factory=dict)
    name: str = ''

    @property
    def tags(self) -> list[str]:
        """Those of its images that are built."""
        return sorted(tag for _source, tag in self.images.values() if tag)

    def mark(self, value: object) -> str:
        """A digest from which nobody can guess a secret without this file."""
        text = json.dumps(value, sort_keys=True).encode()
        return hmac.new(self.salt.encode(), text, 'sha256').hexdigest()[:16]

    @property
    def parts(self) -> dict[str, str]:
        """{such as "file nginx.conf": its mark} of all that a rollback can take back."""
        return {**{'%s %s' % (FILE, path): self.mark(each) for path, each in self.files.items()
                   if path != VARIABLES},
                **{'%s %s' % (VARIABLE, name): each for name, each in self.variables.items()},
                **{'%s %s' % (IMAGE, name): self.mark(each[0])
                   for name, each in self.images.items()}}


def manifest_in(text: str) -> Manifest:
    """That in the text of the file; an empty one for ''. :raises FilesError: it is damaged."""
    try:
        return Manifest.from_dict(json.loads(text.splitlines()[1][2:])) if text else Manifest()
    except (AttributeError, IndexError, ValueError) as exc:
        raise FilesError('%s on the host is damaged' % OVERRIDE, 'Delete it there.') from exc


@dataclass(frozen=True)
class Record(FromDict):
    """Unlike the files of the project, it stays as it is in a rollback. It has no secret.

    ``host``: the one that was chosen for a new project. ``parts``: as Manifest.parts.
    ``outcome``: '' until it has ended. ``hashes``: as Present.hashes, after the last success.
    ``tags``: of the images of the last deliveries, newest first. ``mounts``: as Present.mounts,
    after the last success.
    """

    host: str = ''
    parts: Mapping[str, str] = field(default_factory=dict)
    outcome: str = ''
    hashes: Mapping[str, str] = field(default_factory=dict)
    tags: Sequence[str] = ()
    folder: str = ''
    mounts: Mapping[str, Mapping[str, str]] = field(default_factory=dict)
