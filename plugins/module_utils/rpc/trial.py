# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a command and the watcher tell each other about the trial of a new version. Pure.

docs/contributing/trials.md shows the order.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ..from_dict import FromDict

REQUIRED, ONLY, AGAIN, IF_POSSIBLE = MODES = 'required', 'only', 'again', 'if-possible'
PASSED, FAILED, NOT_TRIED = 'passed', 'failed', 'could not be tried'
# The fleet has nothing of the application that a deployment could harm.
NEW = 'new'
# The repository of the names that images have during a trial.
IMAGES = 'ringfleet-trial'


@dataclass(frozen=True)
class Proposal(FromDict):
    """The version that a command would deploy."""

    # What "docker compose config" prints for the selected services, with plain dollar signs.
    model: Mapping[str, Any] = field(default_factory=dict, repr=False)
    folder: str = ''
    # By service: the temporary name of its image, and a digest of the image's content.
    images: Mapping[str, str] = field(default_factory=dict)
    digests: Mapping[str, str] = field(default_factory=dict)
    # The services that get new containers, and those that lose theirs.
    changed: Sequence[str] = ()
    removed: Sequence[str] = ()
    # For people: the names of the new images.
    news: Sequence[str] = ()
    renews_volumes: bool = False
    # The variables from which services get secrets or configs.
    values: Mapping[str, str] = field(default_factory=dict, repr=False)
    # The files that the deployment would write, as an archive in Base64, and those that it removes.
    archive: str = field(default='', repr=False)
    gone: Sequence[str] = ()


def may_deploy(verdict: str, mode: str) -> bool:
    """Whether a deployment follows a trial. One without a verdict was interrupted."""
    if verdict == NOT_TRIED:
        return mode == IF_POSSIBLE
    return verdict in (PASSED, NEW) and mode != ONLY
