# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the controller and the command "ringfleet --deliver" tell each other. Pure.

The host keeps nothing between two requests. It answers with what it lacks, and deploys once a
request has everything. So a move in between only costs another round.
"""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from ...errors import from_data
from ...from_dict import FromDict

# Raise it if a host of another version would misread a Request.
FORMAT = 2
PRESENT, STOPPED, ABSENT = STATES = 'present', 'stopped', 'absent'
CONTROLLER, HOST, NEVER = BUILDERS = 'controller', 'host', 'never'
SECRET_MODE = 0o600
PROGRAM = '/usr/local/bin/ringfleet'


@dataclass(frozen=True)
class Request(FromDict):
    """Paths are relative to the project's folder, and contents are in Base64."""

    format: int
    name: str
    folder: str
    state: str = PRESENT
    check: bool = False
    force: bool = False
    refresh: bool = False
    builder: str = CONTROLLER
    author: str = ''
    commit: str = ''
    compose_files: Sequence[str] = ()
    # {path: [SHA-256, mode, whether a diff may show it]} of all files of the source.
    listing: Mapping[str, Sequence[Any]] = field(default_factory=dict, repr=False)
    # The files that Compose itself reads.
    definitions: Sequence[str] = ()
    contents: Mapping[str, str] = field(default_factory=dict, repr=False)
    # The values that Compose must find in the file of the variables.
    variables: Mapping[str, str] = field(default_factory=dict, repr=False)
    # {registry: {"username", "password"}}
    logins: Mapping[str, Mapping[str, str]] = field(default_factory=dict, repr=False)
    # {name in the Compose files: [digest of its source, its tag or '' if it is not built yet]}
    images: Mapping[str, Sequence[str]] = field(default_factory=dict)
    # Whether the controller has yet to name the images, because it has archives.
    has_archives: bool = False
    # A file of the host, or "-" for the rest of the input: an image, or the source of ``builds``.
    upload: str = ''
    builds: Sequence[str] = ()
    # Those of them that get the newest base images.
    pulled: Sequence[str] = ()
    # The host to which another one has passed the request.
    host: str = ''
    # One of rpc.trial.MODES, or ''.
    trial: str = ''


@dataclass(frozen=True)
class Answer(FromDict):
    """It has secrets, except in what is meant for people."""

    host: str = ''
    # Whether it is the last one, and whether it would be with the images of the last delivery.
    is_final: bool = False
    is_idle: bool = False
    changed: bool = False
    summary: str = ''
    # Only in check mode: why a real run would stop.
    objection: str = ''
    services: Sequence[str] = ()
    # As Ansible shows them.
    diffs: Sequence[Mapping[str, str]] = ()
    warnings: Sequence[str] = ()
    # The paths of the files whose contents it needs.
    files: Sequence[str] = ()
    # A Compose project with only the builds. Its paths are relative to the source.
    builds: Mapping[str, Any] = field(default_factory=dict, repr=False)
    # The values of the variables that these need, and all that must not be shown.
    variables: Mapping[str, str] = field(default_factory=dict, repr=False)
    secrets: Sequence[str] = field(default=(), repr=False)
    # As Request.images: those of the last delivery, or of this request, that the host has.
    images: Mapping[str, Sequence[str]] = field(default_factory=dict)
    # The names of all images that the services use.
    used: Sequence[str] = ()
    # Such as "linux/amd64", and the layers of each image that an upload may build on.
    platform: str = ''
    layers: Sequence[Sequence[str]] = ()


def framed(request: Request) -> str:
    """The input of the command."""
    text = json.dumps(request.to_dict())
    return '%d\n%s' % (len(text), text)


def answer_in(output: str | bytes) -> Answer:
    """The Answer in the output of the command. :raises RingfleetError: it has an error."""
    found = json.loads(output)
    if 'error' in found:
        raise from_data(found['error'])
    return Answer.from_dict(found['answer'])
