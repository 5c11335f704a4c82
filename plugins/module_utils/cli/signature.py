# Copyright (c) 2026, the ringfleet.core authors
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tells the fleet who deploys and which commit, for as long as the command lives."""

from __future__ import annotations

import contextlib
import os
import select
import uuid
from collections.abc import Callable

from ..errors import RingfleetError
from ..lib.commit import commit_of
from ..rpc.client import Client, person
from .compose_project import Project
from .engine_link import in_background

AUTHOR, COMMIT = 'RINGFLEET_AUTHOR', 'RINGFLEET_COMMIT'
_FOR_S, _RENEW_S = 90, 20


def sign(client: Client, project: Project) -> None:
    """Returns when the fleet knows it. A deployment must not fail for lack of its author."""
    commit = os.environ.get(COMMIT)
    about = {'name': project.name, 'command': uuid.uuid4().hex,
             'author': os.environ.get(AUTHOR) or '%s on %s' % (person(), os.uname().nodename),
             'commit': commit_of(project.folder or '/') if commit is None else commit}
    process = os.getpid()

    def tell(for_s: int) -> None:
        with contextlib.suppress(RingfleetError):
            client.call('compose.sign', for_s=for_s, **about)

    def work(ready: Callable[[], None]) -> None:
        ended = os.pidfd_open(process)
        os.dup2(1, 2)
        tell(_FOR_S)
        ready()
        while not select.select([ended], [], [], _RENEW_S)[0]:
            tell(_FOR_S)
        tell(0)

    in_background(work)
